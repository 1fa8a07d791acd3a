//go:build !race

package sched

// This file takes the place of race.go in a build without the race detector.

const hasDetector = false

func Reveal()                  {}
func Release[T any](*T)        {}
func Acquire[T any](*T)        {}
func DetectRaces()             {}
func NewRaces() []Race         { return nil }
func releaseAt(uintptr)        {}
func acquireAt(uintptr)        {}
func acquireEnds()             {}
func forgetAccesses[T any](*T) {}
func noteClose(any)            {}
func noteSend(any)             {}
func muteDetector(bool)        {}
