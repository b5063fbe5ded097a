package shrink

import (
	"fmt"
	"maps"
	"path"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/checks"
	"6.824/labrpc/labtest/sim"
)

// Failure is a failing run to be made smaller.
type Failure struct {
	*sim.Outcome
	Case     Case // identifies the run; its plan is ignored
	Playable bool // clients' requests can be played: see sim.Player
	// MayDiffer says that two runs of one seed may have different histories. Then a case runs
	// several times until it fails.
	MayDiffer bool
	// Learners says that the code is for the course, which asks for no cluster of fewer than three
	// servers. Then a group of machines keeps three, or goes entirely.
	Learners bool

	// Run runs a case. It is called from several goroutines.
	Run    func(*Case) *sim.Outcome
	Budget time.Duration // real time
	// Progress is called after each round with the best case so far and the number of runs. It may
	// be nil.
	Progress func(best *Case, runs int)
}

// Result is a failure after shrinking.
type Result struct {
	Case         *Case
	Outcome      *sim.Outcome // of the case
	FaultsBefore int
	OpsBefore    int
	Faults       int // that happen in the case
	Ops          int
	Sizes        string            // sizes that shrank: "files 8 to 1"
	sizes        *contract.Message // a pointer keeps Result comparable
	Runs         int
	Took         time.Duration
	Stopped      bool // the time was up: perhaps it can be smaller
}

// shrinker makes a failure smaller while it stays [alike].
type shrinker struct {
	*Failure
	deadline time.Time
	// the first faults of a case that is not played: its scenario relies on them
	fixed fault.Schedule

	retries int           // how often a case that does not fail runs again
	spare   time.Duration // how much longer a run may go on than the failure took

	best    *Case
	outcome *sim.Outcome // of best
	runs    int
	took    time.Duration // by the last candidates
	late    bool
}

// Shrink makes a failure smaller within its budget. It returns nil if it can't: some checks say
// nothing about what happened in the world, a failure may not come back, and one that hangs may
// have nothing to leave out.
func Shrink(f *Failure) *Result {
	if f.Violation == nil || !sim.Shrinkable(f.Violation.Check) {
		return nil
	}
	began := time.Now()
	smaller := *f // the search for fewer stalls replaces its outcome
	s := &shrinker{Failure: &smaller, deadline: began.Add(f.Budget), spare: spare}
	searched := s.fewerStalls()
	if f.MayDiffer {
		s.retries = 19
		s.spare = max(s.Violation.At, time.Second)
	}
	if !s.begin() {
		return nil
	}
	if f.MayDiffer {
		s.settle()
	}
	for before := ""; before != s.size() && !s.late; {
		before = s.size()
		s.reduce()
		if s.best.Played { // otherwise the scenario relies on its faults
			s.simplify()
		}
	}
	script := f.Script(true)
	r := &Result{FaultsBefore: len(withStalls(script.Faults(), f.Stalls)),
		OpsBefore: len(script.Ops), Stopped: s.late || time.Now().After(s.deadline) ||
			(!searched && len(s.outcome.Stalls) > 1)}
	s.late, s.deadline = false, s.deadline.Add(lastRuns)
	s.tidy()
	if s.best.Until > 0 && s.outcome.Ended > s.best.Until {
		// Its last run went on after the failure, and the case now ends sooner.
		s.runs++
		if o := s.Run(s.best); alike(o.Violation, s.Violation) {
			s.best.Digest = o.Digest
		}
	}
	r.Case = s.best
	r.Outcome = s.outcome
	r.Runs = s.runs
	r.Faults = len(s.best.Faults)
	r.Ops = len(s.best.Ops)
	own := 0
	if !s.best.Played { // the scenario causes faults and drives clients besides
		script := s.outcome.Script(true)
		r.Faults = len(script.Faults())
		r.Ops = len(script.Ops)
		own = len(script.Own)
	}
	r.sizes = new(smallerSizes(f.Sizes, s.best.Sizes))
	r.Sizes = r.sizes.String()
	s.best.Comments = []string{fmt.Sprintf("%s seed=%d, shrunk from %s. It may be edited.",
		s.best.Name(), s.best.Seed, r.counts())}
	if own > 0 {
		s.best.Comments = append(s.best.Comments,
			fmt.Sprintf("Not listed: %s that the scenario's code causes.", faults(own)))
	}
	s.best.Release = contract.Release
	r.Took = time.Since(began)
	return r
}

