package raft

import "6.824/labrpc"

// The course's tester calls these functions. It is compiled together with raft.go.
func makeNetwork(name, end string, rf *Raft) {
	net := labrpc.MakeNetwork()
	net.Reliable(net.IsReliable())
	net.LongDelays(net.IsLongDelays())
	net.LongReordering(false)
	server := labrpc.MakeServer()
	server.AddService(labrpc.MakeService(rf))
	net.AddServer(name, server)
	rf.peers[0] = net.MakeEnd(end)
	net.Connect(end, name)
	net.Enable(end, net.GetCount(name)+net.GetTotalCount()+server.GetCount() > 0 || net.GetTotalBytes() > 0)
	net.DeleteEnd(end)
	net.DeleteServer(name)
	net.Cleanup()
}

// Since 2026, the tester also calls these functions.
func forward(net *labrpc.Network, server *labrpc.Server, name string) {
	end := net.LookupEnd(name)
	server.SetDispatch(end.Forward)
	end.SetCall(func(from, method string, args []byte) ([]byte, bool) {
		return server.Dispatch(name, method, from, args)
	})
	labrpc.Unmarshall(labrpc.Marshall(name), &name)
}
