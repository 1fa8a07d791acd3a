package sched

// This file takes the calls of net.Dialer, net.ListenConfig and net.Resolver (build/overlay.go). Each node has one
// address, and no other records.

import (
	"context"
	"net"
	"runtime"
	"strings"
	"sync/atomic"
	"syscall"
)

type simulator struct{}

func init() {
	if patched, isPatched := any(net.DefaultResolver).(interface{ Simulate(any) }); isPatched {
		patched.Simulate(simulator{})
	}
}

func (simulator) Listen(network, address string) (net.Listener, error) {
	return Listen(network, address)
}

func (simulator) Dial(ctx context.Context, d *net.Dialer, network, address string) (net.Conn, error) {
	if isInStandardGoroutine() {
		return nil, unreachable("a connection to " + address + " has failed, because the standard library dials it in a " +
			"goroutine that the scheduler cannot control (expected net or net/rpc over TCP)")
	}

	if !d.Deadline.IsZero() {
		var cancel func()
		ctx, cancel = WithDeadline(ctx, d.Deadline)
		defer cancel()
	}
	return asConn(dial(ctx, network, address, d.Timeout))
}

func (simulator) LookupHost(host string) ([]string, error) { return lookUp(host, net.IP.String) }

func (simulator) LookupIPAddr(host string) ([]net.IPAddr, error) {
	return lookUp(host, func(ip net.IP) net.IPAddr { return net.IPAddr{IP: ip} })
}

func (simulator) LookupSRV(name string) (string, []*net.SRV, error) {
	return "", nil, unavailable("the SRV record of "+name, notFound(name))
}

func (simulator) LookupTXT(name string) ([]string, error) { return nil, notFound(name) }

func (simulator) DialNameServer() (net.Conn, error) {
	return nil, unreachable("a lookup has failed, because name servers are not simulated " +
		"(expected a call such as LookupHost for a node's name)")
}

func lookUp[T any](host string, convert func(net.IP) T) ([]T, error) {
	ip := hostIP(host)
	if ip == nil || host == "" {
		return nil, noSuchHost(host)
	}

	if short := ip.To4(); short != nil { // LookupNetIP would otherwise give an IPv6 address
		ip = short
	}
	return []T{convert(ip)}, nil
}

func notFound(name string) error {
	return &net.DNSError{Err: "no such host", Name: name, IsNotFound: true}
}
func noSuchHost(host string) error { return unavailable("the host "+host, notFound(host)) }

// isInStandardGoroutine returns true if a package such as net/http has started the caller's goroutine.
func isInStandardGoroutine() bool {
	stack := make([]uintptr, 64)
	depth := runtime.Callers(0, stack)
	first := runtime.FuncForPC(stack[depth-2] - 1).Name() // the last frame is runtime.goexit
	return depth < len(stack) && first != "runtime.main" && !strings.HasPrefix(first, "ringside")
}

// The standard library's own goroutines must not call Warn. They leave the text here.
var lateWarning atomic.Pointer[string]

func unreachable(warning string) error {
	lateWarning.Store(&warning)
	return syscall.ENETUNREACH
}

func giveLateWarning() {
	if warning := lateWarning.Swap(nil); warning != nil {
		Warn(*warning)
	}
}
