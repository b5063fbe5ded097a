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

// WaitForDisks returns a context for one operation that has no way to return [ErrUnreadable] or
// [ErrWrongCluster]. [Ask] logs such an error once, and keeps sending the same request.
func WaitForDisks(ctx context.Context) context.Context {
	return context.WithValue(ctx, waitKey{}, new(sync.Once))
}

type waitKey struct{}

// insists reports whether ctx is from WaitForDisks.
func insists(ctx context.Context) bool { return ctx.Value(waitKey{}) != nil }

// unfit has the servers whose last answer to a request was that they can't open their disks,
// or belong to another cluster. They stay so until an operator acts.
type unfit map[int]*Answer

// note records a server's answer.
func (u *unfit) note(server int, a *Answer) {
	switch {
	case a.Unreadable == "" && a.Refusal != WrongCluster:
		delete(*u, server)
	case *u == nil:
		*u = unfit{server: a}
	default:
		(*u)[server] = a
	}
}

// err returns the reason of the first server. There must be one.
func (u unfit) err() error {
	a := u[slices.Min(slices.Collect(maps.Keys(u)))]
	if a.Unreadable == "" {
		return fmt.Errorf("%w: server %d of cluster %x answered", ErrWrongCluster, a.Server,
			a.Cluster)
	}
	return fmt.Errorf("%w at server %d: %s", ErrUnreadable, a.Server, a.Unreadable)
}

// awaited reports whether ctx is from WaitForDisks. If so, the first call logs the reason.
func (u unfit) awaited(ctx context.Context) bool {
	once, ok := ctx.Value(waitKey{}).(*sync.Once)
	if ok {
		once.Do(func() { slog.Error("no server can answer; still trying", "err", u.err()) })
	}
	return ok
}

// explain adds a server's reason, if any, to the error of a context.
func (u unfit) explain(err error) error {
	ended := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
	if len(u) == 0 || !ended {
		return err
	}
	return fmt.Errorf("%w; %w", err, u.err())
}
