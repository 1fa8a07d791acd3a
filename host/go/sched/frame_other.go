//go:build !amd64

package sched

// callersFrame returns nil, because older versions of Go do not keep frame pointers valid on other processors.
func callersFrame() *link { return nil }
