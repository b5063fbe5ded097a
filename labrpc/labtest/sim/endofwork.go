package sim

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/fault"
)

// EndOfWork says that the system has done all that it was given, as when a batch job is over. Added
// faults ([Config.Added]) would then only hit an idle system, so they end. Random ones go on if
// none has begun yet, since the run would otherwise have none. EndOfWork reports whether they end.
// Any goroutine may call it, also repeatedly.
func (w *World) EndOfWork() (faultsEnd bool) {
	if w.added == nil || (!w.addedFaultsBegun() && w.added.isDrawn()) {
		return false
	}
	// Wait a microsecond, so that a replay ends the faults between the same two events.
	at := w.Now() + time.Microsecond
	if w.replaysAddedFaultsAfter(at) {
		return false
	}
	w.scheduleAt(at, "added faults over", w.endAddedFaults)
	return true
}

// isDrawn reports whether the seed, not the user, chooses the times of all faults. A saved case
// has Load in place of the listed faults.
func (a *addedFaults) isDrawn() bool {
	return a.Aimed == "" && a.listed == nil && a.Load == 0 && !a.IsControl()
}

// replaysAddedFaultsAfter reports whether the run replays a plan with an added fault that lasts
// beyond the given time. The plan's failure may depend on that fault.
func (w *World) replaysAddedFaultsAfter(at time.Duration) bool {
	if w.config.Plan == nil {
		return false
	}
	return slices.ContainsFunc(w.config.Plan.Faults, func(f fault.Fault) bool {
		return f.Added && (f.At >= at || isActiveAt(f, at))
	})
}

// ExpectWork says that the system's work may be over after d, which must be positive. The first
// fault of each added setting then begins within that time. Call it during the setup.
func (w *World) ExpectWork(d time.Duration) {
	if w.added != nil {
		w.added.firstWithin = d
	}
}

// headStart returns how much earlier faults must begin if the first of them was drawn for the
// given time from now.
func (a *addedFaults) headStart(first time.Duration) time.Duration {
	if a.firstWithin == 0 {
		return 0
	}
	return first.Truncate(a.firstWithin)
}
