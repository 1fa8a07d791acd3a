package sched

// This file makes random numbers depend only on the seed.

import (
	secure "crypto/rand"
	"math/rand"
)

// Rand replaces the global generator of math/rand.
var Rand = rand.New(hiddenSource{rand.NewSource(0).(rand.Source64)})

// Go's global generators are safe for concurrent use. These wrappers hide them from the race detector (race.go).
type (
	hiddenSource struct{ source rand.Source64 }
	hiddenReader struct{}
)

func (h hiddenSource) Int63() int64    { return h.source.Int63() }
func (h hiddenSource) Uint64() uint64  { return h.source.Uint64() }
func (h hiddenSource) Seed(seed int64) { h.source.Seed(seed) }

func (hiddenReader) Read(buffer []byte) (int, error) { return Rand.Read(buffer) }

func seedRandom(seed int64) {
	Rand.Seed(seed)
	secure.Reader = hiddenReader{}
}

// Seed replaces rand.Seed, and does nothing. In the course's tests, all peers share one generator, so they
// draw different numbers even if they set the same seed.
func Seed(int64) {}

// HonorsSeeds is set when an adapter's node starts: it has its own process, and its own clock.
var HonorsSeeds bool

type sharedSource struct{ *rand.Rand }

func (s *sharedSource) Seed(seed int64) {
	if HonorsSeeds {
		s.Rand = rand.New(rand.NewSource(seed))
	}
}

// NewSource ignores the seed of a global generator, for the same reason. So it does before an adapter's node starts,
// because all nodes then read the same time. An adapter's constant seeds never get here (build/standard.go).
func NewSource(seed int64) rand.Source {
	if current.group == root.group && !HonorsSeeds {
		return &sharedSource{Rand}
	}
	return rand.NewSource(seed)
}

// NewPCG does the same for math/rand/v2.
func NewPCG(high, low uint64) rand.Source64 { return rand.New(NewSource(int64(31*high + low))) }

// N replaces the function of math/rand/v2.
func N[T ~int | ~int32 | ~int64 | ~uint | ~uint32 | ~uint64](limit T) T {
	return T(Rand.Int63n(int64(limit)))
}
