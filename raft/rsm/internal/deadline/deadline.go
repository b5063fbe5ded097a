// Package deadline passes on when the client of a request stops waiting.
//
// That time is a value of the request's context, and not its deadline. The context must not end
// then, and package context starts no timer for a timeout that lies behind its parent's deadline.
package deadline

import (
	"context"
	"time"
)

type key struct{}

// OfClient returns a context that never ends, for a client that waits until the given time.
func OfClient(at time.Time) context.Context {
	return context.WithValue(context.Background(), key{}, at)
}

// Of returns when nobody waits for a request any more: at the deadline of its context or at that
// of its client, whichever is earlier.
func Of(ctx context.Context) (at time.Time, ok bool) {
	at, ok = ctx.Deadline()
	ofClient, known := ctx.Value(key{}).(time.Time)
	if known && (!ok || ofClient.Before(at)) {
		return ofClient, true
	}
	return at, ok
}
