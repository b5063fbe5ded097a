package kvtest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/linear"
)

// Op is an operation that a client calls.
type Op struct {
	Kind    string // get, put, append, putif, delete
	Key     string
	Value   string
	Version int64 // the version that putif and delete expect; -1 makes delete accept any
	Rich    bool  // the answer has the version, and whether the key exists
}

// ReadOnly reports whether the operation has no effect, so that it can be ignored without an
// answer.
func (o Op) ReadOnly() bool { return o.Kind == "get" }

func (o Op) String() string { return o.Message().String() }

// Message is [Op.String] in a form that can be translated.
func (o Op) Message() contract.Message {
	switch o.Kind {
	case "get":
		return contract.Say("%s %q", o.Kind, o.Key)
	case "putif":
		return contract.Say("putif %q=%q at version %d", o.Key, o.Value, o.Version)
	case "delete":
		return contract.Say("delete %q at version %d", o.Key, o.Version)
	}
	return contract.Say("%s %q %q", o.Kind, o.Key, o.Value)
}

// DescribeCall returns the operation as reports show it, such as Put("x", "a").
func (o Op) DescribeCall() string {
	switch o.Kind {
	case "get":
		return fmt.Sprintf("Get(%q)", o.Key)
	case "put":
		return fmt.Sprintf("Put(%q, %q)", o.Key, o.Value)
	case "append":
		return fmt.Sprintf("Append(%q, %q)", o.Key, o.Value)
	case "putif":
		return fmt.Sprintf("PutIf(%q, %q, version=%d)", o.Key, o.Value, o.Version)
	case "delete":
		return fmt.Sprintf("DeleteIf(%q, version=%d)", o.Key, o.Version)
	}
	return o.String()
}

// DescribeResult returns an [Answer] to the operation as reports show it, or "" if the operation
// has succeeded and returns nothing.
func (o Op) DescribeResult(output any) string {
	answer, _ := output.(Answer)
	switch answer.Refused {
	case "not found":
		return "ErrNotFound"
	case "version":
		return "ErrVersion"
	case notExecuted:
		return "ctx.Err()"
	}
	var results []string
	if o.ReadOnly() {
		results = append(results, fmt.Sprintf("%q", answer.Value))
	}
	if answer.Version != 0 {
		results = append(results, fmt.Sprintf("version=%d", answer.Version))
	}
	return strings.Join(results, ", ")
}

// Answer is the result of an operation.
type Answer struct {
	Value   string // the value that a get has read
	Version int64  // the key's version, 0 if it does not exist; only for the richer API
	Refused string // "not found", "version", "not executed", or "" if the operation was executed
}

// notExecuted is the refusal of a write whose client has given up, with an error that is not
// ErrMaybe. It may come in any state.
const notExecuted = "not executed"

func (a Answer) String() string { return a.Message().String() }

// Message is [Answer.String] in a form that can be translated.
func (a Answer) Message() contract.Message {
	switch {
	case a.Refused != "":
		return contract.Verbatim(a.Refused)
	case a.Version != 0:
		return contract.Say("%q, version %d", a.Value, a.Version)
	}
	return contract.Say("%q", a.Value)
}

// cell is the state of a key. Version 0 means that it does not exist.
type cell struct {
	value   string
	version int64
	rich    bool // some client has seen versions, so reports show them
	unread  bool // value contains an [unreadAppend], so no get in the history has returned it
}

// equalCells reports whether the rest of a history can't tell two states apart. All unread values
// are alike: each contradicts every get, until a put or a delete replaces it.
func equalCells(a, b any) bool {
	x, _ := a.(cell)
	y, _ := b.(cell)
	if !x.unread || !y.unread {
		return a == b
	}
	x.value = y.value
	return x == y
}

func (s cell) String() string {
	if s.rich {
		return Answer{Value: s.value, Version: s.version}.String()
	}
	return Answer{Value: s.value}.String()
}

