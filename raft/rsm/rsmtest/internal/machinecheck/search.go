package machinecheck

import (
	"math/rand/v2"
	"slices"
	"time"
)

// A Clock is the virtual time of a world in which nothing else happens.
type Clock interface {
	Now() time.Duration
	Sleep(time.Duration)
}

// MaxTime is the virtual time that [Subject.Search] may take. Go's clock ends soon after it.
const MaxTime = 200 * 365 * 24 * time.Hour

const (
	searchTrials  = 20 // per call of Search or Explain
	furtherTrials = 40 // once a rule is broken: for the rules before it, and for a shorter list
	mostShrunk    = 5  // of those that fail
)

// A search tries the rules on a subject.
type search struct {
	subject *Subject
	rand    *rand.Rand
	clock   Clock // nil if no time may pass
}

// Search tries all rules on random operations. It returns nil if the machine keeps them.
func (s *Subject) Search(r *rand.Rand, clock Clock) *Mistake {
	trials, mistake := s.drawTrials(r, searchTrials)
	if mistake != nil {
		return mistake
	}
	return search{s, r, clock}.run(trials)
}

// Explain looks for the reason that a replica has answered one of the probes wrongly, after a
// history. It lets no time pass, so it can't find a use of the clock. It may return nil.
func (s *Subject) Explain(r *rand.Rand, history, probes []Operation) *Mistake {
	trials, mistake := s.drawTrials(r, searchTrials)
	if mistake != nil {
		return mistake
	}
	for range searchTrials {
		trials = append(trials, newTrial(r, history, probes))
	}
	return search{subject: s, rand: r}.run(trials)
}

// A failure is an experiment that has failed, with its input.
type failure struct {
	rule       int // index in rules
	trial      trial
	experiment *experiment
}

func (s search) run(trials []trial) *Mistake {
	found := s.firstFailure(len(rules()), trials)
	if found == nil {
		return nil
	}
	further, mistake := s.subject.drawTrials(s.rand, furtherTrials)
	if mistake != nil {
		return mistake
	}
	// One mistake may break several rules, and the first of them may have held by luck.
	found = s.shrink(found)
	earlier := s.try(ruleOfChance, found.trial, triesByChance)
	if earlier == nil {
		earlier = s.firstFailure(found.rule, further)
	}
	if earlier != nil {
		found = s.shrink(earlier)
	}
	return s.shortest(found, further).experiment.report()
}

// firstFailure returns a failure of the first rule that a trial breaks, of the first n rules.
func (s search) firstFailure(n int, trials []trial) *failure {
	for rule := range n {
		for _, t := range trials {
			if f := s.try(rule, t, 1); f != nil {
				return f
			}
		}
	}
	return nil
}

// try runs an experiment until it fails. It returns nil if it has passed all tries.
func (s search) try(rule int, t trial, tries int) *failure {
	run := rules()[rule]
	for range tries {
		e := &experiment{subject: s.subject, clock: s.clock}
		run(e, t)
		if e.mistake != nil {
			return &failure{rule, t, e}
		}
	}
	return nil
}

// shortest shrinks a few other trials that fail as best does, and returns the shortest failure.
func (s search) shortest(best *failure, others []trial) *failure {
	slices.SortStableFunc(others, func(a, b trial) int { return len(a) - len(b) })
	shrunk := 0
	for _, t := range others {
		f := s.repeat(best, t)
		if f == nil {
			continue
		}
		f = s.shrink(f)
		if len(f.experiment.calls) < len(best.experiment.calls) {
			best = f
		}
		shrunk++
		if shrunk == mostShrunk {
			break
		}
	}
	return best
}
