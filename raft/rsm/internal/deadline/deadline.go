// Package deadline has the context of a request that has come over the network.
package deadline

import (
	"context"
	"sync"
	"time"
)

// OfClient returns a context that ends when a client stops waiting. Nobody has to cancel it. It
// has no timer until somebody asks for more than its deadline.
func OfClient(at time.Time) context.Context {
	return &ofClient{advisory: advisory{context.Background(), at}}
}

// Advisory turns a context of [OfClient] into one that has the deadline, but does not end: a late
// answer is harmless, and the two clocks may differ. It returns any other context as it is.
//
// The result must not reach users' code, since a longer timeout that is derived from it never
// ends.
func Advisory(ctx context.Context) context.Context {
	if c, ok := ctx.(*ofClient); ok {
		return &c.advisory
	}
	return ctx
}

type advisory struct {
	context.Context
	at time.Time
}

func (a *advisory) Deadline() (time.Time, bool) { return a.at, true }

type ofClient struct {
	advisory
	start  sync.Once
	timed  context.Context
	cancel context.CancelFunc // never called: the deadline releases the timer
}

func (c *ofClient) Done() <-chan struct{} { return c.withTimer().Done() }

func (c *ofClient) Err() error { return c.withTimer().Err() }

// Value lets package context find the timer, so that a derived context needs no goroutine.
func (c *ofClient) Value(key any) any { return c.withTimer().Value(key) }

func (c *ofClient) withTimer() context.Context {
	c.start.Do(func() { c.timed, c.cancel = context.WithDeadline(context.Background(), c.at) })
	return c.timed
}