// counts says how much smaller the failure is.
func (r *Result) counts() contract.Message {
	return contract.Say("%s and %s to %d and %d", faults(r.FaultsBefore), operations(r.OpsBefore),
		r.Faults, r.Ops)
}

// String describes the result in a line.
func (r *Result) String() string { return r.Message().String() }

// Message is [Result.String] in a form that can be translated.
func (r *Result) Message() contract.Message {
	m := contract.Say("from %s", r.counts())
	if r.Faults == r.FaultsBefore && r.Ops == r.OpsBefore {
		m = contract.Say("no fault or operation could be left out")
		// Only a played case can leave out operations, or the faults that a scenario relies on.
		if r.Stopped || (r.Ops+r.Faults > 0 && !r.Case.Played) {
			m = contract.Say("no fault or operation was left out")
		}
	}
	m = contract.Say("%s, in %s and %.1f s", m, counted(r.Runs, "%d run", "%d runs"),
		r.Took.Seconds())
	sizes := contract.Verbatim(r.Sizes)
	if r.sizes != nil && r.sizes.String() == r.Sizes {
		sizes = *r.sizes
	}
	m = contract.Join("; ", m, sizes)
	if r.Stopped {
		m = contract.Say("%s; the time ran out, and a larger budget may leave less", m)
	}
	return m
}

// begin finds a first case that fails: the whole script of the run as data, or only the faults
// that were injected.
func (s *shrinker) begin() bool {
	for _, played := range []bool{true, false} {
		if played && (!s.Playable || s.Violation.Check == sim.TimeLimit) {
			continue // a played case ends before the limit
		}
		for _, apart := range []bool{true, false} {
			c := s.Case.Clone()
			c.Check = s.Violation.Check
			c.Plan = sim.Plan{Until: s.Violation.At + s.spare, Played: played, Varied: s.Varied}
			script := s.Script(apart)
			script.Later = withStalls(script.Later, s.Stalls)
			if s.Violation.Check == sim.TimeLimit && len(script.Later)+len(s.Sizes) == 0 {
				return false // it takes long to learn that nothing can be left out
			}
			s.fixed = script.Now
			c.Faults = slices.Concat(script.Now, script.Later)
			if played {
				s.fixed = nil
				c.Nodes, c.Faults, c.Ops = len(s.Machines), script.Faults(), script.Ops
			}
			if s.first([]*Case{c}) == 0 {
				return true
			}
		}
	}
	return false
}

// spare is how much longer a run may go on than the failure took, if it always takes as long.
const spare = 10 * time.Millisecond

// settle checks whether runs of the first case differ: often they don't, though they may. If they
// do, the case fails again in a few runs, and so must all others: what is rare is hard to use.
func (s *shrinker) settle() {
	s.runs++
	s.retries = 4
	if s.Run(s.best).Digest == s.outcome.Digest {
		s.retries, s.spare = 0, spare
		s.best.Until = s.outcome.Violation.At + spare
	}
}

// size changes whenever the best case does.
func (s *shrinker) size() string { return fmt.Sprint(*s.best) }