// step executes an operation, as a store must do it. Each change increments the version, and a
// delete resets it.
func (s cell) step(o Op) (cell, Answer) {
	absent := s.version == 0
	switch o.Kind {
	case "get":
		if absent {
			return s, Answer{Refused: "not found"}
		}
		return s, Answer{Value: s.value, Version: s.version}
	case "append":
		o.Value = s.value + o.Value
	case "putif":
		if s.version != o.Version {
			return s, s.conflict()
		}
	case "delete":
		if absent || (o.Version >= 0 && o.Version != s.version) {
			return s, s.conflict()
		}
		return cell{}, Answer{}
	}
	s = cell{value: o.Value, version: s.version + 1}
	return s, Answer{Version: s.version}
}

func (s cell) conflict() Answer {
	if s.version == 0 {
		return Answer{Refused: "not found"}
	}
	return Answer{Refused: "version"}
}

// forCourse returns the part of the answer that the course's API has.
func (a Answer) forCourse() Answer { return Answer{Value: a.Value} }

// guided is an append of which the previous value is known, because a get has returned both.
type guided struct {
	Op
	before string
}

// unreadAppend is an append whose value no get has returned.
type unreadAppend struct{ Op }

// Model returns the store that a history of [Op]s and [Answer]s must be linearizable for. The
// values that are written must be unique, and none may contain another.
func Model() porcupine.Model { return model }

// model is the sequential store that all clients together must see. Keys are independent.
var model = porcupine.Model{
	Partition: partition,
	Init:      func() any { return cell{} },
	Equal:     equalCells,
	Step: func(state, input, output any) (bool, any) {
		if output == (Answer{Refused: notExecuted}) {
			return true, state
		}
		now := state.(cell)
		var op Op
		unread := false
		switch in := input.(type) {
		case guided:
			if now.value != in.before {
				return false, state
			}
			op = in.Op
		case unreadAppend:
			op, unread = in.Op, true
		default:
			op = input.(Op)
		}
		next, want := now.step(op)
		next.rich = now.rich || op.Rich
		next.unread = next.unread || unread
		got, answered := output.(Answer)
		if !answered {
			return true, next
		}
		if !op.Rich {
			want = want.forCourse()
		}
		return got == want, next
	},
	DescribeOperation: func(input, output any) string {
		return fmt.Sprintf("%v → %v", input, output)
	},
	DescribeState: func(state any) string { return fmt.Sprintf("%+v", state) },
}

// partition splits a history by key and simplifies the parts. Otherwise the check would take time
// exponential in the number of appends between two gets.
func partition(history []porcupine.Operation) [][]porcupine.Operation {
	parts := linear.ByKey(history, func(input any) string { return input.(Op).Key })
	for i := range parts {
		parts[i] = simplify(parts[i])
	}
	return parts
}

// simplify makes the history of one key easier to check, with the same result. Appended values are
// unique (see clerk.value), so if a get has returned one, the text before it is the value to which
// it was appended. If no get has returned it, no get depends on its place among such appends.
// And if a write has no answer and no get has returned its value, nobody can tell whether it
// happened, unless clients see versions.
func simplify(ops []porcupine.Operation) []porcupine.Operation {
	var seen []string
	versions := false
	for _, o := range ops {
		op := o.Input.(Op)
		versions = versions || op.Rich
		if a, ok := o.Output.(Answer); ok && op.Kind == "get" {
			seen = append(seen, a.Value)
		}
	}
	slices.Sort(seen)
	seen = slices.Compact(seen)
	var list []porcupine.Operation
	for _, o := range ops {
		op := o.Input.(Op)
		before, found := beforeIn(seen, op.Value)
		_, open := o.Output.(linear.Unknown)
		switch {
		case open && !found && !versions:
			continue
		case op.Kind == "append" && found && op.Value != "":
			o.Input = guided{op, before}
		case op.Kind == "append" && !found:
			o.Input = unreadAppend{op}
		}
		list = append(list, o)
	}
	return list
}

// beforeIn looks for v in the values that gets have returned, and returns the text before it.
func beforeIn(seen []string, v string) (before string, found bool) {
	for _, s := range seen {
		if before, _, found := strings.Cut(s, v); found {
			return before, true
		}
	}
	return "", false
}
