package sched

// This file replaces net.TCPConn. Buffers have no limit, so only reads block.

import (
	"bytes"
	"io"
	"net"
	"os"
	"syscall"
	"time"
)

// Traffic stands for all messages, for the race detector. Whatever a goroutine receives may be the consequence of
// anything that was sent before. Go assumes the same for its sockets, and the locks of the course's network do, too.
var Traffic bool

// A Wire carries one direction of a connection. Its methods must not block.
type Wire interface {
	Carry(data []byte) // it must copy the data
	// End follows the last data. If isClosed is true, the sender has also stopped reading.
	End(isClosed bool)
}

// A TCPConn is one end of a connection, also of a UNIX socket. It is the Wire to that end.
type TCPConn struct {
	socketOptions
	local, remote net.Addr
	out           Wire

	unread                      bytes.Buffer
	readError, writeError       error // a read fails only after the unread data
	readDeadline, writeDeadline time.Time
	isOpen, isClosed            bool
	waiting                     queue
}

// ConnPair replaces net.Pipe.
func ConnPair() (net.Conn, net.Conn) {
	name := &net.UnixAddr{Net: "pipe", Name: "pipe"}
	a, b := &TCPConn{local: name, remote: name}, &TCPConn{local: name, remote: name}
	a.out, b.out = b, a
	return a, b
}

// ---- For the other end ----

// Carry also tells a dialer that the connection is accepted, so the data may be empty.
func (c *TCPConn) Carry(data []byte) {
	if c.isOpen = true; c.readError == nil {
		c.unread.Write(data)
	}
	c.waiting.wakeAll()
}

func (c *TCPConn) End(isClosed bool) {
	if c.stopReads(io.EOF); isClosed {
		c.Break(syscall.EPIPE)
	}
}

// Break lets all further operations fail. Data that has arrived, and its end, can still be read.
func (c *TCPConn) Break(reason error) {
	if c.stopReads(reason); c.writeError == nil {
		c.writeError = reason
	}
}

func (c *TCPConn) stopReads(reason error) {
	if c.readError == nil {
		c.readError = reason
	}
	c.waiting.wakeAll()
}

// ---- The methods of net.TCPConn ----

func (c *TCPConn) failure(operation string, err error) error {
	if err == io.EOF {
		return err
	}
	return &net.OpError{Op: operation, Net: c.remote.Network(), Source: c.local, Addr: c.remote, Err: err}
}

func hasPassed(deadline time.Time) bool { return !deadline.IsZero() && Until(deadline) <= 0 }

// waitUntil may return early. A zero deadline is no limit.
func (q *queue) waitUntil(deadline time.Time) {
	if !deadline.IsZero() {
		defer Schedule(Until(deadline), q.wakeAll).Stop()
	}
	q.wait(forNetwork)
}

func (c *TCPConn) Read(buffer []byte) (int, error) {
	Release(&Traffic)
	defer Acquire(&Traffic)

	for ; ; c.waiting.waitUntil(c.readDeadline) {
		switch {
		case c.isClosed:
			return 0, c.failure("read", net.ErrClosed)
		case hasPassed(c.readDeadline):
			return 0, c.failure("read", os.ErrDeadlineExceeded)
		case c.unread.Len() > 0 || len(buffer) == 0:
			return c.unread.Read(buffer)
		case c.readError != nil:
			return 0, c.failure("read", c.readError)
		}
	}
}

func (c *TCPConn) Write(data []byte) (int, error) {
	Release(&Traffic)
	Acquire(&Traffic)

	switch {
	case c.isClosed:
		return 0, c.failure("write", net.ErrClosed)
	case hasPassed(c.writeDeadline):
		return 0, c.failure("write", os.ErrDeadlineExceeded)
	case c.writeError != nil:
		return 0, c.failure("write", c.writeError)
	}
	c.out.Carry(data)
	return len(data), nil
}

func (c *TCPConn) Close() error {
	if Release(&Traffic); c.isClosed {
		return c.failure("close", net.ErrClosed)
	}
	c.isClosed, c.unread = true, bytes.Buffer{}
	c.Break(net.ErrClosed)
	c.out.End(true)
	return nil
}

func (c *TCPConn) CloseRead() error { Release(&Traffic); c.stopReads(io.EOF); return nil }

func (c *TCPConn) CloseWrite() error {
	if Release(&Traffic); c.writeError == nil {
		c.writeError = syscall.EPIPE
		c.out.End(false)
	}
	return nil
}

func (c *TCPConn) SetReadDeadline(t time.Time) error {
	Release(&Traffic)
	c.readDeadline = t
	c.waiting.wakeAll()
	return nil
}

func (c *TCPConn) SetWriteDeadline(t time.Time) error { c.writeDeadline = t; return nil }
func (c *TCPConn) SetDeadline(t time.Time) error      { c.writeDeadline = t; return c.SetReadDeadline(t) }
func (c *TCPConn) LocalAddr() net.Addr                { return c.local }
func (c *TCPConn) RemoteAddr() net.Addr               { return c.remote }

// The structs hide these two methods from io.Copy.
func (c *TCPConn) ReadFrom(r io.Reader) (int64, error) { return io.Copy(struct{ io.Writer }{c}, r) }
func (c *TCPConn) WriteTo(w io.Writer) (int64, error)  { return io.Copy(w, struct{ io.Reader }{c}) }

// socketOptions have no effect, because there is no file descriptor.
type socketOptions struct{}

func (socketOptions) File() (*os.File, error)                { return nil, noDescriptor() }
func (socketOptions) MultipathTCP() (bool, error)            { return false, nil }
func (socketOptions) SetKeepAlive(bool) error                { return nil }
func (socketOptions) SetKeepAliveConfig(any) error           { return nil }
func (socketOptions) SetKeepAlivePeriod(time.Duration) error { return nil }
func (socketOptions) SetLinger(int) error                    { return nil }
func (socketOptions) SetNoDelay(bool) error                  { return nil }
func (socketOptions) SetReadBuffer(int) error                { return nil }
func (socketOptions) SetWriteBuffer(int) error               { return nil }
func (socketOptions) SyscallConn() (syscall.RawConn, error)  { return rawConn{}, nil }

type rawConn struct{}

func (rawConn) Control(func(uintptr)) error    { return nil }
func (rawConn) Read(func(uintptr) bool) error  { return noDescriptor() }
func (rawConn) Write(func(uintptr) bool) error { return noDescriptor() }

func noDescriptor() error { return unavailable("the file descriptor of a socket", syscall.ENOTSUP) }
