package service

import (
	"errors"

	"6.824/raft"
	"6.824/raft/rsm"
)

// ErrWrongCluster means that a request is meant for other servers: see [Addressee].
var ErrWrongCluster = errors.New("wrong cluster or group")

// ErrBadResult means that an operation was executed, but its result would lose a field on the way
// to a client: see [labgob.LossCheck].
var ErrBadResult = errors.New("the result can't be sent")

// Refusal is the reason that a server refused a request.
type Refusal string

// The refusals. After the first three, another server or a later attempt may succeed.
const (
	WrongLeader  Refusal = "wrong leader"
	Busy         Refusal = "too many operations in flight"
	WrongCluster Refusal = "wrong cluster or group"
	Expired      Refusal = "session expired"
	Dropped      Refusal = "session expired before the request"
	TooLarge     Refusal = "operation too large"
	BadOp        Refusal = "bad operation"
	BadResult    Refusal = "bad result" // the operation was executed, unlike with the others
)

// Answer is embedded in every reply. It identifies the server, the leader, and the refusal, if
// any.
type Answer struct {
	Refusal Refusal // "" if the reply has the operation's result, whatever that is
	Server  int
	Leader  int // as far as Server knows, -1 if none
	// Followers says that followers answer reads, too, and not only the leader.
	Followers bool
	// Voters are the numbers of all voting servers. It is nil if the membership has not changed
	// since the service was created.
	Voters []int
	// Unreadable is the reason that Server could not open its disk, or "" if it could.
	Unreadable string
	// Cluster is the ID of Server's cluster, or 0 if it does not know it yet.
	Cluster uint64
	// Reason explains the last three refusals to people, for example with the size and the limit.
	Reason string `json:",omitempty"`
}

// AnswerOf returns a server's answer to an operation for which raft/rsm returned err.
func AnswerOf(err error, me int, rf *raft.Raft) Answer {
	a := Answer{Server: me, Leader: rf.Status().Leader, Cluster: rf.Identity().Cluster}
	if members, index := rf.Members(); index > 0 {
		a.Voters = members.Voters
	}
	if err := rf.OpenErr(); err != nil {
		a.Unreadable = err.Error()
	}
	switch {
	case err == nil:
	case errors.Is(err, ErrWrongCluster):
		a.Refusal = WrongCluster
	case errors.Is(err, rsm.ErrTooLarge):
		a.Refusal, a.Reason = TooLarge, err.Error()
	case errors.Is(err, rsm.ErrSessionDropped):
		a.Refusal = Dropped
	case errors.Is(err, rsm.ErrSessionExpired), errors.Is(err, rsm.ErrStale):
		a.Refusal = Expired
	case errors.Is(err, rsm.ErrBusy):
		a.Refusal = Busy
	case errors.Is(err, rsm.ErrBadOp):
		a.Refusal, a.Reason = BadOp, err.Error()
	case errors.Is(err, ErrBadResult):
		a.Refusal, a.Reason = BadResult, err.Error()
	default:
		a.Refusal = WrongLeader
	}
	return a
}

// Answered returns a. A reply that embeds an Answer inherits this method, and so satisfies
// [6.824/raft/rsm/clerk.Reply].
func (a *Answer) Answered() *Answer { return a }
