package sim

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
)

// Config describes a run.
type Config struct {
	Label    string        // identifies the run in stack traces
	Scenario string        // the name of the scenario
	Seed     int64         // determines all random choices of the run
	Seeds    int           // the number of seeds with which the scenario runs by default
	Limit    time.Duration // the virtual time after which a run fails; 0 means 10 minutes
	// Patience is the CPU time that one event may take before the run is abandoned as frozen. Zero
	// means 30 seconds.
	Patience time.Duration
	// MaxCPU limits the CPU time of the whole run. Zero means no limit.
	MaxCPU time.Duration
	// MaxMemory limits the memory of the run, in bytes. Zero means no limit.
	MaxMemory int64
	// CheckTime limits the real time for checking that a [History] is linearizable. Zero means one
	// minute.
	CheckTime time.Duration

	// MayLeak allows goroutines to remain blocked after the run.
	MayLeak bool
	// Learners is true if the code under test was written for the MIT course. Such code does not
	// use a [Process], and draws from the global source of math/rand, which the run then seeds.
	Learners bool
	// MayNeverStall is true if the code under test need not have a place where it could stall. Code
	// that runs wholly on a loop has none.
	MayNeverStall bool
	// Daemons is true if the servers have no Kill method. It applies only if Learners is set. A
	// crash then stops their goroutines immediately.
	Daemons bool
	// Course is true if the run must determine whether one of the MIT course's tests would pass.
	// If a check that the course does not make fails, the run then continues, and reports that
	// failure at the end.
	Course bool
	// Delay is the latency of links without faults. The zero value means the delay of
	// [fault.Healthy].
	Delay labrpc.Dist
	// Stalls selects how the goroutines of instrumented code are delayed.
	Stalls Stalls
	// Unwritten lists the parts of the lab that are not implemented yet. Scenarios skip the steps
	// that need these parts.
	Unwritten []contract.Part

	Faults fault.Schedule // replaces the faults that the scenario injects, unless nil
	Plan   *Plan          // replaces the scenario's faults, sizes and length, unless nil
	Play   Player         // runs in place of the scenario if Plan.Played is set
	// Added holds faults to inject in addition to the scenario's own. While they last, only safety
	// checks can fail the run. Any other failure just stops the scenario early. After the
	// scenario, the suite's standard clients run under these faults.
	Added fault.Added
	Span  time.Duration // how long the standard clients run under Added; 0 means 10 s
	Swarm []string      // the generators to mix if Added names "swarm"; nil means the default ones

	Sink      func(Event) // receives every event, except display-only ones; may be nil
	Shown     func(Event) // receives display-only events, as from [Process.Show]; may be nil
	Recording Recording   // stores all events, for example in a trace file; may be nil
	// Inspect lets checks read the servers' fields, and adds their values to the Recording. The
	// fields are read between events without locking, so don't set Inspect together with the race
	// detector.
	Inspect bool

	// Last, if not nil, is called at the end of the run, before the machines are stopped. The
	// simulation is suspended during the call, which may take any amount of real time.
	Last func()
	// Break, if not nil, is a breakpoint. It is called just before the virtual time BreakAt, also
	// with the simulation suspended. No event of that instant has happened yet. Setting Break does
	// not change the run's events.
	Break   func()
	BreakAt time.Duration
}
