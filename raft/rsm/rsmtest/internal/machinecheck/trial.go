package machinecheck

import (
	"math/rand/v2"
	"slices"
)

// A trial is the input of a rule: operations in three phases. Any of them may be left out, and the
// rest is still a trial.
type trial []step

type step struct {
	op    Operation
	phase phase
}

type phase int

const (
	early phase = iota // builds a state
	late               // changes it, while another machine or a captured state stays behind
	probe              // shows by its answers whether two states are the same
)

// newTrial returns a trial whose history is divided at a random place.
func newTrial(r *rand.Rand, history, probes []Operation) (t trial) {
	cut := r.IntN(len(history) + 1)
	t = t.with(early, history[:cut]).with(late, history[cut:])
	// The reads also come first, since a write may cover up a difference.
	return t.with(probe, readsOf(probes)).with(probe, probes)
}

// closeUps returns a trial for each of the first writes, in which only that write is late. Its
// probes are a few reads, and then the writes around it, which are likely to touch the same data.
func (t trial) closeUps() (trials []trial) {
	const mostWrites, few = 24, 3
	writes := t.writes(early, late, probe)
	reads := t.reads(probe)
	reads = reads[:min(len(reads), few)]
	for i := range min(len(writes), mostWrites) {
		closeUp := trial{}.with(early, writes[:i]).with(late, writes[i:i+1]).with(probe, reads)
		closeUp = closeUp.with(probe, writes[i:min(i+few, len(writes))])
		trials = append(trials, closeUp.with(probe, writes[max(i-few, 0):i]))
	}
	return trials
}

func (t trial) with(p phase, ops []Operation) trial {
	for _, op := range ops {
		t = append(t, step{op, p})
	}
	return t
}

// ops returns the operations of some phases.
func (t trial) ops(phases ...phase) []Operation {
	ops := make([]Operation, 0, len(t))
	for _, s := range t {
		if slices.Contains(phases, s.phase) {
			ops = append(ops, s.op)
		}
	}
	return ops
}

func (t trial) reads(phases ...phase) []Operation { return readsOf(t.ops(phases...)) }

func (t trial) writes(phases ...phase) []Operation {
	return slices.DeleteFunc(t.ops(phases...), func(op Operation) bool { return op.Read })
}

func readsOf(ops []Operation) []Operation {
	return slices.DeleteFunc(slices.Clone(ops), func(op Operation) bool { return !op.Read })
}

// drawTrials draws n trials. Their histories have from 1 to 256 operations. It returns fewer if
// longer pauses would slow the machine down.
func (s *search) drawTrials(n int) ([]trial, *Mistake) {
	const probes = 32
	trials := make([]trial, n)
	for i := range trials {
		palette := DrawPalette(s.rand)
		length := 1 << s.rand.IntN(9)
		wait, firstProbe := func() {}, 0
		if s.timing == overTime {
			wait = randomPauses(s.rand, s.clock, pauseBound(i))
			// Probes with late times show what expires, and those with early times what is gone.
			firstProbe = min(s.rand.IntN(2*length), length)
		}
		ops, mistake := s.subject.Draw(s.rand, palette, probes+length, wait)
		if mistake != nil {
			return nil, mistake
		}
		history := slices.Concat(ops[:firstProbe], ops[firstProbe+probes:])
		trials[i] = newTrial(s.rand, history, ops[firstProbe:][:probes])
		if s.timing == overTime && s.subject.isSlow(trials[i], s.timeLimit) {
			s.subject.leaveOut(min(pauseBound(i), longestPause(s.clock.Seed())))
			return trials[:i], nil
		}
	}
	return trials, nil
}

// redraw returns a trial with the operations that its random numbers give at the present time.
func (s *Subject) redraw(t trial) (again trial, mistake *Mistake) {
	again = slices.Clone(t)
	for i := 0; i < len(t) && mistake == nil; i++ {
		again[i].op, mistake = s.drawFrom(t[i].op.seed, t[i].op.palette)
	}
	return again, mistake
}

// carriesTime reports whether a trial that was drawn some time ago has other operations if redrawn.
func (s *Subject) carriesTime(t trial) bool {
	again, _ := s.redraw(t) // a mistake leaves an empty operation, which differs
	return !slices.EqualFunc(t, again, func(a, b step) bool { return a.op.Equal(b.op.Value) })
}
