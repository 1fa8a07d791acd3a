# Start appends in the background, so concurrent calls return the same index.
s/^\trf.Log = append(rf.Log, Entry{rf.Term, command})/go func() { rf.mu.Lock(); defer rf.mu.Unlock(); &/
s/^\treturn rf.last(), rf.Term, true/}(); return rf.last() + 1, rf.Term, true/
