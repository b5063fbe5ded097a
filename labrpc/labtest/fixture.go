package labtest

import (
	"cmp"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// Spec is a scenario that is written for a running system, such as a cluster of servers, instead
// of an empty world. C is the type of the suite's handle on that system, and S the type that
// describes how to set the system up. A [Fixture] turns a Spec into a [Scenario], whose fields of
// the same names have the same meanings.
type Spec[S, C any] struct {
	Name, Doc, Paper string

	Course bool
	Needs  []Ability
	Parts  []contract.Part
	Seeds  int           // 0 means [Fixture.Seeds]
	Limit  time.Duration // 0 means [Fixture.Limit]
	Skip   string
	Stalls sim.Stalls

	NoAddedFaults string

	// ForeignSeeds replaces Seeds for all implementations but the suite's own, unless it is 0. Their
	// authors wait for the verdict, so a scenario that finds little after its first seeds has fewer.
	ForeignSeeds int

	Setup S
	Run   func(C)
}

// A Fixture is the code that all scenarios of a suite share: it starts the system before
// [Spec.Run], and checks the system afterwards.
type Fixture[S, C any] struct {
	Seeds int           // the default of [Spec.Seeds]
	Limit time.Duration // the default of [Spec.Limit]

	// Start starts the system in a new world.
	Start func(w *sim.World, setup S) C
	// Finish checks the state of the system after [Spec.Run] has returned. It may be nil. It is
	// not called after an abort, nor when Play replays a run.
	Finish func(C)
	// Recover checks progress after faults that a user has added: see [sim.World.OnRecovery]. It
	// may be nil.
	Recover func(C)
	// Load starts the clients that go on under such faults: see [sim.World.OnLoad]. It may be nil.
	Load func(C) (finish func())
	// Play starts the system to replay a recorded run, as a [sim.Player] does. It is nil if the
	// suite's clients can't be replayed.
	Play func(w *sim.World, setup S, nodes int) func(*sim.Actor, sim.Operation)
}

// Add adds a scenario for each spec to a suite: see [Suite.Add].
func (f Fixture[S, C]) Add(s *Suite, specs ...Spec[S, C]) {
	for _, spec := range specs {
		sc := Scenario{
			Name: spec.Name, Doc: spec.Doc, Paper: spec.Paper, Course: spec.Course,
			Needs: spec.Needs, Parts: spec.Parts, Skip: spec.Skip, Stalls: spec.Stalls,
			Seeds: cmp.Or(spec.Seeds, f.Seeds), Limit: cmp.Or(spec.Limit, f.Limit),
			NoAddedFaults: spec.NoAddedFaults, body: spec.Run,
		}
		if s.Foreign {
			sc.Seeds = cmp.Or(spec.ForeignSeeds, sc.Seeds)
		}
		sc.Run = func(w *sim.World) {
			if f.Recover != nil {
				w.HoldAddedFaults()
			}
			system := f.Start(w, spec.Setup)
			if f.Recover != nil {
				w.OnRecovery(func() { f.Recover(system) })
			}
			if f.Load != nil {
				w.OnLoad(func() func() { return f.Load(system) })
			}
			spec.Run(system)
			if f.Finish != nil {
				f.Finish(system)
			}
		}
		if f.Play != nil {
			sc.Play = func(w *sim.World, nodes int) func(*sim.Actor, sim.Operation) {
				return f.Play(w, spec.Setup, nodes)
			}
		}
		s.Add(sc)
	}
}
