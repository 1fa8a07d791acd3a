// This adapter tests connections between nodes (tests/host/go.sh). All nodes serve, and n1 keeps calling the others.
// It answers a write when each of its loops has made another round. Its argument selects a behavior.
package main

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand"
	"net"
	"net/http"
	"net/rpc"
	"os"
	"syscall"
	"time"

	"ringside"
)

var mode = os.Args[1]

type adapter struct {
	node   *ringside.Node
	store  ringside.Store
	rounds []*int
}

func main() { ringside.Main(ringside.Body{"election_timeout_ms": 2000}, start) }

func start(node *ringside.Node) ringside.Adapter {
	rpc.Register(&Counter{map[int64]int{}})
	go rpc.Accept(must(net.Listen("tcp", ":1")))
	go echo(must(net.ListenTCP("tcp", must(net.ResolveTCPAddr("tcp", node.Name+":2")))))
	must(net.Listen("tcp", "localhost:4"))
	must(net.Listen("tcp", "127.0.0.2:4"))

	go http.ListenAndServe(":6", nil)

	a := &adapter{node: node}
	for _, peer := range node.Nodes {
		if node.Name == "n1" {
			a.repeat(peer, count)
		}
		if node.Name == "n1" && mode != "calls" {
			a.repeat(peer, transfer)
		}
	}
	return a
}

func (a *adapter) repeat(peer string, work func(peer string, rounds *int) error) {
	rounds := new(int)
	a.rounds = append(a.rounds, rounds)
	go func() {
		for {
			time.Sleep(100 * time.Millisecond)
			if err := work(peer, rounds); err != nil && mode != "restarts" {
				panic(err)
			}
		}
	}()
}

func (a *adapter) State() ringside.Body { return nil }

func (a *adapter) Handle(message ringside.Message) {
	if a.node.Name != "n1" {
		a.node.Reply(message, ringside.Error(ringside.NotLeader, errors.New("ask n1")))
		return
	}

	switch string(message.Key) {
	case `"errors"`:
		checkErrors()
	case `"lookups"`:
		checkDialers()
		checkLookups()
	case `"transport"`:
		http.DefaultTransport.RoundTrip(must(http.NewRequest("GET", "http://n2:1/", nil)))
	case `"get"`:
		http.Get("http://n2:1/")
	case `"client"`:
		var client http.Client
		client.Get("http://n2:1/")
	case `"serve"`:
		http.Serve(must(net.Listen("tcp", ":0")), nil)
	}

	for _, rounds := range a.rounds {
		for before := *rounds; *rounds == before; {
			time.Sleep(10 * time.Millisecond)
		}
	}
	a.node.Reply(message, a.store.Execute(message.Command()))
}

// A Counter expects the calls of each session once, and in order. A session never outlives its server.
type Counter struct{ last map[int64]int }

type Step struct {
	Session int64
	Number  int
}

func (c *Counter) Count(step Step, reply *int) error {
	expect(step.Number == c.last[step.Session]+1)
	c.last[step.Session], *reply = step.Number, step.Number
	if mode == "restarts" { // the caller's request is acknowledged, so only a later question finds the restart
		time.Sleep(time.Second)
	}
	return nil
}

// count has no deadlines.
func count(peer string, rounds *int) error {
	client, err := rpc.Dial("tcp", peer+":1")
	if err != nil {
		return err
	}
	defer client.Close()

	for step, reply := (Step{rand.Int63(), 1}), 0; ; step.Number++ {
		if err := client.Call("Counter.Count", step, &reply); err != nil {
			return err
		}
		expect(reply == step.Number)
		*rounds++
		time.Sleep(50 * time.Millisecond)
	}
}

func echo(listener *net.TCPListener) {
	for {
		conn := must(listener.AcceptTCP())
		go func() { io.Copy(conn, conn); conn.Close() }()
	}
}

// transfer writes without waiting for replies. In the mode "large", one write would not fit into a line.
func transfer(peer string, rounds *int) error {
	conn, err := new(net.Dialer).DialContext(context.Background(), "tcp", peer+":2")
	if err != nil {
		return err
	}
	defer conn.Close()

	var sent []byte
	for i := 0; i < 10; i++ {
		piece := make([]byte, rand.Intn(100))
		if *rounds == 0 && i == 0 && mode == "large" {
			piece = make([]byte, 1<<20)
		}
		rand.Read(piece)
		conn.Write(piece)
		sent = append(sent, piece...)
		time.Sleep(time.Duration(rand.Intn(5)) * time.Millisecond)
	}
	conn.(*net.TCPConn).CloseWrite()

	received, err := io.ReadAll(conn)
	if expect(bytes.HasPrefix(sent, received)); err == nil {
		expect(len(received) == len(sent))
		*rounds++
	}
	return err
}

