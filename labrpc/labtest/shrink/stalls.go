package shrink

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"sort"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// A stall is an injected delay of one goroutine at one site in the source code. A run can have
// hundreds of stalls, of which one or two cause the failure. Simply removing the others rarely
// works: each stall shifts the timing of everything after it, and the decisive stall must hit a
// narrow window. So this file searches randomly for a different run of the same seed that violates
// the same check with few stalls.

// Limits on the number of consecutive unsuccessful runs.
const (
	maxSiteAttempts     = 400 // total for findSingleSite
	attemptsPerSite     = 40  // average per suspected site in findSingleSite
	maxMutationAttempts = 150 // for mutateStalls
)

// replaceStalls returns a copy of schedule without its own stall faults, and with the given stalls
// appended.
func replaceStalls(schedule, stalls fault.Schedule) fault.Schedule {
	return append(slices.DeleteFunc(slices.Clone(schedule), fault.IsStall), stalls...)
}

// A stallSearch looks for a failing run with fewer stalls.
type stallSearch struct {
	shrinker    *shrinker
	deadline    time.Time
	rand        *rand.Rand
	otherFaults fault.Schedule // the injected faults other than stalls
	maxStall    time.Duration  // longest stall that the scenario can generate

	best            *sim.Outcome // failing run from which the search continues
	nonBlockingOnly bool         // whether to reject runs in which a stall blocks other goroutines
}

// reduceStalls replaces s.original.Outcome by a failing run with fewer stalls, if it finds one. It
// uses up to half of the budget, and reports whether the search finished in that time.
func (s *shrinker) reduceStalls() bool {
	search := stallSearch{
		shrinker:    s,
		deadline:    time.Now().Add(s.original.Budget / 2),
		rand:        rand.New(rand.NewPCG(uint64(s.original.Case.Seed), 0)),
		otherFaults: replaceStalls(s.original.Injected, nil),
		best:        s.original.Outcome,
	}
	for _, f := range s.original.Injected {
		search.maxStall = max(search.maxStall, f.Longest)
	}
	if len(s.original.Stalls) == 0 || search.maxStall == 0 {
		return true
	}
	finished := search.run()
	s.original.Outcome = search.best
	return finished
}

// run performs the search, and reports whether it finished before the deadline.
func (s *stallSearch) run() bool {
	failsWithoutStalls := s.tryStalls(nil)
	if failsWithoutStalls {
		return true
	}
	s.trimTail()
	if len(s.best.Stalls) == 0 {
		return true
	}

	// A deadlock is exempt, since it may need a stall that blocks other goroutines.
	if s.best.Violation.Check != sim.NoDeadlock {
		s.preferNonBlockingStalls()
	}
	if !s.nonBlockingOnly && s.canImprove() {
		s.findSingleSite(s.best.Stalls)
	}
	s.mutateStalls()
	return time.Now().Before(s.deadline)
}

// preferNonBlockingStalls looks for a failing run in which no stall blocks another goroutine. If
// it finds one, it restricts the rest of the search to such runs.
//
// A goroutine that stalls while it holds a lock makes others wait for the lock. The bug is then
// usually at the site where another goroutine was waiting. A stall at that site is more useful to
// the user.
func (s *stallSearch) preferNonBlockingStalls() {
	s.nonBlockingOnly = true
	if len(s.best.Stalls) == 1 && !hasBlockingStall(s.best) {
		return
	}
	// Gaps lists the stalls and lock waits during which other goroutines could overtake.
	found := s.findSingleSite(s.best.Gaps)
	if !found {
		s.nonBlockingOnly = false
	}
}

// hasBlockingStall reports whether a stall in the run has blocked another goroutine. Such a stall
// is missing from outcome.Gaps, which lists the delays during which other goroutines could
// proceed.
func hasBlockingStall(outcome *sim.Outcome) bool {
	for _, stall := range outcome.Stalls {
		isGap := slices.ContainsFunc(outcome.Gaps, func(gap fault.Fault) bool {
			return gap.At == stall.At && gap.For == stall.For && gap.Site == stall.Site
		})
		if !isGap {
			return true
		}
	}
	return false
}

// canImprove reports whether there are both stalls to remove and time to do so.
func (s *stallSearch) canImprove() bool {
	return len(s.best.Stalls) > 1 && time.Now().Before(s.deadline)
}

func (s *stallSearch) lastStall() fault.Fault { return s.best.Stalls[len(s.best.Stalls)-1] }

// reproduceWith runs the scenario with the given stall faults. It returns the outcome if that is
// an acceptable reproduction of the failure, and nil if it is not or if time has run out.
func (s *stallSearch) reproduceWith(stalls fault.Schedule) *sim.Outcome {
	if time.Now().After(s.deadline) {
		return nil
	}
	c := s.shrinker.original.Case.Clone()
	c.Plan = sim.Plan{Faults: slices.Concat(s.otherFaults, stalls), Varied: s.best.Varied}
	outcome := s.shrinker.runOnce(c)
	if !isSameViolation(outcome.Violation, s.best.Violation) {
		return nil
	}
	if s.nonBlockingOnly && hasBlockingStall(outcome) {
		return nil
	}
	return outcome
}

