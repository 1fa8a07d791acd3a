// Package tester starts and kills the servers.
package tester

import (
	"errors"
	"fmt"
	"net/rpc"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"6.824/labrpc"
)

const Servers = 3

type ServerGrp struct {
	program, folder string
	commands        [Servers]*exec.Cmd
	saved           [Servers]Saved

	mu      sync.Mutex
	clients [Servers]*rpc.Client // nil while a server is down
}

// The socket with the number Servers is the tester's.
func socketOf(folder string, server int) string { return fmt.Sprint(folder, "/", server) }

func MakeGroup(t *testing.T, program string) *ServerGrp {
	here, _ := os.Getwd()
	folder, _ := os.MkdirTemp("", "sockets")
	g := &ServerGrp{program: here[:strings.LastIndex(here, "src")] + "src/main/" + program, folder: folder}
	t.Cleanup(func() { g.KillAll(); os.RemoveAll(folder) })

	go serve(listen(socketOf(folder, Servers)), Router{g})
	g.StartAll()
	return g
}

func (g *ServerGrp) StartAll() {
	for i := range g.commands {
		g.StartServer(i)
	}
}

func (g *ServerGrp) StartServer(i int) {
	g.commands[i] = exec.Command(g.program, fmt.Sprint("-me=", i), "-sockets="+g.folder)
	g.commands[i].Stderr = os.Stderr
	g.commands[i].Start()

	client := dial(socketOf(g.folder, i))
	client.Call("Daemon.Init", g.saved[i], nil)
	g.plug(i, client)
}

func (g *ServerGrp) KillAll() {
	for i, command := range g.commands {
		client := g.plug(i, nil)
		client.Call("Daemon.Checkpoint", true, &g.saved[i])
		command.Process.Kill()
		command.Wait()
		os.Remove(socketOf(g.folder, i))

		if client.Call("Daemon.Checkpoint", true, new(Saved)) == nil {
			panic("a killed server answers")
		}
	}
}

func (g *ServerGrp) plug(i int, client *rpc.Client) (old *rpc.Client) {
	g.mu.Lock()
	defer g.mu.Unlock()
	old, g.clients[i] = g.clients[i], client
	return old
}

// End connects the test to a running server.
func (g *ServerGrp) End(i int) *labrpc.ClientEnd { return endTo(g.clients[i], "Daemon.Call", i) }

type Router struct{ group *ServerGrp }

func (r Router) Forward(request Request, reply *[]byte) error {
	r.group.mu.Lock()
	client := r.group.clients[request.To]
	r.group.mu.Unlock()

	if client == nil {
		time.Sleep(50 * time.Millisecond)
		return errors.New("the server is down")
	}
	return client.Call("Daemon.Call", request, reply)
}
