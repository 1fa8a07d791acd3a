package sched

// This file replaces the functions of package net that listen and dial, for TCP and for UNIX sockets.

import (
	"context"
	"fmt"
	"net"
	"os"
	"reflect"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// Network describes the other hosts. If it is zero, connections stay within this process.
var Network struct {
	Hosts []string // their names, including Self; the first one has the address 127.0.1.1
	Self  string
	// Connect returns the Wire to a port of another host. Later, it calls conn.Carry or conn.Break.
	Connect func(host string, port int, conn *TCPConn) Wire
}

const firstFreePort = 32768

var (
	listeners   []*TCPListener
	lastPort    = firstFreePort
	httpServers = map[int]string{} // the calls of http.ListenAndServe, by their ports
)

// ---- Addresses ----

// hostIP returns nil for an unknown name. The addresses are on loopback, in case they reach a real socket.
func hostIP(name string) net.IP {
	for i, host := range Network.Hosts {
		if host == name || host+"." == name {
			return net.IPv4(127, 0, 1, byte(i+1))
		}
	}
	if name == "localhost" || name == "" {
		return net.IPv4(127, 0, 0, 1)
	}
	return net.ParseIP(name)
}

// Hostname does not know the node's name yet while packages are initialized.
func Hostname() (string, error) {
	if Network.Self == "" {
		return "localhost", nil
	}
	return Network.Self, nil
}

// hostAt returns the name of the host that has an address.
func hostAt(ip net.IP) (name string, isKnown bool) {
	for _, host := range Network.Hosts {
		if hostIP(host).Equal(ip) {
			return host, true
		}
	}
	return Network.Self, ip == nil || ip.IsLoopback() || ip.IsUnspecified()
}

func freeAddress() *net.TCPAddr {
	lastPort = firstFreePort + (lastPort+1)%firstFreePort
	return &net.TCPAddr{IP: hostIP(Network.Self), Port: lastPort}
}

func ResolveTCPAddr(network, address string) (*net.TCPAddr, error) {
	if address == "" {
		return &net.TCPAddr{}, nil
	}
	host, service, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}

	port, err := strconv.ParseUint("0"+service, 10, 16)
	switch ip := hostIP(host); {
	case err != nil:
		return nil, unavailable("the port "+service, &net.AddrError{Err: "invalid port", Addr: address})
	case ip == nil:
		return nil, noSuchHost(host)
	case host == "":
		return &net.TCPAddr{Port: int(port)}, nil
	default:
		return &net.TCPAddr{IP: ip, Port: int(port)}, nil
	}
}

func ResolveUDPAddr(network, address string) (*net.UDPAddr, error) {
	tcp, err := ResolveTCPAddr(network, address)
	return (*net.UDPAddr)(tcp), err
}

func ResolveIPAddr(network, host string) (*net.IPAddr, error) {
	tcp, err := ResolveTCPAddr(network, net.JoinHostPort(host, "0"))
	if err != nil {
		return nil, err
	}
	return &net.IPAddr{IP: tcp.IP}, nil
}

func resolveAddress(network, address string) (net.Addr, error) {
	switch {
	case network == "unix":
		return &net.UnixAddr{Net: network, Name: address}, nil
	case strings.HasPrefix(network, "tcp"):
		return ResolveTCPAddr(network, address)
	}
	return nil, unavailable("the network "+network, net.UnknownNetworkError(network))
}

// unavailable warns about an error that the code would not get on a real machine, and may ignore.
func unavailable(what string, err error) error {
	const format = "%s uses %s, which is not simulated (expected unix, or tcp to an address such as n2:7000)"
	warnEvenEarly(fmt.Sprintf(format, currentLines(), what))
	return err
}

// ---- Listening ----

// A TCPListener also listens on UNIX sockets.
type TCPListener struct {
	socketOptions
	address  net.Addr
	group    *Group
	pending  []*TCPConn
	deadline time.Time
	isClosed bool
	waiting  queue
}

// overlaps returns true if the addresses are equal, or one stands for all addresses with the other's port.
func overlaps(a, b net.Addr) bool {
	x, isTCP := a.(*net.TCPAddr)
	y, isAlsoTCP := b.(*net.TCPAddr)
	if !isTCP || !isAlsoTCP {
		return isTCP == isAlsoTCP && a.String() == b.String()
	}
	return x.Port == y.Port && (x.IP.Equal(y.IP) || x.IP.IsUnspecified() || y.IP.IsUnspecified())
}

