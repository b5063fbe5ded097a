package sim

import (
	"cmp"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
)

// A run with added faults ends with figures ([contract.Figures]). They only observe the run: they
// record no event, and draw no random number.

// OperationsAnswered is the label under which the figures count the answers of a [History].
const OperationsAnswered = "operations answered"

// figures is the part of a [World] that holds what the suite has added to the figures.
type figures struct {
	answers string  // the label of the number of answers
	waits   []*wait // the operations outside of any history
	own     []ownFigure
	peaks   contract.Figures // has nothing else
}

// A wait is the time from an operation's call to its answer.
type wait struct {
	from, to time.Duration
	answered bool // whether to is set
}

// An ownFigure holds the arguments of [World.DeclareFigure].
type ownFigure struct {
	name  string
	count func() (n int, known bool)
}

// TimeOperation adds an operation that began at the given time to the figures of a run with added
// faults. Call answered when it has ended. label says what is counted, such as "jobs done", and
// must be the same throughout a suite. The operations of a [History] are included without it.
func (w *World) TimeOperation(label string, began time.Duration) (answered func()) {
	if !w.HasAddedFaults() || w.rec.isClosed() {
		return func() {}
	}
	op := &wait{from: began}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.figures.answers = label
	w.figures.waits = append(w.figures.waits, op)
	return func() {
		if w.rec.isClosed() {
			return
		}
		w.mu.Lock()
		defer w.mu.Unlock()
		op.to, op.answered = w.Now(), true
	}
}

// DeclareFigure adds a count of the suite's own, such as "elections", to the figures of a run with
// added faults. count is called after the run. It reports false if it can't see the number in the
// code under test. Counts with the same name are added up, if all of them are known.
func (w *World) DeclareFigure(name string, count func() (n int, known bool)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.figures.own = append(w.figures.own, ownFigure{name: name, count: count})
}

// RaisePeak reports a value of a figure of which the greatest counts, such as "deepest reorg". It
// is shown like those of [World.DeclareFigure].
func (w *World) RaisePeak(name string, n int) {
	if !w.HasAddedFaults() || w.rec.isClosed() {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.figures.peaks.RaisePeak(name, int64(n))
}

// collectFigures returns the figures of a run that has ended.
func (w *World) collectFigures() contract.Figures {
	all := w.figures.peaks
	if !w.HasAddedFaults() {
		return all
	}
	all.Runs, all.Own = 1, w.countOwnFigures()

	waits := w.allWaits()
	if len(waits) == 0 {
		return all
	}
	all.Answers = cmp.Or(w.figures.answers, OperationsAnswered)
	all.Silence = longestSilence(waits, w.ending.at)
	for _, op := range waits {
		if op.answered {
			all.AddLatency(op.to - op.from)
		} else {
			all.Unanswered++
		}
	}
	return all
}

// countOwnFigures returns the known figures of [World.DeclareFigure].
func (w *World) countOwnFigures() map[string]int64 {
	counts := map[string]int64{}
	var unknown []string
	for _, figure := range w.figures.own {
		n, known := figure.count()
		counts[figure.name] += int64(n)
		if !known {
			unknown = append(unknown, figure.name)
		}
	}
	for _, name := range unknown {
		delete(counts, name)
	}
	return counts
}

// allWaits returns the operations of [World.TimeOperation] and of all histories.
func (w *World) allWaits() []*wait {
	w.mu.Lock()
	waits := slices.Clone(w.figures.waits)
	w.mu.Unlock()
	for _, h := range w.checker.histories {
		h.mu.Lock()
		for _, op := range h.ops {
			waits = append(waits, &wait{from: op.Call.At, to: op.Return.At, answered: op.Answered})
		}
		h.mu.Unlock()
	}
	return waits
}

// longestSilence returns the longest time in which an operation was waiting and none was answered.
// Its client may have given up on an operation that is never answered, so that one counts as
// waiting only until the next answer to any other, or else until the end of the run.
func longestSilence(waits []*wait, end time.Duration) time.Duration {
	answers := []time.Duration{0, end}
	for _, op := range waits {
		if op.answered {
			answers = append(answers, op.to)
		}
	}
	slices.Sort(answers)

	var longest time.Duration
	for _, op := range waits {
		since := op.from
		next, _ := slices.BinarySearch(answers, since+1)
		for _, answer := range answers[next:] {
			if op.answered && answer > op.to {
				break
			}
			longest = max(longest, answer-since)
			since = answer
			if !op.answered {
				break
			}
		}
	}
	return longest
}
