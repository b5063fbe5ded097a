package play

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	viewer "6.824/labrpc/labtest/view"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/play/catalog"
)

// Engine answers commands, one at a time. It has one run.
type Engine struct {
	T           *testing.T // testing/synctest needs a test
	Labs        []*catalog.Lab
	Playgrounds map[string]Start // by the lab's ID
	Learners    bool             // the code was written for the course: see [sim.Config]
	// Mutant is the value of [catalog.Chosen] with which the process began.
	Mutant string
	// Prepare, unless nil, is called by [Engine.Listen] as soon as a lab may run.
	Prepare func()
	// Delay, unless 0, replaces that of [catalog.OwnRaft]. A saved case keeps its own.
	Delay time.Duration

	run *run
	// kept is an index among the recorded events: the page has every event from there on.
	kept int
}

// Do performs a command.
func (e *Engine) Do(c Command) Reply {
	r := e.run
	if r != nil {
		r.cues, r.met = c.Until, nil
	}
	switch {
	case c.Cmd == "open":
		return e.open(c)
	case r == nil:
		return Reply{Error: Say("play.error.command", "why", "nothing is open")}
	case c.Cmd == "run":
		return e.frame(r.advance(r.now+min(max(c.For, 0), r.lab.End()).Truncate(tick), false))
	case c.Cmd == "step":
		return e.frame(r.advance(r.now+r.lab.End()/10, true))
	case c.Cmd == "act":
		return e.act(c.Action)
	case c.Cmd == "query":
		return e.query(c.Action)
	case c.Cmd == "rewind" && c.To != nil:
		return e.rewind(*c.To, c.Keep)
	case c.Cmd == "export":
		rec := r.record()
		text := rec.text(r.verdict.Check)
		return Reply{Case: text, Link: Link(text), Digest: rec.digest}
	case c.Cmd == "page":
		return e.page(c.Lang)
	}
	return Reply{Error: Say("play.error.command", "why", short(c.Cmd))}
}

// Close ends the run.
func (e *Engine) Close() {
	if e.run != nil {
		e.run.close()
		e.run = nil
	}
}

// replay replaces the current run by a run of the script, up to a time.
func (e *Engine) replay(s script, to time.Duration, whole bool) (refused *Text) {
	e.Close()
	e.run = e.startRun(s, whole)
	return e.run.advance(to, false)
}

func (e *Engine) open(c Command) Reply {
	rec, wrong := e.recordOf(c)
	if wrong != nil {
		return Reply{Error: wrong}
	}
	env := rec.lab.Env(rec.setup)
	if c.Reference {
		delete(env, catalog.Chosen)
	}
	if env[catalog.Chosen] != e.Mutant || e.Playgrounds[rec.lab.ID] == nil {
		return Reply{Restart: env}
	}
	if rec.digest == "" && rec.delay == 0 { // there is no history to repeat
		rec.delay = e.Delay
	}
	to := rec.until
	if c.To != nil {
		to = min(to, *c.To)
	}
	reply := e.firstFrame(e.replay(rec.script, to, false))
	if to == rec.until && rec.digest != "" && rec.digest != e.run.digest() {
		reply.Notice = Say("play.notice.digest")
		if rec.release != contract.Release {
			reply.Notice = Say("play.notice.release")
		}
	}
	return reply
}

// recordOf returns the case that a command opens.
func (e *Engine) recordOf(c Command) (rec record, wrong *Text) {
	if c.Link != "" {
		c.Case, wrong = Unlink(c.Link)
		if wrong != nil {
			return rec, wrong
		}
	} else if c.Lab != "" && c.Case == "" {
		rec.script, wrong = choose(e.Labs, c.Lab, c.Setup, c.Seed)
		return rec, wrong
	}
	return read(e.Labs, c.Case)
}

func (s script) header() trace.Header {
	return trace.Header{Version: trace.Version, Suite: s.lab.ID, Scenario: s.setup.ID,
		Seed: s.seed}
}

// record returns what has happened as a case.
func (r *run) record() record {
	rec := record{script: r.script, until: r.now, digest: r.digest(), release: contract.Release}
	rec.actions = r.actions[:r.done]
	if r.over || r.isGone() {
		rec.until = after(r.now) // the run has ended in the middle of this instant
	}
	return rec
}

