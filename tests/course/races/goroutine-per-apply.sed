# Each ApplyMsg has its own goroutine, so they can arrive in any order.
# Expect: showed this at raft.go:370, in a goroutine of apply
s|^\t\tapplyCh <- message .*|\t\tgo func() { applyCh <- message }()|
