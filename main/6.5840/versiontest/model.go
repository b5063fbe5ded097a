package versiontest

import (
	"fmt"

	"github.com/anishathalye/porcupine"

	"6.5840/kvsrv1/rpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/linear"
)

// An Op is an operation of a client.
type Op struct {
	Put     bool // otherwise it is a get
	Key     string
	Value   string
	Version rpc.Tversion
}

// ReadOnly reports whether the operation can be ignored if it has no answer.
func (o Op) ReadOnly() bool { return !o.Put }

func (o Op) String() string { return o.Message().String() }

// Message is [Op.String] in a form that can be translated.
func (o Op) Message() contract.Message {
	if o.Put {
		return contract.Say("put %q=%q at version %d", o.Key, o.Value, o.Version)
	}
	return contract.Verbatim(fmt.Sprintf("get %q", o.Key))
}

// DescribeCall returns the operation as reports show it, such as Put("x", "a", version=3).
func (o Op) DescribeCall() string {
	if o.Put {
		return fmt.Sprintf("Put(%q, %q, version=%d)", o.Key, o.Value, o.Version)
	}
	return fmt.Sprintf("Get(%q)", o.Key)
}

// An Answer is what the clerk returned.
type Answer struct {
	Err     rpc.Err
	Value   string       // the value that a get has read
	Version rpc.Tversion // the version that a get has read
}

func (a Answer) String() string { return a.Message().String() }

// Message is [Answer.String] in a form that can be translated.
func (a Answer) Message() contract.Message {
	switch {
	case a.Err == "":
		return contract.Say("an empty Err")
	case a.Err == rpc.OK && a.Version > 0:
		return contract.Say("%q, version %d", a.Value, a.Version)
	}
	return contract.Verbatim(string(a.Err))
}

// nothing is what some stores return for a key that does not exist.
var nothing = Answer{Err: rpc.OK}

// cell is the state of a key. Version 0 means that it does not exist.
type cell struct {
	value   string
	version rpc.Tversion
}

// step executes an operation as a store must do it.
func (s cell) step(o Op) (cell, Answer) {
	switch {
	case !o.Put && s.version == 0, o.Put && s.version == 0 && o.Version != 0:
		return s, Answer{Err: rpc.ErrNoKey}
	case !o.Put:
		return s, Answer{rpc.OK, s.value, s.version}
	case o.Version != s.version:
		return s, Answer{Err: rpc.ErrVersion}
	}
	return cell{o.Value, s.version + 1}, Answer{Err: rpc.OK}
}

// Model is the sequential store that all clients together must see. Its operations are of type
// [Op], their results of type [Answer].
//
// The course's own model knows no ErrNoKey. So a put at version 1 or later to a key that does not
// exist may return ErrVersion, and a get may return OK with nothing. TestVersions forbids
// both.
//
// A put that returned ErrMaybe takes effect if it meets its version. That is exact: the last
// server that refused it had another version, and versions only grow. So a copy of the request
// that is still on its way can't do anything later.
var Model = porcupine.Model{
	Partition: partition,
	Init:      func() any { return cell{} },
	Step: func(state, input, output any) (bool, any) {
		next, want := state.(cell).step(input.(Op))
		if _, unanswered := output.(linear.Unknown); unanswered {
			return true, next
		}
		got := output.(Answer)
		if got.Err == rpc.ErrMaybe {
			return true, next
		}
		if want.Err == rpc.ErrNoKey {
			if input.(Op).Put {
				return got == want || got.Err == rpc.ErrVersion, next
			}
			return got == want || got == nothing, next
		}
		return got == want, next
	},
	DescribeOperation: func(input, output any) string {
		return fmt.Sprintf("%v → %v", input, output)
	},
	DescribeState: func(state any) string { return state.(cell).String() },
}

func (s cell) String() string { return s.Message().String() }

func (s cell) Message() contract.Message {
	if s.version > 0 {
		return contract.Say("%q, version %d", s.value, s.version)
	}
	return contract.Say("no key")
}

// partition splits a history by key.
func partition(history []porcupine.Operation) [][]porcupine.Operation {
	return linear.ByKey(history, func(input any) string { return input.(Op).Key })
}