// listenerAt returns nil if there is no listener.
func listenerAt(address net.Addr) *TCPListener {
	for _, l := range listeners {
		if !l.group.isKilled && overlaps(l.address, address) {
			return l
		}
	}
	return nil
}

func Listen(network, address string) (net.Listener, error) {
	local, err := resolveAddress(network, address)
	if err != nil {
		return nil, &net.OpError{Op: "listen", Net: network, Err: err}
	}
	refusal := func(reason error) error {
		return &net.OpError{Op: "listen", Net: network, Addr: local, Err: os.NewSyscallError("bind", reason)}
	}

	if tcp, isTCP := local.(*net.TCPAddr); isTCP {
		if host, isKnown := hostAt(tcp.IP); !isKnown {
			return nil, unavailable("the address "+address, refusal(syscall.EADDRNOTAVAIL))
		} else if host != Network.Self {
			return nil, refusal(syscall.EADDRNOTAVAIL)
		}
		if tcp.Port == 0 {
			tcp.Port = freeAddress().Port
		}
		if tcp.IP == nil {
			tcp.IP = net.IPv6unspecified
		}
	}
	if listenerAt(local) != nil {
		return nil, refusal(syscall.EADDRINUSE)
	}

	l := &TCPListener{address: local, group: current.group}
	listeners = append(listeners, l)
	l.group.own(l)
	return l, nil
}

func ListenTCP(network string, address *net.TCPAddr) (*TCPListener, error) {
	if address == nil {
		address = &net.TCPAddr{}
	}
	l, err := Listen(network, address.String())
	tcp, _ := l.(*TCPListener)
	return tcp, err
}

// Admit passes a connection from another host to the listener of a port. It returns nil if there is none.
func Admit(host string, hostPort, port int, out Wire) *TCPConn {
	return admit(&net.TCPAddr{IP: hostIP(host), Port: hostPort}, &net.TCPAddr{IP: hostIP(Network.Self), Port: port}, out)
}

func admit(remote, local net.Addr, out Wire) *TCPConn {
	l := listenerAt(local)
	if l == nil {
		explainRefusal(local)
		return nil
	}

	conn := &TCPConn{local: local, remote: remote, out: out}
	l.group.own(conn)
	l.pending = append(l.pending, conn)
	l.waiting.wakeAll()
	return conn
}

// explainRefusal warns if a real machine might have had a listener at this address of the node.
func explainRefusal(address net.Addr) {
	switch tcp, isTCP := address.(*net.TCPAddr); {
	case !isTCP:
	case httpServers[tcp.Port] != "":
		Warn(fmt.Sprintf("a connection to port %d is refused: "+httpRefusal, tcp.Port, httpServers[tcp.Port]))
	case !tcp.IP.Equal(hostIP(Network.Self)):
		Warn(fmt.Sprintf("a connection to %v is refused: each node has its own localhost (expected an address such as n2:%d)",
			tcp, tcp.Port))
	}
}

func (l *TCPListener) failure(operation string, err error) error {
	return &net.OpError{Op: operation, Net: l.address.Network(), Addr: l.address, Err: err}
}

func (l *TCPListener) AcceptTCP() (conn *TCPConn, _ error) {
	defer Acquire(&Traffic)
	for ; ; l.waiting.waitUntil(l.deadline) {
		switch {
		case l.isClosed:
			return nil, l.failure("accept", net.ErrClosed)
		case hasPassed(l.deadline):
			return nil, l.failure("accept", os.ErrDeadlineExceeded)
		case len(l.pending) > 0:
			conn, l.pending = l.pending[0], l.pending[1:]
			return conn, nil
		}
	}
}

func (l *TCPListener) Close() error {
	if Release(&Traffic); l.isClosed {
		return l.failure("close", net.ErrClosed)
	}
	l.isClosed = true
	listeners = without(listeners, l)

	for _, conn := range l.pending {
		conn.Close()
	}
	l.waiting.wakeAll()
	return nil
}

func (l *TCPListener) Accept() (net.Conn, error)     { return asConn(l.AcceptTCP()) }
func (l *TCPListener) Addr() net.Addr                { return l.address }
func (l *TCPListener) SetDeadline(t time.Time) error { l.deadline = t; l.waiting.wakeAll(); return nil }

