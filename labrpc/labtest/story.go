package labtest

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/shrink"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// A story tells what happened in a run.
type story struct {
	tell   func(sim.Event) string // the suite's words
	played bool                   // clients' requests come from the plan
	terse  bool                   // see [Suite.TellsFaults]
	lines  []trace.Told
	stalls int

	busy    map[string]bool         // clients that wait for an answer
	waiting map[string][]trace.Told // what they are to ask next

	asked   map[string]int      // the index of the line in which a client last asked
	linesOf map[operation][]int // the indexes of the lines with its call and its answer
}

// An operation is a client's, as events name it.
type operation struct {
	client string
	n      uint64
}

// fewStalls is how many stalls a story tells in any case. A shrunk run has no more.
const fewStalls = 5

// newStory returns an empty story. Its sink is see.
func (r *runner) newStory(played bool) *story {
	var tell func(sim.Event) string
	if r.suite.Tell != nil {
		tell = r.suite.Tell()
	}
	s := newStory(tell, played)
	s.terse = r.suite.TellsFaults
	return s
}

func newStory(tell func(sim.Event) string, played bool) *story {
	if tell == nil {
		tell = func(sim.Event) string { return "" }
	}
	return &story{tell: tell, played: played,
		busy: map[string]bool{}, waiting: map[string][]trace.Told{},
		asked: map[string]int{}, linesOf: map[operation][]int{}}
}

// Narrator returns a function that takes the events of a played run, in order, and returns the
// lines that each adds to its story. Tell is a storyteller, or nil: see [Suite].
func Narrator(tell func(sim.Event) string) func(sim.Event) []trace.Told {
	s := newStory(tell, true)
	return func(e sim.Event) []trace.Told {
		s.lines = nil
		clear(s.linesOf) // nothing is blamed here, and the run may have no end
		s.see(e)
		return s.lines
	}
}

// follow runs a case, and returns its story, which the caller must end. It records a trace below
// traceDir, unless that is "".
func (r *runner) follow(c *shrink.Case, traceDir string) (s *story, res *result) {
	res = r.failing(c.Check, func() *result {
		s = r.newStory(c.Played)
		again := *r
		again.plan, again.shown = &c.Plan, s.see
		return again.once(traceDir, s.see)
	})
	return s, res
}

// see adds an event.
func (s *story) see(e sim.Event) {
	if s.terse && isFault(e) {
		return
	}
	who, _, _ := strings.Cut(e.Node, " ") // a process may report as several lanes
	line := trace.Told{At: e.At, Who: who, Seq: e.Seq}
	switch e.Kind {
	case "began":
		line.Who, line.Text = "FAULT", faultInWords(e.Text)
	case "ended":
		line.Who, line.Text, line.Minor = "over", faultInWords(e.Text), true
	case "crash", "restart", "pause": // not start, which all do at the beginning
		line.Text = map[string]string{"crash": "crashes", "restart": "restarts",
			"pause": "is paused"}[e.Kind]
		if strings.HasPrefix(e.Text, trace.Exits) {
			line.Text = e.Text
		}
	case "resume":
		line.Text, line.Minor = "resumes", true
	case "lie":
		line.Text = "lies " + e.Text
	case sim.Overlooked:
		line.Who, line.Text = "BROKEN", fmt.Sprintf("%s, but the run goes on: %s", e.Text, e.State)
	case "disk":
		line.Text = e.Text
	case "asked":
		if line.Text = "is asked: " + e.Text; fault.IsClient(e.Node) {
			line.Text = "asks: " + e.Text
		}
		if s.busy[e.Node] {
			s.waiting[e.Node] = append(s.waiting[e.Node], line)
			return
		}
		s.asked[e.Node] = len(s.lines)
	case "invoke":
		s.busy[e.Node] = true
		if line.Minor = true; !s.played {
			line.Text = fmt.Sprintf("calls %+v", e.State)
		} else if next := s.waiting[e.Node]; len(next) > 0 {
			s.waiting[e.Node] = next[1:]
			line.Text, line.Minor = next[0].Text, next[0].Minor
		}
	case "return":
		s.busy[e.Node] = false
		line.Text, line.Minor = "is answered", !s.played
		if e.State != nil {
			line.Text = fmt.Sprintf("is answered %+v", e.State)
		}
	case trace.Shown:
		switch e.Text {
		case trace.FaultBegan:
			line.Who, line.Text = "FAULT", faultInWords(fmt.Sprint(e.State))
		case trace.FaultEnded:
			line.Who, line.Text, line.Minor = "over", faultInWords(fmt.Sprint(e.State)), true
		case trace.Fields, trace.Sampled:
		case trace.Stalled:
			s.stalls++
			line.Text, line.Minor = fmt.Sprint(e.State), s.stalls > fewStalls
		case trace.Printed:
			line.Text, line.Minor, line.Printed = fmt.Sprint("» ", e.State), true, true
		case trace.Steered:
			line.Text, line.At = fmt.Sprint(e.State), cmp.Or(time.Duration(e.N), e.At)
		default:
			line.Text, line.Minor = s.tell(e), true
		}
	case "report":
		line.Text, line.Minor = s.tell(e), true
	case "failed":
		if fault.IsClient(e.Node) {
			line.Text, line.Minor = s.tell(e), true
		}
	}
	if e.Kind == "invoke" || e.Kind == "return" {
		op := operation{e.Node, e.N}
		if line.Text != "" {
			s.linesOf[op] = append(s.linesOf[op], len(s.lines))
		} else if i, ok := s.asked[e.Node]; ok {
			s.linesOf[op] = append(s.linesOf[op], i)
		}
	}
	if line.Text != "" {
		s.lines = append(s.lines, line)
	}
}

