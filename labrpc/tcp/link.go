package tcp

import (
	"context"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"6.824/labrpc"
)

const (
	// maxLanes bounds the methods that one end can call.
	maxLanes = 64
	// failDelay is how long a call takes that is not sent, so that a retrying caller doesn't spin.
	failDelay = 5 * time.Millisecond
)

// A link is the [labrpc.Transport] of one end. It has a lane for each method that it has called.
type link struct {
	node   *Node
	id     string // tells the server which connections belong together
	name   string
	addr   func() string
	ctx    context.Context
	hangup context.CancelFunc

	down atomic.Bool // the last attempt of a lane to connect has failed

	mu    sync.Mutex
	lanes map[string]*lane // by method
}

// Carry implements [labrpc.Transport].
func (l *link) Carry(method string, request []byte, done func([]byte, error)) {
	if err := l.enqueue(method, request, done); err != nil && done != nil {
		time.AfterFunc(failDelay, func() { done(nil, err) })
	}
}

// Expect begins to connect the lane of a method. See [labrpc.ClientEnd.Expect].
func (l *link) Expect(method string) {
	ln, err := l.laneOf(method)
	if err != nil || l.ctx.Err() != nil {
		return // the call itself will fail
	}
	ln.mu.Lock()
	defer ln.mu.Unlock()
	ln.open()
}

func (l *link) enqueue(method string, request []byte, done func([]byte, error)) error {
	if err := l.node.checkSize(request); err != nil {
		return fmt.Errorf("%w (%w)", err, labrpc.ErrNotSent)
	}
	if l.ctx.Err() != nil {
		return labrpc.ErrClosed
	}
	ln, err := l.laneOf(method)
	if err != nil {
		return err
	}
	return ln.enqueue(request, done)
}

func (l *link) laneOf(method string) (*lane, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	ln := l.lanes[method]
	if ln == nil {
		if len(method) > maxMethod || len(l.lanes) >= maxLanes {
			return nil, fmt.Errorf("%w: an end can call %d methods, with names of up to %d bytes",
				labrpc.ErrNoMethod, maxLanes, maxMethod)
		}
		ln = &lane{link: l, method: method, pending: map[uint64]func([]byte, error){}}
		l.lanes[method] = ln
	}
	return ln, nil
}

// logOutage logs the result of an attempt to connect, if it begins or ends an outage.
func (l *link) logOutage(err error) {
	config, down := &l.node.config, err != nil
	if !config.LogOutages || l.ctx.Err() != nil {
		return
	}
	switch changed := l.down.CompareAndSwap(!down, down); {
	case changed && down:
		config.Logger.Warn("tcp: can't reach a peer", "peer", l.name, "addr", l.addr(), "err", err)
	case changed:
		config.Logger.Info("tcp: reached a peer", "peer", l.name, "addr", l.addr())
	}
}

// connect returns a connection for the calls of a method, which lasts until ctx ends.
func (l *link) connect(ctx context.Context, method string) (*conn, error) {
	addr, config := l.addr(), &l.node.config
	if addr == "" {
		return nil, fmt.Errorf("the address of peer %q is not known", l.name)
	}
	if err := config.Check(addr); err != nil {
		return nil, err
	}
	dialer := net.Dialer{
		Timeout: config.Timeout,
		Control: func(_, resolved string, _ syscall.RawConn) error {
			return config.Check(resolved)
		},
	}
	raw, err := dialer.DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { raw.Close() })
	g := l.node.introduce()
	g.To, g.End, g.Method = l.name, l.id, method
	return l.node.greet(raw, g)
}
