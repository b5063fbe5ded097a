package quote

import (
	"iter"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
)

// roles says what the parts of a service do, as far as the run shows.
type roles struct {
	service   bool            // the failure is one of a service, and the rest is set
	raft      map[string]bool // the packages that handle only requests from their own group
	appliers  map[int32]bool  // the goroutines that take Raft's entries
	plumbing  map[string]bool // the fields in which handlers wait for an applier
	mutable   map[string]bool // the other fields that can change after a start
	snapshots []step          // that restore one, or encode state for one, in order
	stateful  map[int]bool    // caches usesState
}

// These match what a line reads and calls, by the course's names.
var (
	applies     = regexp.MustCompile(`\.Command(Valid|Index)`)
	restores    = regexp.MustCompile(`\.Snapshot\b|ReadSnapshot`)
	encodes     = regexp.MustCompile(`(?i)\b(encode|marshal)\b`)
	bookkeeping = regexp.MustCompile(
		`\.(Command|Snapshot)(Index|Valid)|(?i)maxraftstate|StateSize|PersistBytes`)
)

func (s step) mentions(r *regexp.Regexp) bool { return r.MatchString(s.Reads + " " + s.Calls) }

func (s step) applies() bool { return (s.begins() && s.Func == "DoOp") || s.mentions(applies) }

// field returns the key of the field that a step writes.
func (s step) field() string {
	key, _, _ := strings.Cut(s.On, " ")
	return key
}

// reads reports whether a step reads one of some fields.
func (s step) reads(fields map[string]bool) bool {
	return slices.ContainsFunc(strings.Fields(s.Reads), func(k string) bool { return fields[k] })
}

// findRoles prepares the journal for a failure of a service. Slices then end at its Raft.
func (j *journal) findRoles() {
	j.roles = roles{service: true, raft: map[string]bool{}, appliers: map[int32]bool{},
		plumbing: map[string]bool{}, mutable: map[string]bool{}, stateful: map[int]bool{}}
	served, handlers := map[string]bool{}, map[int32]bool{} // clients' requests
	for _, c := range j.calls {
		if h := c.handler; !h.none() && !strings.Contains(c.From, " ") { // not a scenario's replay
			handlers[h.Task] = fault.IsClient(c.From)
			served[h.Package] = served[h.Package] || !sameGroup(c)
			j.raft[h.Package] = !served[h.Package]
		}
	}
	for s := range j.inService(step.applies) {
		j.appliers[s.Task] = !handlers[s.Task]
	}
	for note, passes := range j.passed { // a write that never ran shows in its conditions
		s := j.at(passes[len(passes)-1])
		if s.tests() && j.appliers[s.Task] && !j.raft[s.Package] {
			for field := range strings.FieldsSeq(note.On) {
				j.mutable[field] = sure(field)
			}
		}
	}
	byHandlers := map[string]bool{}
	transient := map[string]bool{}
	for s := range j.inService(step.writes) {
		for field := range strings.FieldsSeq(s.On) {
			j.mutable[field] = j.mutable[field] || !s.Boot
		}
		if handlers[s.Task] {
			byHandlers[s.field()] = true
		}
		if strings.Contains(s.Code, "delete(") ||
			(s.selects() && strings.Contains(s.Indices.What, "chan ")) {
			transient[s.field()] = true
		}
	}
	for field := range byHandlers {
		if len(j.appliers) > 0 && transient[field] {
			j.plumbing[field], j.mutable[field] = true, false
		}
	}
	takes := func(s step) bool { return s.Func == "Snapshot" || lists(s.Calls, "Snapshot") }
	j.snapshots = slices.SortedFunc(j.inService(func(s step) bool {
		return s.mentions(restores) || (s.begins() && s.Func == "Restore") ||
			lists(s.Calls, "Snapshot") ||
			(s.mentions(encodes) && s.Func != "encode" && slices.ContainsFunc(j.round(s), takes))
	}), func(a, b step) int { return a.index - b.index })
}

// inService yields the steps outside of Raft in no order, at the notes whose last step fits.
func (j *journal) inService(fits func(step) bool) iter.Seq[step] {
	return func(yield func(step) bool) {
		for note, passes := range j.passed {
			if !j.raft[note.Package] && fits(j.at(passes[len(passes)-1])) &&
				slices.ContainsFunc(passes, func(i int) bool { return !yield(j.at(i)) }) {
				return
			}
		}
	}
}

// isIncidental reports whether a step is only about waiting handlers or about the log.
func (j *journal) isIncidental(s step) bool {
	return j.service && ((s.writes() && j.plumbing[s.field()]) || (s.keys() == nil &&
		(s.reads(j.plumbing) || (j.appliers[s.Task] && s.mentions(bookkeeping)))))
}

// usesState reports whether the service's state has a part in a step's value. Other lines do the
// same for the same request, as a switch on its kind does.
func (j *journal) usesState(s step) bool {
	uses, known := j.stateful[s.index]
	if !known && !j.raft[s.Package] && !j.isIncidental(s) {
		j.stateful[s.index] = false // a return and the function that it calls depend on each other
		// Not through a result that it only receives, nor a function that computes an index.
		uses = s.writes() || s.reads(j.mutable) || slices.ContainsFunc(j.sources(s),
			func(from step) bool {
				return from.Task == s.Task && !(s.begins() && from.selects()) && j.usesState(from)
			})
		j.stateful[s.index] = uses
	}
	return uses
}

// keys returns the strings by which the line of a step selects elements.
func (s step) keys() (all []string) {
	for x := s.Indices; x != nil; x = x.Older {
		if key, ok := x.Value.(string); ok && x.What != stalls.Request && s.covers(x) {
			all = append(all, key)
		}
	}
	return all
}

// selects reports whether the line of a step selects an element.
func (s step) selects() bool { return s.Indices != nil && s.covers(s.Indices) }

// isAlias reports whether a step only takes the address of an element.
func (s step) isAlias() bool {
	return s.is(stalls.Local) && s.selects() && strings.Contains(s.Code, "= &")
}

func (s step) uses(key string) bool { return slices.Contains(s.keys(), key) }

// sameElement reports whether a write to a field may be to the element that another step uses.
func sameElement(w, other step, field string) bool {
	for x := w.Indices; x != nil; x = x.Older {
		// After s := &shards[i], i says whose s.data is written. But an index into data itself
		// counts only on the line of the write, which may otherwise replace all of it.
		y := other.Indices.Of(x.What)
		if y != nil && lists(x.On, field) && x.Value != y.Value &&
			(w.covers(x) || w.tests() || !strings.HasPrefix(x.On, field)) {
			return false
		}
	}
	return true
}

func (s step) covers(x *stalls.Index) bool { return stalls.Covers(s.Note, x.Note) }
