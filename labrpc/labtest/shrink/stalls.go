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

// A run has hundreds of stalls, of which one or two matter. Leaving the others out rarely works:
// each has shifted all that follows, and the one that matters must hit a narrow gap. So the
// shrinker first looks for another run of the seed that fails the same check with few stalls.

// Bounds of that search, in runs without a gain.
const (
	triesForSite = 400
	triesPerSite = 40
	triesForFew  = 150
)

// withStalls returns the faults of a schedule with other stalls.
func withStalls(s, stalls fault.Schedule) fault.Schedule {
	return append(slices.DeleteFunc(slices.Clone(s), fault.IsStall), stalls...)
}

// A stallSearch replaces a failure's outcome with one that has fewer stalls.
type stallSearch struct {
	*shrinker
	until   time.Time
	rand    *rand.Rand
	others  fault.Schedule // the injected faults that are no stalls
	longest time.Duration  // of the stalls that the scenario draws

	onlyGaps bool // a run counts only if none of its stalls blocks another goroutine
}

// fewerStalls searches for up to half of the budget, and reports whether that was enough.
func (s *shrinker) fewerStalls() (inTime bool) {
	x := stallSearch{shrinker: s, until: time.Now().Add(s.Budget / 2),
		rand: rand.New(rand.NewPCG(uint64(s.Case.Seed), 0)), others: withStalls(s.Injected, nil)}
	for _, f := range s.Injected {
		x.longest = max(x.longest, f.Longest)
	}
	if len(s.Stalls) == 0 || x.longest == 0 || x.gains(nil) {
		return true
	}
	x.cutTail()
	if len(s.Stalls) == 0 {
		return true
	}
	// A goroutine that stalls with a lock makes others queue for it. The bug is then usually in a
	// gap of one of those, and that is the place to show.
	x.onlyGaps = s.Violation.Check != sim.NoDeadlock
	if x.onlyGaps {
		x.onlyGaps = (len(s.Stalls) == 1 && onlyGaps(s.Outcome)) || x.findSite(s.Gaps)
	}
	if !x.onlyGaps && x.goesOn() {
		x.findSite(s.Stalls)
	}
	for tries := 0; tries < triesForFew && x.goesOn(); tries++ {
		if x.gains(x.around(s.Stalls[len(s.Stalls)-1])) {
			x.cutTail()
			tries = 0
		}
	}
	return time.Now().Before(x.until)
}

func (x *stallSearch) goesOn() bool { return len(x.Stalls) > 1 && time.Now().Before(x.until) }

// attempt runs the scenario with these stalls, and returns the outcome if it fails [alike].
func (x *stallSearch) attempt(stalls fault.Schedule) *sim.Outcome {
	if time.Now().After(x.until) {
		return nil
	}
	c := x.Case.Clone()
	c.Plan = sim.Plan{Faults: slices.Concat(x.others, stalls), Varied: x.Varied}
	x.runs++
	o := x.Run(c)
	if !alike(o.Violation, x.Violation) || (x.onlyGaps && !onlyGaps(o)) {
		return nil
	}
	return o
}

// onlyGaps reports whether no stall of a run has blocked another goroutine.
func onlyGaps(o *sim.Outcome) bool {
	return !slices.ContainsFunc(o.Stalls, func(f fault.Fault) bool {
		return !slices.ContainsFunc(o.Gaps,
			func(g fault.Fault) bool { return g.At == f.At && g.For == f.For && g.Site == f.Site })
	})
}

// gains adopts the run with these stalls if it fails and fewer happen in it.
func (x *stallSearch) gains(stalls fault.Schedule) bool {
	o := x.attempt(stalls)
	if o == nil || len(o.Stalls) >= len(x.Stalls) {
		return false
	}
	x.Outcome = o
	return true
}

// cutTail leaves out stalls from the end, which keeps the history before them. The last that
// remains is often the one that matters, so it is tried alone.
func (x *stallSearch) cutTail() {
	all := x.Stalls
	sort.Search(len(all), func(n int) bool { return n > 0 && x.gains(all[:n]) })
	if x.goesOn() {
		x.gains(x.Stalls[len(x.Stalls)-1:])
	}
}

// findSite looks for a run that fails with stalls at the site of only one of the suspects, and
// reports whether it has found one. It favors those that ended nearest to the last stall's end.
func (x *stallSearch) findSite(suspects fault.Schedule) bool {
	last := x.Stalls[len(x.Stalls)-1]
	end := last.At + last.For
	distance := func(f fault.Fault) time.Duration { return (f.At + f.For - end).Abs() }
	var sites fault.Schedule
	for _, f := range slices.SortedStableFunc(slices.Values(suspects),
		func(a, b fault.Fault) int { return cmp.Compare(distance(a), distance(b)) }) {
		if !slices.ContainsFunc(sites, func(g fault.Fault) bool { return g.Site == f.Site }) {
			sites = append(sites, f)
		}
	}
	for try := range min(triesForSite, triesPerSite*len(sites)) {
		suspect := sites[x.rand.IntN(1+x.rand.IntN(min(1+try/2, len(sites))))]
		if o := x.attempt(x.at(suspect, 0, 0)); o != nil && len(o.Stalls) > 0 {
			x.Outcome = o
			x.cutTail()
			return true
		}
	}
	return false
}

// at returns a fault that draws stalls like a given one, at its site, from a time on. span is 0
// for no end.
func (x *stallSearch) at(like fault.Fault, from, span time.Duration) fault.Schedule {
	return fault.Schedule{{Kind: fault.Stalls, Site: like.Site, For: span, N: 1 << x.rand.IntN(4),
		Nodes:   like.Nodes[:x.rand.IntN(2)],                     // all, or that one
		At:      max(from, 1) + time.Duration(x.rand.IntN(1000)), // which changes the draws
		Longest: min(x.longest, max(like.For, time.Millisecond)<<x.rand.IntN(10))}}
}

// around returns stalls to try instead of the present ones: some of these, or new ones shortly
// before the culprit or at any other time.
func (x *stallSearch) around(culprit fault.Fault) fault.Schedule {
	span := (10 * time.Millisecond) << x.rand.IntN(8)
	switch x.rand.IntN(3) {
	case 0:
		from := x.rand.IntN(len(x.Stalls))
		return without(x.Stalls, from, from+1+x.rand.IntN(len(x.Stalls)-from))
	case 1:
		return x.at(culprit, culprit.At-span, culprit.For+2*span)
	}
	from := time.Duration(x.rand.Int64N(int64(x.Ended) + 1))
	return x.at(culprit, from, culprit.For+span)
}
