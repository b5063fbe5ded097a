package clerk

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"

	"6.824/labrpc"
)

// WaitForDisks returns a context for one operation whose caller has no way to return
// [ErrUnreadable] or [ErrWrongCluster], such as a clerk of the course. [Ask] logs such an error
// once, and keeps sending the same request until an operator has repaired the servers.
func WaitForDisks(ctx context.Context) context.Context {
	return context.WithValue(ctx, waitKey{}, new(sync.Once))
}

type waitKey struct{}

// waitsForOperator reports whether ctx is from WaitForDisks.
func waitsForOperator(ctx context.Context) bool { return ctx.Value(waitKey{}) != nil }

// unusableServers has the reasons, by index, of the servers that can't answer a request until an
// operator steps in: they can't open their disks, belong to another cluster, or can't exchange
// this request and its reply with the client.
type unusableServers map[int]error

// note adds a server to the set or removes it, according to its answer.
func (u *unusableServers) note(server int, a *Answer) {
	switch {
	case a.Unreadable != "":
		u.set(server, fmt.Errorf("%w at server %d: %s", ErrUnreadable, a.Server, a.Unreadable))
	case a.Refusal == WrongCluster:
		u.set(server, fmt.Errorf("%w: server %d of cluster %x answered", ErrWrongCluster, a.Server,
			a.Cluster))
	default:
		delete(*u, server)
	}
}

func (u *unusableServers) set(server int, why error) {
	if *u == nil {
		*u = unusableServers{}
	}
	(*u)[server] = why
}

// err returns the reason that the server with the lowest index is unusable. u must not be empty.
func (u unusableServers) err() error { return u[slices.Min(slices.Collect(maps.Keys(u)))] }

// check returns an error if all servers are unusable, or if the messages can't be exchanged with
// the leader. With a context from WaitForDisks, it logs the error once instead.
func (u unusableServers) check(ctx context.Context, search *leaderSearch) error {
	err := u[search.target]
	if len(u) == search.known {
		err = u.err()
	} else if !search.leaderMute || !errors.Is(err, labrpc.ErrBadType) {
		return nil
	}
	if once, waits := ctx.Value(waitKey{}).(*sync.Once); waits {
		once.Do(func() { slog.Error("no server can answer; still trying", "err", err) })
		return nil
	}
	return err
}
