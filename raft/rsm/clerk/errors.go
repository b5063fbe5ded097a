package clerk

import (
	"errors"
	"fmt"

	"6.824/labrpc"
	"6.824/raft/rsm"
	"6.824/raft/rsm/internal/errs"
	"6.824/raft/rsm/service"
)

// Errors that the clients of all services return, for use with errors.Is.
var (
	// ErrMaybe means that a write has no result, but may have been executed, or may still be until
	// the client's next write is answered. It comes with one of these causes:
	//
	//   - The context has ended, or the network was closed, after a call was sent.
	//   - The session has expired. That leaves doubt even after a single call, which the network
	//     may have delivered twice: before the servers dropped the session, and after.
	//   - rsm.ErrTooLarge, if a call is unanswered: it may reach a server with a higher limit.
	//     The client of a sharded store assumes that of any earlier try that took several calls.
	//   - labrpc.ErrBadType: the network can't carry the reply, which may be too large. The client
	//     returns that once the other servers have confirmed that the failure is at their leader,
	//     which it takes to be among its servers. While a server is silent, they may be unable to.
	//     The client then goes on slowly, until the context ends. It does not wait if the calls to
	//     most servers fail in this way, and the rest are down.
	//   - labrpc.ErrBadType, at once, if the result would lose a field: see service.ErrBadResult.
	//   - [ErrUnreadable] or [ErrWrongCluster].
	ErrMaybe = errs.ErrMaybe

	// ErrRefused means that the servers can't execute the operation, and have not. Either the
	// leader can't encode it for the log, or the error comes with one of these causes:
	//
	//   - rsm.ErrTooLarge, if all calls were answered. If the servers' limits differ, a copy that
	//     the network has made of a call may still be executed, until the next write is answered.
	//   - labrpc.ErrBadType, if the network can't carry the request, or the operation would lose
	//     a field. The request has never left.
	ErrRefused = errors.New("operation refused")

	// ErrExpired means that the session is unknown, or has executed a later operation. The next
	// write opens a new session.
	ErrExpired = errors.New("the session has expired")

	// ErrNoServers means that the client has no servers.
	ErrNoServers = errors.New("the list of servers is empty")

	// ErrNoAnswer means that no server could answer, and that [Request.GiveUp] returned true.
	ErrNoAnswer = errors.New("no answer from any server")

	// ErrUnreadable means that servers can't open their disks. The error has a server's reason.
	//
	// A request fails at once if every server reports this error or [ErrWrongCluster], unless its
	// context is from [WithRetryUntilRepaired]. If only some servers do, the request goes on, and
	// their reason is added to the error of its context.
	ErrUnreadable = errors.New("unreadable disk")

	// ErrWrongCluster means that the servers are not those that the client has used so far, or not
	// the group that a configuration names, or have no service of the client's name. The addresses
	// or the name are wrong, or the cluster was created anew. A request fails with it in the same
	// cases as with [ErrUnreadable], and also if most servers lack the name and the rest are down.
	ErrWrongCluster = service.ErrWrongCluster
)

var (
	// errTryAgain means that an attempt has brought no final answer.
	errTryAgain = errors.New("try again")

	// errDropped means that the session has expired, and that the servers know that they have not
	// executed the request.
	errDropped = fmt.Errorf("%w before the request", ErrExpired)
)

// errorOf returns the error of a final answer, or nil if the request was executed. settled says
// that no other copy of the request can change anything.
func errorOf(a *service.Answer, settled bool) (err error) {
	switch a.Refusal {
	case "":
		return nil
	case service.Expired:
		err = ErrExpired
	case service.Dropped:
		err = errDropped
	case service.BadResult:
		err = labrpc.ErrBadType
	case service.TooLarge:
		err = rsm.ErrTooLarge
		if settled { // otherwise a copy may still reach a server with a higher limit
			err = fmt.Errorf("%w: %w", ErrRefused, err)
		}
	default:
		err = fmt.Errorf("%w: %s", ErrRefused, a.Refusal)
	}
	if a.Reason != "" {
		err = fmt.Errorf("%w (server %d: %s)", err, a.Server, a.Reason)
	}
	return err
}
