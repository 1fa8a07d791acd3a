# A vote reply says whether it refuses, and an append reply has a code. Apply this script after the others.
s|^\tVoteGranted bool|&; Refused bool|
s|^\tSuccess     bool|&; Code string|
s|VoteGranted bool|granted bool|
s|Success     bool|success bool|
s|!reply.VoteGranted|reply.Refused|
s|!reply.Success|reply.Code != "fine"|
s|reply.VoteGranted|reply.granted|
s|reply.Success|reply.success|
s|^func (rf \*Raft) RequestVote(.*|& defer func() { reply.Refused = !reply.granted }()|
s|^func (rf \*Raft) .*reply \*AppendEntriesReply) {|& defer func() { if reply.success { reply.Code = "fine" } }()|
