//go:build !raft37

package main

// Up to version 3.6, the library's messages and their fields are values. version_37.go has the same names.

import (
	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

type (
	logEntry     = pb.Entry
	raftSnapshot = pb.Snapshot
	raftMessage  = pb.Message
	hardState    = pb.HardState
	confState    = pb.ConfState
	confChange   = pb.ConfChangeV2
	confStep     = pb.ConfChangeSingle
)

// val reads a field of the library, and ref makes one.
func val[T any](field T) T { return field }
func ref[T any](value T) T { return value }

type encodable[T any] interface {
	*T
	Marshal() ([]byte, error)
	Unmarshal([]byte) error
}

func marshal[T any, P encodable[T]](value T) []byte { return must(P(&value).Marshal()) }

func unmarshal[T any, P encodable[T]](data []byte) (value T) {
	check(P(&value).Unmarshal(data))
	return value
}

func newStep(kind pb.ConfChangeType, id uint64) confStep { return confStep{Type: kind, NodeID: id} }
func nodeOf(step confStep) uint64                        { return step.NodeID }

func (n *node) chooseNewerOptions(*raft.Config) {}
