package sim

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
)

// grading is the part of a [World] that judges a student's code by what the course asks of it.
type grading struct {
	// course is true if the run decides about one of the course's tests. A failed check that the
	// course does not make is then postponed: see [World.FailBeyond].
	course    bool
	postponed *Violation      // the first postponed failure, or nil
	unwritten []contract.Part // the parts of the lab that the code lacks: see [World.SkipIfMissing]
}

func newGrading(c *Config) grading {
	isPlayed := c.Plan != nil && c.Plan.Played
	return grading{course: c.Course && c.Added.IsZero() && !isPlayed, unwritten: c.Unwritten}
}

// SkipIfMissing reports whether the code lacks a part, so that the caller must leave out what
// needs it. The run then counts as one that has tested less: see [contract.Part.Missed].
//
// Without persistence, a restart would break every promise. So the world isolates a machine in
// place of an injected crash that ends by itself, and ends the run at any other restart. What has
// happened until then is checked.
func (w *World) SkipIfMissing(part contract.Part) bool {
	if !w.Lacks(part) {
		return false
	}
	w.Count(part.Missed())
	return true
}

// Lacks is [World.SkipIfMissing] for a caller that leaves out nothing.
func (w *World) Lacks(part contract.Part) bool {
	return slices.Contains(w.grading.unwritten,
		part)
}

// skippedAPart reports whether the run has left out steps for an unwritten part. Its quotas do not
// apply then.
func (w *World) skippedAPart() bool {
	return slices.ContainsFunc(w.grading.unwritten,
		func(part contract.Part) bool { return w.Counter(part.Missed()) > 0 })
}

// survivable returns a fault, or the one that takes its place if the code has no persistence.
func (w *World) survivable(f fault.Fault) fault.Fault {
	if (f.Kind == fault.KindCrash || f.Kind == fault.KindCrashAtWrite) && f.For > 0 &&
		w.SkipIfMissing(contract.Persistence) {
		return fault.Fault{At: f.At, For: f.For, Kind: fault.KindIsolate, Nodes: f.Nodes}
	}
	return f
}
