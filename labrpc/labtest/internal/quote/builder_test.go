package quote

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
)

// A run builds a journal line by line. Variables are written as in [stalls.ParseVars].
type run struct {
	steps  []stalls.Step
	now    time.Duration
	tasks  int32
	owners map[string]*stalls.Owner
	notes  map[stalls.Note]*stalls.Note
	lines  map[string]int // line numbers by code, in the order of first use
	bodies map[*labrpc.Event]reflect.Value
}

type process struct{ crashed bool }

func (p *process) Alive() bool { return !p.crashed }

func newRun() *run {
	r := &run{now: time.Second, owners: map[string]*stalls.Owner{}, lines: map[string]int{},
		notes: map[stalls.Note]*stalls.Note{}, bodies: map[*labrpc.Event]reflect.Value{}}
	r.start("other/0", "Make")
	return r
}

func (r *run) sleep(d time.Duration) { r.now += d }

func (r *run) add(s stalls.Step) int32 {
	s.At = r.now
	s.Seq = int32(len(r.steps) + 1)
	r.steps = append(r.steps, s)
	return s.Seq
}

// A goroutine adds its steps to a run. Assign to fn to return to a caller.
type goroutine struct {
	*run
	fn   string
	next stalls.Step // the fields that all its steps share
}

// start starts a goroutine that enters a function.
func (r *run) start(node, fn string) *goroutine {
	if r.owners[node] == nil {
		r.owners[node] = &stalls.Owner{Name: node}
		if !fault.IsClient(node) {
			r.owners[node].Process = &process{}
		}
	}
	r.tasks++
	g := &goroutine{run: r, next: stalls.Step{Owner: r.owners[node], Task: r.tasks}}
	g.enter(fn)
	return g
}

// restart replaces a node's process, and returns the goroutine that boots the new one.
func (r *run) restart(node, fn string) *goroutine {
	r.owners[node].Process.(*process).crashed = true
	r.owners[node] = &stalls.Owner{Name: node, Process: &process{}, Restarted: true}
	g := r.start(node, fn)
	g.next.InBoot = true
	return g
}

// An option sets a property of a step or of its note.
type option func(*stalls.Step)

func reads(vars string) option  { return func(s *stalls.Step) { s.Reads = vars } }
func calls(names string) option { return func(s *stalls.Step) { s.Calls = names } }
func what(text string) option   { return func(s *stalls.Step) { s.What = text } }
func channel(n int32) option    { return func(s *stalls.Step) { s.Channel = n } }
func body(lines int) option     { return func(s *stalls.Step) { s.Until = s.Line + lines } }
func isTrue(s *stalls.Step)     { s.True = true }
func copies(s *stalls.Step)     { s.Helper = true }
func saves(s *stalls.Step)      { s.WritesDisk = true }
func crashes(s *stalls.Step)    { s.CrashedInWrite = true }

func writes(vars string) option {
	return func(s *stalls.Step) {
		s.On = vars
		if s.What == "" {
			s.What = stalls.ParseVars(vars)[0].Name
		}
	}
}

// withKey says that the line accesses the map data#1 with a key.
func withKey(key string) option {
	return func(s *stalls.Step) {
		access := *s.Note
		access.What, access.On = "data", "data#1"
		s.Indices = &stalls.Index{Note: &access, Value: key}
	}
}

// do executes a line.
func (g *goroutine) do(kind stalls.Kind, code string, options ...option) {
	if g.lines[code] == 0 {
		g.lines[code] = len(g.lines) + 1
	}
	s := g.next
	s.Note = &stalls.Note{Package: "p", Func: g.fn, Kind: kind, Helper: kind == stalls.Begin,
		Place: stalls.Place{File: "p.go", Line: g.lines[code], Code: code}}
	for _, set := range options {
		set(&s)
	}
	if g.notes[*s.Note] == nil {
		g.notes[*s.Note] = s.Note
	}
	s.Note = g.notes[*s.Note]
	g.next.Prev = g.add(s)
}

func (g *goroutine) enter(fn string, options ...option) {
	g.fn = fn
	g.do(stalls.Begin, "func "+fn, append(options, what(fn))...)
}

// enterClosure enters the function literal of fn that begins on the given line.
func (g *goroutine) enterClosure(fn, code string, options ...option) {
	g.fn = fn
	g.do(stalls.Begin, code, append(options, what(stalls.FuncValue), body(100))...)
}

// test evaluates a condition that guards the rest of its function.
func (g *goroutine) test(code string, value bool, options ...option) {
	options = append(options, body(100), func(s *stalls.Step) { s.True = value })
	g.do(stalls.Condition, code, options...)
}

// A message is the body of a request or a reply.
type message struct{ Key, Value, Err string }

// An rpc adds the events of one call to a run.
type rpc struct {
	*run
	event labrpc.Event
}

func (c rpc) emit(kind labrpc.EventKind, m message) {
	e := c.event
	e.Kind = kind
	c.bodies[&e] = reflect.ValueOf(m)
	c.add(stalls.Step{Message: &e})
}

// deliver sends a request, which arrives at once.
func (r *run) deliver(e labrpc.Event, request message) rpc {
	e.N = uint64(len(r.steps))
	c := rpc{run: r, event: e}
	c.emit(labrpc.Sent, request)
	c.emit(labrpc.Delivered, request)
	return c
}

// call delivers an empty request, and starts its handler.
func (r *run) call(from, to, method string) (rpc, *goroutine) {
	c := r.deliver(labrpc.Event{From: from, To: to, Method: method}, message{})
	return c, r.start(to, method)
}

// reply sends a reply, which arrives at once.
func (c rpc) reply(m message) {
	c.emit(labrpc.Replied, m)
	c.emit(labrpc.Returned, m)
}

// explain applies the rules to some steps of the run, for a failure at the run's end.
func (r *run) explain(steps []stalls.Step, f Failure) (q *quoter, ruleNames []string) {
	f.At = r.now
	q = &quoter{journal: newJournal(steps), Failure: f, quotes: slices.Clone(f.KnownQuotes)}
	q.bodies = r.bodies
	return q, q.applyRules()
}

var timestamp = regexp.MustCompile(`(, | // )at [\d.]+s`)

// expect checks which rules explain a failure, and their quotes without timestamps. It then checks
// that no damage to the journal makes a rule panic.
func (r *run) expect(t *testing.T, f Failure, wantRules, want string) {
	t.Helper()
	q, names := r.explain(r.steps, f)
	got := ""
	for _, quote := range q.quotes {
		got += "\n" + quote.Heading.String()
		for _, l := range quote.Lines {
			got += strings.TrimSuffix("\n  "+l.Code+" // "+l.Remark.String(), " // ")
		}
	}
	require.Equal(t, strings.ReplaceAll(want, "\t", ""), timestamp.ReplaceAllString(got, ""))
	require.Equal(t, wantRules, strings.Join(names, ", "))
	r.explainDamaged(f)
}

func fields(pattern string) Act {
	return Act{Fields: []*regexp.Regexp{regexp.MustCompile(pattern)}}
}

// panicAt returns the failure for a panic of g at a line that it has run.
func (g *goroutine) panicAt(code string) Failure {
	traceback := contract.Quote{Heading: contract.Verbatim("panic:"),
		Lines: []contract.SourceLine{{File: "p.go", Line: g.lines[code], Func: g.fn, Code: code}}}
	return Failure{IsPanic: true, Task: g.next.Task, KnownQuotes: []contract.Quote{traceback}}
}
