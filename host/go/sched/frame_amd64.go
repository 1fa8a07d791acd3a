package sched

// callersFrame returns the frame pointer of its caller.
func callersFrame() *link
