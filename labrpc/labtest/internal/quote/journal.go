package quote

import (
	"cmp"
	"iter"
	"reflect"
	"slices"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/internal/stalls"
)

// A journal has the steps of a run, and its calls.
type journal struct {
	steps    []stalls.Step
	calls    []*call // in the order of their arrival
	requests []*call // of clients and between groups, in the order of their sending
	bodies   map[*labrpc.Event]reflect.Value
	roles    // zero unless the failure is a service's

	passed map[*stalls.Note][]int    // the indices of the steps at each note
	on     map[string][]*stalls.Note // the notes by the items of their On
	sends  map[int32][]int           // the indices of the sends on each channel
	// The last step of each goroutine, even after its process has died; the latest first.
	final   []step
	finalOf map[int32]step
	next    []int32 // the index of the same goroutine's next step, or 0
}

// A step is one of a goroutine, with its place in the journal. The zero step means none.
type step struct {
	stalls.Step
	index int
}

func (s step) is(k stalls.Kind) bool { return !s.none() && s.Kind == k }

func (s step) none() bool    { return s.Note == nil }
func (s step) tests() bool   { return s.is(stalls.Condition) || s.is(stalls.Exit) }
func (s step) begins() bool  { return s.is(stalls.Begin) || (!s.none() && s.Handler) }
func (s step) writes() bool  { return s.is(stalls.Write) }
func (s step) returns() bool { return s.is(stalls.Return) }
func (s step) resumes() bool { return s.is(stalls.Resume) }
func (s step) waits() bool   { return s.is(stalls.Wait) }
func (s step) fills() bool   { return s.is(stalls.Fill) }
func (s step) offers() bool  { return s.Channel != 0 && s.True }

// node returns the name of the machine or the actor that has taken a step, "" for no step.
func (s step) node() string {
	if s.none() {
		return ""
	}
	return s.Owner.Name
}

func (s step) sameFunc(o step) bool {
	return !s.none() && !o.none() && s.Func == o.Func && s.File == o.File && s.Package == o.Package
}

func (s step) sameLine(o step) bool { return s.sameFunc(o) && s.Line == o.Line }

// governs reports whether s is a condition that decides whether the line of o runs.
func (s step) governs(o step) bool {
	return s.tests() && s.Line <= o.Line && o.Line <= s.Until && s.sameFunc(o) && s.Note != o.Note
}

// lists reports whether a list of a note has an item.
func lists(list, item string) bool { return slices.Contains(strings.Fields(list), item) }

func newJournal(steps []stalls.Step) *journal {
	j := &journal{steps: steps, passed: map[*stalls.Note][]int{}, on: map[string][]*stalls.Note{},
		sends: map[int32][]int{}, bodies: map[*labrpc.Event]reflect.Value{},
		finalOf: map[int32]step{}, next: make([]int32, len(steps))}
	final := map[int32]int{}
	for i := range steps {
		s := j.at(i)
		if s.none() {
			continue
		}
		if j.passed[s.Note] == nil {
			for key := range strings.FieldsSeq(s.On) {
				j.on[key] = append(j.on[key], s.Note)
			}
		}
		if before, ok := final[s.Task]; ok && steps[before].Seq == s.Prev {
			j.next[before] = int32(i)
		}
		j.passed[s.Note] = append(j.passed[s.Note], i)
		final[s.Task] = i
		if s.offers() {
			j.sends[s.Channel] = append(j.sends[s.Channel], i)
		}
	}
	for task, i := range final {
		j.final, j.finalOf[task] = append(j.final, j.at(i)), j.at(i)
	}
	slices.SortFunc(j.final, func(a, b step) int { return b.index - a.index })
	j.findCalls()
	return j
}

func (j *journal) at(i int) step { return step{j.steps[i], i} }
func (j *journal) end() int      { return len(j.steps) }

// between yields the steps of live processes from one index up to another, the latest first.
func (j *journal) between(from, to int) iter.Seq[step] {
	return func(yield func(step) bool) {
		for i := to - 1; i >= from; i-- {
			if s := j.at(i); !s.none() && !s.Dead && !yield(s) {
				return
			}
		}
	}
}

// instant returns the indices between which the time is that of a step.
func (j *journal) instant(i int) (from, to int) {
	byTime := func(s stalls.Step, at time.Duration) int { return cmp.Compare(s.At, at) }
	from, _ = slices.BinarySearchFunc(j.steps, j.steps[i].At, byTime)
	to, _ = slices.BinarySearchFunc(j.steps, j.steps[i].At+1, byTime)
	return from, to
}

// prev returns the goroutine's step before s, or the go statement that started it.
func (j *journal) prev(s step) step {
	from := max(0, s.index-int(s.Seq-s.Prev)) // its index, unless steps were forgotten
	if s.Prev == 0 {
		return step{}
	} else if j.steps[from].Seq == s.Prev {
		return j.at(from)
	}
	i, found := slices.BinarySearchFunc(j.steps, s.Prev,
		func(s stalls.Step, seq int32) int { return cmp.Compare(s.Seq, seq) })
	if found {
		return j.at(i)
	} else if s.waits() && i > 0 && j.steps[i-1].Task == s.Task && j.steps[i-1].At == s.At {
		// A select has a step for each channel. All but the last may be forgotten, so skip them.
		return j.at(i - 1)
	}
	return step{}
}

// since yields s and the steps on the way to it, the latest first.
func (j *journal) since(s step) iter.Seq[step] {
	const most = 20_000
	return func(yield func(step) bool) {
		for n, s := 0, s; n < most && !s.none() && yield(s); n++ {
			s = j.prev(s)
		}
	}
}

// before is [journal.since] without s.
func (j *journal) before(s step) iter.Seq[step] { return j.since(j.prev(s)) }

// after yields the next steps of a step's goroutine.
func (j *journal) after(s step) iter.Seq[step] {
	return func(yield func(step) bool) {
		for s := s; !s.none() && j.next[s.index] > 0; {
			s = j.at(int(j.next[s.index]))
			if !yield(s) {
				return
			}
		}
	}
}

// first returns the first step that fits.
func first(steps iter.Seq[step], fits func(step) bool) step {
	for s := range steps {
		if fits(s) {
			return s
		}
	}
	return step{}
}

// last returns the run's last step that fits.
func (j *journal) last(fits func(step) bool) step { return first(j.between(0, j.end()), fits) }

// lastOn returns the last step before an index that fits, and has a key in its On.
func (j *journal) lastOn(key string, before int, fits func(step) bool) step {
	return j.lastIn(key, 0, before, fits)
}

// lastIn is [journal.lastOn] for the steps from an index on.
func (j *journal) lastIn(key string, from, before int, fits func(step) bool) (last step) {
	for _, note := range j.on[key] {
		all := j.passed[note]
		n, _ := slices.BinarySearch(all, before)
		for n--; n >= 0 && all[n] >= max(from, last.index); n-- {
			if s := j.at(all[n]); fits(s) {
				last = s
			}
		}
	}
	return last
}

// written returns the last write before an index to what a step reads of a variable.
func (j *journal) written(read step, key string, before int) step {
	return j.lastOn(key, before, func(s step) bool {
		return s.Owner == read.Owner && !s.tests() && (!j.service || sameElement(s, read, key))
	})
}
