// Package bound checks the bounds that the course's tests set on time. They hold only where
// [labtest.Suite.AsCourse] is true.
package bound

import (
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
)

// Met waits up to d for cond, and reports whether the run may go on. Even then, cond need not hold
// yet: the bound may not apply, or be missed by bad luck.
func Met(s *labtest.Suite, w *sim.World, d time.Duration, cond func() bool) bool {
	return !s.AsCourse(w) || w.Eventually(d, cond) || labtest.BadLuck(w)
}

// LocalLinks makes the links as fast as the course's, if its bounds apply.
func LocalLinks(s *labtest.Suite, w *sim.World) {
	if s.AsCourse(w) {
		labtest.LocalLinks(w)
	}
}

// CheckPace checks that a test of the course with this many operations in a row would end in time,
// if each took the given average. It is for scenarios that make far fewer.
func CheckPace(s *labtest.Suite, w *sim.World, operations int, average time.Duration) {
	const limit = 2 * time.Minute
	if s.AsCourse(w) && time.Duration(operations)*average > limit {
		w.FailCheck(sim.CheckTimeLimit.Citing("the course's bound"),
			"An operation took %v on average, and the course allows %v for %d in a row.",
			average.Truncate(time.Microsecond), limit, operations)
	}
}
