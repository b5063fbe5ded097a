package machinecheck

import "slices"

// triesByChance is how often a short trial must pass before chance is ruled out. Two ranges over a
// map of two keys differ about one time in five.
const triesByChance = 50

// short is the length of a trial up to which shrinking takes the time to be thorough.
const short = 16

// shrink leaves operations out of a failed trial, until the failure needs every one of them, and
// every pair, or until the budget is used up.
func (s *search) shrink(f *failure) *failure {
	for size := len(f.trial) / 2; size > 1; size /= 2 {
		f = s.withoutRuns(f, size)
	}
	for {
		smaller := s.withoutPair(s.withoutRuns(f, 1))
		if smaller == f {
			return f
		}
		f = smaller
	}
}

// withoutRuns leaves out each run of size operations that the failure does not need.
func (s *search) withoutRuns(f *failure, size int) *failure {
	for end := len(f.trial); end > 0; end -= size {
		rest := slices.Concat(f.trial[:max(end-size, 0)], f.trial[end:])
		if smaller := s.repeat(f, rest); smaller != nil {
			f = smaller
		}
	}
	return f
}

// withoutPair leaves out two operations that cancel out, such as a push and a pop, if it can.
func (s *search) withoutPair(f *failure) *failure {
	t := f.trial
	if len(t) > short {
		return f
	}
	for j := range t {
		for i := range j {
			if smaller := s.repeat(f, slices.Concat(t[:i], t[i+1:j], t[j+1:])); smaller != nil {
				return smaller
			}
		}
	}
	return f
}

// repeat returns the failure of another trial, if that fails the same check of the same rule as f.
func (s *search) repeat(f *failure, t trial) *failure {
	if s.budget <= 0 {
		return nil
	}
	tries := 1
	if f.rule == ruleOfChance {
		tries = max(triesByChance*short/max(len(t), short), 1) // a long trial has many chances
	}
	again := s.try(f.rule, t, tries)
	if again == nil || again.experiment.mistake.Check.Name != f.experiment.mistake.Check.Name {
		return nil
	}
	return again
}
