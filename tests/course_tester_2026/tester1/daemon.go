package tester

// This file runs in a server's process.

import (
	"flag"
	"log"
	"net"
	"net/rpc"
	"time"

	"6.824/labrpc"
)

var (
	me     = flag.Int("me", -1, "the number of this server")
	folder = flag.String("sockets", "", "the folder of the sockets")
)

type Request struct {
	To     int
	Method string
	Args   []byte
}

type StartServer func(ends []*labrpc.ClientEnd, me int, persister *Persister) map[string]any

type Daemon struct {
	start     StartServer
	persister *Persister
	services  map[string]any
}

func InitDaemon(start StartServer) {
	flag.Parse()
	serve(listen(socketOf(*folder, *me)), &Daemon{start: start})
}

func listen(socket string) net.Listener {
	listener, err := net.Listen("unix", socket)
	if err != nil {
		log.Fatal(err)
	}
	return listener
}

func serve(listener net.Listener, service any) {
	server := rpc.NewServer()
	server.Register(service)
	server.Accept(listener)
}

func dial(socket string) *rpc.Client {
	for ; ; time.Sleep(10 * time.Millisecond) {
		if client, err := rpc.Dial("unix", socket); err == nil {
			return client
		}
	}
}

func endTo(client *rpc.Client, method string, to int) *labrpc.ClientEnd {
	return &labrpc.ClientEnd{Forward: func(inner string, args []byte) (reply []byte, err error) {
		err = client.Call(method, Request{to, inner, args}, &reply)
		return reply, err
	}}
}

func (d *Daemon) Init(saved Saved, _ *bool) error {
	tester := dial(socketOf(*folder, Servers))
	var ends []*labrpc.ClientEnd
	for to := 0; to < Servers; to++ {
		ends = append(ends, endTo(tester, "Router.Forward", to))
	}

	d.persister = &Persister{saved: saved}
	d.services = d.start(ends, *me, d.persister)
	return nil
}

func (d *Daemon) Call(request Request, reply *[]byte) error {
	*reply = labrpc.Dispatch(d.services, request.Method, request.Args)
	return nil
}

func (d *Daemon) Checkpoint(_ bool, saved *Saved) error {
	*saved = d.persister.read()
	return nil
}
