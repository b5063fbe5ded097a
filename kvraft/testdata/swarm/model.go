package swarm

import (
	"fmt"
	"hash/maphash"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"

	"6.824/kvraft/store"
	"6.824/labrpc/labtest/linear"
)

// An outcome says how a request has ended.
type outcome string

const (
	success      outcome = "ok"
	notFound     outcome = "not found"
	wrongVersion outcome = "wrong version"
	tooLarge     outcome = "too large"
	noPrefix     outcome = "no prefix"
	// notExecuted is any other error without ErrMaybe. It promises that there is no effect, ever.
	notExecuted outcome = "not executed"
	// maybe is ErrMaybe. The history gets this answer once a later write of the same client is
	// answered, since the write has been executed by then, or never will be.
	maybe outcome = "maybe"
)

// An answer is what a request has returned.
type answer struct {
	Outcome outcome
	Value   string       `json:",omitempty"`
	Version int64        `json:",omitempty"`
	Pairs   []store.Pair `json:",omitempty"`
	Count   int          `json:",omitempty"`
}

func (a answer) equal(b answer) bool {
	return a.Outcome == b.Outcome && a.Value == b.Value && a.Version == b.Version &&
		a.Count == b.Count && slices.Equal(a.Pairs, b.Pairs)
}

// The model and the history abbreviate keys and values.
const (
	padMark      = "#" // stands for model.pad
	lastByteMark = "~" // stands for the byte 0xff, which a saved case can't hold
	longMark     = "+" // stands for all but the first byte of a key of the greatest length
	oversized    = "!" // as a whole key or value, stands for one that is too large
)

// model is a sequential store. It shares no code with the real one.
type model struct {
	sharded bool
	wide    bool // scans may span all keys, and not only those with the same first letter
	pad     string
}

// pairs are in the order of their keys.
type pairs []store.Pair

var hashSeed = maphash.MakeSeed()

func (ps pairs) hash() (sum uint64) {
	for _, p := range ps {
		sum += maphash.Comparable(hashSeed, p)
	}
	return sum
}

// partitionOf returns the name of the set of keys whose history is checked together with that of
// key. They are all in one shard.
func (m *model) partitionOf(key string) string {
	if m.wide && !m.sharded {
		return ""
	}
	return key[:min(1, len(key))]
}

// An operation is a request in the history.
type operation struct {
	request
	Serial int // orders the operations by their calls
}

// follows reports whether o comes after a write of the same session.
func (o operation) follows(write operation) bool {
	return o.Client == write.Client && o.Route == write.Route && o.Serial > write.Serial
}

// A state is never modified.
type state struct {
	pairs    pairs
	answered *writeList // the answered writes so far
}

type writeList struct {
	operation
	earlier *writeList
}

// overtakes reports whether the list has a later write of a write's session.
func (l *writeList) overtakes(write operation) bool {
	for ; l != nil; l = l.earlier {
		if l.follows(write) {
			return true
		}
	}
	return false
}

func (m *model) forPorcupine() porcupine.Model {
	return porcupine.Model{
		Partition: func(history []porcupine.Operation) [][]porcupine.Operation {
			history = slices.DeleteFunc(slices.Clone(history), func(op porcupine.Operation) bool {
				a, _ := op.Output.(answer)
				return a.Outcome == notExecuted
			})
			partition := func(o any) string { return m.partitionOf(o.(operation).Key) }
			return linear.ByKey(history, partition)
		},
		Init:          func() any { return state{} },
		DescribeState: func(s any) string { return fmt.Sprintf("%+v", s.(state).pairs) },
		// The check compares only states after the same operations, which have the same writes.
		Equal: func(a, b any) bool { return slices.Equal(a.(state).pairs, b.(state).pairs) },
		Hash:  func(s any) uint64 { return s.(state).pairs.hash() },
		Step: func(before, input, output any) (bool, any) {
			s, o := before.(state), input.(operation)
			got, answered := output.(answer)
			inDoubt := !answered || got.Outcome == maybe
			// A write is never executed after a later one of its session. So an order that puts a
			// doubtful write there stands for the case that it was not executed.
			if inDoubt && s.answered.overtakes(o) {
				return true, s
			}
			var want answer
			s.pairs, want = m.step(s.pairs, o.request)
			if !inDoubt && !o.ReadOnly() && got.Outcome != tooLarge {
				s.answered = &writeList{o, s.answered}
			}
			return inDoubt || got.equal(want), s
		},
	}
}

