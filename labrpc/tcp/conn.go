package tcp

import (
	"bufio"
	"context"
	"errors"
	"net"
	"sync/atomic"
	"time"
)

var errSilent = errors.New("the other side is silent")

// A conn is one side of a lane's connection.
type conn struct {
	net.Conn
	in           *bufio.Reader // of the conn itself
	ours, theirs time.Duration // the two sides' timeouts

	reading atomic.Bool
	alive   atomic.Bool // the other side has shown life since watch last looked
}

// newConn returns a connection whose handshake must end within the timeout.
func newConn(raw net.Conn, timeout time.Duration) *conn {
	_ = raw.SetDeadline(time.Now().Add(timeout)) // if it is closed, the handshake fails anyway
	c := &conn{Conn: raw, ours: timeout}
	c.in = bufio.NewReaderSize(c, maxGreeting)
	return c
}

// Read takes any bytes for a sign of life.
func (c *conn) Read(p []byte) (int, error) {
	c.reading.Store(true)
	n, err := c.Conn.Read(p)
	c.reading.Store(false)
	if n > 0 {
		c.alive.Store(true)
	}
	return n, err
}

// Write takes its own success for a sign of life while this side holds the other back, and so
// can't hear it.
func (c *conn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	if n > 0 && !c.reading.Load() {
		c.alive.Store(true)
	}
	return n, err
}

// exchange follows the handshake. It sends the frames of out and runs receive, until either fails,
// the other side is silent, or ctx ends. It returns the reason, and waits for neither.
func (c *conn) exchange(ctx context.Context, out *outbox,
	receive func(context.Context, *bufio.Reader) error) error {
	if err := c.SetDeadline(time.Time{}); err != nil {
		return err
	}
	ctx, end := context.WithCancelCause(ctx)
	go func() { end(receive(ctx, c.in)) }()
	go func() { end(out.drain(c)) }()
	end(c.watch(ctx, out))
	return context.Cause(ctx)
}

// minTick bounds the pings that the other side can ask for.
const minTick = 10 * time.Millisecond

// watch pings the other side, until that has shown no life for the timeout or ctx ends. It counts
// ticks, so a pause of this process is not mistaken for silence. Pings are not answered, since a
// side that holds the other back does not read them.
func (c *conn) watch(ctx context.Context, out *outbox) error {
	tick := max(min(c.ours, c.theirs)/4, minTick)
	ticker := time.NewTicker(tick)
	defer ticker.Stop()
	for silence := time.Duration(0); silence < c.ours; {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-ticker.C:
		}
		silence += tick
		if c.alive.Swap(false) {
			silence = 0
		}
		out.ping()
	}
	return errSilent
}
