package bubble

import "time"

// The watchdog ticks at least every maxTickInterval, and at least minTicksPerPatience times within
// [Bubble.Patience].
const (
	maxTickInterval     = 200 * time.Millisecond
	minTicksPerPatience = 100
)

// A watchdog periodically checks a bubble's progress and resource use, from outside the bubble.
type watchdog struct {
	bubble   *Bubble
	interval time.Duration // real time between ticks
	budget   budgetTracker
	progress int64 // step count plus virtual time at the last tick; -1 before the first tick
	hang     hang  // the period since the bubble last made real progress
}

// A tick describes the period between two checks of the watchdog.
type tick struct {
	realTime time.Duration // may exceed the interval, if a busy loop has starved the watchdog
	cpuTime  time.Duration // CPU time that the whole process has used in the period
}

// cpuShare estimates the CPU time of one bubble in the period, if numBubbles were running. Go
// measures only the whole process, so each bubble is charged an equal share, up to one processor.
func (t tick) cpuShare(numBubbles int) time.Duration {
	return min(t.realTime, t.cpuTime/time.Duration(numBubbles))
}

// watch blocks until the bubble sends its outcome on finished, freezes, or exceeds its budget. Do
// not rename watch without updating [goroutine.isBlocked], which looks for the name in stack
// traces.
func (b *Bubble) watch(finished <-chan Outcome) Outcome {
	w := watchdog{
		bubble:   b,
		interval: min(maxTickInterval, b.Patience/minTicksPerPatience),
		budget:   budgetTracker{bubble: b, initialMemory: readUsage().memory},
		progress: -1,
	}
	ticker := time.NewTicker(w.interval)
	defer ticker.Stop()

	for {
		cpuStart := cpuTime()
		start := time.Now()
		select {
		case outcome := <-finished:
			return outcome
		case <-ticker.C:
		}
		outcome := w.onTick(tick{cpuTime: cpuTime() - cpuStart, realTime: time.Since(start)})
		if !outcome.Frozen.IsZero() {
			return outcome
		}
	}
}

// onTick checks the bubble once. It returns the zero Outcome if the run may continue.
func (w *watchdog) onTick(t tick) Outcome {
	b := w.bubble
	progress := b.steps.Load() + b.virtualTime.Load() // Both only grow, so the sum shows a change.
	isFirstTick := w.progress < 0
	hasAdvanced := progress != w.progress
	w.progress = progress
	current := readUsage()

	if !b.isSuspended.Load() {
		reason := w.budget.charge(t, current)
		if !reason.IsZero() {
			return Outcome{Frozen: reason, OverBudget: true}
		}
	}

	isHealthy := hasAdvanced && !current.since(w.hang.startUsage).barelyAdvances()
	if isHealthy || isFirstTick || b.isSuspended.Load() {
		w.hang = hang{startUsage: current}
		return Outcome{}
	}
	return w.onHangingTick(t, current, hasAdvanced)
}

// onHangingTick handles a tick in which the bubble has made no progress or, if hasAdvanced is
// true, negligible progress. It returns the zero Outcome if the run may continue.
func (w *watchdog) onHangingTick(t tick, current usage, hasAdvanced bool) Outcome {
	h := &w.hang
	if hasAdvanced {
		h.noteAdvance()
	}
	h.ticks++
	if h.ticks == 1 {
		return Outcome{} // A single slow tick does not justify a goroutine dump.
	}

	h.untilNextDump -= t.realTime
	if h.untilNextDump <= 0 {
		isFrozen := h.inspect(w.bubble, hasAdvanced)
		if isFrozen {
			return Outcome{Frozen: explainFreeze(h.members), Culprits: mutexCulprits(h.members)}
		}
	}

	// Add this tick to the duration of the hang. If a bubble is using the CPU, count CPU time.
	// Otherwise count the nominal tick interval. The elapsed real time is unsuitable, because it
	// includes any time for which the operating system suspended the process.
	cost := w.interval
	if h.activeBubbles > 0 {
		cost = t.cpuShare(h.activeBubbles)
	}
	h.duration += cost
	if !hasAdvanced {
		h.sinceAdvance += cost
	}

	reason := h.timeoutReason(w.bubble.Patience, current)
	if reason.IsZero() {
		return Outcome{}
	}
	return h.diagnose(w.bubble, reason)
}
