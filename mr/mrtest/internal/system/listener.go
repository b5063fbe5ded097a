package system

import "os"

// A Listener replaces net.Listener.
type Listener struct {
	process *Process
	address address
	backlog chan *Conn // connections that have not been accepted yet
	closed  *latch
}

// backlogSize is Linux's default limit on the connections that wait to be accepted.
const backlogSize = 4096

// A ListenCall is the record of a successful call of net.Listen.
type ListenCall struct {
	Action
	Addr Addr
}

// LastListen returns the process's most recent successful call of net.Listen, or the zero value.
func (p *Process) LastListen() ListenCall {
	p.system.mu.Lock()
	defer p.system.mu.Unlock()
	return p.lastListen
}

// Listen implements net.Listen.
func (p *Process) Listen(network, name string) (*Listener, error) {
	step := p.Step(KindMessage, "net.Listen", "")
	addr, err := p.resolveAddress("listen", network, name)
	if err != nil {
		return nil, err
	}

	l := &Listener{
		process: p,
		address: addr,
		backlog: make(chan *Conn, backlogSize),
		closed:  newLatch(),
	}
	if err := p.bind(l, step); err != nil {
		err = p.reportError("net.Listen", name, err)
		return nil, opError("listen", addr, os.NewSyscallError("bind", err))
	}
	return l, nil
}

// isOpen reports whether the listener takes connections. A nil listener is not open.
func (l *Listener) isOpen() bool {
	return l != nil && l.process.isAlive() && !l.closed.isReleased()
}

// Addr returns the listener's address.
func (l *Listener) Addr() Addr { return l.address }

// Accept waits for the next connection and returns it.
func (l *Listener) Accept() (*Conn, error) {
	var conn *Conn
	select {
	case conn = <-l.backlog:
	case <-l.closed.done:
	case <-l.process.done():
	}
	l.process.Proceed()

	if !l.isOpen() {
		if conn != nil {
			Hangup(conn)
		}
		return nil, opError("accept", l.address, ErrClosed)
	}
	return conn, nil
}

// Close stops listening, and removes the file of a Unix socket. Accepted connections stay open.
func (l *Listener) Close() error {
	p := Current()
	p.Step(KindMessage, OpCloseListener, "")
	wasOpen := l.closed.release()
	if !wasOpen {
		return opError("close", l.address, ErrClosed)
	}

	l.dropBacklog()
	if l.address.isUnix() && !l.address.isAbstract() {
		p.Locked(func() { _ = p.dir.Remove(l.address.name) }) // the file may already be gone
	}
	return nil
}

// dropBacklog ends all connections that have not been accepted.
func (l *Listener) dropBacklog() {
	for {
		select {
		case conn := <-l.backlog:
			Hangup(conn)
		default:
			return
		}
	}
}
