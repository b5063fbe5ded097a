// Package clerk is the client's half of the services on raft/rsm: it finds the server that can
// answer a request ([Ask]), and executes each write exactly once ([Session]). [Client] does both.
//
// Package [6.824/raft/rsm/service] is the server's half, and has the messages. For a service over
// TCP, use package [6.824/raft/replicated], which sets up both halves.
//
// To read the code, begin with write.go, and then read session.go and ask.go.
package clerk

import (
	"context"
	"errors"
	"log/slog"
	"runtime"
	"time"

	"6.824/labrpc"
	"6.824/raft/rsm/internal/deadline"
)

// Abort ends a call of one of the course's clerks that has no true result, and whose API can't
// return the error. It never returns. It panics with err, unless the network is closed.
//
// In that case it blocks for ever, like a clerk that keeps trying: the course's tests leave calls
// behind when they clean up. A testing/synctest bubble, such as a simulated run, can't end while a
// goroutine is blocked, so there Abort ends the goroutine with [runtime.Goexit].
func Abort(err error) {
	if !errors.Is(err, labrpc.ErrClosed) {
		panic(err)
	}
	now := time.Now()
	if inBubble := now == now.Round(0); inBubble { // only its clock has no monotonic reading
		runtime.Goexit()
	}
	slog.Warn("the network is closed, so a call of a clerk never returns", "err", err)
	select {}
}

// Sleep sleeps for d, or returns the context's error if that ends first.
func Sleep(ctx context.Context, d time.Duration) error {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return ended(ctx)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// ended returns the context's error, if it has ended. A deadline counts from its exact time,
// whether or not its timer has fired yet: otherwise the scheduler would decide when two timers
// coincide.
func ended(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if due, ok := deadline.Of(ctx); ok && !time.Now().Before(due) {
		return context.DeadlineExceeded
	}
	return nil
}