// asConn keeps a nil pointer out of the interface.
func asConn(conn *TCPConn, err error) (net.Conn, error) {
	if err != nil {
		return nil, err
	}
	return conn, nil
}

// ---- Dialing ----

func dial(ctx context.Context, network, address string, timeout time.Duration) (*TCPConn, error) {
	Release(&Traffic)
	defer Acquire(&Traffic)

	remote, err := resolveAddress(network, address)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: network, Err: err}
	}
	conn := &TCPConn{local: &net.UnixAddr{Net: network}, remote: remote}
	host, isKnown := Network.Self, true
	if tcp, isTCP := remote.(*net.TCPAddr); isTCP {
		if tcp.IP == nil || tcp.IP.IsUnspecified() {
			tcp.IP = hostIP("localhost")
		}
		conn.local = freeAddress()
		host, isKnown = hostAt(tcp.IP)
	}

	switch {
	case ctx.Err() != nil:
		err = ctx.Err()
	case !isKnown:
		err = unavailable("the address "+address, syscall.ENETUNREACH)
	case host != Network.Self:
		conn.out = Network.Connect(host, remote.(*net.TCPAddr).Port, conn)
		err = conn.awaitOpen(ctx, timeout)
	case listenerAt(remote) == nil:
		explainRefusal(remote)
		err = syscall.ECONNREFUSED
	default:
		conn.out = admit(conn.local, remote, conn)
	}
	if _, isFromKernel := err.(syscall.Errno); isFromKernel {
		err = os.NewSyscallError("connect", err)
	}
	if err != nil {
		return nil, conn.failure("dial", err)
	}

	current.group.own(conn)
	return conn, nil
}

// awaitOpen closes the connection if it fails. A timeout of 0 is no limit.
func (c *TCPConn) awaitOpen(ctx context.Context, timeout time.Duration) (err error) {
	var deadline time.Time
	if timeout != 0 {
		deadline = Now().Add(timeout)
	}
	defer whenDone(ctx, c.waiting.wakeAll)()

	for !c.isOpen && err == nil {
		switch {
		case c.readError != nil:
			err = c.readError
		case ctx.Err() != nil:
			err = ctx.Err()
		case hasPassed(deadline):
			err = os.ErrDeadlineExceeded
		default:
			c.waiting.waitUntil(deadline)
		}
	}
	if err != nil {
		c.Close()
	}
	return err
}

func Dial(network, address string) (net.Conn, error) { return DialTimeout(network, address, 0) }

func DialTimeout(network, address string, timeout time.Duration) (net.Conn, error) {
	return asConn(dial(context.Background(), network, address, timeout))
}

func DialTCP(network string, _, remote *net.TCPAddr) (*TCPConn, error) {
	return dial(context.Background(), network, remote.String(), 0)
}

// ---- Package net/http ----

const httpRefusal = "%s, but the scheduler cannot control the goroutines of net/http (expected net or net/rpc over TCP)"

// Unserved replaces http.ListenAndServe. It only blocks, because most programs use it for a profiler.
func Unserved[H any](use string, _ func(string, H) error) func(string, H) error {
	return func(address string, _ H) error {
		_, service, _ := net.SplitHostPort(address)
		port, err := strconv.Atoi(service)
		if err != nil {
			port = 80
		}

		httpServers[port] = use
		block(forTime)
		return nil
	}
}

// Refused replaces a function that would start goroutines in the standard library. A call ends the run.
func Refused[F any](use string, f F) F {
	return reflect.MakeFunc(reflect.TypeOf(f), func([]reflect.Value) []reflect.Value {
		refuse(use)
		return nil
	}).Interface().(F)
}

// HTTPClient refuses an http.Client, unless it has a transport from outside the standard library.
func HTTPClient[T any](use string, client T) T {
	if transport := fieldOf(client, "Transport"); transport == nil || fmt.Sprintf("%T", transport) == "*http.Transport" {
		refuse(use)
	}
	return client
}

// fieldOf takes a struct or a pointer to one. It returns nil if there is no such field.
func fieldOf(owner any, name string) any {
	if field := reflect.Indirect(reflect.ValueOf(owner)).FieldByName(name); field.IsValid() {
		return field.Interface()
	}
	return nil
}

func refuse(use string) {
	if current == root {
		panic(fmt.Sprintf(httpRefusal, use))
	}
	Fail(httpRefusal, use)
	block(forNetwork)
}
