package system

import (
	"fmt"
	"path"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"time"

	"6.824/labrpc/labtest/contract"
)

// A Step is a point at which a process may be killed or frozen.
type Step struct {
	Kind   Kind
	Op     string // a function, such as "os.Create", or one of the constants below
	File   string // what it is about, as the code names it; "" if no file
	Method string // of a call or its reply
	Place  Place
	From   Place // the line that has called the function of Place
}

// The values of [Step.Op] that name no function.
const (
	Calling       = "call"
	Replying      = "reply"
	MapReturns    = "return"
	StopListening = "unlisten"
	Exiting       = "exit" // the last step of a process that has called [Process.ExitHere]
)

// Kind is a class of steps.
type Kind int

// The kinds of steps.
const (
	Look    Kind = iota // asks about files without reading one, and may be part of a wait
	Use                 // reads or changes files
	Message             // connects, calls, or takes a reply
	Compute             // begins or ends a call of Map or Reduce
)

// Message describes the step.
func (s Step) Message() contract.Message {
	what := contract.Verbatim(s.Op)
	switch {
	case s.Op == Calling:
		what = contract.Say("the call of %s", s.Method)
	case s.Op == Replying:
		what = contract.Say("the reply of %s", s.Method)
	case s.Op == MapReturns:
		what = contract.Say("the return of Map")
	case s.Op == StopListening:
		what = contract.Say("Close of the listener")
	case s.Op == Exiting:
		what = contract.Say("its exit")
	case s.File != "":
		what = contract.Say("%s of %s", s.Op, s.File)
	}
	return s.Line().locate(what)
}

// Line returns the line that says most about the step. All calls tend to share one function, so
// for a message that is the line which has called it.
func (s Step) Line() Place {
	if s.Kind == Message && s.From.File != "" {
		return s.From
	}
	return s.Place
}

// A Place is a line of the code under test. Its zero value means that none is known.
type Place struct {
	File string // the whole path
	Line int
	Func string // without its package and its receiver
}

func (p Place) String() string { return fmt.Sprintf("%s:%d", path.Base(p.File), p.Line) }

// locate adds the place to a message, if it is known.
func (p Place) locate(m contract.Message) contract.Message {
	if p.File == "" {
		return m
	}
	return contract.Say("%s at %v", m, p)
}

// declared matches the end of a function's name in the runtime, with the declared function that
// is or contains it.
var declared = regexp.MustCompile(`\.([^.]+?)(\.(func|gowrap|deferwrap)?\d+|-range\d+)*$`)

func placeOf(f runtime.Frame) Place {
	p := Place{File: f.File, Line: f.Line}
	if m := declared.FindStringSubmatch(strings.ReplaceAll(f.Function, "[...]", "")); m != nil {
		p.Func = m[1]
	}
	return p
}

// An origin says where a system call comes from.
type origin struct {
	place  Place // the innermost line of the code under test
	from   Place // the next one, in the same directory
	logger bool  // a logging library is among the callers
}

type stack [24]uintptr

var origins sync.Map // the origin of each stack

// loggers matches the functions of the logging libraries that simulated code may use.
var loggers = regexp.MustCompile(
	`^(log|log/slog|golang\.org/x/exp/slog|go\.uber\.org/zap(/zapcore)?|` +
		`github\.com/(rs/zerolog|sirupsen/logrus))\.`)

// caller returns the origin of the present call.
func caller() origin {
	var calls stack
	n := runtime.Callers(3, calls[:])
	if known, ok := origins.Load(calls); ok {
		return known.(origin)
	}
	var o origin
	for frames, more := runtime.CallersFrames(calls[:n]), true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		switch {
		case !underTest(f):
		case o.place.File == "":
			o.place = placeOf(f)
		case o.from.File == "" && path.Dir(f.File) == path.Dir(o.place.File):
			o.from = placeOf(f)
		}
		o.logger = o.logger || loggers.MatchString(f.Function)
	}
	origins.Store(calls, o)
	return o
}

// underTest reports whether a call is in the module that lab makes of the user's code, or in a
// test. The linker escapes the dot in the name of that module's root package.
func underTest(f runtime.Frame) bool {
	return strings.HasPrefix(f.Function, "your.code/") ||
		strings.HasPrefix(f.Function, "your%2ecode.") ||
		(strings.HasPrefix(f.Function, "6.824/") && strings.HasSuffix(f.File, "_test.go"))
}