// tryStalls runs the scenario with the given stall faults. If that run fails and has fewer stalls
// than s.best, it is adopted as the new s.best. tryStalls reports whether the run was adopted.
func (s *stallSearch) tryStalls(stalls fault.Schedule) bool {
	outcome := s.reproduceWith(stalls)
	if outcome == nil || len(outcome.Stalls) >= len(s.best.Stalls) {
		return false
	}
	s.best = outcome
	return true
}

// trimTail removes stalls from the end, which does not disturb the timing of the earlier ones. The
// last remaining stall is often the decisive one, so it is then tried alone.
func (s *stallSearch) trimTail() {
	// Bisect for the shortest prefix that fails. tryStalls adopts each improvement on the way.
	stalls := s.best.Stalls
	sort.Search(len(stalls), func(n int) bool { return n > 0 && s.tryStalls(stalls[:n]) })
	if s.canImprove() {
		s.tryStalls(fault.Schedule{s.lastStall()})
	}
}

// findSingleSite looks for a failing run in which all stalls are at one site. It takes the sites
// from suspects, which are stalls or lock waits of the current failing run. If it finds such a
// run, it stores the run in s.best and returns true.
func (s *stallSearch) findSingleSite(suspects fault.Schedule) bool {
	ranked := rankSites(suspects, s.lastStall())
	for attempt := range min(maxSiteAttempts, attemptsPerSite*len(ranked)) {
		// Admit one more site at every second attempt. Drawing twice favors the top ranks.
		numAdmitted := min(1+attempt/2, len(ranked))
		maxRank := s.rand.IntN(numAdmitted)
		suspect := ranked[s.rand.IntN(maxRank+1)]

		const startOfRun, untilEndOfRun = 0, 0
		outcome := s.reproduceWith(s.randomStallsLike(suspect, startOfRun, untilEndOfRun))
		if outcome != nil && len(outcome.Stalls) > 0 {
			s.best = outcome
			s.trimTail()
			return true
		}
	}
	return false
}

// rankSites sorts the suspects by the distance between their end time and the end time of
// reference, closest first. It returns only the first suspect for each site.
func rankSites(suspects fault.Schedule, reference fault.Fault) fault.Schedule {
	end := reference.At + reference.For
	distance := func(f fault.Fault) time.Duration { return (f.At + f.For - end).Abs() }
	suspects = slices.Clone(suspects)
	slices.SortStableFunc(suspects,
		func(a, b fault.Fault) int { return cmp.Compare(distance(a), distance(b)) })

	var ranked fault.Schedule
	seen := map[string]bool{}
	for _, suspect := range suspects {
		if !seen[suspect.Site] {
			seen[suspect.Site] = true
			ranked = append(ranked, suspect)
		}
	}
	return ranked
}

// mutateStalls tries random changes to the stalls until many changes in a row fail to reduce the
// number of stalls.
func (s *stallSearch) mutateStalls() {
	for attempts := 0; attempts < maxMutationAttempts && s.canImprove(); attempts++ {
		adopted := s.tryStalls(s.randomMutation())
		if adopted {
			s.trimTail()
			attempts = 0
		}
	}
}

// randomMutation returns stall faults to try in place of the current stalls. New stalls resemble
// the last stall, which is the most likely cause of the failure.
func (s *stallSearch) randomMutation() fault.Schedule {
	const (
		removeRange = iota
		stallNearSuspect
		stallAtAnyTime
		numMutations
	)
	const minWindow, maxWindowDoublings = 10 * time.Millisecond, 7
	suspect := s.lastStall()
	window := minWindow << s.rand.IntN(maxWindowDoublings+1)

	switch s.rand.IntN(numMutations) {
	case removeRange:
		from := s.rand.IntN(len(s.best.Stalls))
		count := 1 + s.rand.IntN(len(s.best.Stalls)-from)
		return without(s.best.Stalls, from, from+count)
	case stallNearSuspect:
		return s.randomStallsLike(suspect, suspect.At-window, suspect.For+2*window)
	default: // stallAtAnyTime
		start := time.Duration(s.rand.Int64N(int64(s.best.Ended) + 1))
		return s.randomStallsLike(suspect, start, suspect.For+window)
	}
}

// randomStallsLike returns a fault that generates random stalls at the site of example. The fault
// is active from start for the duration span, where 0 means until the end of the run.
func (s *stallSearch) randomStallsLike(example fault.Fault,
	start, span time.Duration) fault.Schedule {
	const maxRarityDoublings, maxLengthDoublings = 3, 9
	f := fault.Fault{Kind: fault.Stalls, Site: example.Site, For: span}
	f.N = 1 << s.rand.IntN(maxRarityDoublings+1) // One in N visits of the site stalls.

	f.Nodes = []string{} // An empty list means all machines.
	if s.rand.IntN(2) == 1 {
		f.Nodes = example.Nodes[:1]
	}

	// The simulator's random choices depend on the start time, so jitter makes each run different.
	jitter := time.Duration(s.rand.IntN(int(time.Microsecond)))
	f.At = max(start, time.Nanosecond) + jitter

	longest := max(example.For, time.Millisecond) << s.rand.IntN(maxLengthDoublings+1)
	f.Longest = min(longest, s.maxStall)
	return fault.Schedule{f}
}