// first tries candidates side by side and makes the first that fails the best case. It returns its
// index, -1 if none fails, or -2 if the time is up, or would be if they took as long as the last
// ones.
func (s *shrinker) first(candidates []*Case) int {
	began := time.Now()
	s.late = s.late || (s.best != nil && began.Add(s.took).After(s.deadline))
	if s.late {
		return -2
	}
	outcomes := make([]*sim.Outcome, len(candidates))
	runs := make([]int, len(candidates))
	var all errgroup.Group
	for i, c := range candidates {
		all.Go(func() (err error) {
			defer func() {
				if p := recover(); p != nil {
					err = fmt.Errorf("%v", p)
				}
			}()
			outcomes[i], runs[i] = s.attempt(c)
			return nil
		})
	}
	if err := all.Wait(); err != nil {
		panic(err) // on this goroutine, where the caller can recover
	}
	s.took = time.Since(began)
	for _, n := range runs {
		s.runs += n
	}
	found := -1
	for i, o := range outcomes {
		if found < 0 && s.same(candidates[i], o) {
			found = i
		}
	}
	if found >= 0 {
		s.best, s.outcome = candidates[found], outcomes[found]
		s.best.Digest = s.outcome.Digest
		s.trim()
	}
	if s.Progress != nil && s.best != nil {
		s.Progress(s.best, s.runs)
	}
	return found
}

// attempt runs a case until it fails, as often as it may. It returns the last outcome. A history
// that comes back would do so again.
func (s *shrinker) attempt(c *Case) (o *sim.Outcome, runs int) {
	for again := true; again; {
		last := o
		o = s.Run(c)
		runs++
		again = runs <= s.retries && !s.same(c, o) && o.Frozen == "" &&
			(last == nil || last.Digest != o.Digest) && time.Now().Before(s.deadline)
	}
	return o, runs
}

// alike reports whether v, which may be nil, fails like the original: by the same check, and if it
// is a panic, in the same line. An undecided history does not show what a wrong one does. The
// finding may differ: one bug has several, and that of the smaller run is often closer to it.
func alike(v, original *sim.Violation) bool {
	return v != nil && v.Check == original.Check && panicLine(v) == panicLine(original) &&
		(!v.Failure.Undecided || original.Failure.Undecided)
}

// panicLine returns the line at which a violation's panic happened, "" if none is known.
func panicLine(v *sim.Violation) string {
	code := v.Failure.Code
	if v.Check != sim.NoPanic || len(code) == 0 || len(code[0].Lines) == 0 {
		return ""
	}
	return fmt.Sprint(code[0].Lines[0].File, ":", code[0].Lines[0].Line)
}

// same reports whether a run of c shows the same failure. A scenario that drives its clients may
// expect more of the world than is left of it: then the run counts only if everything that the
// scenario needs happened as often as before, and the failure comes no later, unless runs differ.
// A history may fail later: it is checked when the clients end, and is wrong no matter when.
func (s *shrinker) same(c *Case, o *sim.Outcome) bool {
	if !alike(o.Violation, s.Violation) {
		return false
	}
	if s.best == nil {
		return true
	}
	if c.Played {
		return !s.Learners || c.Nodes == s.best.Nodes || keepsGroups(s.Machines, o.Machines)
	}
	vacuous := slices.ContainsFunc(o.Quotas, func(q sim.Quota) bool {
		return o.Counters[q.Counter] < min(q.N, s.Counters[q.Counter])
	})
	mayBeLater := s.retries > 0 || o.Violation.Check == checks.Linearizability
	return !vacuous && (mayBeLater || o.Violation.At <= s.outcome.Violation.At)
}

// trim removes what comes after the failure.
func (s *shrinker) trim() {
	if !s.best.Played {
		return
	}
	at := s.outcome.Violation.At
	s.best.Faults = slices.DeleteFunc(s.best.Faults, func(f fault.Fault) bool { return f.At > at })
	s.best.Ops = slices.DeleteFunc(s.best.Ops, func(op sim.Operation) bool { return op.At > at })
}

// try tries one change of the best case; change returns false if there is nothing to change.
func (s *shrinker) try(change func(c *Case) bool) bool {
	c := s.best.Clone()
	return change(c) && s.first([]*Case{c}) == 0
}

