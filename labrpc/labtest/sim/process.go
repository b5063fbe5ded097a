package sim

import (
	"fmt"
	"math"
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

// A Process is one incarnation of the code on a [Machine], from a start to the next crash. Its
// goroutines may outlive the crash, but can no longer affect anything, including the next
// incarnation: their RPCs fail without being delivered, the server and the disk volume are
// disconnected, reports are dropped, and timers don't fire.
type Process struct {
	machine     *Machine
	incarnation int
	done        chan struct{} // closed when the process dies

	owner atomic.Pointer[stalls.Owner] // labels the process's goroutines; nil until it boots

	dead atomic.Bool // set with machine.mu held
	// gate is closed when the pause ends. It is nil while the process is not paused.
	gate atomic.Pointer[chan struct{}]
	turn turn // at which the goroutines that call Gate wait

	// Guarded by machine.mu.
	server     *labrpc.Server      // has the RPC handlers
	ends       []*labrpc.ClientEnd // the RPC endpoints that the process has dialed
	stop       func()              // ends the goroutines; nil until the process has booted
	timerCount int                 // the number of calls of AfterFunc
	alarms     []loop.Alarm        // the timers of the process's event loops
}

func newProcess(m *Machine, incarnation int) *Process {
	return &Process{
		machine: m, incarnation: incarnation,
		server: labrpc.MakeServer(), done: make(chan struct{}),
		turn: newTurn(m.name, ""),
	}
}

// boot runs the machine's boot function, and returns its result. Unless the machine is a client,
// boot first initializes the process's own copies of the tested code's package-level variables.
func (p *Process) boot() (stop func()) {
	w := p.machine.w
	w.cluster.booting.Store(p, w.Now())
	defer w.cluster.booting.Delete(p) // A clerk ends its goroutine if the machine crashes.
	defer p.catch("the boot of %s")
	if !fault.IsClient(p.Name()) {
		p.owner.Load().InitializeVariables()
	}
	return p.machine.boot(p)
}

// dropCode drops a dead process's references to the code under test, so that its state can be
// collected. The process itself stays reachable until the end of the run.
func (p *Process) dropCode() { p.server, p.stop, p.alarms = labrpc.MakeServer(), nil, nil }

// Name returns the machine's name, which is also its server's name on the network.
func (p *Process) Name() string { return p.machine.name }

// Incarnation returns the number of the process on its machine, from 1.
func (p *Process) Incarnation() int { return p.incarnation }

// Done returns a channel that is closed when the process has died.
func (p *Process) Done() <-chan struct{} { return p.done }

// Alive reports whether the process has not died yet.
func (p *Process) Alive() bool { return !p.dead.Load() }

// Exit ends the process voluntarily, for the given reason. Unlike os.Exit, it returns. An exit is
// not a fault, so it is not saved for replay. Only a goroutine of the process may call Exit.
func (p *Process) Exit(reason string) { p.Exitf("%s", reason) }

// Exitf is [Process.Exit] with a reason that can be translated.
func (p *Process) Exitf(format string, args ...any) {
	if p.Alive() {
		p.machine.endFromOwnGoroutine(disk.Keep,
			contract.Say(trace.Exits+"%s", contract.Say(format, args...)))
	}
}

// Paused reports whether the process is paused.
func (p *Process) Paused() bool { return p.gate.Load() != nil }

// Dial returns a new RPC endpoint for calls to the named machine. Once the process is dead, these
// calls fail with [labrpc.ErrClosed] after a delay.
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
		p.machine.mu.Lock()
		server := p.server
		p.machine.mu.Unlock()
		server.AddService(service)
	}
}

// Open returns a new volume on the machine's disk, and invalidates the previous volume. If the
// process is dead, the new volume is invalid from the start.
func (p *Process) Open() *disk.Volume {
	p.machine.markUsed(usesDisk)
	return p.machine.disk.HeldBy(p).Open()
}

// Rand returns the named stream of random numbers. Each process has its own streams.
func (p *Process) Rand(name string) *rand.Rand {
	return p.machine.w.Rand(fmt.Sprintf("%s.%d %s", p.machine.name, p.incarnation, name))
}

// Report records a change of the process's state: kind says what happened, and state is the new
// state. Checks receive state without a copy being made, so it must not be modified afterwards.
func (p *Process) Report(kind string, state any) {
	if p.Alive() {
		p.machine.w.Record(Event{Kind: trace.KindReport, Node: p.machine.name, Text: kind,
			State: state})
	}
}

// Show adds a labeled value to the trace, if the run has one. The value is only for display:
// checks don't see it, and it does not affect the hash of the run's events.
func (p *Process) Show(label string, state any) {
	if p.Traced() && p.Alive() {
		m := p.machine
		m.w.Record(Event{Kind: trace.Shown, Node: m.name, Text: label, State: state})
	}
}

// Traced reports whether the run is recorded in a trace file.
func (p *Process) Traced() bool { return p.machine.w.Traced() }

// Gate blocks while the process is paused. The goroutine that handles the process's events calls
// Gate before each batch of events.
//
// Gate also waits until all other goroutines are blocked, which keeps runs deterministic. A
// process may have a backlog of events, as after a pause or a slow write. Without the wait, the
// process would start a new batch while the service built on it was still handling the previous
// batch. The Go scheduler would then decide whether the service's results are part of the new
// batch.
func (p *Process) Gate() { p.passGate(p.turn) }

// GateOf is like [Process.Gate], for additional goroutines of the process, each with its own name.
// Goroutines that arrive together continue in the order of their names.
func (p *Process) GateOf(name string) { p.passGate(newTurn(p.machine.name, name)) }

// A turn lets a goroutine wait at a gate for an event of its own. It can be used again.
type turn struct {
	key   string        // orders the event among those of its instant
	come  chan struct{} // has a value for each event that has happened
	event func()
}

// newTurn returns a turn for the named goroutine of a machine.
func newTurn(machine, name string) turn {
	come := make(chan struct{}, math.MaxInt32) // The event never blocks, and this takes no memory.
	return turn{key: "gate " + machine + " " + name, come: come,
		event: func() { come <- struct{}{} }}
}

// passGate implements [Process.Gate].
func (p *Process) passGate(t turn) {
	m := p.machine
	m.markUsed(usesGate)
	w := m.w
	if w.sched.freeRun { // A search for data races neither orders nor pauses goroutines.
		runtime.Gosched()
		return
	}
	// The end of a pause wakes all goroutines at once, so loop to put them in order again.
	for {
		w.net.At(time.Now(), t.key, t.event)
		select {
		case <-t.come:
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

// Pace returns the rate of the machine's clock: 1.1 means 10% fast. This clock drives
// [Process.AfterFunc], [loop.Node.Now] and the timers of an event loop. Package time is never
// skewed.
func (p *Process) Pace() float64 {
	p.machine.markUsed(usesClock)
	return p.machine.currentPace()
}

// AfterFunc calls f on a new goroutine after d has passed on the machine's clock, at the clock's
// current rate. If the machine is paused then, the call waits until the machine resumes. f is not
// called if the process has died or cancel was called. Timers fire one at a time, in order of
// deadline and then of creation, even after a pause.
func (p *Process) AfterFunc(d time.Duration, f func()) (cancel func()) {
	m := p.machine
	m.markUsed(usesTimers)
	m.mu.Lock()
	p.timerCount++
	n := p.timerCount
	m.mu.Unlock()
	due := time.Now().Add(time.Duration(float64(d) / m.currentPace()))
	// The zero padding makes the keys sort by deadline, and then by order of creation.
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
