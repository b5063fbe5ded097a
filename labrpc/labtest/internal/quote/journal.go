package quote

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
)

// A journal has the steps of a run in the layer that the failure is about, and its calls.
type journal struct {
	steps []stalls.Step
	calls []*call // in the order of their arrival
	final []step  // the last step of each goroutine, even after its process has died; no indices

	service bool // the layer is a service, so that Raft's steps are left out
	onRaft  bool // the service's servers have sent messages of Raft
	lock    bool // the service is a lock, whose store the suite provides
}

// A step is one of a goroutine, with its place in the journal. The zero step means none.
type step struct {
	stalls.Step
	index int
}

func (s step) none() bool   { return s.Note == nil }
func (s step) exits() bool  { return s.decides() && s.Kind == stalls.Exit && s.True }
func (s step) writes() bool { return s.Kind == stalls.Write }

// tests reports whether a step has computed a condition.
func (s step) tests() bool {
	return s.Kind == stalls.Condition || s.Kind == stalls.Exit || s.Kind == stalls.Verdict
}

// decides reports whether a step is a branch, and not just a part of how a value is computed.
func (s step) decides() bool { return s.tests() && s.Kind != stalls.Verdict && !s.Helper }

// quotable reports whether a report may show a step. A write to a reply only repeats the result.
func (s step) quotable() bool { return !s.none() && s.Kind != stalls.Fill }

// node returns the name of the machine or the actor that has taken a step, "" for no step.
func (s step) node() string {
	if s.none() {
		return ""
	}
	return s.Owner.Name
}

func (s step) sameLine(o step) bool {
	return s.Package == o.Package && s.File == o.File && s.Line == o.Line
}

// encloses reports whether o is within the statement that the condition s belongs to.
func (s step) encloses(o step) bool {
	return s.Func == o.Func && s.File == o.File && s.Line <= o.Line && o.Line <= s.Until
}

// or returns s, or else the first of the others that is a step.
func (s step) or(others ...step) step {
	for _, o := range others {
		if s.none() {
			s = o
		}
	}
	return s
}

// A call is one delivery of a request. Its times are indices of steps, or 0.
type call struct {
	*labrpc.Event
	delivered, replied, returned int

	handler, caller step // their first steps after the request and after the reply
}

// The names of the packages of the layers.
var (
	raftPackage    = regexp.MustCompile(`^(tiny)?raft\d?$`)
	servicePackage = regexp.MustCompile(`kv|rsm|shard|srv|lock$|ctrl|master`)
	lockPackage    = regexp.MustCompile(`^(tiny)?lock$`)
)

// newJournal arranges the steps of a run. Unless the failure is Raft's, it is about the service on
// top of that, if there is one.
func newJournal(all []stalls.Step, ofRaft bool) *journal {
	j, below := &journal{}, map[string]bool{}
	for _, s := range all {
		if s.Note == nil {
			continue
		}
		if _, seen := below[s.Package]; !seen {
			below[s.Package] = raftPackage.MatchString(s.Package)
			j.service = j.service || !ofRaft && servicePackage.MatchString(s.Package)
			j.lock = j.lock || lockPackage.MatchString(s.Package)
		}
	}
	j.steps = slices.DeleteFunc(slices.Clone(all), func(s stalls.Step) bool {
		return s.Note != nil && (j.service && below[s.Package] || s.Kind == stalls.Send ||
			s.Kind == stalls.Put && !j.lock)
	})
	seen := map[int32]bool{}
	for _, s := range slices.Backward(j.steps) {
		if s.Note != nil && !seen[s.Task] {
			seen[s.Task], j.final = true, append(j.final, step{Step: s})
		}
	}
	j.steps = slices.DeleteFunc(j.steps, func(s stalls.Step) bool { return s.Dead })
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
		} else if j.service && strings.HasPrefix(e.Method, "Raft.") {
			j.onRaft = true
			continue
		}
		var next step
		if i+1 < len(j.steps) && j.steps[i+1].At == s.At {
			next = j.at(i + 1)
		}
		key := id{e.From, e.To, e.N, e.Copy}
		switch c := open[key]; {
		case e.Kind == labrpc.Delivered:
			c = &call{Event: e, delivered: i}
			if !next.none() && next.Handler && next.Owner.Name == e.To {
				c.handler = next
			}
			open[key], j.calls = c, append(j.calls, c)
		case c == nil:
		case e.Kind == labrpc.Replied, e.Kind == labrpc.ReplyDropped:
			c.replied = cmp.Or(c.replied, i) // a reply may be lost long after it was sent
		default:
			c.returned = i
			if !next.none() && (next.Owner.Name == e.From || next.Owner.Process == nil) {
				c.caller = next
			}
		}
	}
}

