// Package clerk is the client's half of the services on raft/rsm: it finds the server that can
// answer a request ([Ask]), executes each write exactly once ([Session]), and defines how servers
// refuse requests ([Answer]).
package clerk

import (
	"errors"
	"fmt"
	"log/slog"

	"6.824/labrpc"
	"6.824/raft"
	"6.824/raft/rsm"
)

// Errors that the clients of all services return, for use with errors.Is.
var (
	// ErrMaybe: the context ended, or the session expired, before there was a result. The
	// operation may have been executed, or may still be until the client's next write is answered.
	ErrMaybe = errors.New("the operation may have been executed")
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
)

// Refusal is the reason that a server refused a request.
type Refusal string

// The refusals. After the first two, another server or a later attempt may succeed.
const (
	WrongLeader Refusal = "wrong leader"
	Busy        Refusal = "too many operations in flight"
	Expired     Refusal = "session expired"
	BadOp       Refusal = "bad operation"
)

// err returns the error of a refusal that other servers would repeat.
func (r Refusal) err() error {
	switch r {
	case "":
		return nil
	case Expired:
		return ErrExpired
	}
	return fmt.Errorf("%w: %s", ErrRefused, r)
}

// Answer is embedded in every reply. It identifies the server, the leader, and the refusal, if
// any.
type Answer struct {
	Refusal Refusal // "" if the operation was executed, whatever its result
	Server  int
	Leader  int // as far as Server knows, -1 if none
	// Followers says that the servers answer reads whether they lead or not.
	Followers bool
	// Voters are the numbers of all servers, nil unless they have changed since the service was
	// created.
	Voters []int
	// Unreadable is the reason that Server could not open its disk, or "" if it could.
	Unreadable string
}

// AnswerOf returns a server's answer to an operation for which raft/rsm returned err.
func AnswerOf(err error, me int, rf *raft.Raft) Answer {
	a := Answer{Server: me, Leader: rf.Status().Leader}
	if members, index := rf.Members(); index > 0 {
		a.Voters = members.Voters
	}
	if err := rf.OpenErr(); err != nil {
		a.Unreadable = err.Error()
	}
	switch {
	case err == nil:
	case errors.Is(err, rsm.ErrSessionExpired), errors.Is(err, rsm.ErrStale):
		a.Refusal = Expired
	case errors.Is(err, rsm.ErrBusy):
		a.Refusal = Busy
	case errors.Is(err, rsm.ErrBadOp):
		a.Refusal = BadOp
	default:
		a.Refusal = WrongLeader
	}
	return a
}

// Answered returns a. Replies that embed an Answer satisfy [Reply] by it.
func (a *Answer) Answered() *Answer { return a }

// Complain logs an error that the course's API can't return, unless the network was closed and the
// error is expected.
func Complain(err error, what string, about ...any) {
	if err != nil && !errors.Is(err, labrpc.ErrClosed) {
		slog.Error(what, append(about, "err", err)...)
	}
}