// step executes a request.
func (m *model) step(stored pairs, q request) (pairs, answer) {
	i, exists := slices.BinarySearchFunc(stored, q.Key,
		func(p store.Pair, key string) int { return strings.Compare(p.Key, key) })
	old, after := store.Pair{Key: q.Key}, stored[i:]
	if exists {
		old, after = stored[i], stored[i+1:]
	}
	switch {
	case q.Key == oversized || q.Value == oversized:
		return stored, answer{Outcome: tooLarge}
	case q.Kind == scan || q.Kind == rangeQuery:
		return stored, m.list(stored, q)
	case !exists && (q.Kind == get || q.Kind == remove || q.Kind == deleteIf):
		return stored, answer{Outcome: notFound}
	case !exists && q.Kind == putIf && q.Version != 0:
		return stored, answer{Outcome: notFound}
	case q.Kind == putIf && q.Version != old.Version:
		return stored, answer{Outcome: wrongVersion, Version: old.Version}
	case q.Kind == deleteIf && q.Version >= 0 && q.Version != old.Version:
		return stored, answer{Outcome: wrongVersion}
	case q.Kind == get:
		return stored, answer{Outcome: success, Value: old.Value, Version: old.Version}
	case q.Kind == remove || q.Kind == deleteIf:
		return slices.Concat(stored[:i], after), answer{Outcome: success}
	}
	written := store.Pair{Key: q.Key, Value: q.Value, Version: old.Version + 1}
	if q.Kind == appendTo {
		written.Value = old.Value + q.Value
	}
	if m.size(written.Value) > store.MaxValue {
		return stored, answer{Outcome: tooLarge}
	}
	next := slices.Concat(stored[:i], pairs{written}, after)
	return next, answer{Outcome: success, Version: written.Version}
}

// list executes a Scan or a Range. The key of a Range is the first letter that all keys between
// its bounds share, if there is one.
func (m *model) list(stored pairs, q request) answer {
	empty := q.To != "" && q.To <= q.From
	if m.sharded && q.Key == "" && !empty {
		return answer{Outcome: noPrefix}
	}
	selected := slices.DeleteFunc(slices.Clone(stored), func(p store.Pair) bool {
		return !strings.HasPrefix(p.Key, q.Key) || p.Key < q.From || q.To != "" && p.Key >= q.To
	})
	a := answer{Outcome: success}
	if q.Kind == rangeQuery {
		a.Count = len(selected)
	}
	if q.Descending {
		slices.Reverse(selected)
	}
	size := 0
	for i, p := range selected {
		if q.KeysOnly {
			p.Value = ""
		}
		size += len(m.expand(p.Key)) + m.size(p.Value) // the few bytes of encoding never matter
		if q.CountOnly || i > 0 && (i == q.Limit || size > store.MaxValue) {
			break
		}
		a.Pairs = append(a.Pairs, p)
	}
	return a
}

// size returns the real size of an abbreviated value.
func (m *model) size(value string) int {
	return len(value) + strings.Count(value, padMark)*(len(m.pad)-1)
}

var (
	oversizedValue = strings.Repeat(oversized, store.MaxValue+1)
	longSuffix     = strings.Repeat(longMark, store.MaxKey-1)
)

// expand returns the key or value that an abbreviation stands for.
func (m *model) expand(s string) string {
	if s == oversized {
		return oversizedValue
	}
	s = strings.ReplaceAll(s, lastByteMark, "\xff")
	s = strings.ReplaceAll(s, longMark, longSuffix)
	return strings.ReplaceAll(s, padMark, m.pad)
}

// abbreviate undoes expand.
func (m *model) abbreviate(s string) string {
	s = strings.ReplaceAll(s, m.pad, padMark)
	s = strings.ReplaceAll(s, longSuffix, longMark)
	return strings.ReplaceAll(s, "\xff", lastByteMark)
}
