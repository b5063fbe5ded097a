package quote

import (
	"cmp"
	"iter"
	"slices"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/internal/stalls"
)

// A journal has the steps of a run, and its calls.
type journal struct {
	steps []stalls.Step
	calls []*call // in the order of their arrival

	passed map[*stalls.Note][]int    // the indices of the steps at each note
	on     map[string][]*stalls.Note // the notes by the items of their On
	sends  map[int32][]int           // the indices of the sends on each channel
	// The last step of each goroutine, even after its process has died; the latest first.
	final []step
}

// A step is one of a goroutine, with its place in the journal. The zero step means none.
type step struct {
	stalls.Step
	index int
}

func (s step) is(k stalls.Kind) bool { return !s.none() && s.Kind == k }

func (s step) none() bool    { return s.Note == nil }
func (s step) tests() bool   { return s.is(stalls.Condition) || s.is(stalls.Exit) }
func (s step) begins() bool  { return s.is(stalls.Begin) || !s.none() && s.Handler }
func (s step) writes() bool  { return s.is(stalls.Write) }
func (s step) returns() bool { return s.is(stalls.Return) }
func (s step) offers() bool  { return s.Channel != 0 && s.True }

// node returns the name of the machine or the actor that has taken a step, "" for no step.
func (s step) node() string {
	if s.none() {
		return ""
	}
	return s.Owner.Name
}

func (s step) sameFunc(o step) bool {
	return s.Func == o.Func && s.File == o.File && s.Package == o.Package
}

func (s step) sameLine(o step) bool { return s.Line == o.Line && s.sameFunc(o) }

// governs reports whether s is a condition that decides whether the line of o runs.
func (s step) governs(o step) bool {
	return s.tests() && s.Line <= o.Line && o.Line <= s.Until && s.sameFunc(o) && s.Note != o.Note
}

// lists reports whether a list of a note has an item.
func lists(list, item string) bool { return slices.Contains(strings.Fields(list), item) }

// A call is one delivery of a request. Its times are indices of steps, or 0.
type call struct {
	*labrpc.Event
	reply                        *labrpc.Event
	delivered, replied, returned int

	handler, caller step // their first steps after the request and after the reply
}

// short returns a method without its service.
func short(method string) string { return method[strings.LastIndexByte(method, '.')+1:] }

func newJournal(steps []stalls.Step) *journal {
	j := &journal{steps: steps, passed: map[*stalls.Note][]int{}, on: map[string][]*stalls.Note{},
		sends: map[int32][]int{}}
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
		j.passed[s.Note], final[s.Task] = append(j.passed[s.Note], i), i
		if s.offers() {
			j.sends[s.Channel] = append(j.sends[s.Channel], i)
		}
	}
	for _, i := range final {
		j.final = append(j.final, j.at(i))
	}
	slices.SortFunc(j.final, func(a, b step) int { return b.index - a.index })
	j.findCalls()
	return j
}

// findCalls relates messages to goroutines. The world takes one event at a time, so the first step
// after a message is that of its handler, or of its caller.
func (j *journal) findCalls() {
	type id struct {
		from, to string
		n        uint64
		copy     int
	}
	open := map[id]*call{}
	for i, s := range j.steps {
		e := s.Message
		if e == nil {
			continue
		}
		var next step
		if i+1 < j.end() && j.steps[i+1].At == s.At {
			next = j.at(i + 1)
		}
		key := id{e.From, e.To, e.N, e.Copy}
		if e.Kind == labrpc.Returned && open[key] == nil && open[id{e.From, e.To, e.N, 1}] == nil {
			key.copy = 0 // the network has duplicated the only reply
		}
		switch c := open[key]; {
		case e.Kind == labrpc.Delivered:
			c = &call{Event: e, delivered: i}
			if next.node() == e.To && next.begins() {
				c.handler = next
			}
			open[key], j.calls = c, append(j.calls, c)
		case c == nil, e.Kind == labrpc.Sent:
		case e.Kind == labrpc.Returned:
			c.returned = i
			if !next.none() && (next.node() == e.From || next.Owner.Process == nil) {
				c.caller = next
			}
		default: // a reply may be lost long after it was sent
			c.replied, c.reply = cmp.Or(c.replied, i), cmp.Or(c.reply, e)
		}
	}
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
	if i := s.index - int(s.Seq-s.Prev); s.Prev != 0 && i >= 0 && j.steps[i].Seq == s.Prev {
		return j.at(i)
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
func (j *journal) lastOn(key string, before int, fits func(step) bool) (last step) {
	for _, note := range j.on[key] {
		all := j.passed[note]
		n, _ := slices.BinarySearch(all, before)
		for n--; n >= 0 && all[n] >= last.index; n-- {
			if s := j.at(all[n]); fits(s) {
				last = s
			}
		}
	}
	return last
}

// written returns a process's last write to a variable before an index.
func (j *journal) written(o *stalls.Owner, key string, before int) step {
	return j.lastOn(key, before, func(s step) bool { return s.Owner == o && !s.tests() })
}
