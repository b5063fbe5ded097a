// Package service, for study, is what all state-machine protocols of the table replicate: a set of
// named registers, and the clients that use them. This package is not a stable API.
//
// A write returns the value that it has replaced. So what clients see says almost by itself in
// which order the replicas have executed their operations.
package service

import (
	"fmt"
	"maps"
	"slices"

	"6.824/main/agreement/step"
)

// Op is an operation on a register.
type Op struct {
	Read  bool
	Key   string
	Value string // to write
}

// ReadOnly reports whether o changes nothing.
func (o Op) ReadOnly() bool { return o.Read }

func (o Op) String() string {
	if o.Read {
		return "read " + o.Key
	}
	return fmt.Sprintf("write %s=%q", o.Key, o.Value)
}

// DescribeCall returns the operation as reports show it, such as Write("x", "a").
func (o Op) DescribeCall() string {
	if o.Read {
		return fmt.Sprintf("Read(%q)", o.Key)
	}
	return fmt.Sprintf("Write(%q, %q)", o.Key, o.Value)
}

// DescribeResult returns the operation's result as reports show it. A write returns the old value.
func (o Op) DescribeResult(output any) string {
	if o.Read {
		return fmt.Sprintf("%q", output)
	}
	return fmt.Sprintf("old=%q", output)
}

// Request is a client's operation. A client has one at a time; their numbers increase. The zero
// Request is no operation: protocols fill gaps with it.
type Request struct {
	Client step.ID
	N      uint64
	Op     Op
	Auth   []byte // the client's proof that it has sent this; nil where nobody lies
	// Fast asks a replica for what it has now, without agreement: see [ClientConfig].
	Fast bool
}

// Same reports whether q and r are the same operation of the same client.
func (q Request) Same(r Request) bool {
	return q.Client == r.Client && q.N == r.N && q.Op == r.Op
}

// Noop reports whether q is no operation.
func (q Request) Noop() bool { return q.N == 0 }

// Reply is a replica's answer to a request.
type Reply struct {
	From   step.ID
	N      uint64
	Value  string  // read, or replaced
	Leader step.ID // whom the client should ask first
	Auth   []byte  // the replica's proof that it has sent this; nil where nobody lies
}

// Registers are the state of a replica: the values, and the latest answer to each client. The same
// requests in the same order make the same state everywhere.
type Registers struct {
	values  map[string]string
	answers map[step.ID]answer
}

type answer struct {
	n     uint64
	value string
}

// NewRegisters returns empty registers.
func NewRegisters() *Registers {
	return &Registers{map[string]string{}, map[step.ID]answer{}}
}

// Apply executes a request, unless it was executed before: then it returns the first answer again.
// It reports false if there is no answer, because the client has since asked for something else or
// q is no operation.
func (s *Registers) Apply(q Request) (value string, ok bool) {
	if q.Noop() {
		return "", false
	}
	last := s.answers[q.Client]
	if q.N <= last.n {
		return last.value, q.N == last.n
	}
	value = s.values[q.Op.Key]
	if !q.Op.Read {
		s.values[q.Op.Key] = q.Op.Value
	}
	s.answers[q.Client] = answer{q.N, value}
	return value, true
}

// Read returns a value without executing a request.
func (s *Registers) Read(key string) string { return s.values[key] }

// Answered returns the answer to a client's request if that is the latest one that was executed,
// and reports whether the request was executed at all.
func (s *Registers) Answered(client step.ID, n uint64) (value string, executed bool) {
	last := s.answers[client]
	if n == last.n {
		value = last.value
	}
	return value, n <= last.n
}

// State is a snapshot of registers. Equal registers have equal states.
type State struct {
	Values  []Value
	Answers []Answer
}

// Value is a register in a State.
type Value struct{ Key, Value string }

// Answer is the latest answer to a client in a State.
type Answer struct {
	Client step.ID
	N      uint64
	Value  string
}

// State returns a snapshot.
func (s *Registers) State() (state State) {
	for _, key := range slices.Sorted(maps.Keys(s.values)) {
		state.Values = append(state.Values, Value{key, s.values[key]})
	}
	for _, c := range slices.Sorted(maps.Keys(s.answers)) {
		state.Answers = append(state.Answers, Answer{c, s.answers[c].n, s.answers[c].value})
	}
	return state
}

// Restore returns the registers of a snapshot.
func Restore(state State) *Registers {
	s := NewRegisters()
	for _, v := range state.Values {
		s.values[v.Key] = v.Value
	}
	for _, a := range state.Answers {
		s.answers[a.Client] = answer{a.N, a.Value}
	}
	return s
}
