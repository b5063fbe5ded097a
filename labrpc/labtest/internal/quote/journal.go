package quote

import (
	"cmp"
	"iter"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/internal/stalls"
)

// A journal holds the steps of a run, with the tables that make searching them fast. An index is a
// position in steps. Old steps of a long run may be missing, so any search may find nothing.
//
// A step is one execution of a source line, or a network event. A note describes a source line.
// The targets of a line are the variables that it writes, controls, waits on or signals.
type journal struct {
	steps    []stalls.Step
	operands []*operands // parallel to steps
	next     []int32     // parallel to steps: the index of the same goroutine's next step, or 0

	notes         []*stalls.Note                // the source lines, in order of first execution
	parsed        map[*stalls.Note]*operands    // the cache of operandsOf
	executions    map[*stalls.Note][]int        // indices of each note's steps in live processes
	notesByTarget map[stalls.Var][]*stalls.Note // the notes that have each variable as a target
	channelSends  map[int32][]int               // the indices of the sends on each channel
	finalSteps    []step                        // each goroutine's last step, the latest first
	finalStepOf   map[int32]step                // the same steps, by goroutine

	calls    []*call                         // the delivered calls, in order of arrival
	requests []*call                         // client and cross-group calls, in sending order
	bodies   map[*labrpc.Event]reflect.Value // the cache of decoded messages

	// endsAtConditions keeps slices from following the values that conditions have read.
	endsAtConditions bool
	// seeksSkippedWrites adds to slices the conditions that have kept a field from changing.
	seeksSkippedWrites bool
	// onlyFields, if set, keeps the writes to all fields with other names out of slices.
	onlyFields []*regexp.Regexp

	roles // the structure of a service built on Raft; zero until findRoles is called
}

func newJournal(steps []stalls.Step) *journal {
	j := &journal{
		steps:         steps,
		operands:      make([]*operands, len(steps)),
		next:          make([]int32, len(steps)),
		parsed:        map[*stalls.Note]*operands{},
		executions:    map[*stalls.Note][]int{},
		notesByTarget: map[stalls.Var][]*stalls.Note{},
		channelSends:  map[int32][]int{},
		finalStepOf:   map[int32]step{},
		bodies:        map[*labrpc.Event]reflect.Value{},
	}
	for i, s := range steps {
		if s.Note != nil {
			j.operands[i] = j.operandsOf(s.Note)
			j.addToTables(j.at(i))
		}
	}
	j.finalSteps = slices.SortedFunc(maps.Values(j.finalStepOf), latestFirst)
	j.findCalls()
	return j
}

func earliestFirst(a, b step) int { return cmp.Compare(a.index, b.index) }
func latestFirst(a, b step) int   { return cmp.Compare(b.index, a.index) }

// operandsOf parses a note's lists of variables and called functions, and caches the result.
func (j *journal) operandsOf(note *stalls.Note) *operands {
	parsed := j.parsed[note]
	if parsed == nil {
		parsed = &operands{reads: stalls.ParseVars(note.Reads), targets: stalls.ParseVars(note.On),
			calls: strings.Fields(note.Calls)}
		j.parsed[note] = parsed
	}
	return parsed
}

// addToTables adds s to the journal's lookup tables. Steps must be added in order.
func (j *journal) addToTables(s step) {
	if previous, ok := j.finalStepOf[s.Task]; ok && previous.Seq == s.Prev {
		j.next[previous.index] = int32(s.index)
	}
	j.finalStepOf[s.Task] = s
	if s.AfterCrash {
		return
	}
	if j.executions[s.Note] == nil {
		j.notes = append(j.notes, s.Note)
		for _, v := range s.targets() {
			j.notesByTarget[v] = append(j.notesByTarget[v], s.Note)
		}
	}
	j.executions[s.Note] = append(j.executions[s.Note], s.index)
	if s.isChannelSend() {
		j.channelSends[s.Channel] = append(j.channelSends[s.Channel], s.index)
	}
}

