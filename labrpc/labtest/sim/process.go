package sim

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"sync/atomic"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/loop"
)

// Process is one incarnation of the code on a [Machine]. Everything it holds dies with it, even if
// some of its goroutines go on: calls through its ends fail and reach nobody, its server and its
// volume are fenced off, its reports are dropped, and its timers don't fire. Nothing it does
// affects its successor.
type Process struct {
	machine     *Machine
	incarnation int
	server      *labrpc.Server
	done        chan struct{} // closed when it has died

	owner atomic.Pointer[stalls.Owner] // labels the process's goroutines; nil until it boots

	dead atomic.Bool // set with machine.mu held
	// gate is closed when the pause ends. It is nil while the process is not paused.
	gate     atomic.Pointer[chan struct{}]
	gateName string // the prefix of the keys under which GateOf queues events

	// Guarded by machine.mu.
	ends   []*labrpc.ClientEnd
	stop   func() // ends its goroutines; nil until it has booted
	timers int    // the number of calls of AfterFunc
	alarms []loop.Alarm
}

func newProcess(m *Machine, incarnation int) *Process {
	return &Process{
		machine: m, incarnation: incarnation,
		server: labrpc.MakeServer(), done: make(chan struct{}),
		gateName: "gate " + m.name + " ",
	}
}

func (p *Process) boot() (stop func()) {
	defer p.catch("the boot of %s")
	if !fault.IsClient(p.Name()) {
		p.owner.Load().InitializeVariables()
	}
	return p.machine.boot(p)
}

// Name returns the machine's name, which is also its server's name on the network.
func (p *Process) Name() string { return p.machine.name }

// Incarnation returns the number of the process on its machine, from 1.
func (p *Process) Incarnation() int { return p.incarnation }

// Done returns a channel that is closed when the process has died.
func (p *Process) Done() <-chan struct{} { return p.done }

// Alive reports whether the process has not died yet.
func (p *Process) Alive() bool { return !p.dead.Load() }

// Exit ends the process of its own accord, and returns. That is no fault, so a replay does not
// cause it. Only a goroutine of the process may call Exit.
func (p *Process) Exit(why string) { p.Exitf("%s", why) }

// Exitf is [Process.Exit] with a reason that can be translated.
func (p *Process) Exitf(format string, args ...any) {
	if p.Alive() {
		p.machine.endFromWithin(disk.Keep,
			contract.Say(trace.Exits+"%s", contract.Say(format, args...)))
	}
}

// Paused reports whether the process is paused.
func (p *Process) Paused() bool { return p.gate.Load() != nil }

// Dial returns a new end for calls to a machine. Once the process is dead, calls through it fail
// after a while with [labrpc.ErrClosed].
func (p *Process) Dial(to string) *labrpc.ClientEnd {
	m := p.machine
	end := m.w.Dial(m.name, to)
	m.mu.Lock()
	dead := p.dead.Load()
	if !dead {
		p.ends = append(p.ends, end)
	}
	m.mu.Unlock()
	if dead {
		m.w.net.Hangup(end)
	}
	return end
}

// Serve registers RPC handlers: the exported methods of each receiver, as [labrpc.MakeService]
// finds them. A receiver may also be a *labrpc.Service. Calls reach the handlers once the boot
// function has returned.
func (p *Process) Serve(receivers ...any) {
	for _, r := range receivers {
		service, ok := r.(*labrpc.Service)
		if !ok {
			service = labrpc.MakeService(r)
			p.Inspect(r)
		}
		p.server.AddService(service)
	}
}

// Open returns a volume on the machine's disk and fences off the one before. That of a dead
// process is fenced off from the start.
func (p *Process) Open() *disk.Volume {
	p.machine.use(usesDisk)
	return p.machine.disk.HeldBy(p).Open()
}

// Rand returns the process's own stream of random numbers called name.
func (p *Process) Rand(name string) *rand.Rand {
	return p.machine.w.Rand(fmt.Sprintf("%s.%d %s", p.machine.name, p.incarnation, name))
}

// Report records a change of the process's state: kind says what happened, state is the new state.
// Checks see the very value, so it must not be modified afterwards.
func (p *Process) Report(kind string, state any) {
	if p.Alive() {
		p.machine.w.Record(Event{Kind: trace.KindReport, Node: p.machine.name, Text: kind,
			State: state})
	}
}

// Show records something for those who look at the run, such as a state that no check needs. It
// goes into the trace only, if there is one, and is no part of the history.
func (p *Process) Show(what string, state any) {
	if p.Traced() && p.Alive() {
		m := p.machine
		m.w.Record(Event{Kind: trace.Shown, Node: m.name, Text: what, State: state})
	}
}

// Traced reports whether the run is recorded in a trace file.
func (p *Process) Traced() bool { return p.machine.w.Traced() }

// Gate blocks while the process is paused. The goroutine that handles the process's events calls
// it before each batch.
//
// Gate also makes each batch an event of its own, after everything else has come to rest.
// Otherwise a process that finds its mailbox full, after a pause or a slow write, would go on
// while its service still works on what came before, and the scheduler would decide whether the
// results make it into this batch.
func (p *Process) Gate() { p.GateOf("") }

// GateOf is Gate for another goroutine of the process, called who. Those that come in one step
// pass in the order of their names.
func (p *Process) GateOf(who string) {
	p.machine.use(usesGate)
	w := p.machine.w
	if w.sched.free {
		runtime.Gosched()
		return
	}
	for { // once more after a pause, which ends for all in one step
		rested := make(chan struct{})
		w.net.At(time.Now(), p.gateName+who, func() { close(rested) })
		select {
		case <-rested:
		case <-w.ending.done:
			return
		}
		gate := p.gate.Load()
		if gate == nil {
			return
		}
		select {
		case <-*gate:
		case <-w.ending.done:
			return
		}
	}
}

// Pace returns the rate of the machine's clock: 1.1 means 10 % fast. That clock is behind
// [Process.AfterFunc], [loop.Node.Now] and the timers of a loop. Package time is never skewed.
func (p *Process) Pace() float64 {
	p.machine.use(usesClock)
	return p.machine.currentPace()
}

// AfterFunc calls f on a goroutine of its own when the machine's clock, at its present pace, has
// advanced by d, or, if the machine is paused then, when the pause ends. It does not if the
// process has died or called cancel. Timers fire one at a time, in the order in which they are due
// and then in which they were set, even after a pause.
func (p *Process) AfterFunc(d time.Duration, f func()) (cancel func()) {
	m := p.machine
	m.use(usesTimers)
	m.mu.Lock()
	p.timers++
	n := p.timers
	m.mu.Unlock()
	due := time.Now().Add(time.Duration(float64(d) / m.currentPace()))
	order := fmt.Sprintf("%020d %09d", due.Sub(m.w.start), n)
	var cancelled atomic.Bool
	m.w.net.At(due, "timer "+m.name+" "+order, func() {
		go func() {
			p.Enter()
			defer p.catch("a timer of %s")
			p.GateOf("timer " + order)
			if !cancelled.Load() && p.Alive() {
				f()
			}
		}()
	})
	return func() { cancelled.Store(true) }
}
