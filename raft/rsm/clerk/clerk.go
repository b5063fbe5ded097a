// Package clerk is the client's half of the services on raft/rsm: it finds the server that can
// answer a request ([Ask]), and executes each write exactly once ([Session]). [Client] does both.
//
// The package also has the protocol: the messages, and [Service], the RPC handlers that receive
// them at a server. The handlers only unpack a message and call package [service], which is the
// server's half.
package clerk

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"
	"unicode/utf8"

	"6.824/labrpc"
	"6.824/raft/rsm/internal/errs"
	"6.824/raft/rsm/service"
)

// Errors that the clients of all services return, for use with errors.Is.
var (
	// ErrMaybe: the context ended, or the session expired, before there was a result. The
	// operation may have been executed, or may still be until the client's next write is answered.
	ErrMaybe = errs.ErrMaybe
	// ErrNoServers: the client has no servers.
	ErrNoServers = errors.New("the list of servers is empty")
	// ErrExpired: the session is unknown, or has executed a later operation.
	ErrExpired = errors.New("the session has expired")
	// ErrRefused: the servers can't execute the operation, and have not.
	ErrRefused = errors.New("operation refused")
	// ErrNoAnswer: no server could answer, and [Request.GiveUp] returned true.
	ErrNoAnswer = errors.New("no answer from any server")
	// ErrUnreadable: servers can't open their disks. The error has a server's reason.
	ErrUnreadable = errors.New("unreadable disk")
	// ErrWrongCluster: the servers are not those that the client has used so far, or not the group
	// that a configuration names. The addresses are wrong, or the cluster was created anew.
	ErrWrongCluster = service.ErrWrongCluster
)

// errDropped means that the session has expired, and that the servers know that they have not
// executed the request.
var errDropped = fmt.Errorf("%w before the request", ErrExpired)

// Complain logs an error that the course's API can't return, unless the network was closed and the
// error is expected.
func Complain(err error, what string, about ...any) {
	if err != nil && !errors.Is(err, labrpc.ErrClosed) {
		const most = 100 // characters of a text, such as a key that is too large
		about = append(slices.Clip(about), "err", err)
		for i, value := range about {
			if text, ok := value.(string); ok && utf8.RuneCountInString(text) > most {
				about[i] = fmt.Sprintf("%.*s… (%d bytes)", most, text, len(text))
			}
		}
		slog.Error(what, about...)
	}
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
	if deadline, ok := ctx.Deadline(); ok && !time.Now().Before(deadline) {
		return context.DeadlineExceeded
	}
	return nil
}