// ofClerk reports whether a step is a client's. The scenario itself may call a service's clerk.
func (j *journal) ofClerk(s step) bool {
	return fault.IsClient(s.node()) || j.service && s.Owner.Process == nil
}

func (j *journal) at(i int) step { return step{j.steps[i], i} }
func (j *journal) end() int      { return len(j.steps) }

// last returns the last step from one index up to another that fits.
func (j *journal) last(from, to int, fits func(step) bool) step {
	for i := to - 1; i >= from; i-- {
		if s := j.at(i); !s.none() && fits(s) {
			return s
		}
	}
	return step{}
}

// decisions returns those of a step's process from one index up to another, the latest first.
func (j *journal) decisions(of step, from, to int) (decisions []step) {
	for i := to - 1; i >= from; i-- {
		if s := j.at(i); !s.none() && s.Owner == of.Owner && s.decides() {
			decisions = append(decisions, s)
		}
	}
	return decisions
}

// lastOf returns the last step of a machine.
func (j *journal) lastOf(machine string) step {
	return j.last(0, j.end(), func(s step) bool { return s.Owner.Name == machine })
}

// began returns the index at which the instant of a step begins.
func (j *journal) began(i int) int {
	for i > 0 && j.steps[i-1].At == j.steps[i].At {
		i--
	}
	return i
}

// ended returns the index after the last one of a step's instant.
func (j *journal) ended(i int) int {
	for at := j.steps[i].At; i < j.end() && j.steps[i].At == at; {
		i++
	}
	return i
}

// ending returns the decision on which a handler returned, or else its first line. If it has
// decided nothing since it got a result from another goroutine, ending returns where it got that
// result.
func (j *journal) ending(c *call) step {
	if c.handler.none() {
		return step{}
	}
	to := c.replied
	if to == 0 {
		to = j.end()
	}
	own := func(from int, kinds ...stalls.Kind) step {
		return j.last(from, to, func(s step) bool {
			return s.Task == c.handler.Task && !s.Helper && slices.Contains(kinds, s.Kind)
		})
	}
	decision := j.last(c.delivered, to, func(s step) bool {
		return s.Task == c.handler.Task && s.Func == c.handler.Func && s.exits()
	}).or(own(c.delivered, stalls.Condition, stalls.Exit), c.handler)
	return own(decision.index, stalls.Resume).or(decision)
}

// reaction returns the last decision that a caller makes about a reply, before it waits again.
func (j *journal) reaction(c *call) (last step) {
	if c.caller.none() {
		return last
	}
	for i, to := c.returned, j.ended(c.returned); i < to; i++ {
		switch s := j.at(i); {
		case s.none() || s.Task != c.caller.Task:
		case s.Kind == stalls.Wait:
			return last
		case s.decides():
			last = s
		}
	}
	return last
}

// request returns the decision with which a caller has chosen to send its request.
func (j *journal) request(c *call) step {
	if c.caller.none() {
		return step{}
	}
	return j.guard(j.last(0, c.delivered, func(s step) bool {
		return s.Task == c.caller.Task && s.What == "Call"
	}))
}

// name returns a call's method without its service.
func (c *call) name() string { return c.Method[strings.LastIndexByte(c.Method, '.')+1:] }
