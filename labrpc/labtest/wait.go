package labtest

import (
	"time"

	"6.824/labrpc/labtest/sim"
)

// A Wait tracks how long a scenario has been waiting for a condition. It is for deadlines that the
// suite sets but the MIT course's original test does not. Missing such a deadline fails the run,
// but counts as a failure of the course's test only if the wait seems endless.
type Wait struct {
	world       *sim.World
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
	return Wait{world: w, began: w.Now(), callsBefore: w.Net().GetTotalCount()}
}

// Lasted returns the virtual time since the wait began.
func (w Wait) Lasted() time.Duration { return w.world.Now() - w.began }

// Fail records that the wait has missed the suite's deadline. At first, this does not count as a
// failure of the course's test, and the run may continue. The caller must continue to wait, and
// call Fail again periodically. Once the run exceeds the course's time limit, or more than 5000
// RPCs have been made during the wait, the course's test counts as failed too, and Fail does not
// return.
func (w Wait) Fail(check sim.Check, format string, args ...any) {
	if w.failsCourse() {
		w.world.FailAndExit(check, format, args...)
	}
	w.world.FailBeyond(check, format, args...)
}

// failsCourse reports whether the wait has lasted so long that the course's test would fail too.
func (w Wait) failsCourse() bool {
	calls := w.world.Net().GetTotalCount() - w.callsBefore
	return w.world.Now() >= courseLimit || calls > maxOverdueCalls
}
