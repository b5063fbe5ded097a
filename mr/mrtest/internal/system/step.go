package system

import (
	"runtime"
	"time"

	"6.824/labrpc/labtest/contract"
)

// A Step is a point at which a process may be killed or frozen: a system call, or a call of the
// application's Map or Reduce.
type Step struct {
	Kind   Kind
	Op     string // a function's name, such as "os.Create", or one of the Op constants
	File   string // the file's name as the code under test spells it; "" if no file is involved
	Method string // the RPC method, for OpCall and OpReply
	Place  Place  // the line that takes the step
	Caller Place  // the line that called the function containing Place
}

// Values of [Step.Op] that have a special meaning.
const (
	OpCall          = "call"     // sends an RPC
	OpReply         = "reply"    // receives the reply to an RPC
	OpMap           = "Map"      // calls the application's Map
	OpMapReturn     = "return"   // returns from the application's Map
	OpReduce        = "Reduce"   // calls the application's Reduce
	OpWrite         = "Write"    // writes to an open file
	OpCloseListener = "unlisten" // closes a net.Listener
	Exiting         = "exit"     // ends the process; see [Process.ExitHere]
)

// A Kind is a class of steps.
type Kind int

// The kinds of steps.
const (
	KindLookup  Kind = iota // looks up a file without reading it, as a polling loop may do
	KindFileIO              // reads or changes a file
	KindMessage             // listens, connects, sends an RPC or receives a reply
	KindCompute             // begins or ends a call of Map or Reduce
)

// Message describes the step, as in "os.Create of mr-7-4 at worker.go:60".
func (s Step) Message() contract.Message {
	what := contract.Verbatim(s.Op)
	switch {
	case s.Op == OpCall:
		what = contract.Say("the call of %s", s.Method)
	case s.Op == OpReply:
		what = contract.Say("the reply of %s", s.Method)
	case s.Op == OpMapReturn:
		what = contract.Say("the return of Map")
	case s.Op == OpCloseListener:
		what = contract.Say("Close of the listener")
	case s.Op == Exiting:
		what = contract.Say("its exit")
	case s.File != "":
		what = contract.Say("%s of %s", s.Op, s.File)
	}
	return s.Line().appendTo(what)
}

// Line returns the line that a report shows for the step. Most solutions send all RPCs through one
// helper function, so for a message Line returns the helper's caller.
func (s Step) Line() Place {
	if s.Kind == KindMessage && s.Caller.File != "" {
		return s.Caller
	}
	return s.Place
}

// An Action is a step that a particular process took at a particular time. The zero Action means
// that nothing happened.
type Action struct {
	By   *Process
	Step Step
	At   time.Duration // the virtual time at which the step took effect
}

// newAction returns the action of taking step now.
func (p *Process) newAction(step Step) Action {
	action := Action{By: p, Step: step}
	if w := p.system.world; w != nil {
		action.At = w.Now()
	}
	return action
}

// isByOtherThan reports whether the action happened, and in a process other than p.
func (a Action) isByOtherThan(p *Process) bool { return a.By != nil && a.By != p }

// Step lets the time of one step pass. The caller performs the operation afterwards. If the
// process is killed in the meantime, Step does not return.
func (p *Process) Step(kind Kind, op, file string) Step {
	return p.takeStep(findCallSite().newStep(kind, op, file))
}

// CallStep is like [Process.Step] for [OpCall] or [OpReply].
func (p *Process) CallStep(op, method string) Step {
	step := findCallSite().newStep(KindMessage, op, "")
	step.Method = method
	return p.takeStep(step)
}

func (p *Process) takeStep(step Step) Step {
	p.beginStep(step)
	p.finishStep()
	return step
}

const (
	// minStepTime keeps a replayed fault inside its step, even if it is a few nanoseconds late.
	minStepTime = time.Microsecond
	// maxStepJitter bounds the random extra time of a step that does not use the disk.
	maxStepJitter = 50 * time.Microsecond
)

// beginStep records a step and sleeps for its duration, during which a fault may hit the process.
func (p *Process) beginStep(step Step) {
	if p.machine == nil {
		return
	}
	if !p.isAlive() {
		runtime.Goexit()
	}
	if step.Kind == KindLookup {
		p.ThrottlePolling(step.Op + step.File)
	}

	p.system.mu.Lock()
	p.lastStep = step
	p.stepPending = true
	p.operation = nil
	if step.Kind == KindFileIO || step.Kind == KindCompute {
		p.polls = pollHistory{}
	}
	p.system.mu.Unlock()

	maxJitter := maxStepJitter
	if step.Kind == KindLookup || step.Kind == KindFileIO {
		maxJitter = p.system.DiskTime
	}
	p.system.OnStep(p, step)
	time.Sleep(minStepTime + time.Duration(p.Draw(int64(maxJitter))))
}

// finishStep waits while the process is frozen, and then marks its step as complete.
func (p *Process) finishStep() {
	p.Proceed()
	p.Locked(func() { p.stepPending = false })
}

// BeginOperation records that the last step has started a longer operation, such as an RPC.
// [Process.Position] says "during" that step until end is called or the next step begins.
func (p *Process) BeginOperation() (end func()) {
	token := new(int)
	p.Locked(func() { p.operation = token })
	return func() {
		p.Locked(func() {
			if p.operation == token {
				p.operation = nil
			}
		})
	}
}

// Position describes where the process is, as in "before os.Create of mr-7-4 at worker.go:60". It
// also returns the step that the description names.
func (p *Process) Position() (contract.Message, Step) {
	p.system.mu.Lock()
	step := p.lastStep
	isPending := p.stepPending
	inOperation := p.operation != nil
	p.system.mu.Unlock()

	switch {
	case step.Op == "":
		return contract.Say("at its start"), step
	case isPending && step.Op == OpWrite: // a part of the data may already be written
		return contract.Say("during %s", step.Message()), step
	case isPending:
		return contract.Say("before %s", step.Message()), step
	case inOperation:
		return contract.Say("during %s", step.Message()), step
	}
	return contract.Say("after %s", step.Message()), step
}

// Last returns the most recent step that the process has begun.
func (p *Process) Last() Step {
	p.system.mu.Lock()
	defer p.system.mu.Unlock()
	return p.lastStep
}
