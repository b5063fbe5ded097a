package sim

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
)

// Config describes a run.
type Config struct {
	Label    string // names the run in tracebacks
	Scenario string
	Seed     int64
	Seeds    int           // the default number of seeds: see World.AtLeastInTen
	Limit    time.Duration // the virtual time after which a run fails; 0 means 10 minutes
	// Patience is the CPU time after which an unfinished step counts as frozen; 0 means 30 s.
	Patience time.Duration
	// MaxCPU and MaxMemory, in bytes, bound what the whole run may use; 0 means no bound.
	MaxCPU    time.Duration
	MaxMemory int64
	// CheckTime is the real time after which the check of a [History] is undecided; 0 means a
	// minute.
	CheckTime time.Duration

	MayLeak  bool // goroutines that are left blocked at the end are no violation
	Learners bool // the code on the machines is the course's: see coursecode.go
	Daemons  bool // with Learners: the code has no Kill, so a crash stops its goroutines at once
	Course   bool // the run decides about one of the course's tests: see World.ViolateBeyond
	// Delay is the latency of healthy links; the zero Dist means that of [fault.Healthy].
	Delay  labrpc.Dist
	Stalls Stalls
	// Unwritten are the parts that the code does not have yet: see World.SkipIfMissing.
	Unwritten []contract.Part
	Kinds     Kinds // see World.Declare

	Faults fault.Schedule // replaces the faults that the scenario injects, unless nil
	Plan   *Plan          // replaces the scenario's faults, sizes and length, unless nil
	Play   Player         // runs in place of the scenario if Plan.Played is set
	// Added are faults beside the scenario's own. Under them only safety is judged. Any other
	// check that fails stops the scenario: see [World.OnRecovery].
	Added fault.Added
	Span  time.Duration // how long the load of [World.OnLoad] runs; 0 means 10 s
	Swarm []string      // the generators that an added swarm mixes; nil means [fault.Generators]

	Sink      func(Event) // gets every event; may be nil
	Shown     func(Event) // gets what processes show outside of the history; may be nil
	Recording Recording   // may be nil
	// Inspect lets checks read the fields of the servers, and adds them to the Recording. They are
	// read between two steps without a lock, which the race detector would report.
	Inspect bool

	// Last, unless nil, is called as by [Live.Hold] at the end, before the machines halt.
	Last func()
	// Break, unless nil, is called as by [Live.Hold] just before the virtual time BreakAt: nothing
	// of that instant has happened yet. It does not change the history.
	Break   func()
	BreakAt time.Duration
}
