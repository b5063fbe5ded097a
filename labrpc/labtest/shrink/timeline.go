package shrink

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// This file simplifies the timing of the shrinker's best case, which is the smallest failing case
// so far. Each change is kept only if the case still fails.

// shortenIdlePeriods repeatedly halves each long interval between consecutive faults or
// operations.
func (s *shrinker) shortenIdlePeriods() {
	for i := 0; i < len(s.best.startTimes()); {
		adopted := s.tryHalvingIdlePeriod(i)
		if !adopted {
			i++
		}
	}
}

// tryHalvingIdlePeriod tries to halve the interval before the i-th start time of the best case,
// and reports whether it succeeded.
func (s *shrinker) tryHalvingIdlePeriod(i int) bool {
	const minAmount = 50 * time.Millisecond
	times := s.best.startTimes()
	idle := times[i]
	if i > 0 {
		idle -= times[i-1]
	}
	amount := idle / 2
	if amount < minAmount {
		return false
	}
	return s.tryChange(func(c *Case) { c.moveEarlier(times[i], amount) })
}

// shortenRun tries to cut off the last half of the run, then the last quarter, and so on. This
// helps with violations that are detected only when the run ends, such as those of
// linearizability.
func (s *shrinker) shortenRun() {
	for _, divisor := range []int{2, 4, 8, 16} {
		for adopted := true; adopted; {
			adopted = s.tryEndingEarlier(s.best.Until / time.Duration(divisor))
		}
	}
}

// tryEndingEarlier tries to shorten the run by the given amount, and reports whether it succeeded.
// It skips cuts that would not make the violation happen any sooner.
func (s *shrinker) tryEndingEarlier(amount time.Duration) bool {
	const minAmount = 10 * time.Millisecond
	end := s.best.Until - amount
	if amount < minAmount || s.bestOutcome.Violation.At <= end {
		return false
	}
	return s.tryChange(func(c *Case) {
		c.Until = end
		c.removeAfter(end)
	})
}

// roundTimes rounds all times in the best case to make them easier to read. It uses the coarsest
// unit with which the case still fails.
func (s *shrinker) roundTimes() {
	units := []time.Duration{time.Millisecond, 10 * time.Microsecond, time.Microsecond}
	for _, unit := range units {
		adopted := s.tryChange(func(c *Case) { c.round(unit) })
		if adopted {
			return
		}
	}
}

// startTimes returns the distinct times at which faults and operations begin, in ascending order.
func (c *Case) startTimes() []time.Duration {
	var times []time.Duration
	for _, f := range c.Faults {
		times = append(times, f.At)
	}
	for _, op := range c.Ops {
		times = append(times, op.At)
	}
	slices.Sort(times)
	return slices.Compact(times)
}

// moveEarlier subtracts offset from the time of everything that begins at or after the time from.
// Faults that are already active at that time are shortened by offset.
func (c *Case) moveEarlier(from, offset time.Duration) {
	for i := range c.Faults {
		f := &c.Faults[i]
		switch {
		case f.At >= from:
			f.At -= offset
		case f.For > 0 && f.At+f.For > from:
			f.For = max(f.For-offset, time.Millisecond) // A duration of 0 would mean no end.
		}
	}
	for i := range c.Ops {
		if c.Ops[i].At >= from {
			c.Ops[i].At -= offset
		}
	}
	c.Until -= offset
}

// removeAfter removes the faults and operations that begin after the time end.
func (c *Case) removeAfter(end time.Duration) {
	c.Faults = slices.DeleteFunc(c.Faults, func(f fault.Fault) bool { return f.At > end })
	c.Ops = slices.DeleteFunc(c.Ops, func(op sim.Operation) bool { return op.At > end })
}

// round rounds the times and durations of all faults and operations to multiples of unit.
func (c *Case) round(unit time.Duration) {
	for i := range c.Faults {
		f := &c.Faults[i]
		f.At = f.At.Round(unit)
		f.For = f.For.Round(unit)
	}
	for i := range c.Ops {
		c.Ops[i].At = c.Ops[i].At.Round(unit)
	}
}
