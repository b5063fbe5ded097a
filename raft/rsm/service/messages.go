package service

import (
	"context"
	"time"

	"6.824/raft/rsm"
	"6.824/raft/rsm/internal/deadline"
)

// OpenArgs requests a new session. The same log entry closes session Closes, unless that is 0.
type OpenArgs struct {
	Closes int64
	To     Addressee
}

// OpenReply answers an OpenArgs.
type OpenReply struct {
	Session int64
	Answer
}

// WriteArgs are the arguments of [Server.Write].
type WriteArgs[Op any] struct {
	Request rsm.Request
	Op      Op
	To      Addressee
}

// ReadArgs are the arguments of [Server.Read].
type ReadArgs[Op any] struct {
	Op Op
	To Addressee
}

// ResultReply is the reply to a read or a write.
type ResultReply[Result any] struct {
	Result Result
	Answer
}

// Size returns the approximate size of the reply in bytes: that of its result, or else 0.
func (r *ResultReply[Result]) Size() int {
	if sized, ok := any(&r.Result).(interface{ Size() int }); ok {
		return sized.Size()
	}
	return 0
}

// Addressee names the servers that a request is meant for. Other servers refuse the request: an
// address may be wrong, or may have been reused. A field that is 0 matches all servers.
type Addressee struct {
	Cluster uint64 // see raft.Identity; in a sharded store, that of its controller
	Group   int    // in a sharded store, the gid

	// Within is how long the client will still wait. An overloaded server whose queue is too long
	// for that refuses the request with rsm.ErrBusy.
	Within time.Duration `json:",omitempty"`
}

// Context returns the context of a request that has just arrived. It never ends: a retry may use a
// write's late answer, and the two clocks may differ. It tells [rsm.Server] and the clients of
// package clerk how long the request's client will wait, and so does a context that is derived from
// it.
func (to Addressee) Context() context.Context {
	if to.Within == 0 {
		return context.Background()
	}
	return deadline.OfClient(time.Now().Add(to.Within))
}
