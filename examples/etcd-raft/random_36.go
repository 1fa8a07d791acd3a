//go:build raft36 || raft37

package main

import (
	cryptorand "crypto/rand"
	"math/rand"
)

// Since version 3.6, the library draws its election timeouts from crypto/rand, so this generator replaces the system's.
var libraryRandom = rand.New(rand.NewSource(1))

func init() { cryptorand.Reader = libraryRandom }
