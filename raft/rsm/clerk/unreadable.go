package clerk

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
)

// WaitForDisks returns a context for one operation that has no way to return [ErrUnreadable]. If
// no server can open its disk, [Ask] logs the reason once and keeps sending the same request.
func WaitForDisks(ctx context.Context) context.Context {
	return context.WithValue(ctx, waitKey{}, new(sync.Once))
}

type waitKey struct{}

// unreadable has the servers whose last answer to a request was that they can't open their disks.
type unreadable map[int]*Answer

// note records a server's answer.
func (u *unreadable) note(server int, a *Answer) {
	switch {
	case a.Unreadable == "":
		delete(*u, server)
	case *u == nil:
		*u = unreadable{server: a}
	default:
		(*u)[server] = a
	}
}

// err returns the reason of the first server. There must be one.
func (u unreadable) err() error {
	a := u[slices.Min(slices.Collect(maps.Keys(u)))]
	return fmt.Errorf("%w at server %d: %s", ErrUnreadable, a.Server, a.Unreadable)
}

// awaited reports whether ctx is from WaitForDisks. If so, the first call logs the reason.
func (u unreadable) awaited(ctx context.Context) bool {
	once, ok := ctx.Value(waitKey{}).(*sync.Once)
	if ok {
		once.Do(func() { slog.Error("no server can open its disk; still trying", "err", u.err()) })
	}
	return ok
}

// explain adds a server's reason, if any, to the error of a context.
func (u unreadable) explain(err error) error {
	ended := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
	if len(u) == 0 || !ended {
		return err
	}
	return fmt.Errorf("%w; %w", err, u.err())
}
