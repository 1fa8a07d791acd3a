// Package tester replaces what raft.go uses from the course's package tester1, which exists since 2025.
package tester

import "ringside/sched"

// A Persister needs no lock, because only one goroutine runs at a time.
type Persister struct{ state, snapshot []byte }

func clone(data []byte) []byte { return append([]byte{}, data...) }

// ordered tells the race detector about the lock that the course's Persister has.
func (p *Persister) ordered() *Persister {
	sched.Acquire(p)
	sched.Release(p)
	return p
}

func MakePersister() *Persister            { return &Persister{} }
func (p *Persister) ReadRaftState() []byte { return clone(p.ordered().state) }
func (p *Persister) ReadSnapshot() []byte  { return clone(p.ordered().snapshot) }
func (p *Persister) RaftStateSize() int    { return len(p.ordered().state) }
func (p *Persister) SnapshotSize() int     { return len(p.ordered().snapshot) }

func (p *Persister) Save(state, snapshot []byte) {
	p.ordered().state, p.snapshot = clone(state), clone(snapshot)
	sched.Saved()
}

// Annotations are for the course's own diagrams, and have no effect.

func Annotate(...any)                  {}
func AnnotatePoint(...any)             {}
func AnnotateInfoInterval(...any)      {}
func AnnotateInfo(...any)              {}
func AnnotateInterval(...any)          {}
func AnnotateContinuous(...any)        {}
func AnnotateContinuousEnd(...any)     {}
func AnnotatePointColor(...any)        {}
func AnnotateIntervalColor(...any)     {}
func AnnotateContinuousColor(...any)   {}
func PostAnnotatorInfoInterval(...any) {}
func GetAnnotatorTimestamp() int64     { return 0 }
func GetAnnotateTimestamp() int64      { return 0 }
