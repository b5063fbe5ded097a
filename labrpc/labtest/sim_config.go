package labtest

import (
	"os"
	"runtime"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/race"
	"6.824/labrpc/labtest/sim"
)

// firstYearWithoutKill is the year from which the MIT course's servers have no method Kill.
const firstYearWithoutKill = 2026

// simConfig builds the simulator's configuration from the runner, its suite and the flags.
// isTraced says whether the run records a trace.
func (r *runner) simConfig(isTraced bool) sim.Config {
	config := sim.Config{
		Label:    r.label(),
		Scenario: r.scenario.Name,
		Seed:     r.seed,
		Seeds:    r.scenario.Seeds,
		Stalls:   r.scenario.Stalls,

		Limit:     r.scenario.Limit,
		Patience:  *flags.freezeTimeout,
		CheckTime: r.linearizabilityTimeout,

		MayLeak:  r.suite.MayLeak,
		Learners: r.suite.isCourseCode,

		MayNeverStall: r.suite.Foreign,

		Daemons:   r.suite.Since(firstYearWithoutKill),
		Course:    r.continuesAfterViolation(),
		Unwritten: slices.Concat(unwrittenParts, r.unwrittenParts),

		Faults: r.faults,
		Plan:   r.plan,
		Added:  r.addedFaults,
		Span:   r.suite.Span,
		Swarm:  r.suite.swarmGenerators(),

		Shown:   r.displaySink,
		Inspect: r.suite.isInspectable(),
	}
	config.MaxCPU, config.MaxMemory = r.budget(isTraced)
	if *flags.breakAt > 0 {
		config.BreakAt = *flags.breakAt
		config.Break = breakpoint
	}
	return config
}

// continuesAfterViolation reports whether the run continues after failing a check that the course
// does not make, in order to learn whether the course's own test would pass.
func (r *runner) continuesAfterViolation() bool {
	isReference := !r.suite.Foreign
	if !r.scenario.Course || isReference || r.stopAtFirstViolation {
		return false
	}
	isReplay := r.plan != nil // A replay must not depend on the environment.
	return isReplay || !userWantsEarlyStop()
}

// userWantsEarlyStop reports whether the environment asks for runs to end at their first
// violation.
func userWantsEarlyStop() bool { return os.Getenv(contract.FirstRuleVariable) != "" }

// The resources that one run may use. The course's labs are known to need little, but other suites
// may simulate anything. CPU time is given in multiples of -lab.patience, which is the CPU time
// allowed for a single event. Memory is in bytes.
const (
	defaultCPUFactor = 20
	defaultMemory    = 4 << 30
	courseCPUFactor  = 3
	courseMemory     = 1 << 30

	raceSlowdown  = 4 // multiplies the CPU time under the race detector
	traceSlowdown = 3 // multiplies the CPU time while a trace is recorded
)

// budget returns the CPU time and the bytes of memory that the run may use.
func (r *runner) budget(isTraced bool) (cpu time.Duration, memory int64) {
	patience := *flags.freezeTimeout
	cpu = defaultCPUFactor * patience
	memory = defaultMemory
	if r.suite.isCourseCode {
		cpu = courseCPUFactor * patience
		memory = courseMemory
	}
	if race.Enabled {
		cpu *= raceSlowdown
	}
	if isTraced {
		cpu *= traceSlowdown
	}
	return cpu, memory
}

// isInspectable reports whether the simulator may read the servers' fields for use in checks and
// traces. The simulator reads them without locking, while all of the run's goroutines are blocked.
func (s *Suite) isInspectable() bool {
	isReference := !s.Foreign
	if isReference {
		return false // The reference implementations report their state themselves.
	}
	if race.Enabled {
		// The race detector sees no happens-before edge from these reads to the servers' later
		// writes, and would report a race.
		return false
	}
	// Concurrent runs may share data, so reading is safe only if runs are sequential. Runs are
	// sequential for students' code, and when GOMAXPROCS is 1. The single-threaded workers of
	// [ParallelMain] are excluded, so that a test gets the same verdict with and without workers.
	isWorker := claimsDir != ""
	return s.isCourseCode || (runtime.GOMAXPROCS(0) == 1 && !isWorker)
}
