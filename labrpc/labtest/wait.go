package labtest

import (
	"time"

	"6.824/labrpc/labtest/sim"
)

// A Wait tracks how long a scenario has been waiting for a condition. It is for deadlines that the
// suite sets but the MIT course's original test does not. Missing such a deadline fails the run,
// but counts as a failure of the course's test only if the wait seems endless.
type Wait struct {
	w           *sim.World
	began       time.Duration
	callsBefore int // number of RPCs that the run had made when the wait began
}

// maxOverdueCalls is the number of RPCs after which an overdue [Wait] is considered endless.
// Servers that merely wait for a long timeout make few calls. Clients stuck in a retry loop make
// many, and since each retry lengthens the Raft log, two minutes of retries can take hours to
// simulate.
const maxOverdueCalls = 5000

// BeginWait returns a wait that begins now.
func BeginWait(w *sim.World) Wait {
	return Wait{w: w, began: w.Now(), callsBefore: w.Net().GetTotalCount()}
}

// Lasted returns the virtual time since the wait began.
func (t Wait) Lasted() time.Duration { return t.w.Now() - t.began }

// Fail reports, with [sim.World.FailBeyond], that the wait has missed the suite's deadline. The
// caller must continue to wait, and call Fail again periodically. Once the run exceeds the
// course's time limit, or thousands of RPCs have not ended the wait, the course's test counts as
// failed too, and Fail does not return.
func (t Wait) Fail(check sim.Check, format string, args ...any) {
	if t.failsCourse() {
		t.w.FailAndExit(check, format, args...)
	}
	t.w.FailBeyond(check, format, args...)
}

// Overdue is like [Wait.Fail], but takes the check's name and citation as strings.
func (t Wait) Overdue(check, paper, format string, args ...any) {
	if t.failsCourse() {
		t.w.Abort(check, paper, format, args...)
	}
	t.w.ViolateBeyond(check, paper, format, args...)
}

// failsCourse reports whether the wait has lasted so long that the course's test would fail too.
func (t Wait) failsCourse() bool {
	calls := t.w.Net().GetTotalCount() - t.callsBefore
	return t.w.Now() >= courseLimit || calls > maxOverdueCalls
}
