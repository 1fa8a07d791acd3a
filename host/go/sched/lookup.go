package sched

// This file replaces the lookups of package net. Each node has one address, and no other records.

import (
	"context"
	"net"
	"net/netip"
	"sync/atomic"
	"syscall"
)

func LookupIP(host string) ([]net.IP, error)   { return lookUp(host, net.IP.To16) }
func LookupHost(host string) ([]string, error) { return lookUp(host, net.IP.String) }

func lookUp[T any](host string, convert func(net.IP) T) ([]T, error) {
	if ip := hostIP(host); ip != nil && host != "" {
		return []T{convert(ip)}, nil
	}
	return nil, noSuchHost(host)
}

func notFound(name string) error {
	return &net.DNSError{Err: "no such host", Name: name, IsNotFound: true}
}
func noSuchHost(host string) error { return unavailable("the host "+host, notFound(host)) }

// A ResolverProxy stands for a net.Resolver: `r.LookupHost(...)` becomes `Resolver(r).LookupHost(...)`. That type is not
// replaced, because net.Dialer takes it.
type ResolverProxy struct{ *net.Resolver }

func Resolver(any) ResolverProxy { return ResolverProxy{net.DefaultResolver} }

// MaybeResolver takes an interface. It replaces a net.Resolver in it, or a struct that embeds one.
func MaybeResolver[T any](receiver T) T {
	_, isResolver := any(receiver).(interface {
		LookupNS(context.Context, string) ([]*net.NS, error)
	})
	if proxy, fits := any(Resolver(receiver)).(T); isResolver && fits {
		return proxy
	}
	return receiver
}

func (ResolverProxy) LookupHost(_ context.Context, host string) ([]string, error) {
	return LookupHost(host)
}
func (ResolverProxy) LookupIP(_ context.Context, _, host string) ([]net.IP, error) {
	return LookupIP(host)
}
func (ResolverProxy) LookupTXT(_ context.Context, name string) ([]string, error) {
	return nil, notFound(name)
}

func (ResolverProxy) LookupIPAddr(_ context.Context, host string) ([]net.IPAddr, error) {
	return lookUp(host, func(ip net.IP) net.IPAddr { return net.IPAddr{IP: ip} })
}

func (ResolverProxy) LookupNetIP(_ context.Context, _, host string) ([]netip.Addr, error) {
	return lookUp(host, func(ip net.IP) netip.Addr { return netip.MustParseAddr(ip.String()) })
}

func (ResolverProxy) LookupSRV(_ context.Context, _, _, name string) (string, []*net.SRV, error) {
	return "", nil, unavailable("the SRV record of "+name, notFound(name))
}

// The standard library sets this in its own goroutines, which must not call Warn.
var hasAskedNameServer atomic.Bool

// The lookups that have no replacement must not reach a real name server.
func init() {
	net.DefaultResolver.PreferGo = true
	net.DefaultResolver.Dial = func(context.Context, string, string) (net.Conn, error) {
		hasAskedNameServer.Store(true)
		return nil, syscall.ENETUNREACH
	}
}

func warnAboutNameServer() {
	if hasAskedNameServer.Swap(false) {
		Warn("a lookup has failed, because name servers are not simulated (expected a call such as LookupHost for a node's name)")
	}
}
