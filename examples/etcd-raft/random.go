//go:build !raft36 && !raft37

package main

import (
	"math/rand"
	"sync"
	_ "unsafe" // for go:linkname
)

// Version 3.4 draws its election timeouts from this private generator, and has no way to seed it.
//
//go:linkname libraryRandom go.etcd.io/etcd/raft.globalRand
var libraryRandom *struct {
	sync.Mutex
	*rand.Rand
}