// Step takes a step, after which the caller does what the step is about.
func (p *Process) Step(kind Kind, op, file string) Step {
	return p.take(caller().step(kind, op, file))
}

// CallStep is [Process.Step] for [Calling] or [Replying].
func (p *Process) CallStep(op, method string) Step {
	step := caller().step(Message, op, "")
	step.Method = method
	return p.take(step)
}

func (o origin) step(kind Kind, op, file string) Step {
	return Step{Kind: kind, Op: op, File: file, Place: o.place, From: o.from}
}

func (p *Process) take(step Step) Step {
	p.begin(step)
	p.finish()
	return step
}

// begin lets the time of a step pass, in which a fault may hit the process.
func (p *Process) begin(step Step) {
	if p.machine == nil {
		return
	} else if !p.alive() {
		runtime.Goexit()
	}
	s, kind := p.system, step.Kind
	if kind == Look {
		p.Poll(step.Op + step.File)
	}
	s.mu.Lock()
	p.last = step
	p.within = true
	p.lasting = nil
	if kind == Use || kind == Compute {
		p.polling = polling{}
	}
	s.mu.Unlock()
	longest := 50 * time.Microsecond
	if kind == Look || kind == Use {
		longest = s.DiskTime
	}
	s.OnStep(p, step)
	time.Sleep(p.upTo(longest))
}

// finish ends a step, as soon as the process may go on.
func (p *Process) finish() {
	p.Proceed()
	p.Locked(func() { p.within = false })
}

// During notes that what the latest step has begun, a call say, goes on until end is called.
func (p *Process) During() (end func()) {
	token := new(int)
	p.Locked(func() { p.lasting = token })
	return func() {
		p.Locked(func() {
			if p.lasting == token {
				p.lasting = nil
			}
		})
	}
}

// Busy reports whether what the latest step has begun still goes on: see [Process.During].
func (p *Process) Busy() (yes bool) {
	p.Locked(func() { yes = p.lasting != nil })
	return yes
}

// Where says how far the process has come, "before os.Create of mr-7-4 at worker.go:60" say, and
// returns that step.
func (p *Process) Where() (text contract.Message, step Step) {
	var within, lasts bool
	p.Locked(func() { step, within, lasts = p.last, p.within, p.lasting != nil })
	switch {
	case step.Op == "":
		return contract.Say("at its start"), step
	case within && step.Op == "Write": // a fault may tear it
		return contract.Say("during %s", step.Message()), step
	case within:
		return contract.Say("before %s", step.Message()), step
	case lasts:
		return contract.Say("during %s", step.Message()), step
	}
	return contract.Say("after %s", step.Message()), step
}

// hit reports which fault has hit the process, if any.
func (p *Process) hit() (killed, frozen bool) {
	if p.machine == nil {
		return false, false
	}
	if !p.machine.Alive() {
		exited, _, _ := p.Exited()
		return !exited, false
	}
	return false, p.machine.Paused()
}

// Last returns the latest step that the process has begun.
func (p *Process) Last() (step Step) {
	p.Locked(func() { step = p.last })
	return step
}

// polling has the questions that a process has asked since it last did any work.
type polling struct {
	since time.Time
	total int
	asked map[string]asked
}

type asked struct {
	times int
	last  time.Time
}

// Poll slows down a process that asks the same question again and again. Many workers wait for a
// task without sleeping, and their thousands of calls a second would be slow to simulate. A real
// process may be slow, too, so this is no fault.
func (p *Process) Poll(question string) {
	const (
		repeats    = 8   // of one question, after which it counts as waiting
		questions  = 400 // of any kind: they may have a counter or a time in them
		longestGap = 250 * time.Millisecond
	)
	now := time.Now()
	p.system.mu.Lock()
	w := &p.polling
	w.total++
	if w.asked == nil {
		w.since = now
		w.asked = map[string]asked{}
	}
	if w.total > questions {
		question = ""
	}
	a := w.asked[question]
	wait := time.Duration(0)
	if gap := min(now.Sub(w.since)/8, longestGap); a.times > repeats {
		// Goroutines that ask together don't queue up: a heartbeat would be ever later.
		wait = max(0, min(gap, gap-now.Sub(a.last)))
	}
	w.asked[question] = asked{a.times + 1, now.Add(wait)}
	p.system.mu.Unlock()
	if wait > 0 {
		time.Sleep(wait)
		p.Proceed()
	}
}