// at returns the step at an index. It returns the zero step for a message or an invalid index.
func (j *journal) at(i int) step {
	if i < 0 || i >= j.end() || j.steps[i].Note == nil {
		return step{}
	}
	return step{Step: j.steps[i], operands: j.operands[i], index: i}
}

// end returns the index just past the last step.
func (j *journal) end() int { return len(j.steps) }

// indexRangeAt returns the range of indices [from, to) whose virtual time is at.
func (j *journal) indexRangeAt(at time.Duration) (from, to int) {
	byTime := func(s stalls.Step, at time.Duration) int { return cmp.Compare(s.At, at) }
	from, _ = slices.BinarySearchFunc(j.steps, at, byTime)
	to, _ = slices.BinarySearchFunc(j.steps, at+1, byTime)
	return from, to
}

// between yields the steps of live processes with an index in [from, to), the latest first.
func (j *journal) between(from, to int) iter.Seq[step] {
	return func(yield func(step) bool) {
		for i := to - 1; i >= from; i-- {
			if s := j.at(i); s.exists() && !s.AfterCrash && !yield(s) {
				return
			}
		}
	}
}

// prev returns the previous step of the goroutine that ran s. If s is the goroutine's first step,
// prev returns the step of the parent that started the goroutine. It returns the zero step if the
// journal does not have that step.
func (j *journal) prev(s step) step {
	if s.Prev == 0 || s.Prev >= s.Seq {
		return step{}
	}
	if guess := j.at(s.index - int(s.Seq-s.Prev)); guess.Seq == s.Prev {
		return guess // no step in between is missing
	}
	i, found := slices.BinarySearchFunc(j.steps[:s.index], s.Prev,
		func(s stalls.Step, seq int32) int { return cmp.Compare(s.Seq, seq) })
	if found {
		return j.at(i)
	}
	// The previous step was dropped to save memory. A select has one step per channel, of which
	// only the last may remain. In that case, continue at the step before the select.
	if earlier := j.at(i - 1); s.isWait() && earlier.Task == s.Task && earlier.At == s.At {
		return earlier
	}
	return step{}
}

// backFrom yields s, and then the earlier steps of its goroutine and of that goroutine's
// ancestors.
func (j *journal) backFrom(s step) iter.Seq[step] {
	const maxSteps = 20_000 // bounds the cost of one search
	return func(yield func(step) bool) {
		current := s
		for range maxSteps {
			if !current.exists() || !yield(current) {
				return
			}
			current = j.prev(current)
		}
	}
}

// before is like [journal.backFrom], but omits s.
func (j *journal) before(s step) iter.Seq[step] { return j.backFrom(j.prev(s)) }

// after yields the later steps of the goroutine of s, in order.
func (j *journal) after(s step) iter.Seq[step] {
	return func(yield func(step) bool) {
		if !s.exists() {
			return
		}
		for i := j.next[s.index]; i > 0; i = j.next[i] {
			if !yield(j.at(int(i))) {
				return
			}
		}
	}
}

// first returns the first step of a sequence that matches.
func first(steps iter.Seq[step], match func(step) bool) step {
	for s := range steps {
		if match(s) {
			return s
		}
	}
	return step{}
}

// last returns the last step of the run that matches.
func (j *journal) last(match func(step) bool) step { return first(j.between(0, j.end()), match) }

// lastTargeting returns the last step that has v among its targets and satisfies match. It
// considers only steps whose index is less than before.
func (j *journal) lastTargeting(v stalls.Var, before int, match func(step) bool) step {
	var last step
	for _, note := range j.notesByTarget[v] {
		indices := j.executions[note]
		end, _ := slices.BinarySearch(indices, before)
		for i := end - 1; i >= 0 && indices[i] >= last.index; i-- {
			if s := j.at(indices[i]); match(s) {
				last = s
			}
		}
	}
	return last
}
