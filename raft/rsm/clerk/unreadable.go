package clerk

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
)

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

// explain adds a server's reason, if any, to the error of a context.
func (u unreadable) explain(err error) error {
	ended := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
	if len(u) == 0 || !ended {
		return err
	}
	return fmt.Errorf("%w; %w", err, u.err())
}