// isFault reports whether an event begins or ends a fault or a process.
func isFault(e sim.Event) bool {
	switch e.Kind {
	case "began", "ended", "crash", "restart", "pause", "resume":
		return true
	}
	return e.Kind == trace.Shown && (e.Text == trace.FaultBegan || e.Text == trace.FaultEnded)
}

// faultInWords rewrites a fault's String without its time.
func faultInWords(text string) string {
	_, rest, _ := strings.Cut(text, " ")
	if long, ok := strings.CutPrefix(rest, "for "); ok {
		long, what, _ := strings.Cut(long, " ")
		return what + ", for " + long
	}
	return rest
}

// end returns the story, with the step in which the check failed, as far as it fits on a screen.
func (s *story) end(res *result) contract.Field {
	if v := res.violation; v != nil {
		for _, op := range firstBroken(v).Blamed {
			for _, i := range s.linesOf[operation{linear.ClientName(op.Client), op.N}] {
				s.lines[i].Blamed = true
			}
		}
		s.breaks(v)
	}
	if s.terse {
		s.lines = slices.DeleteFunc(s.lines, func(l trace.Told) bool { return l.Printed })
		slices.SortStableFunc(s.lines,
			func(a, b trace.Told) int { return cmp.Compare(a.At, b.At) })
	}
	return s.field(res, trace.Screenful)
}

// field returns at most so many lines of a story that has ended.
func (s *story) field(res *result, most int) contract.Field {
	f := contract.Field{Label: contract.StoryField, Lines: trace.Lines(s.lines, most)}
	if res.violation == nil {
		f.Lines = append(f.Lines, contract.Line{Message: contract.Say(
			"%12s  (this time the check held: runs of this implementation differ)", "")})
	}
	return f
}

// breaks ends the story with a violation, and the step in which the check failed. A rule that
// broke earlier gets a line at its time.
func (s *story) breaks(v *sim.Violation) {
	if e := v.Earlier; e != nil {
		i := sort.Search(len(s.lines), func(i int) bool { return s.lines[i].At > e.At })
		s.lines = slices.Insert(s.lines, i, trace.Told{At: e.At, Who: "BROKEN", Seq: e.Seq,
			Text: e.Check + ", but the run goes on"})
	}
	for _, e := range slices.Backward(v.Last) {
		if e.At < v.At {
			break // what a check at the end finds missing was not broken by the last event
		} else if e.Kind != "report" && e.Kind != "violation" {
			s.lines = append(s.lines, trace.Told{At: e.At, Seq: e.Seq,
				Text: "the step in which it broke: " + e.Brief()})
			break
		}
	}
	s.lines = append(s.lines, trace.Told{At: v.At, Who: "BROKEN", Text: v.Check, Seq: v.Seq})
}
