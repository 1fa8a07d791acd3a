package main

import (
	"6.824/raft1"
	"6.824/tester1"
)

func main() { tester.InitDaemon(raft.NewRfsrv) }