// checkErrors expects that n3 is cut off.
func checkErrors() {
	for _, host := range []string{"localhost", "n1", "n2"} {
		_, err := net.Dial("tcp", host+":3")
		expect(errors.Is(err, syscall.ECONNREFUSED) && errors.As(err, new(*os.SyscallError)))
		_, err = net.Dial("tcp", host+":4")
		expect((err == nil) == (host == "localhost"))

		ip := must(net.ResolveTCPAddr("tcp", host+":2")).IP
		expect(must(net.ResolveIPAddr("ip", host)).IP.Equal(ip) && must(net.LookupHost(host))[0] == ip.String())

		conn := must(net.Dial("tcp", host+":1"))
		conn.SetDeadline(time.Now().Add(10 * time.Millisecond))
		_, err = conn.Read(make([]byte, 1))
		expect(os.IsTimeout(err))

		conn.SetDeadline(time.Time{})
		time.AfterFunc(time.Millisecond, func() { conn.Close() })
		_, err = conn.Read(make([]byte, 1))
		expect(errors.Is(err, net.ErrClosed))
	}

	dialer := net.Dialer{Timeout: 100 * time.Millisecond}
	_, err := dialer.Dial("tcp", "n3:2")
	expect(os.IsTimeout(err))
	_, err = net.Listen("tcp", "n1:1")
	expect(errors.Is(err, syscall.EADDRINUSE))
	_, err = net.Listen("tcp", ":4")
	expect(errors.Is(err, syscall.EADDRINUSE))
	_, err = net.Listen("tcp", "n2:5")
	expect(errors.Is(err, syscall.EADDRNOTAVAIL))
	_, err = net.Dial("tcp", "example.org:80")
	expect(err != nil)

	_, err = net.Dial("tcp", "n2:6")
	expect(errors.Is(err, syscall.ECONNREFUSED))

	client := &http.Client{Transport: ownTransport{}}
	expect(must(client.Get("http://n2/")).StatusCode == http.StatusTeapot)
	panic("all errors are as expected")
}

type hostResolver interface {
	LookupHost(context.Context, string) ([]string, error)
}

type ownResolver struct{}

func (ownResolver) LookupHost(context.Context, string) ([]string, error) { return []string{"own"}, nil }

// An aliasResolver overrides a method of the resolver that it embeds.
type aliasResolver struct{ *net.Resolver }

func (r aliasResolver) LookupHost(ctx context.Context, _ string) ([]string, error) {
	return r.Resolver.LookupHost(ctx, "n2")
}

func lookUpWith[R hostResolver](r R) string { return must(r.LookupHost(context.Background(), "n2"))[0] }

// checkDialers reaches a dialer and a ListenConfig through interfaces.
func checkDialers() {
	type dialer interface {
		Dial(string, string) (net.Conn, error)
	}
	var config interface {
		Listen(context.Context, string, string) (net.Listener, error)
	} = &net.ListenConfig{}

	must(config.Listen(context.Background(), "tcp", "n1:8"))
	for _, d := range []dialer{&net.Dialer{}, &struct{ net.Dialer }{}} {
		must(d.Dial("tcp", "n1:8"))
		must(d.Dial("tcp", "n2:2"))
	}
}

// checkLookups reaches a resolver in each way. Only the last three calls get warnings.
func checkLookups() {
	ctx, address := context.Background(), must(net.LookupHost("n2"))[0]
	for _, r := range []hostResolver{net.DefaultResolver, &net.Resolver{}, struct{ *net.Resolver }{}} {
		lookUp := r.LookupHost
		expect(must(lookUp(ctx, "n2"))[0] == address)
	}
	expect(must(hostResolver(ownResolver{}).LookupHost(ctx, "n2"))[0] == "own")
	expect(must(hostResolver(aliasResolver{}).LookupHost(ctx, "alias"))[0] == address)
	expect(must((*net.Resolver).LookupHost(nil, ctx, "n2."))[0] == address)
	expect(lookUpWith(&net.Resolver{}) == address)
	expect(lookUpWith(struct{ hostResolver }{&net.Resolver{}}) == address)
	expect(must(os.Hostname()) == "n1")

	var plain net.Resolver
	expect(must(plain.LookupIP(ctx, "ip", "n2"))[0].String() == address)
	expect(must(plain.LookupIPAddr(ctx, "n2"))[0].String() == address)
	expect(must(net.DefaultResolver.LookupNetIP(ctx, "ip4", "n2"))[0].String() == address)
	_, err := plain.LookupTXT(ctx, "_config.n2")
	expect(err.(*net.DNSError).IsNotFound)

	(*net.Resolver).LookupMX(&plain, ctx, "n2")
	net.Listen("tcp", "192.0.2.1:7")
	must(net.ListenTCP("tcp", nil)).File()
}

type ownTransport struct{}

func (ownTransport) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusTeapot}, nil
}

func expect(isTrue bool) {
	if !isTrue {
		panic("a check fails")
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