// reduce removes machines, faults and operations, and makes sizes smaller.
func (s *shrinker) reduce() {
	beside := runtime.GOMAXPROCS(0)
	s.fewerMachines()
	s.smallerSizes()
	minimize(s.best.Faults[len(s.fixed):], beside, func(lists [][]fault.Fault) int {
		return s.first(candidates(s.best, lists,
			func(c *Case, l []fault.Fault) { c.Faults = append(slices.Clip(s.fixed), l...) }))
	})
	minimize(s.best.Ops, beside, func(lists [][]sim.Operation) int {
		return s.first(candidates(s.best, lists, func(c *Case, l []sim.Operation) { c.Ops = l }))
	})
}

func candidates[T any](of *Case, lists [][]T, set func(*Case, []T)) (all []*Case) {
	for _, l := range lists {
		c := of.Clone()
		set(c, slices.Clone(l))
		all = append(all, c)
	}
	return all
}

// smallerSizes makes the sizes of a scenario that drives itself smaller.
func (s *shrinker) smallerSizes() {
	for _, name := range slices.Sorted(maps.Keys(s.outcome.Sizes)) {
		for again := true; again && !s.best.Played; {
			now := s.outcome.Sizes[name]
			again = slices.ContainsFunc([]int{1, now / 2, now - 1}, func(n int) bool {
				return n >= 1 && n < now && s.try(func(c *Case) bool {
					if c.Sizes == nil {
						c.Sizes = map[string]int{}
					}
					c.Sizes[name] = n
					return true
				})
			})
		}
	}
}

// smallerSizes says which sizes have shrunk.
func smallerSizes(before, after map[string]int) contract.Message {
	var texts []contract.Message
	for _, name := range slices.Sorted(maps.Keys(after)) {
		texts = append(texts,
			contract.Say("%s %d to %d", contract.Term(name), before[name], after[name]))
	}
	return contract.Join(", ", texts...)
}

// fewerMachines removes machines, the last first, with what happened to them.
func (s *shrinker) fewerMachines() {
	drop := func(n int) func(c *Case) bool {
		return func(c *Case) bool {
			if c.Nodes <= n {
				return false
			}
			c.Nodes -= n
			gone := func(name string) bool {
				return slices.ContainsFunc(s.Machines[c.Nodes:],
					func(m string) bool { return name == m || name == fault.TwinOf(m) })
			}
			c.Faults = withoutNames(c.Faults, gone)
			c.Ops = slices.DeleteFunc(c.Ops, func(op sim.Operation) bool { return gone(op.Node) })
			return true
		}
	}
	for s.best.Played &&
		(s.try(drop(2)) || s.try(drop(1)) || (s.Learners && s.try(drop(smallestCluster)))) {
	}
}

// smallestCluster is the fewest servers that the course's tests give a replicated service.
const smallestCluster = 3

// keepsGroups reports whether no group of machines has shrunk to fewer than [smallestCluster]. The
// names in a group differ only after their last slash.
func keepsGroups(before, after []string) bool {
	sizes := func(machines []string) map[string]int {
		n := map[string]int{}
		for _, name := range machines {
			n[path.Dir(name)]++
		}
		return n
	}
	had := sizes(before)
	for group, n := range sizes(after) {
		if n < min(smallestCluster, had[group]) {
			return false
		}
	}
	return true
}

// withoutNames removes names from the faults of s, and faults that then hit nobody.
func withoutNames(s fault.Schedule, gone func(string) bool) fault.Schedule {
	rest := fault.Schedule{}
	for _, f := range s {
		names := func(all []string) []string { return slices.DeleteFunc(slices.Clone(all), gone) }
		nodes := names(f.Nodes)
		from := names(f.From)
		to := names(f.To)
		var groups [][]string
		for _, g := range f.Groups {
			g = names(g)
			if len(g) > 0 {
				groups = append(groups, g)
			}
		}
		nobody := (len(f.Nodes) > 0 && len(nodes) == 0) ||
			(len(f.From) > 0 && len(from) == 0) || (len(f.To) > 0 && len(to) == 0) ||
			(len(f.Groups) > 0 && len(groups) < 2)
		if !nobody {
			f.Nodes = nodes
			f.From = from
			f.To = to
			f.Groups = groups
			rest = append(rest, f)
		}
	}
	return rest
}
