package tcp

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"6.824/labrpc"
)

// The time between two attempts to connect doubles from minBackoff to maxBackoff.
const minBackoff, maxBackoff = 10 * time.Millisecond, 250 * time.Millisecond

var errFull = lost(errors.New("too many requests are waiting"))

// A lane has an end's calls of one method, and one connection at a time. It fails and reconnects
// by itself, so a lane that can't connect does not disturb those that have.
type lane struct {
	link   *link
	method string

	mu      sync.Mutex
	out     *outbox                        // nil unless the lane is connected, or connecting
	pending map[uint64]func([]byte, error) // by number
	calls   uint64                         // the last number; a new connection counts on
	err     error                          // of the calls of the last connection
	backoff time.Duration
	retryAt time.Time
}

// enqueue adds a request, and begins to connect if the lane must.
func (ln *lane) enqueue(request []byte, done func([]byte, error)) error {
	config := &ln.link.node.config
	ln.mu.Lock()
	defer ln.mu.Unlock()
	ln.open()
	if ln.out == nil {
		return ln.err
	}
	f := frame{payload: request}
	if done != nil {
		ln.calls++
		f.call = ln.calls
	}
	if len(ln.pending) >= config.MaxCalls || !ln.out.add(f, false) {
		return errFull
	}
	if done != nil {
		ln.pending[f.call] = done
	}
	return nil
}

// open begins to connect, unless the lane has done so or is backing off. The caller holds ln.mu.
func (ln *lane) open() {
	if ln.out == nil && !time.Now().Before(ln.retryAt) {
		ln.out = newOutbox(ln.link.node.config.MaxQueue)
		go ln.run(ln.out)
	}
}

// run makes a connection, uses it until it ends, and then fails its calls.
func (ln *lane) run(out *outbox) {
	l := ln.link
	ctx, disconnect := context.WithCancel(l.ctx)
	c, err := l.connect(ctx, ln.method)
	l.logOutage(err)
	began := time.Now()
	if err == nil {
		err = fmt.Errorf("the connection has ended: %w", c.exchange(ctx, out, ln.receive))
	}
	disconnect()
	if errors.Is(err, ErrRefused) || errors.Is(err, ErrExposed) {
		l.node.warn("can't call "+l.addr(), err)
	}
	if err = lost(err); l.ctx.Err() != nil {
		err = labrpc.ErrClosed
	}
	ln.fail(err, time.Since(began))
}

// fail ends the calls of a connection that has lasted so long, and backs off.
func (ln *lane) fail(err error, lasted time.Duration) {
	ln.mu.Lock()
	if lasted > maxBackoff { // the server was there
		ln.backoff = 0
	}
	ln.backoff = min(max(2*ln.backoff, minBackoff), maxBackoff)
	ln.retryAt = time.Now().Add(ln.backoff/2 + rand.N(ln.backoff/2))
	ln.out.close()
	pending := ln.pending
	ln.out, ln.err, ln.pending = nil, err, map[uint64]func([]byte, error){}
	ln.mu.Unlock()
	for _, done := range pending {
		done(nil, err)
	}
}

// receive passes replies to their calls until a read fails.
func (ln *lane) receive(_ context.Context, in *bufio.Reader) error {
	node := ln.link.node
	for {
		f, err := readFrame(in, max(node.config.MaxMessage, maxGreeting))
		if err != nil {
			return err
		}
		ln.mu.Lock()
		done := ln.pending[f.call] // nil for a ping
		delete(ln.pending, f.call)
		ln.mu.Unlock()
		if err = f.err(); errors.Is(err, ErrRefused) {
			node.warn("a call was refused", err)
		}
		if done != nil {
			done(f.payload, err)
		}
		f.recycle()
	}
}
