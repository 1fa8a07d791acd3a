package raft

import "6.824/labrpc"

// The course's tester is in the same package as raft.go. Ringside must leave it out.
var network = labrpc.MakeNetwork()
