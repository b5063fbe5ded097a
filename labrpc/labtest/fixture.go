package labtest

import (
	"cmp"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// A Spec is a scenario that starts from a running system, such as a cluster of servers, instead of
// an empty world. S describes how to set the system up, and C is the suite's handle on the running
// system. A [Fixture] turns a Spec into a [Scenario].
type Spec[S, C any] struct {
	Name  string // the name of the Go test, such as "TestBackup2B"
	Doc   string // a one-line description of what is tested
	Paper string // the section of a paper that states the tested property, if any

	Course    bool            // whether the scenario reproduces a test of the MIT course
	Needs     []Ability       // the optional features that the implementation must have
	Parts     []contract.Part // the parts of the lab that the scenario tests
	Seeds     int             // the number of seeds to run; 0 means [Fixture.Seeds]
	Limit     time.Duration   // the limit on a run's virtual time; 0 means [Fixture.Limit]
	Skip      string          // if not empty, the reason for skipping the scenario
	SkipCause contract.Cause  // the machine-readable category of Skip
	Stalls    sim.Stalls      // how goroutines are delayed

	// NoAddedFaults, if not empty, is the reason for skipping the scenario when the user adds
	// faults with -lab.inject.
	NoAddedFaults string

	// ForeignSeeds, if not 0, replaces Seeds when the code under test is foreign, that is, not the
	// suite's reference implementation. A smaller number saves users time if additional seeds
	// rarely find a bug.
	ForeignSeeds int

	// Setup is passed to [Fixture.Start].
	Setup S
	// Run is the body of the scenario. It receives the result of [Fixture.Start].
	Run func(C)
}

// A Fixture is the code that all scenarios of a suite share: it starts the system before
// [Spec.Run], and checks the system afterwards. All functions but Start may be nil.
type Fixture[S, C any] struct {
	Seeds int           // the default of [Spec.Seeds]
	Limit time.Duration // the default of [Spec.Limit]

	// Start starts the system in a new world.
	Start func(w *sim.World, setup S) C
	// Finish checks the state of the system after [Spec.Run] has returned. It is not called after
	// an abort, nor when Play replays a run.
	Finish func(C)
	// Recover checks that the system makes progress after the faults of -lab.inject have ended.
	Recover func(C)
	// Load starts a client workload that runs during the faults of -lab.inject. The returned
	// function is called when the faults have ended, and must stop the clients.
	Load func(C) (finish func())
	// Play starts the system with the given number of nodes, in order to replay recorded client
	// requests. It returns a function that performs one request.
	Play func(w *sim.World, setup S, nodes int) func(*sim.Actor, sim.Operation)
}

// Add turns each spec into a scenario, and adds it to s with [Suite.Add].
func (f Fixture[S, C]) Add(s *Suite, specs ...Spec[S, C]) {
	for _, spec := range specs {
		sc := Scenario{
			Name:          spec.Name,
			Doc:           spec.Doc,
			Paper:         spec.Paper,
			Course:        spec.Course,
			Needs:         spec.Needs,
			Parts:         spec.Parts,
			Skip:          spec.Skip,
			SkipCause:     spec.SkipCause,
			Stalls:        spec.Stalls,
			Seeds:         cmp.Or(spec.Seeds, f.Seeds),
			Limit:         cmp.Or(spec.Limit, f.Limit),
			NoAddedFaults: spec.NoAddedFaults,
			Run:           func(w *sim.World) { f.run(w, spec) },
			body:          spec.Run,
		}
		if s.Foreign && spec.ForeignSeeds != 0 {
			sc.Seeds = spec.ForeignSeeds
		}
		if f.Play != nil {
			sc.Play = func(w *sim.World, nodes int) func(*sim.Actor, sim.Operation) {
				return f.Play(w, spec.Setup, nodes)
			}
		}
		s.Add(sc)
	}
}

// run starts the system in w, runs spec on it, and checks the final state.
func (f Fixture[S, C]) run(w *sim.World, spec Spec[S, C]) {
	if f.Recover != nil {
		// Delay the faults of -lab.inject while the system starts. OnRecovery, below, releases
		// them.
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
