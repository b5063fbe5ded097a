package system

import (
	"fmt"
	"path"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"time"
)

// A Step is a point at which a process may be killed or frozen.
type Step struct {
	Kind  Kind
	Op    string // "os.Create", "the call of Coordinator.Report"
	File  string // what it is about, as the code names it; "" if no file
	Place Place
}

// Kind is a class of steps.
type Kind int

// The kinds of steps.
const (
	Look    Kind = iota // asks about files without reading one, and may be part of a wait
	Use                 // reads or changes files
	Message             // connects, calls, or takes a reply
	Compute             // begins or ends a call of Map or Reduce
)

func (s Step) String() string {
	if s.File == "" {
		return s.Op + s.Place.at()
	}
	return fmt.Sprintf("%s of %s%s", s.Op, s.File, s.Place.at())
}

// A Place is a line of the code under test. Its zero value means that none is known.
type Place struct {
	File string // the whole path
	Line int
}

func (p Place) String() string { return fmt.Sprintf("%s:%d", path.Base(p.File), p.Line) }

func (p Place) at() string {
	if p.File == "" {
		return ""
	}
	return " at " + p.String()
}

// An origin says where a system call comes from.
type origin struct {
	place  Place // the innermost line of the code under test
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
		if f, more = frames.Next(); o.place.File == "" && underTest(f) {
			o.place = Place{f.File, f.Line}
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
		strings.HasPrefix(f.Function, "6.824/") && strings.HasSuffix(f.File, "_test.go")
}

// Step takes a step, after which the caller does what the step is about.
func (p *Process) Step(kind Kind, op, file string) Step {
	return p.take(Step{kind, op, file, caller().place})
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
	if p.last, p.within, p.lasting = step, true, nil; kind == Use || kind == Compute {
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
func (p *Process) Where() (text string, step Step) {
	var within, lasts bool
	p.Locked(func() { step, within, lasts = p.last, p.within, p.lasting != nil })
	switch {
	case step.Op == "":
		return "at its start", step
	case within && step.Op == "Write": // a fault may tear it
		return "during " + step.String(), step
	case within:
		return "before " + step.String(), step
	case lasts:
		return "during " + step.String(), step
	}
	return "after " + step.String(), step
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

// Answered notes the latest call of the process that has ended, in words.
func (p *Process) Answered(call string) { p.Locked(func() { p.answer = call }) }

// Last returns the latest step that the process has begun, and what [Process.Answered] has noted.
func (p *Process) Last() (step Step, call string) {
	p.Locked(func() { step, call = p.last, p.answer })
	return step, call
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
	if w.total++; w.asked == nil {
		w.since, w.asked = now, map[string]asked{}
	}
	if w.total > questions {
		question = ""
	}
	a, wait := w.asked[question], time.Duration(0)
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
