package system

import (
	"sync"
	"sync/atomic"
	"syscall"

	"6.824/labrpc"
)

// A Listener is a net.Listener.
type Listener struct {
	process *Process
	address address
	backlog chan *Conn
	closed  latch
}

// A latch is a channel that may be closed many times.
type latch struct {
	c    chan struct{}
	once sync.Once
}

// release closes the channel, and reports whether it was open.
func (l *latch) release() (first bool) {
	l.once.Do(func() {
		close(l.c)
		first = true
	})
	return first
}

func (l *latch) released() bool {
	select {
	case <-l.c:
		return true
	default:
		return false
	}
}

func (l *Listener) open() bool { return l != nil && l.process.alive() && !l.closed.released() }

// A Listening is a call of net.Listen that has succeeded.
type Listening struct {
	Action
	Addr Addr
}

// Listening returns where the process has last begun to listen, if it has.
func (p *Process) Listening() (l Listening) {
	p.Locked(func() { l = p.listens })
	return l
}

// Listen is net.Listen.
func (p *Process) Listen(network, name string) (*Listener, error) {
	const backlog = 4096
	step := p.Step(Message, "net.Listen", "")
	a, err := p.resolve("listen", network, name)
	if err != nil {
		return nil, err
	}
	l := &Listener{process: p, address: a, backlog: make(chan *Conn, backlog),
		closed: latch{c: make(chan struct{})}}
	p.Locked(func() {
		var key any
		if key, err = p.bind(&l.address); err == nil {
			p.system.sockets[key], p.listens = l, Listening{p.action(step), l.address}
		}
	})
	if err != nil {
		return nil, a.refuse("listen", "bind", p.checked("net.Listen", name, err))
	}
	return l, nil
}

// Addr returns the address at which it listens.
func (l *Listener) Addr() Addr { return l.address }

// Accept waits for a connection.
func (l *Listener) Accept() (c *Conn, err error) {
	select {
	case c = <-l.backlog:
	case <-l.closed.c:
	case <-l.process.done():
	}
	l.process.Proceed()
	if !l.open() {
		if c != nil {
			c.closed.release()
		}
		return nil, l.address.fail("accept", ErrClosed)
	}
	return c, nil
}

// Close stops listening, and removes the file of a Unix socket. Connections stay open.
func (l *Listener) Close() error {
	p := Current()
	p.Step(Message, StopListening, "")
	if !l.closed.release() {
		return l.address.fail("close", ErrClosed)
	}
	for waiting := true; waiting; {
		select {
		case c := <-l.backlog:
			c.closed.release()
		default:
			waiting = false
		}
	}
	if l.address.isUnix() && !l.address.isAbstract() {
		p.system.Inspect(func() { _ = p.dir.Remove(l.address.name) }) // it may be gone
	}
	return nil
}

// A Conn is one end of a connection. It carries no bytes, only the calls of package rpc.
type Conn struct {
	*connection
	closedHere atomic.Bool
}

type connection struct {
	client, server *Process
	address        address
	path           string // see Path
	closed, served latch
	handler        any // see Serve
}

// Path returns the path that the client has asked for by HTTP, "" if it speaks no HTTP.
func Path(c *Conn) string { return c.path }

// Dial is net.Dial: see also [Path].
func (p *Process) Dial(op, network, name, path string) (*Conn, error) {
	p.Step(Message, op, "")
	a, err := p.resolve("dial", network, name)
	if err != nil {
		p.Poll(op + name)
		return nil, err
	}
	l, err := p.listener(a)
	if err == nil {
		c := &connection{client: p, server: l.process, address: a, path: path,
			closed: latch{c: make(chan struct{})}, served: latch{c: make(chan struct{})}}
		select {
		case l.backlog <- &Conn{connection: c}:
			return &Conn{connection: c}, nil
		default:
			err = syscall.EAGAIN
		}
	}
	p.Poll(op + name)
	return nil, a.refuse("dial", "connect", p.checked(op, name, err))
}

// RemoteAddr returns the address that was dialed.
func (c *Conn) RemoteAddr() Addr { return c.address }

// LocalAddr returns the address that was dialed.
func (c *Conn) LocalAddr() Addr { return c.address }

// Close ends the connection.
func (c *Conn) Close() error {
	Current() // a dead process does nothing
	Hangup(c)
	if c.closedHere.Swap(true) {
		return c.address.fail("close", ErrClosed)
	}
	return nil
}

// Hangup ends a connection, but leaves it to the code to close its ends.
func Hangup(c *Conn) { c.closed.release() }

// Ended reports whether one side has closed a connection, or has ended.
func Ended(c *Conn) bool { return c.closed.released() || !c.server.alive() || !c.client.alive() }

// Interrupted returns the error of a read that was waiting when the connection ended, nil if the
// other side has ended it.
func Interrupted(c *Conn) error {
	if c.closedHere.Load() {
		return c.address.fail("read", ErrClosed)
	}
	return nil
}

// Served reports whether [Serve] has been called.
func Served(c *Conn) bool { return c.served.released() }

// Serve says what answers at the server's end of a connection.
func Serve(c *Conn, handler any) {
	c.served.once.Do(func() {
		c.handler = handler
		close(c.served.c)
	})
}

// Handler waits until a connection is served, and returns the process and the handler that serve
// it. Both are nil if the connection has ended.
func Handler(c *Conn) (*Process, any) {
	select {
	case <-c.served.c:
	case <-c.closed.c:
	case <-c.server.done():
	case <-c.client.done():
	}
	Current().Proceed()
	if Ended(c) {
		return nil, nil
	}
	return c.server, c.handler
}

// AwaitEnd waits until one side has closed a connection, or has ended.
func AwaitEnd(c *Conn) {
	select {
	case <-c.closed.c:
	case <-c.server.done():
	case <-c.client.done():
	}
	Current().Proceed()
}

// Send sends a request from the client of a connection to its server, over the simulated network.
// wait waits for the reply. It returns [ErrClosed] if the connection is closed first, and then
// reply must not be read.
func Send(c *Conn, method string, request, reply any) (wait func() error) {
	result := make(chan error, 1)
	c.client.end(c.server).Begin(method, request, reply, func(err error) { result <- err })
	return func() (err error) {
		select {
		case err = <-result:
		case <-c.closed.c:
			err = ErrClosed
		}
		c.client.Proceed()
		return err
	}
}

// end returns the process's end for calls to another one.
func (p *Process) end(to *Process) *labrpc.ClientEnd {
	p.system.mu.Lock()
	defer p.system.mu.Unlock()
	if p.ends[to.Name] == nil {
		p.ends[to.Name] = p.machine.Dial(to.Name)
	}
	return p.ends[to.Name]
}
