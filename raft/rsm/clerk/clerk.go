// Package clerk is the client's half of the services on raft/rsm: it finds the server that can
// answer a request ([Ask]), and executes each write exactly once ([Session]). [Client] does both.
//
// The package also has the protocol: the messages, and [Service], the RPC handlers that receive
// them at a server. The handlers only unpack a message and call package
// [6.824/raft/rsm/service], which is the server's half.
//
// To read the code, begin with write.go, and then read session.go and ask.go.
package clerk

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"
	"unicode/utf8"

	"6.824/labrpc"
	"6.824/raft/rsm/internal/deadline"
)

// An ErrorLog logs the errors of one clerk, whose API can't return them. Its zero value is ready
// for use, and it is safe for concurrent use.
type ErrorLog struct{ isClosed atomic.Bool }

// Log is like [LogError], but also logs the first error of a closed network: the clerk then
// returns a result that no server has given. It does not in a run of package labtest, which closes
// the network only when it has no more use for results.
func (l *ErrorLog) Log(err error, what string, about ...any) {
	if !errors.Is(err, labrpc.ErrClosed) {
		LogError(err, what, about...)
		return
	}
	if _, isExpected := errors.AsType[expectedError](err); isExpected {
		return
	}
	wasClosed := l.isClosed.Swap(true)
	if !wasClosed {
		logError(err, "the network is closed: this result of the clerk is void, as are later ones",
			about)
	}
}

// An expectedError is how the network of a simulated run says that it was closed.
type expectedError interface {
	error
	Expected()
}

// LogError logs an error that the course's API can't return, unless it is that of a closed
// network. For that error, see [ErrorLog].
func LogError(err error, what string, about ...any) {
	if err != nil && !errors.Is(err, labrpc.ErrClosed) {
		logError(err, what, about)
	}
}

// logError logs err, and shortens the long texts in about.
func logError(err error, what string, about []any) {
	const most = 100 // characters of a text, such as a key that is too large
	about = append(slices.Clip(about), "err", err)
	for i, value := range about {
		if text, ok := value.(string); ok && utf8.RuneCountInString(text) > most {
			about[i] = fmt.Sprintf("%.*s… (%d bytes)", most, text, len(text))
		}
	}
	slog.Error(what, about...)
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
