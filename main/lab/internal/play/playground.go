package play

import (
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/play/catalog"
)

// A Playground is the simulated world in which a lab runs, extended with hooks for the display.
type Playground struct {
	*sim.World
	Setup *catalog.Setup // the initial configuration that the user chose
	Delay time.Duration  // the message delay, or 0 if it is the lab's default

	lab        Lab      // the callbacks of the running lab
	simControl sim.Live // pauses and inspects the simulation, and injects faults
	cuts       cutSet   // the network faults that the user injected
	recorder   *recorder
}

// OnAnyEvent is like [sim.World.OnEvent], but observer also receives display-only events. Such
// events have the kind [trace.Shown], and are not part of the deterministic history.
func (p *Playground) OnAnyEvent(observer func(sim.Event)) {
	p.recorder.eventObservers = append(p.recorder.eventObservers, observer)
}

// OnSent calls observer for each message that is sent, even if the message is later lost. The From
// field is always the caller of the RPC, even in a reply.
func (p *Playground) OnSent(observer func(*labrpc.Event)) {
	p.recorder.messageObservers = append(p.recorder.messageObservers, observer)
}

// Intercept installs a filter for display-only events. If consume returns true, the event is
// neither recorded nor passed to observers.
func (p *Playground) Intercept(consume func(sim.Event) bool) { p.recorder.intercept = consume }

// Show records a display-only event. It may only be called from the callbacks of
// [Playground.OnAnyEvent] and [Playground.Intercept].
func (p *Playground) Show(node, text string, state any) {
	event := sim.Event{
		Seq:   max(0, p.recorder.historyLen-1), // same as the latest event of the history
		At:    p.Now(),
		Kind:  trace.Shown,
		Node:  node,
		Text:  text,
		State: state,
	}
	p.recorder.add(&event, nil)
}

// IsCut reports whether a fault blocks all messages from one node to another.
func (p *Playground) IsCut(from, to string) bool { return p.simControl.Cut(from, to) }

// IsRunning reports whether the named machine exists, is up, and is not paused.
func (p *Playground) IsRunning(name string) bool {
	machine := p.Machine(name)
	return machine != nil && machine.Up() && !machine.Paused()
}

// A Player executes one operation, such as a client's request, under the checks of a test suite.
type Player = func(*sim.Actor, sim.Operation)

// StartScenario starts the machines and checks of the named scenario of suite, but not its
// workload. The caller supplies the workload through the returned function.
func (p *Playground) StartScenario(suite *labtest.Suite, name string, numNodes int) Player {
	i := slices.IndexFunc(suite.Scenarios, func(s labtest.Scenario) bool { return s.Name == name })
	return suite.Scenarios[i].Play(p.World, numNodes)
}
