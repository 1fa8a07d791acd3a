package main

import (
	"fmt"
	"path/filepath"

	"github.com/hashicorp/raft"
	bolt "github.com/hashicorp/raft-boltdb"
	"ringside"
)

// A storage passes everything on to BoltDB, and notes for the reports what has been stored.
type storage struct {
	*bolt.BoltStore
	node    *ringside.Node
	numbers map[string]uint64
	vote    vote
}

type vote struct {
	term      uint64
	candidate string
}

// The library's keys.
const termKey, voteTermKey, candidateKey = "CurrentTerm", "LastVoteTerm", "LastVoteCand"

func openStorage(node *ringside.Node) *storage {
	store := must(bolt.NewBoltStore(filepath.Join(node.Dir, "log.db")))
	voteTerm, _ := store.GetUint64([]byte(voteTermKey))
	candidate, _ := store.Get([]byte(candidateKey))
	s := &storage{store, node, map[string]uint64{}, vote{voteTerm, string(candidate)}}

	var entries []*raft.Log
	for index, last := must(s.FirstIndex()), must(s.LastIndex()); index <= last; index++ {
		if entry := new(raft.Log); s.GetLog(index, entry) == nil { // a snapshot can leave a gap
			entries = append(entries, entry)
		}
	}
	s.node.Log.Store(describe(entries)...)
	return s
}

func describe(entries []*raft.Log) (described []ringside.Entry) {
	for _, entry := range entries {
		var text string
		if entry.Type == raft.LogConfiguration {
			text = fmt.Sprint("members ", raft.DecodeConfiguration(entry.Data).Servers)
		} else {
			text = ringside.Command(entry.Data).String()
		}
		described = append(described, ringside.Entry{Index: entry.Index, Term: entry.Term, Text: text})
	}
	return described
}

func (s *storage) StoreLog(entry *raft.Log) error { return s.StoreLogs([]*raft.Log{entry}) }

func (s *storage) StoreLogs(entries []*raft.Log) (err error) {
	isBootstrap := entries[0].Index == 1
	if !isBootstrap && s.node.Buggify("failed-write") {
		return errBuggify
	}
	if err = s.BoltStore.StoreLogs(entries); err == nil {
		s.node.Log.Store(describe(entries)...)
	}
	return err
}

func (s *storage) DeleteRange(first, last uint64) (err error) {
	if err = s.BoltStore.DeleteRange(first, last); err == nil {
		s.node.Log.Delete(first, last)
	}
	return err
}

func (s *storage) SetUint64(key []byte, value uint64) (err error) {
	if err = s.BoltStore.SetUint64(key, value); err == nil {
		s.numbers[string(key)] = value
	}
	return err
}

// Set stores the candidate, which completes a vote.
func (s *storage) Set(key, value []byte) (err error) {
	if err = s.BoltStore.Set(key, value); err == nil {
		s.vote = vote{s.numbers[voteTermKey], string(value)}
	}
	return err
}
