// Package generalstest is the conformance suite of the Byzantine generals: the two conditions of
// interactive consistency hold with as many traitors as the algorithms promise to tolerate,
// whatever these do, and fail with one more. This package is not a stable API.
//
// The traitors are drawn by package byzantine: they have twins, lie, and are silent. Loyal
// generals always reach each other, and in time, since that is what the paper assumes.
package generalstest

import (
	"slices"
	"testing"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/generals"
	"6.824/main/agreement/step"
)

// Implementation is the code under test.
type Implementation struct {
	// Start starts a general on its machine and registers its RPC handlers with Process.Serve. Its
	// messages and reports are those of package generals.
	Start func(*sim.Process, step.Config, generals.Config) (stop func(), err error)
	// Ally starts one of two generals who confirm.
	Ally func(*sim.Process, step.Config, generals.Ally) (stop func(), err error)
}

// Run runs the suite.
func Run(t *testing.T, im Implementation, opts ...labtest.Option) { Suite(im, opts...).Run(t) }

// Suite returns the suite for an implementation.
func Suite(im Implementation, opts ...labtest.Option) *labtest.Suite {
	s := labtest.NewSuite("generals", nil, opts...)
	s.Narrate(func() func(sim.Event) contract.Message { return describeEvent })
	oral := []army{{n: 4, m: 1}, {n: 7, m: 2}}
	written := []army{{n: 3, m: 1, signed: true}, {n: 4, m: 2, signed: true},
		{n: 6, m: 3, signed: true}}
	both := slices.Concat(oral, written)
	for _, x := range []struct {
		name, doc, paper string
		armies           []army
		seeds            int
		run              func(*council)
	}{
		{"TestOral", "all are loyal, with oral messages", "§3", oral, 4, (*council).loyal},
		{"TestSigned", "all are loyal, with signed messages", "§4", written, 6, (*council).loyal},
		{"TestOralTraitors", "less than a third of the generals are traitors", "§3, Theorem 1",
			oral, 20, (*council).betrayed},
		{"TestSignedTraitors", "any number of generals are traitors, but all sign",
			"§4, Theorem 2", written, 20, (*council).betrayed},
		{"TestSilentTraitors", "traitors tell the truth, but only to half of the others", "§3, §4",
			both, 5, (*council).silent},
		{"TestLateTraitors", "what traitors say arrives when the round ends, or later", "§3, §4",
			both, 5, (*council).late},
		{"TestThird", "a third of the generals are traitors: too many", "§2",
			[]army{{n: 3, m: 1, breaks: true}, {n: 6, m: 2, breaks: true}}, 10,
			(*council).betrayed},
		{"TestTooFewRounds", "there are as many traitors as rounds: one too many", "§4",
			[]army{{n: 4, m: 1, signed: true, more: 1, breaks: true}}, 10, (*council).betrayed},
	} {
		s.Add(labtest.Scenario{Name: x.name, Doc: x.doc, Paper: x.paper, Seeds: x.seeds,
			Breaks: x.armies[0].breaks, NoAddedFaults: synchronous,
			Run: func(w *sim.World) {
				a := x.armies[int(w.Seed())%len(x.armies)]
				x.run(newCouncil(w, im, a))
			},
			Play: func(w *sim.World, nodes int) func(*sim.Actor, sim.Operation) {
				a := x.armies[int(w.Seed())%len(x.armies)]
				if nodes > 0 {
					a.n = nodes
				}
				newCouncil(w, im, a)
				return func(*sim.Actor, sim.Operation) {}
			},
		})
	}
	s.Add(labtest.Scenario{Name: "TestTwoGenerals", Paper: "Gray 1978, §5.8.3.3.1", Seeds: 10,
		Doc:           "two loyal generals confirm, and one messenger is caught",
		NoAddedFaults: "it decides itself which message is lost",
		Run:           func(w *sim.World) { twoGenerals(w, im) }})
	return s
}

// synchronous says why the generals take no added faults.
const synchronous = "each general that a fault hits counts as a traitor, and the algorithms " +
	"promise nothing with more traitors than the scenario has already"

// describeEvent returns the line for an event in a report's timeline.
func describeEvent(e sim.Event) contract.Message {
	switch r := e.State.(type) {
	case generals.Ordered:
		return contract.Say("orders %v", r.Order)
	case generals.Decided:
		return contract.Say("obeys %v", r.Order)
	}
	return contract.Message{}
}

// round is the length of a round: a healthy network takes at most 2 ms.
const round = 5 * time.Millisecond
