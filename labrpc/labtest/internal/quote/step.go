package quote

import (
	"slices"

	"6.824/labrpc/labtest/internal/stalls"
)

// A step is one execution of a source line by a goroutine, with its position in the journal.
//
// The zero step is the result of a search that has found nothing. Its Note and Owner are nil.
// Methods accept the zero step unless they say otherwise.
type step struct {
	stalls.Step
	operands *operands
	index    int
}

// operands holds the variables and functions that a source line uses, parsed from its
// [stalls.Note].
type operands struct {
	reads   []stalls.Var // the variables that the line reads
	targets []stalls.Var // the variables that the line writes, controls, waits on or signals
	calls   []string     // the names of the functions that the line calls
}

func (s step) exists() bool             { return s.Note != nil }
func (s step) is(kind stalls.Kind) bool { return s.exists() && s.Kind == kind }

func (s step) isCondition() bool  { return s.is(stalls.Condition) || s.is(stalls.Exit) }
func (s step) isWrite() bool      { return s.is(stalls.Write) }
func (s step) isReplyWrite() bool { return s.is(stalls.Fill) }
func (s step) isReturn() bool     { return s.is(stalls.Return) }
func (s step) isWait() bool       { return s.is(stalls.Wait) }
func (s step) isResume() bool     { return s.is(stalls.Resume) }
func (s step) isRPC() bool        { return s.is(stalls.Send) }

// isChannelSend reports whether s sends on a channel or closes it. In a channel operation, the
// field True holds the direction.
func (s step) isChannelSend() bool { return s.Channel != 0 && s.True }

// isEntry reports whether s is the first step of a function, a closure or an RPC handler.
func (s step) isEntry() bool { return s.exists() && (s.Kind == stalls.Begin || s.Handler) }

// isClosureEntry reports whether s is the first step of a closure.
func (s step) isClosureEntry() bool { return s.is(stalls.Begin) && s.What == stalls.FuncValue }

// The meaning of the field What depends on the kind of the step. The next two methods name its
// main meanings. Both require that s exists.

// writtenName returns the name of the field or variable that s writes.
func (s step) writtenName() string { return s.What }

// opName returns the name of the function or operation that s begins, such as "Wait", "a send" or,
// for an RPC, "Raft.AppendEntries".
func (s step) opName() string { return s.What }

// isDecision reports whether s is a condition outside of a small helper function.
func (s step) isDecision() bool { return s.isCondition() && !s.Helper }

// writesCaptured reports whether s assigns to a local variable that is shared with a closure.
func (s step) writesCaptured() bool {
	return s.is(stalls.Local) && s.target().Scope == stalls.CapturedScope
}

// inFirstBoot reports whether s ran while its machine started for the first time.
func (s step) inFirstBoot() bool { return s.exists() && s.InBoot && !s.Owner.Restarted }

// inRestart reports whether s ran while its machine started after a crash.
func (s step) inRestart() bool { return s.exists() && s.InBoot && s.Owner.Restarted }

// node returns the name of the machine or client that ran s.
func (s step) node() string {
	if !s.exists() {
		return ""
	}
	return s.Owner.Name
}

// reads returns the variables that s reads.
func (s step) reads() []stalls.Var {
	if !s.exists() {
		return nil
	}
	return s.operands.reads
}

// targets returns the variables that s writes. For a condition, it returns the variables that the
// controlled code may write. For a wait or a signal, it returns the channels or condition
// variables.
func (s step) targets() []stalls.Var {
	if !s.exists() {
		return nil
	}
	return s.operands.targets
}

// target returns the first of s.targets(), or the zero Var. If s writes a whole struct, the first
// target is the struct itself rather than one of its fields.
func (s step) target() stalls.Var {
	if len(s.targets()) == 0 {
		return stalls.Var{}
	}
	return s.targets()[0]
}

// readsAny reports whether s reads a variable of the set.
func (s step) readsAny(set map[stalls.Var]bool) bool {
	return slices.ContainsFunc(s.reads(), func(v stalls.Var) bool { return set[v] })
}

// calls reports whether the line of s calls a function with the given name.
func (s step) calls(name string) bool {
	return s.exists() && slices.Contains(s.operands.calls, name)
}

// sameFunc reports whether two steps are in the same declared function, including its closures.
func (s step) sameFunc(other step) bool {
	if !s.exists() || !other.exists() {
		return false
	}
	return s.Func == other.Func && s.File == other.File && s.Package == other.Package
}

func (s step) sameLine(other step) bool { return s.sameFunc(other) && s.Line == other.Line }

// spans reports whether the line of other lies within the statement, closure or branch of s.
func (s step) spans(other step) bool {
	return s.sameFunc(other) && s.Line <= other.Line && other.Line <= max(s.Line, s.Until)
}

// guards reports whether s is a condition that decides whether the line of other runs.
func (s step) guards(other step) bool {
	return s.isCondition() && s.spans(other) && s.Note != other.Note
}

// isState reports whether v belongs to a server's state, as opposed to being local.
func isState(v stalls.Var) bool { return v.Scope == stalls.StateScope }

// isField reports whether v is a field of a server's state, as opposed to a function with side
// effects, which has no position.
func isField(v stalls.Var) bool { return isState(v) && v.Pos != 0 }
