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
	tell   func(sim.Event) string           // the suite's words
	words  func(sim.Event) contract.Message // those as messages; may be nil
	played bool                             // clients' requests come from the plan
	terse  bool                             // see [Suite.TellsFaults]
	lines  []trace.Told
	stalls int
	losses *losses                    // nil if the suite has a storyteller
	dated  map[*contract.Message]bool // the words of the lines that [story.insert] has added

	tellErr error // why the storyteller has stopped, nil if it has not

	busy    map[string]operation    // of the clients that wait for an answer
	waiting map[string][]trace.Told // what they are to ask next
	heard   map[string][]string     // the servers that have replied to them

	asked   map[string]int      // the index of the line in which a client last asked
	linesOf map[operation][]int // the indexes of the lines with its call, mishaps and answer
}

// An operation is a client's, as events name it.
type operation struct {
	client string
	n      uint64
}

// fewStalls is how many stalls a story tells in any case. A shrunk run has no more.
const fewStalls = 5

// fewMishaps is how many of its latest lost or refused requests a blamed operation keeps.
const fewMishaps = 2

// Narrate sets [Suite.Tell] to a storyteller whose words can be translated. If Tell is changed
// afterwards, the lines that it changes stay as it tells them.
func (s *Suite) Narrate(storyteller func() func(sim.Event) contract.Message) {
	s.words = storyteller
	s.Tell = func() func(sim.Event) string { return InEnglish(storyteller()) }
}

// InEnglish returns a storyteller that tells in English what another one says.
func InEnglish(say func(sim.Event) contract.Message) func(sim.Event) string {
	return func(e sim.Event) string { return say(e).String() }
}

// newStory returns an empty story. Its sink is see.
func (r *runner) newStory(played bool) *story {
	var tell func(sim.Event) string
	var err error
	if r.suite.Tell != nil {
		err = withoutPanic(func() { tell = r.suite.Tell() })
	}
	s := newStory(tell, played)
	s.tellErr = err
	s.terse = r.suite.TellsFaults
	return s
}

