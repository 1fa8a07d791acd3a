//go:build raft37

package main

// Since version 3.7, the library's messages and their fields are pointers. version.go has the same names.

import (
	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	"google.golang.org/protobuf/proto"
)

type (
	logEntry     = *pb.Entry
	raftSnapshot = *pb.Snapshot
	raftMessage  = *pb.Message
	hardState    = *pb.HardState
	confState    = *pb.ConfState
	confChange   = *pb.ConfChangeV2
	confStep     = *pb.ConfChangeSingle
)

func val[T any](field *T) (value T) {
	if field != nil {
		value = *field
	}
	return value
}

func ref[T any](value T) *T { return &value }

func marshal(value proto.Message) []byte { return must(proto.Marshal(value)) }

func unmarshal[T any](data []byte) *T {
	value := new(T)
	check(proto.Unmarshal(data, any(value).(proto.Message)))
	return value
}

func newStep(kind pb.ConfChangeType, id uint64) confStep {
	return &pb.ConfChangeSingle{Type: &kind, NodeId: &id}
}

func nodeOf(step confStep) uint64 { return step.GetNodeId() }

// chooseNewerOptions lets the seed reach the options that version 3.4 lacks.
func (n *node) chooseNewerOptions(config *raft.Config) {
	if n.buggifyAlways("few-inflight-bytes") {
		config.MaxSizePerMsg, config.MaxInflightBytes = 200, 200
	}
}
