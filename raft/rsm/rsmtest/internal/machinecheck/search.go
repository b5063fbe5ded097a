package machinecheck

import (
	"math/rand/v2"
	"slices"
	"time"
)

const (
	searchTrials  = 20     // per call of Search or Explain
	furtherTrials = 20     // for the rules before a broken one, and for a shorter list
	shrinkCalls   = 60_000 // the calls of a machine that one phase of shrinking may make
)

// A timing says when a search draws its operations, which matters if they carry the time.
type timing int

const (
	atOnce   timing = iota // all at one instant
	anew                   // again before each experiment, so that no deadline has passed yet
	overTime               // with pauses between them, so that deadlines pass within a trial
)

// A search tries the rules on a subject.
type search struct {
	subject *Subject
	rand    *rand.Rand
	clock   Clock // nil if no time may pass
	timing  timing
	budget  int // the number of calls that shrinking may still make

	// timeLimit is the real time that a machine may need for a trial that is drawn over time.
	timeLimit time.Duration
}

// Search tries all rules on random operations. It returns nil if the machine keeps them.
func (s *Subject) Search(r *rand.Rand, clock Clock) *Mistake {
	// New operations come first: with old ones, a use of the clock would break the wrong rule.
	search := &search{subject: s, rand: r, clock: clock, timing: anew}
	trials, mistake := search.drawTrials(searchTrials)
	if mistake != nil {
		return mistake
	}
	if mistake := search.run(0, firstRuleOfYears, trials); mistake != nil {
		return mistake
	}
	if slices.ContainsFunc(trials, s.carriesTime) {
		if mistake := search.runOverTime(s.timeLimit(trials)); mistake != nil {
			return mistake
		}
	}
	search.timing = atOnce
	return search.run(firstRuleOfYears, len(rules), trials)
}

// SearchCapture is Search for one rule: that Apply leaves a captured state alone.
func (s *Subject) SearchCapture(r *rand.Rand) *Mistake {
	search := &search{subject: s, rand: r, timing: atOnce}
	trials, mistake := search.drawTrials(searchTrials)
	if mistake != nil {
		return mistake
	}
	return search.run(ruleOfCapture, ruleOfCapture+1, trials)
}

// runOverTime tries the rules on trials within which time passes.
func (s *search) runOverTime(timeLimit time.Duration) *Mistake {
	s.timing, s.timeLimit = overTime, timeLimit
	trials, mistake := s.drawTrials(searchTrials)
	if mistake != nil {
		return mistake
	}
	return s.run(0, firstRuleOfYears, trials)
}

// Explain looks for the reason that a replica has answered one of the probes wrongly, after a
// history. It lets no time pass, so it can't find a use of the clock. It may return nil.
func (s *Subject) Explain(r *rand.Rand, history, probes []Operation) *Mistake {
	if known := s.explained.Load(); known != nil {
		return known
	}
	search := &search{subject: s, rand: r, timing: atOnce}
	trials, mistake := search.drawTrials(searchTrials)
	if mistake != nil {
		return mistake
	}
	for range searchTrials / 4 {
		trials = append(trials, newTrial(r, history, probes))
	}
	return search.run(0, len(rules), trials)
}

// A failure is an experiment that has failed, with its input.
type failure struct {
	rule       int // index in rules
	trial      trial
	experiment *experiment
}

// run tries the rules with the indexes from first up to end.
func (s *search) run(first, end int, trials []trial) *Mistake {
	known := s.subject.explained.Load()
	if known != nil && s.failureOf(known.rule, trials) != nil {
		return known
	}
	found := s.firstFailure(first, end, trials)
	if found == nil {
		return nil
	}
	if s.subject.explained.Load() == nil {
		s.subject.explained.CompareAndSwap(nil, s.explain(found))
	}
	return s.subject.explained.Load()
}

// explain returns the mistake behind a failure, with a short list of calls.
func (s *search) explain(found *failure) *Mistake {
	further, mistake := s.drawTrials(furtherTrials)
	if mistake != nil {
		return mistake
	}
	s.budget = shrinkCalls
	found = s.shrink(found)
	if earlier := s.earlierFailure(found, further); earlier != nil {
		s.budget = shrinkCalls
		found = s.shrink(earlier)
	}
	mistake = s.shortest(found, further).experiment.report()
	mistake.rule = found.rule
	return mistake
}

// earlierFailure tries the rules before that of f once more. One mistake may break several rules,
// and the first of them may have held by luck.
func (s *search) earlierFailure(f *failure, further []trial) *failure {
	if f.rule <= ruleOfChance {
		return nil
	}
	if byChance := s.try(ruleOfChance, f.trial, triesByChance); byChance != nil {
		return byChance
	}
	return s.firstFailure(0, f.rule, append([]trial{f.trial}, further...))
}

// firstFailure returns a failure of the first rule that a trial breaks, from first up to end.
func (s *search) firstFailure(first, end int, trials []trial) *failure {
	for rule := first; rule < end; rule++ {
		if f := s.failureOf(rule, trials); f != nil {
			return f
		}
	}
	return nil
}

// failureOf returns the failure of the first trial that breaks a rule, or nil.
func (s *search) failureOf(rule int, trials []trial) *failure {
	for _, whole := range trials {
		all := []trial{whole}
		if rules[rule].atEachWrite {
			all = append(whole.closeUps(), whole)
		}
		for _, t := range all {
			if f := s.try(rule, t, 1); f != nil {
				return f
			}
		}
	}
	return nil
}

// try runs an experiment until it fails. It returns nil if it has passed all tries.
func (s *search) try(rule int, t trial, tries int) *failure {
	for range tries {
		e := &experiment{subject: s.subject, clock: s.clock, pause: rules[rule].pause}
		if s.timing == anew {
			t, e.mistake = s.subject.redraw(t)
		}
		if e.mistake == nil {
			rules[rule].try(e, t)
		}
		s.budget -= len(e.calls)
		if e.mistake != nil {
			return &failure{rule, t, e}
		}
	}
	return nil
}

// shortest shrinks a few other trials that fail as best does, and returns the shortest failure.
func (s *search) shortest(best *failure, others []trial) *failure {
	slices.SortStableFunc(others, func(a, b trial) int { return len(a) - len(b) })
	s.budget = shrinkCalls / 2
	for _, t := range others {
		f := s.repeat(best, t)
		if f == nil {
			continue
		}
		f = s.shrink(f)
		if len(f.experiment.calls) < len(best.experiment.calls) {
			best = f
		}
	}
	return best
}
