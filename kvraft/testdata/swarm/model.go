package swarm

import (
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
	oversized    = "!" // as a whole key or value, stands for one that is too large
)

// model is a sequential store. It shares no code with the real one.
type model struct {
	sharded bool
	wide    bool // scans may span all keys, and not only those with the same first letter
	pad     string
}

// pairs is a state of the model, in the order of the keys. It is never modified.
type pairs []store.Pair

// partitionOf returns the name of the set of keys whose history is checked together with that of
// key. They are all in one shard.
func (m *model) partitionOf(key string) string {
	if m.wide && !m.sharded {
		return ""
	}
	return key[:min(1, len(key))]
}

func (m *model) forPorcupine() porcupine.Model {
	nondeterministic := porcupine.NondeterministicModel{
		Partition: func(history []porcupine.Operation) [][]porcupine.Operation {
			history = slices.DeleteFunc(slices.Clone(history), func(op porcupine.Operation) bool {
				a, _ := op.Output.(answer)
				return a.Outcome == notExecuted
			})
			return linear.ByKey(history, func(q any) string { return m.partitionOf(q.(request).Key) })
		},
		Init:  func() []any { return []any{pairs(nil)} },
		Equal: func(a, b any) bool { return slices.Equal(a.(pairs), b.(pairs)) },
		Step: func(state, input, output any) []any {
			next, want := m.step(state.(pairs), input.(request))
			switch got, answered := output.(answer); {
			case got.Outcome == maybe:
				return []any{state, next}
			case !answered || got.equal(want):
				return []any{next}
			}
			return nil
		},
	}
	return nondeterministic.ToModel()
}

// step executes a request.
func (m *model) step(state pairs, q request) (pairs, answer) {
	i, exists := slices.BinarySearchFunc(state, q.Key,
		func(p store.Pair, key string) int { return strings.Compare(p.Key, key) })
	old, after := store.Pair{Key: q.Key}, state[i:]
	if exists {
		old, after = state[i], state[i+1:]
	}
	switch {
	case q.Key == oversized || q.Value == oversized:
		return state, answer{Outcome: tooLarge}
	case q.Kind == scan || q.Kind == rangeQuery:
		return state, m.list(state, q)
	case !exists && (q.Kind == get || q.Kind == remove || q.Kind == deleteIf):
		return state, answer{Outcome: notFound}
	case !exists && q.Kind == putIf && q.Version != 0:
		return state, answer{Outcome: notFound}
	case q.Kind == putIf && q.Version != old.Version:
		return state, answer{Outcome: wrongVersion, Version: old.Version}
	case q.Kind == deleteIf && q.Version != old.Version:
		return state, answer{Outcome: wrongVersion}
	case q.Kind == get:
		return state, answer{Outcome: success, Value: old.Value, Version: old.Version}
	case q.Kind == remove || q.Kind == deleteIf:
		return slices.Concat(state[:i], after), answer{Outcome: success}
	}
	written := store.Pair{Key: q.Key, Value: q.Value, Version: old.Version + 1}
	if q.Kind == appendTo {
		written.Value = old.Value + q.Value
	}
	if m.size(written.Value) > store.MaxValue {
		return state, answer{Outcome: tooLarge}
	}
	next := slices.Concat(state[:i], pairs{written}, after)
	return next, answer{Outcome: success, Version: written.Version}
}

// list executes a Scan or a Range. The key of a Range is the first letter that all keys between its
// bounds share, if there is one.
func (m *model) list(state pairs, q request) answer {
	empty := q.To != "" && q.To <= q.From
	if m.sharded && q.Key == "" && !empty {
		return answer{Outcome: noPrefix}
	}
	selected := slices.DeleteFunc(slices.Clone(state), func(p store.Pair) bool {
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
		size += m.size(p.Value) // no sum is so close to the limit that the keys would matter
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

var oversizedValue = strings.Repeat(oversized, store.MaxValue+1)

// expand returns the key or value that an abbreviation stands for.
func (m *model) expand(s string) string {
	if s == oversized {
		return oversizedValue
	}
	return strings.ReplaceAll(strings.ReplaceAll(s, lastByteMark, "\xff"), padMark, m.pad)
}

// abbreviate undoes expand.
func (m *model) abbreviate(s string) string {
	return strings.ReplaceAll(strings.ReplaceAll(s, m.pad, padMark), "\xff", lastByteMark)
}
