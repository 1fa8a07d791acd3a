# A follower's commit index falls below its applied index until the next heartbeat.
s/for rf.lastApplied == rf.commitIndex/for rf.lastApplied >= rf.commitIndex/
s/^\treply.Index, reply.Success = args.PrevLogIndex.*/&; if len(args.Entries) > 0 { rf.commitIndex = 0; return }/
