// Package rpc has the messages between the clerks and servers of a key/value store whose values
// have versions.
package rpc

// An Err is the result of an operation.
type Err string

// The course has these as untyped constants, and its code relies on that.
const (
	OK         = "OK"
	ErrNoKey   = "ErrNoKey"
	ErrVersion = "ErrVersion" // the version in the request is not the key's

	// ErrMaybe is returned by a clerk whose [PutArgs] may or may not have been executed.
	ErrMaybe = "ErrMaybe"

	ErrWrongLeader = "ErrWrongLeader"
	ErrWrongGroup  = "ErrWrongGroup"
)

// A Tversion is the number of times that a key was written. It is 0 for a key that does not exist.
type Tversion uint64

// PutArgs write a value if the key still has the version.
type PutArgs struct {
	Key     string
	Value   string
	Version Tversion
}

// A PutReply answers [PutArgs].
type PutReply struct {
	Err Err
}

// GetArgs read a value.
type GetArgs struct {
	Key string
}

// A GetReply answers [GetArgs].
type GetReply struct {
	Value   string
	Version Tversion
	Err     Err
}