func newStory(tell func(sim.Event) string, played bool) *story {
	var lost *losses
	if tell == nil {
		tell, lost = func(sim.Event) string { return "" }, &losses{unsynced: map[string]int{}}
	}
	return &story{tell: tell, played: played, losses: lost,
		busy: map[string]operation{}, waiting: map[string][]trace.Told{},
		asked: map[string]int{}, linesOf: map[operation][]int{},
		dated: map[*contract.Message]bool{}, heard: map[string][]string{}}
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
		if r.suite.words != nil {
			s.words = r.suite.words() // a trace has only the English
		}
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
	line := trace.Told{At: e.At, Who: machineOf(e), Seq: e.Seq}
	var m contract.Message
	mishap := false // if the node is a client, the line tells what has become of its request
	switch e.Kind {
	case trace.KindBegan:
		line.Who, m = "FAULT", faultInWords(e, e.Text)
	case trace.KindEnded:
		line.Who, m, line.Minor = "over", faultInWords(e, e.Text), true
	case trace.KindCrash:
		m = contract.Say("crashes")
		if e.IsExit() {
			m = wordsFor(e, e.Text)
		}
	case trace.KindRestart: // not start, which all do at the beginning
		m = contract.Say("restarts")
	case trace.KindPause:
		m = contract.Say("is paused")
	case trace.KindResume:
		m = contract.Say("resumes")
		line.Minor = true
	case trace.KindLie:
		m = contract.Say("lies %s", wordsFor(e, e.Text))
	case sim.Overlooked:
		line.Who = "BROKEN"
		m = contract.Say("%s, but the run goes on: %s", contract.Term(e.Text), e.State)
	case trace.KindDisk:
		m = wordsFor(e, e.Text)
	case trace.KindAsked:
		m = contract.Say("is asked: %s", e.Text)
		if fault.IsClient(e.Node) {
			m = contract.Say("asks: %s", e.Text)
		}
		if _, busy := s.busy[e.Node]; busy {
			s.waiting[e.Node] = append(s.waiting[e.Node], saying(line, m))
			return
		}
		s.asked[e.Node] = len(s.lines)
	case trace.KindInvoke:
		s.busy[e.Node] = operation{e.Node, e.N}
		line.Minor = true
		if !s.played {
			m = contract.Say("calls %+v", e.State)
		} else if next := s.waiting[e.Node]; len(next) > 0 {
			s.waiting[e.Node] = next[1:]
			m, line.Minor = *next[0].Words, next[0].Minor
		}
	case trace.KindReturn:
		delete(s.busy, e.Node)
		m = contract.Say("is answered")
		line.Minor = !s.played
		if e.State == (linear.Unknown{}) {
			m = contract.Say("gives up without an answer")
		} else if e.State != nil {
			m = contract.Say("is answered %+v", e.State)
		} else if e.Words != nil {
			m = *e.Words
		}
		if by := s.heard[e.Node]; len(by) == 1 && e.State != (linear.Unknown{}) {
			m = contract.Say("%s (by %s)", m, by[0])
		}
		delete(s.heard, e.Node)
	case trace.KindReturned:
		s.hear(e)
	case trace.Shown:
		switch e.Text {
		case trace.FaultBegan:
			line.Who, m = "FAULT", faultInWords(e, fmt.Sprint(e.State))
		case trace.FaultEnded:
			line.Who, m, line.Minor = "over", faultInWords(e, fmt.Sprint(e.State)), true
		case trace.Fields, trace.Sampled:
		case trace.Stalled:
			s.stalls++
			m = wordsFor(e, fmt.Sprint(e.State))
			line.Minor = s.stalls > fewStalls
		case trace.Printed:
			m = contract.Say("» %s", wordsFor(e, fmt.Sprint(e.State)))
			line.Minor, line.Printed = true, true
		case trace.Steered:
			m = wordsFor(e, fmt.Sprint(e.State))
			line.At = cmp.Or(time.Duration(e.N), e.At)
			if s.terse && e.N != 0 {
				s.insert(saying(line, m))
				return
			}
		default:
			m = s.told(e)
			line.Minor = true
			mishap = true
		}
	case trace.KindReport:
		m = s.told(e)
		line.Minor = true
	case trace.KindFailed:
		if fault.IsClient(e.Node) {
			m = s.told(e)
			line.Minor = true
			mishap = true
		}
	}
	if s.losses != nil {
		if lost := s.losses.see(e); !lost.IsZero() {
			m = lost
		}
	}
	if !m.IsZero() {
		line = saying(line, m)
	}
	if e.Kind == trace.KindInvoke || e.Kind == trace.KindReturn {
		op := operation{e.Node, e.N}
		if line.Text != "" {
			s.linesOf[op] = append(s.linesOf[op], len(s.lines))
		} else if i, ok := s.asked[e.Node]; ok {
			s.linesOf[op] = append(s.linesOf[op], i)
		}
	} else if op, busy := s.busy[e.Node]; busy && mishap && line.Text != "" {
		if len(s.linesOf[op]) > fewMishaps {
			s.linesOf[op] = slices.Delete(s.linesOf[op], 1, 2) // the first line is the call
		}
		s.linesOf[op] = append(s.linesOf[op], len(s.lines))
	}
	if line.Text != "" {
		s.lines = append(s.lines, line)
	}
}

// hear notes which server has replied to a waiting client, unless a storyteller or the plan tells
// of the client's requests.
func (s *story) hear(e sim.Event) {
	if _, busy := s.busy[e.Node]; busy && s.losses != nil && !s.played &&
		!slices.Contains(s.heard[e.Node], e.To) {
		s.heard[e.Node] = append(s.heard[e.Node], e.To)
	}
}

// machineOf returns where an event has happened. A process may report as several lanes.
func machineOf(e sim.Event) string {
	name, _, _ := strings.Cut(e.Node, " ")
	return name
}

// insert adds a line that has a time of its own. Among those of that instant, it comes after the
// others that have one, and before the rest: what a process has done precedes the fault that
// stops it.
func (s *story) insert(line trace.Told) {
	i := len(s.lines)
	for ; i > 0; i-- {
		if l := s.lines[i-1]; l.At < line.At || (l.At == line.At && s.dated[l.Words]) {
			break
		}
	}
	s.lines = slices.Insert(s.lines, i, line)
	s.dated[line.Words] = true
}

// saying returns a line with its text.
func saying(line trace.Told, m contract.Message) trace.Told {
	line.Text = m.String()
	line.Words = &m
	return line
}

// told returns what the suite tells of an event. A storyteller that has panicked tells no more.
func (s *story) told(e sim.Event) (m contract.Message) {
	if s.tellErr == nil {
		s.tellErr = withoutPanic(func() { m = s.askStoryteller(e) })
	}
	return m
}

func (s *story) askStoryteller(e sim.Event) contract.Message {
	text := s.tell(e)
	if s.words != nil {
		if m := s.words(e); m.String() == text {
			return m
		}
	}
	return wordsFor(e, text)
}

