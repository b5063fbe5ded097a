package labtest

import (
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/sim"
)

// Gate is a server that serves clients while it is open. Controllers open and close it.
type Gate struct {
	process      *sim.Process
	ignoresStale bool // false is the bug
	order        GateOrder
}

// GateOrder is a controller's message. The order with the highest epoch should count.
type GateOrder struct {
	Epoch  int
	Closed bool
}

func (g *Gate) Set(order *GateOrder) {
	if !g.ignoresStale || order.Epoch >= g.order.Epoch {
		g.order = *order
	}
	g.process.Report("order", g.order) // a report of the same state must not count as a change
}

func (g *Gate) Pass(_ int, passed *bool) { *passed = !g.order.Closed }

// gateRun describes a run in which an order to open overtakes an order to close. The stale order
// arrives after one second, and the run fails after five at the latest.
type gateRun struct {
	delay        time.Duration // how long the stale order travels; 0 means 500 ms
	otherSender  bool          // whether the two orders come from different controllers
	ignoresStale bool
	harmless     bool          // whether the stale order leaves the gate open
	cutAt        time.Duration // when the client is cut off for good; 0 means never
	invariant    bool          // whether a closed gate fails the run at once

	routine bool // whether a harmless order was just as late, early in the run

	noClient, noHistory, givesUp bool
}

func (g gateRun) run(w *sim.World) {
	gate := w.AddMachine("gate", func(p *sim.Process) func() {
		p.Serve(&Gate{process: p, ignoresStale: g.ignoresStale})
		return nil
	})
	gate.Start()
	w.OnEvent(func(e sim.Event) {
		if order, ok := e.State.(GateOrder); ok && order.Closed && g.invariant {
			w.Violate("the gate serves", "", "it is closed")
		}
	})
	if !g.noClient {
		history := sim.NewHistory(w, porcupine.Model{
			Init: func() any { return 0 },
			Step: func(state, _, _ any) (bool, any) { return true, state },
		})
		w.Go(linear.ClientName(0), func(a *sim.Actor) { g.runClient(a, history) })
	}
	w.Go("controllers", func(a *sim.Actor) { g.sendOrders(w, a) })

	if g.cutAt > 0 {
		w.Sleep(g.cutAt)
		w.Net().SetLink(linear.ClientName(0), "gate", labrpc.Conditions{Cut: true})
	}
	w.Sleep(5*time.Second - w.Now())
	w.Violate("the gate serves", "", "it does not")
}

func (g gateRun) sendOrders(w *sim.World, a *sim.Actor) {
	send := func(from string, delay time.Duration, order GateOrder) {
		w.Net().SetLink(from, "gate", labrpc.Conditions{Delay: labrpc.Constant(delay)})
		w.Dial(from, "gate").Send("Gate.Set", order)
		a.Sleep(time.Millisecond)
	}
	delay := g.delay
	if delay == 0 {
		delay = 500 * time.Millisecond
	}
	successor := "a"
	if g.otherSender {
		successor = "b"
	}

	send("a", time.Millisecond, GateOrder{Epoch: 1})
	if g.routine {
		send("a", delay, GateOrder{Epoch: 0})
		send("a", time.Millisecond, GateOrder{Epoch: 1})
	}
	a.Sleep(time.Second - delay - a.Now())
	send("a", delay, GateOrder{Epoch: 2, Closed: !g.harmless})
	send(successor, time.Millisecond, GateOrder{Epoch: 3})
}

func (g gateRun) runClient(a *sim.Actor, history *sim.History) {
	end := a.Dial("gate")
	try := func() bool {
		a.Sleep(20 * time.Millisecond)
		var passed bool
		return end.Call("Gate.Pass", 0, &passed) && passed
	}
	for {
		if g.noHistory {
			try()
			continue
		}
		done := history.Invoke(0, "pass")
		passed := try()
		for !passed && !g.givesUp {
			passed = try()
		}
		if passed {
			done("passed")
		} else {
			done(linear.Unknown{})
		}
	}
}

func (g gateRun) report(t *testing.T) string {
	t.Setenv("LAB_TRACES", t.TempDir())
	sc := Scenario{Name: "TestGate", Limit: time.Hour, Run: g.run}
	res := (&runner{t: t, suite: &Suite{Name: "gate"}, scenario: sc, seed: 1}).run(false)
	require.Equal(t, "the gate serves", res.Check, res.Failure)
	return res.Failure
}

func TestLateMessageBeforeAnyFailureIsMarked(t *testing.T) {
	for name, run := range map[string]gateRun{
		"a client hangs":                 {},
		"a client keeps giving up":       {givesUp: true},
		"a client hangs without history": {noHistory: true, cutAt: 1010 * time.Millisecond},
		"a short delay is the first":     {delay: 30 * time.Millisecond},
		"a long delay is the second":     {routine: true},
		"an invariant breaks":            {invariant: true},
		"it breaks while a client hangs": {invariant: true, cutAt: time.Nanosecond},
		"a final check fails":            {noClient: true},
		"another sender overtakes":       {noClient: true, otherSender: true},
	} {
		t.Run(name, func(t *testing.T) {
			require.Regexp(t, `> +1\.000s +gate +gets a late message, a possible cause: `+
				`Gate.Set\(Epoch=2, Closed=true\), which a sent at 0\.(50|97)0s`,
				run.report(t))
		})
	}
}

func TestInnocentLateMessageIsNotShown(t *testing.T) {
	for name, run := range map[string]gateRun{
		"it is ignored":            {ignoresStale: true, cutAt: 1010 * time.Millisecond},
		"it is barely late":        {delay: 3 * time.Millisecond},
		"such delays are routine":  {delay: 30 * time.Millisecond, routine: true},
		"many answers follow":      {harmless: true, cutAt: 2 * time.Second},
		"the client already hangs": {cutAt: 700 * time.Millisecond},
		"the same without history": {cutAt: 700 * time.Millisecond, noHistory: true},
	} {
		t.Run(name, func(t *testing.T) {
			require.NotContains(t, run.report(t), "late message")
		})
	}
}
