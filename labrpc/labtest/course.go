package labtest

import (
	"cmp"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// A scenario with the name of one of the course's tests decides whether other people's code does
// what that test asks. This file has what such scenarios need to tell the course's demands from
// ours. See also [sim.World.FailBeyond].

// Year says for which year of the course the implementation was written.
func Year(year int) Option { return func(s *Suite) { s.year = year } }

// Before reports whether the implementation is known to be for an earlier year: see [Year].
func (s *Suite) Before(year int) bool { return s.year != 0 && s.year < year }

// Since reports whether the implementation is known to be for this year or a later one.
func (s *Suite) Since(year int) bool { return s.year >= year }

// OnlyCourse reports whether a run decides about one of the course's tests. Its scenario must then
// leave out the steps that the course's test does not take.
func (s *Suite) OnlyCourse(w *sim.World) bool {
	return s.Foreign && slices.ContainsFunc(s.Scenarios, func(sc Scenario) bool {
		return sc.Course && sc.Name == w.Scenario()
	})
}

// AsCourse is [Suite.OnlyCourse] for code that was written for the course: see [Learners]. The
// scenario must then have the faults, the pauses and the bounds of the course's test. Other code
// may have longer timeouts than the course allows.
func (s *Suite) AsCourse(w *sim.World) bool { return s.learners && s.OnlyCourse(w) }

// LimitCourse gives the scenarios that have been added the course's limit of two minutes, where
// [Suite.AsCourse] is true. Like the course, it looks at the clock when a test has ended.
func (s *Suite) LimitCourse() {
	for i, sc := range s.Scenarios {
		s.Scenarios[i].Run = func(w *sim.World) {
			sc.Run(w)
			if s.AsCourse(w) && w.Now() > courseLimit && !BadLuck(w) {
				w.Fail(sim.CheckTimeLimit.Citing("the course's bound"),
					"The test took %v, and the course allows %v.",
					w.Now().Truncate(time.Millisecond), courseLimit)
			}
		}
	}
}

// courseLimit is how long a test of the course may take. Most have no other bound on time.
const courseLimit = 2 * time.Minute

// mostFutileCalls is how many calls may be made during a [Wait] that is overdue. Servers that wait
// for a long timeout make few. Clients that retry in vain make many, and two minutes of their
// retries can take hours to simulate, since each makes the log longer.
const mostFutileCalls = 5000

// A Wait is a scenario's wait for something on which the course's tests set no bound.
type Wait struct {
	w     *sim.World
	began time.Duration
	calls int // before it began
}

// BeginWait returns a wait that begins now.
func BeginWait(w *sim.World) Wait { return Wait{w, w.Now(), w.Net().GetTotalCount()} }

// Lasted returns the time since the wait began.
func (t Wait) Lasted() time.Duration { return t.w.Now() - t.began }

// Fail reports that the wait has outlasted our bound, which is a failure beyond the course. The
// caller must go on waiting, and call Fail again from time to time. Once the run has taken
// longer than a test of the course may, or thousands of calls have not ended the wait, the failure
// is the course's too, and Fail does not return.
func (t Wait) Fail(check sim.Check, format string, args ...any) {
	if t.failsCourse() {
		t.w.FailAndExit(check, format, args...)
	}
	t.w.FailBeyond(check, format, args...)
}

// Overdue is [Wait.Fail] for a check that is given by its name and paper.
func (t Wait) Overdue(check, paper, format string, args ...any) {
	if t.failsCourse() {
		t.w.Abort(check, paper, format, args...)
	}
	t.w.ViolateBeyond(check, paper, format, args...)
}

// failsCourse reports whether the wait has gone on so long that the course's test would fail, too.
func (t Wait) failsCourse() bool {
	return t.w.Now() >= courseLimit || t.w.Net().GetTotalCount()-t.calls > mostFutileCalls
}

// LocalLinks makes healthy links as fast as the course's, whose messages never leave the process.
// The course's bounds on speed assume that.
func LocalLinks(w *sim.World) {
	w.Net().SetDefault(labrpc.Conditions{
		Delay: labrpc.Uniform(20*time.Microsecond, 100*time.Microsecond)})
}

// decidesCourse reports whether the run is an unchanged test of the course on other people's code.
func (r *runner) decidesCourse() bool {
	return r.sc.Course && r.suite.Foreign && r.plan == nil && r.faults == nil && r.added.IsZero()
}

// passesCourse reports whether a run has passed all that the course checks.
func (res *result) passesCourse() bool {
	return res.run.Frozen == "" &&
		(res.violation == nil || res.Counters[contract.BeyondCourse] > 0)
}

// excuse counts the failure of one of the course's scenarios as beyond the course if it needs what
// the course's test does not have: stalls, or else the inputs and speeds of our version. It runs
// the seed without them to find out.
func (r *runner) excuse(failed *result) {
	if !r.decidesCourse() || failed.Counters[contract.BeyondCourse] > 0 ||
		failed.Unmodelled != "" {
		return
	}
	passes := func(run func(*sim.World)) bool {
		calm := *r
		calm.sc.Stalls, calm.sc.Run = sim.NoStalls, run
		again := calm.once("", nil)
		failed.Unmodelled = cmp.Or(failed.Unmodelled, again.Unmodelled)
		return again.passesCourse()
	}
	if len(failed.run.Stalls) > 0 && passes(r.sc.Run) {
		failed.Counters[contract.BeyondCourse] = 1
	} else if r.sc.Confirm != nil && passes(r.sc.Confirm) {
		failed.Counters[contract.BeyondCourse], failed.Counters[contract.OurVersion] = 1, 1
	}
}
