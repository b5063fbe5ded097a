package store

import "errors"

// Kind is the kind of an operation.
type Kind uint8

// The kinds. Get, Scan and Range are read-only.
const (
	Put Kind = iota + 1
	PutIf
	Append
	Delete
	Get
	Scan
	Range // a Scan with an upper bound and options: see [Client.Range]
)

// Scans reports whether an operation of this kind reads the keys that have Op.Key as a prefix.
func (k Kind) Scans() bool { return k == Scan || k == Range }

// Op is an operation, as it is sent and as it is logged. The methods of [Client] make Ops. Each
// kind uses only some fields, and leaves the others zero:
//
//	Kind    Key     Value        Version              From         Limit      Result
//	Put     key     value                                                     Version
//	Append  key     suffix                                                    Version
//	PutIf   key     value        expected                                     Version
//	Delete  key                  expected; -1 is any
//	Get     key                                                               Value, Version
//	Scan    prefix                                    lower bound  max pairs  Pairs
//	Range   prefix  upper bound  option bits          lower bound  max pairs  Pairs, count
//
// Range is not part of the lab. See rangeOp for its use of Value and Version.
type Op struct {
	Kind    Kind
	Key     string
	Value   string
	Version int64
	From    string
	Limit   int // no limit unless positive
}

// anyVersion is the Version of a Delete that removes its key whatever version the key has.
const anyVersion = -1

// Size returns the approximate size of the operation in bytes.
func (o *Op) Size() int { return len(o.Key) + len(o.Value) + len(o.From) + overhead }

// Result is the result of an operation. The table at [Op] says which fields each kind sets.
type Result struct {
	Err     Err // always set
	Value   string
	Version int64 // the key's version after the operation, also if Err is WrongVersion
	Pairs   []Pair
}

// Size returns the approximate size of the result in bytes.
func (r *Result) Size() int {
	size := len(r.Value) + overhead
	for _, p := range r.Pairs {
		size += p.Size()
	}
	return size
}

// Pair is a key with its value and version.
type Pair struct {
	Key     string
	Value   string
	Version int64
}

// Size returns the approximate size of the pair in bytes.
func (p Pair) Size() int { return len(p.Key) + len(p.Value) + overhead }

// overhead is the approximate number of bytes that encoding adds to the strings of an Op, a
// Result or a Pair.
const overhead = 12

// Err is the outcome of an operation.
type Err string

// The outcomes.
const (
	OK           Err = "OK"
	NoKey        Err = "ErrNoKey"
	WrongVersion Err = "ErrVersion"
	TooLarge     Err = "ErrTooLarge"
	BadOp        Err = "ErrBadOp"
)

// The errors of a Client, for errors.Is.
var (
	// ErrNotFound means that the key does not exist.
	ErrNotFound = errors.New("key not found")
	// ErrVersion means that the key does not have the version that the operation expects.
	ErrVersion = errors.New("version mismatch")
	// ErrTooLarge means that a key exceeds MaxKey, that a value exceeds MaxValue, or that the
	// whole operation exceeds the servers' raft.Config.MaxTransferBytes.
	ErrTooLarge = errors.New("key or value too large (at most 64 KiB and 4 MiB)")
)

// The maximum sizes of keys and values, in bytes.
const (
	MaxKey   = 64 << 10
	MaxValue = 4 << 20
)
