package sim

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
)

// grading is the part of a [World] that adapts a run to a student's solution. It separates the MIT
// course's checks from additional ones, and skips the parts of a lab that are not written yet.
type grading struct {
	// isCourseTest is true if the run must determine whether one of the course's tests would pass.
	// The failure of an additional check is then postponed until the end of the run.
	isCourseTest bool
	postponed    *Violation      // the first postponed failure, or nil
	unwritten    []contract.Part // the parts of the lab that are not implemented yet
}

// newGrading returns the initial state for a run. A run does not count as one of the course's
// tests if the user adds faults, or if saved requests are replayed in place of the scenario.
func newGrading(c *Config) grading {
	isReplay := c.Plan != nil && c.Plan.Played
	return grading{isCourseTest: c.Course && c.Added.IsZero() && !isReplay, unwritten: c.Unwritten}
}

// SkipIfMissing reports whether a part of the lab is not implemented yet. If so, it increments the
// counter [contract.Part.Missed], and the caller must skip the steps that need the part.
//
// The simulator handles missing persistence itself, since a restart would lose acknowledged state.
// It replaces an injected crash of limited duration by a network isolation, and ends the run at
// any other restart. The events up to that point are still checked.
func (w *World) SkipIfMissing(part contract.Part) bool {
	if !w.Lacks(part) {
		return false
	}
	w.Count(part.Missed())
	return true
}

// Lacks reports whether a part of the lab is not implemented yet. Unlike [World.SkipIfMissing], it
// does not count a skipped step.
func (w *World) Lacks(part contract.Part) bool {
	return slices.Contains(w.grading.unwritten, part)
}

// hasSkippedSteps reports whether [World.SkipIfMissing] has returned true in this run.
func (w *World) hasSkippedSteps() bool {
	return slices.ContainsFunc(w.grading.unwritten,
		func(part contract.Part) bool { return w.Counter(part.Missed()) > 0 })
}

// makeSurvivable replaces a scenario's crash of limited duration by an isolation of the same
// machines if the code has no persistence. Otherwise it returns f unchanged.
func (w *World) makeSurvivable(f fault.Fault) fault.Fault {
	isCrash := f.Kind == fault.KindCrash || f.Kind == fault.KindCrashAtWrite
	if isCrash && f.For > 0 && w.SkipIfMissing(contract.Persistence) {
		return fault.Fault{At: f.At, For: f.For, Kind: fault.KindIsolate, Nodes: f.Nodes}
	}
	return f
}
