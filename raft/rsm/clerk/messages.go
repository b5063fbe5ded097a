package clerk

import (
	"6.824/raft/rsm"
	"6.824/raft/rsm/service"
)

// OpenArgs requests a new session. The same log entry closes session Closes, unless that is 0.
type OpenArgs struct {
	Closes int64
	To     service.Addressee
}

// OpenReply answers an OpenArgs.
type OpenReply struct {
	Session int64
	Answer
}

// WriteArgs are the arguments of Service.Write.
type WriteArgs[Op any] struct {
	Request rsm.Request
	Op      Op
	To      service.Addressee
}

// ReadArgs are the arguments of Service.Read.
type ReadArgs[Op any] struct {
	Op Op
	To service.Addressee
}

// ResultReply is the reply to a read or a write.
type ResultReply[Result any] struct {
	Result Result
	Answer
}

// Size returns the approximate size of the reply in bytes.
func (r *ResultReply[Result]) Size() int { return sizeOf(&r.Result) }