func (e *Engine) act(a Action) Reply {
	r := e.run
	a.At = r.now
	wrong := Say("play.error.over")
	if r.verdict.State == "ok" {
		r.inside(func() { wrong = r.refuse(&a) })
	}
	if wrong != nil {
		return Reply{Error: wrong}
	}
	rec := r.record()
	rec.actions = append(slices.Clone(rec.actions), a)
	rec.until += tick
	if len(rec.actions) > MostActions {
		return Reply{Error: Say("play.error.many", "most", MostActions)}
	}
	const rest = 1 << 10 // for the name of a check, and a later end
	wrong = a.checkInCase(r.controls, 0, rec.until)
	if wrong != nil {
		return Reply{Error: wrong}
	} else if len(rec.text(""))+rest > MostBytes {
		return Reply{Error: tooLarge()}
	}
	r.actions, r.listed = rec.actions, nil
	return e.frame(r.advance(after(r.now), false))
}

func (e *Engine) query(a Action) Reply {
	r := e.run
	reply := Reply{Error: Say("play.error.op", "op", short(a.Op))}
	c, wrong := a.check(r.controls)
	if wrong != nil {
		return Reply{Error: wrong}
	}
	if c.Query {
		r.inside(func() {
			reply.Error = r.refuse(&a)
			if reply.Error == nil {
				reply.Panels = r.world.lab.Query(a)
			}
		})
	}
	return reply
}

func (e *Engine) rewind(to time.Duration, keep bool) Reply {
	s := e.run.script
	to = min(to, e.run.now)
	if !keep {
		s.actions = slices.DeleteFunc(slices.Clone(s.actions),
			func(a Action) bool { return a.At >= to })
	}
	refused := e.replay(s, to, false)
	// The history of learners' code may differ from the one that the page has.
	if e.Learners || e.run.isGone() {
		return e.firstFrame(refused)
	}
	t := e.run.recorder
	t.trim()
	if t.first < e.kept { // the page lacks some of the latest messages
		return e.firstFrame(refused)
	}
	e.run.tell(t.take())
	t.first = e.kept
	reply := e.frame(refused)
	reply.Rewound = true
	return reply
}

// tell returns the story of the next events.
func (r *run) tell(events []recorded) []trace.Told {
	told := []trace.Told{}
	for i := range events {
		told = append(told, r.narrate(events[i].Event)...)
	}
	return told
}

// firstFrame returns a frame that replaces all that the page has.
func (e *Engine) firstFrame(refused *Text) Reply {
	e.kept = 0
	reply := e.frame(refused)
	header := e.run.header()
	reply.Reset, reply.Header = true, &header
	return reply
}

func (e *Engine) frame(refused *Text) Reply {
	r := e.run
	f := &Frame{Lab: r.lab.ID, Setup: r.setup.ID, Now: r.now, Limit: r.lab.End()}
	r.inside(func() { r.scene = r.world.scene(r.controls) })
	if !r.isGone() { // a frozen world may still record
		events := r.recorder.take()
		f.Events, f.Told, f.Seq = appendEvents(nil, events), r.tell(events), r.recorder.seen
		e.kept = max(e.kept, r.recorder.first, r.recorder.all-mostInPage)
	}
	f.Scene = r.scene
	f.Verdict = r.verdict
	f.Met = r.met
	f.Orders, r.ordered = r.ordered, nil
	if now := [2]int{len(r.actions), r.done}; r.listed == nil || *r.listed != now {
		r.listed = &now
		f.Actions = append([]Action{}, r.actions...)
		f.Done = &now[1]
	}
	return Reply{Error: refused, Frame: f, Panels: r.scene.Panels}
}

// page runs everything again, to make the viewer's page of it.
func (e *Engine) page(lang words.Language) Reply {
	old := e.run
	rec := old.record()
	if refused := e.replay(old.script, rec.until, true); refused != nil || e.run.isGone() {
		return Reply{Error: Say("play.error.over")}
	}
	r := e.run
	events := r.recorder.take()
	r.recorder.whole = false
	v := r.verdict
	t := &trace.Trace{Header: r.header(), Contents: map[int]json.RawMessage{},
		Story: r.tell(events), Orders: r.ordered, Footer: &trace.Footer{Digest: r.digest(),
			OK: v.Check == "", Check: v.Check, Paper: v.Paper, Text: v.Text, At: v.At, Seq: v.Seq}}
	for i := range events {
		t.Events = append(t.Events, events[i].line())
		if len(events)-i <= viewer.MostEvents && events[i].message != nil {
			t.Contents[events[i].Seq] = content(events[i].message)
		}
	}
	maps.DeleteFunc(t.Contents, func(_ int, says json.RawMessage) bool { return says == nil })
	var page strings.Builder
	if err := viewer.Formats[0].In(lang).Write(&page, t, 0); err != nil {
		return Reply{Error: Say("play.error.command", "why", err)}
	}
	return Reply{Page: page.String()}
}
