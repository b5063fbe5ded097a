package system

import (
	"os"
	"sync/atomic"
	"syscall"

	"6.824/labrpc"
)

// A Conn replaces net.Conn. It is one end of a connection that carries whole RPCs, and no bytes.
//
// The code under test sees this type, so its only methods are ones that net.Conn has too. The
// operations that the replacements for net/rpc and net/http need are functions, such as [Send].
type Conn struct {
	*connection
	closedLocally atomic.Bool // whether Close was called on this end
}

// A connection is the state that the client's and the server's [Conn] share.
type connection struct {
	client, server *Process
	address        address
	httpPath       string // the path that the client requested; "" if it does not use HTTP
	closed         *latch // released when either end is closed
	served         *latch // released when handler is set
	handler        any    // the value that was passed to [Serve]
}

// Dial implements net.Dial. op is the function that the code under test has called, such as
// "rpc.DialHTTP". httpPath is the path to request, or "" for a connection without HTTP.
func (p *Process) Dial(op, network, name, httpPath string) (*Conn, error) {
	p.Step(KindMessage, op, "")
	addr, err := p.resolveAddress("dial", network, name)
	if err != nil {
		p.ThrottlePolling(op + name)
		return nil, err
	}

	conn, err := p.connect(addr, httpPath)
	if err != nil {
		p.ThrottlePolling(op + name)
		err = p.reportError(op, name, err)
		return nil, opError("dial", addr, os.NewSyscallError("connect", err))
	}
	return conn, nil
}

// connect adds a connection to the backlog of the listener at addr, and returns the client's end.
func (p *Process) connect(addr address, httpPath string) (*Conn, error) {
	listener, err := p.findListener(addr)
	if err != nil {
		return nil, err
	}
	shared := &connection{
		client:   p,
		server:   listener.process,
		address:  addr,
		httpPath: httpPath,
		closed:   newLatch(),
		served:   newLatch(),
	}
	select {
	case listener.backlog <- &Conn{connection: shared}:
		return &Conn{connection: shared}, nil
	default:
		return nil, syscall.EAGAIN
	}
}

// RemoteAddr returns the address that the client dialed.
func (c *Conn) RemoteAddr() Addr { return c.address }

// LocalAddr returns the same address as RemoteAddr, because clients have no simulated address.
func (c *Conn) LocalAddr() Addr { return c.address }

// Close ends the connection.
func (c *Conn) Close() error {
	Current() // does not return if the calling process is dead
	Hangup(c)
	wasClosed := c.closedLocally.Swap(true)
	if wasClosed {
		return opError("close", c.address, ErrClosed)
	}
	return nil
}

// HTTPPath returns the path that the client requested, or "" if the client does not use HTTP.
func HTTPPath(c *Conn) string { return c.httpPath }

// Hangup ends a connection. The code under test can still close each end once without an error.
func Hangup(c *Conn) { c.closed.release() }

// HasEnded reports whether the connection is closed, or its client or server is dead.
func HasEnded(c *Conn) bool {
	return c.closed.isReleased() || !c.server.isAlive() || !c.client.isAlive()
}

// AwaitEnd blocks until [HasEnded] is true.
func AwaitEnd(c *Conn) {
	select {
	case <-c.closed.done:
	case <-c.server.done():
	case <-c.client.done():
	}
	Current().Proceed()
}

// LocalCloseError returns the error of a pending read if this end was closed, and otherwise nil.
func LocalCloseError(c *Conn) error {
	if c.closedLocally.Load() {
		return opError("read", c.address, ErrClosed)
	}
	return nil
}

// Serve sets the handler that answers the connection's requests. Later calls have no effect.
func Serve(c *Conn, handler any) {
	c.served.once.Do(func() {
		c.handler = handler
		close(c.served.done)
	})
}

// IsServed reports whether [Serve] has been called.
func IsServed(c *Conn) bool { return c.served.isReleased() }

// AwaitHandler blocks until [Serve] is called, and returns the server's process and the handler.
// Both results are nil if the connection has ended.
func AwaitHandler(c *Conn) (*Process, any) {
	select {
	case <-c.served.done:
	case <-c.closed.done:
	case <-c.server.done():
	case <-c.client.done():
	}
	Current().Proceed()
	if HasEnded(c) {
		return nil, nil
	}
	return c.server, c.handler
}

// Send sends a request to the connection's server over the simulated network, and returns a
// function that waits for the reply. If the connection is closed first, that function returns
// [ErrClosed], and reply must not be read.
func Send(c *Conn, method string, request, reply any) (wait func() error) {
	result := make(chan error, 1)
	end := c.client.clientEndFor(c.server)
	end.Begin(method, request, reply, func(err error) { result <- err })
	return func() error {
		var err error
		select {
		case err = <-result:
		case <-c.closed.done:
			err = ErrClosed
		}
		c.client.Proceed()
		return err
	}
}

// clientEndFor returns the network endpoint through which p calls server.
func (p *Process) clientEndFor(server *Process) *labrpc.ClientEnd {
	p.system.mu.Lock()
	defer p.system.mu.Unlock()
	if p.clientEnds[server.Name] == nil {
		p.clientEnds[server.Name] = p.machine.Dial(server.Name)
	}
	return p.clientEnds[server.Name]
}
