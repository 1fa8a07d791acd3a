# The log is a slice that only a snapshot shrinks, and a field says how many of its elements are in use.
s/Term, VotedFor, First int/Term, VotedFor, First, Used int/
s/Log: \[\]Entry{{}}}/Used: 1, &/
s/rf.First + len(rf.Log) - 1/rf.First + rf.Used - 1/
s/rf.Log = append(rf.Log, Entry{rf.Term, command})/rf.put(rf.Used, Entry{rf.Term, command})/
s/rf.Log = append(rf.Log\[:index-rf.First.*/rf.put(index-rf.First, args.Entries[i:]...)/
s/+1-rf.First:\]/+1-rf.First:rf.Used]/
s/rf.First, rf.snapshot = index, snapshot/&; rf.Used = len(rf.Log)/
$a func (rf *Raft) put(at int, entries ...Entry) { for len(rf.Log) < at+len(entries) { rf.Log = append(rf.Log, Entry{}) }; rf.Used = at + copy(rf.Log[at:], entries) }
