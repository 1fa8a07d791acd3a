# The log is a map from indexes to entries, and a field has the last index. Entries after it are left over.
s/Term, VotedFor, First int/Term, VotedFor, First, Top int/
s/Log  *\[\]Entry/Log map[int]Entry/
s/Log: \[\]Entry{{}}}/Log: map[int]Entry{0: {}}}/
s/rf.First + len(rf.Log) - 1/rf.Top/
s/rf.Log = append(rf.Log, Entry{rf.Term, command})/rf.put(rf.Top+1, Entry{rf.Term, command})/
s/rf.Log = append(rf.Log\[:index-rf.First.*/rf.put(index, args.Entries[i:]...)/
s/rf.Log\[\([a-z]*\)+1-rf.First:\]/rf.after(\1)/
s/rf.Log = append(\[\]Entry{{Term: term}}, rest...)/rf.Log = map[int]Entry{index: {Term: term}}; rf.put(index+1, rest...)/
s/rf.Log\[0\]/rf.Log[rf.First]/
s/-rf.First\]/]/
$a func (rf *Raft) put(at int, entries ...Entry) { for i, e := range entries { rf.Log[at+i] = e }; rf.Top = at + len(entries) - 1 }
$a func (rf *Raft) after(index int) (list []Entry) { for index++; index <= rf.Top; index++ { list = append(list, rf.Log[index]) }; return list }