// wordsFor returns a text about an event, in the event's words if it has them.
func wordsFor(e sim.Event, text string) contract.Message {
	if e.Words != nil && e.Words.String() == text {
		return *e.Words
	}
	return contract.Verbatim(text)
}

// isFault reports whether an event begins or ends a fault or a process.
func isFault(e sim.Event) bool {
	switch e.Kind {
	case trace.KindBegan, trace.KindEnded, trace.KindCrash, trace.KindRestart, trace.KindPause,
		trace.KindResume:
		return true
	}
	return e.Kind == trace.Shown && (e.Text == trace.FaultBegan || e.Text == trace.FaultEnded)
}

// faultInWords describes the fault of an event without its time. text is the fault's String.
func faultInWords(e sim.Event, text string) contract.Message {
	parts := wordsFor(e, text).Args // see [fault.Fault.Message]
	if parts == nil {               // the scenario has recorded the event itself
		_, rest, _ := strings.Cut(text, " ")
		long, lasts := strings.CutPrefix(rest, "for ")
		if !lasts {
			return contract.Verbatim(rest)
		}
		long, what, _ := strings.Cut(long, " ")
		return contract.Say("%s, for %s", what, long)
	} else if len(parts) == 3 {
		return contract.Say("%s, for %s", parts[2], parts[1])
	}
	return parts[len(parts)-1]
}

// end returns the story, with the step in which the check failed, as far as it fits on a screen.
func (s *story) end(res *result) contract.Field {
	s.conclude(res)
	return s.screenful(res)
}

// conclude adds a run's failure to its story.
func (s *story) conclude(res *result) {
	if v := res.violation; v != nil {
		for _, op := range firstBroken(v).Blamed {
			s.blame(op)
		}
		s.tellCauses(res)
		s.breaks(v)
	}
	if s.tellErr != nil {
		s.lines = append(s.lines, saying(trace.Told{At: res.Virtual(), Seq: res.Events - 1},
			contract.Say("(The story is incomplete, since Suite.Tell has failed: %v)", s.tellErr)))
	}
}

// blame marks the lines of an operation. No line may have been inserted before them.
func (s *story) blame(op *linear.Operation) {
	for _, i := range s.linesOf[operation{linear.ClientName(op.Client), op.N}] {
		s.lines[i].Blamed = true
	}
}

// tellCauses marks the [result.wrongAnswer], if there is one, and its possible causes: a crash and
// a late message. Beside a crash that hit unsynced appends, a message counts only if its receiver
// has acted on it.
func (s *story) tellCauses(res *result) {
	answer := res.wrongAnswer()
	if answer == nil {
		return
	}
	s.blame(answer)
	given := res.late.given(answer)
	lost := s.losses != nil && s.losses.blame(s.lines, given)
	if m, suspect := res.late.before(answer.Output, given, lost); m != nil {
		i := sort.Search(len(s.lines), func(i int) bool { return s.lines[i].Seq >= m.seq })
		s.lines = slices.Insert(s.lines, i, m.line(res.late.repliesBetween(m, given), suspect))
	}
}

// screenful returns as much of a story that has ended as fits on a screen.
func (s *story) screenful(res *result) contract.Field {
	if s.terse {
		s.lines = slices.DeleteFunc(s.lines, func(l trace.Told) bool { return l.Printed })
	}
	if answer := res.wrongAnswer(); answer != nil { // what came later would take its room
		s.lines = slices.DeleteFunc(s.lines,
			func(l trace.Told) bool { return l.At > answer.Return.At && l.Who != "BROKEN" })
	}
	return s.field(res, trace.Screenful)
}

// latest returns the end of a story that has ended, and the operations that its failure blames.
// The faults of a run that was not shrunk would fill a screen.
func (s *story) latest(res *result) contract.Field {
	end := story{lines: slices.Clone(s.lines)}
	for i := range end.lines {
		end.lines[i].Minor = false
	}
	return end.field(res, storyLines)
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
		s.lines = slices.Insert(s.lines, i, saying(trace.Told{At: e.At, Who: "BROKEN", Seq: e.Seq},
			contract.Say("%s, but the run goes on", contract.Term(e.Check))))
	}
	for _, e := range slices.Backward(v.Last) {
		if e.At < v.At {
			break // what a check at the end finds missing was not broken by the last event
		} else if e.Kind != trace.KindReport {
			s.lines = append(s.lines, saying(trace.Told{At: e.At, Seq: e.Seq},
				contract.Say("the step in which it broke: %s", e.BriefMessage())))
			break
		}
	}
	s.lines = append(s.lines,
		saying(trace.Told{At: v.At, Who: "BROKEN", Seq: v.Seq}, contract.Term(v.Check)))
}
