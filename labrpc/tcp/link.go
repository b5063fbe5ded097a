package tcp

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/yamux"

	"6.824/labrpc"
)

const (
	// The time between two attempts to connect doubles from minBackoff to maxBackoff.
	minBackoff = 10 * time.Millisecond
	maxBackoff = 250 * time.Millisecond
	// failDelay is how long a call takes that is not sent, so that a retrying caller doesn't spin.
	failDelay = 5 * time.Millisecond
)

// A link is the [labrpc.Transport] of one end. It has one session at a time.
type link struct {
	node   *Node
	name   string
	addr   func() string
	ctx    context.Context
	hangup context.CancelFunc

	mu      sync.Mutex // also guards the sessions and their lanes
	session *session   // nil if there is none
	err     error      // of the calls of the last session
	backoff time.Duration
	retryAt time.Time
}

// Carry implements [labrpc.Transport].
func (l *link) Carry(method string, request []byte, done func([]byte, error)) {
	if err := l.enqueue(method, request, done); err != nil && done != nil {
		time.AfterFunc(failDelay, func() { done(nil, err) })
	}
}

func (l *link) enqueue(method string, request []byte, done func([]byte, error)) error {
	if err := l.node.checkSize(request); err != nil {
		return fmt.Errorf("%w (%w)", err, labrpc.ErrNotSent)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ctx.Err() != nil {
		return labrpc.ErrClosed
	}
	if l.session == nil {
		if time.Now().Before(l.retryAt) {
			return l.err
		}
		l.session = newSession(l)
		go l.run(l.session)
	}
	return l.session.enqueue(method, request, done)
}

// run connects a session, and fails its calls when it is over.
func (l *link) run(s *session) {
	mux, err := l.connect(s.ctx)
	began := time.Now()
	if err == nil {
		s.start(mux)
		select {
		case <-mux.CloseChan():
			err = errors.New("the connection was closed, or has timed out")
		case <-s.ctx.Done():
			err = context.Cause(s.ctx)
		}
	}
	s.end(err)
	if errors.Is(err, ErrRefused) || errors.Is(err, ErrExposed) {
		l.node.warn("can't call "+l.addr(), err)
	}
	if err = lost(err); l.ctx.Err() != nil {
		err = labrpc.ErrClosed
	}

	l.mu.Lock()
	if time.Since(began) > maxBackoff { // the server was there
		l.backoff = 0
	}
	l.backoff = min(max(2*l.backoff, minBackoff), maxBackoff)
	l.session, l.err = nil, err
	l.retryAt = time.Now().Add(l.backoff/2 + rand.N(l.backoff/2))
	pending := s.abandon()
	l.mu.Unlock()
	for _, done := range pending {
		done(nil, err)
	}
}

// connect returns a connection that lasts until ctx ends.
func (l *link) connect(ctx context.Context) (*yamux.Session, error) {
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
	c, err := l.node.greet(raw, l.name)
	if err != nil {
		return nil, err
	}
	return c.multiplex(yamux.Client)
}
