package bubble

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
)

// A hang is a period in which a bubble's virtual time stands still or barely advances.
//
// A hang that will never end is a freeze. If the cause is a mutex, a [freezeDetector] can prove
// the freeze from goroutine dumps. No such proof exists for other causes, such as a busy loop.
// Those hangs count as freezes once they have lasted for [Bubble.Patience]. Durations are measured
// in the bubble's share of CPU time, so that a busy machine causes no false alarm.
type hang struct {
	startUsage   usage         // measurements at the start of the hang
	ticks        int           // number of watchdog ticks since the start
	duration     time.Duration // time since the start
	sinceAdvance time.Duration // time since the bubble last advanced at all

	untilNextDump time.Duration // real time to wait before the next goroutine dump
	members       []goroutine   // the bubble's goroutines in the latest dump
	activeBubbles int           // number of bubbles that competed for the CPU in the latest dump
	detector      freezeDetector
	profile       profile // stack samples, for finding a busy loop
}

// noteAdvance records that the bubble has advanced, though too little to end the hang.
func (h *hang) noteAdvance() {
	h.sinceAdvance = 0
	h.detector = freezeDetector{}
	h.activeBubbles = max(h.activeBubbles, 1)
}

// inspect takes a goroutine dump, and reports whether b is now proven to be frozen on a mutex.
// hasAdvanced says whether b has advanced since the previous tick.
func (h *hang) inspect(b *Bubble, hasAdvanced bool) bool {
	start := cpuTime()
	// Read the bubbles' progress counters before taking the dump. A bubble that is in the dump but
	// has no counter is then known to have just started.
	steps := stepsByBubble()
	dump, isComplete := b.dumpGoroutines()
	h.members = b.members(dump)
	h.activeBubbles = countActiveBubbles(dump)
	if !isComplete || hasAdvanced { // The dump may have missed the running goroutine.
		h.activeBubbles = max(h.activeBubbles, 1)
	}
	h.profile.addDump(slices.Concat(h.members, b.membersInGC(dump)))

	isFrozen := false
	if isComplete {
		isFrozen = h.detector.addDump(b, dump, steps)
	}

	// A dump stops the whole process, so delay the next dump by a multiple of this dump's CPU
	// cost. But while a freeze is suspected, take enough dumps to prove the freeze within half of
	// b.Patience.
	const pauseFactor = 10
	h.untilNextDump = pauseFactor * (cpuTime() - start)
	if h.detector.suspectsFreeze() {
		h.untilNextDump = min(h.untilNextDump, b.Patience/(2*dumpsForProof))
	}
	return isFrozen
}

// countActiveBubbles returns the number of bubbles that have a running or runnable goroutine.
func countActiveBubbles(dump []goroutine) int {
	active := map[string]bool{}
	for _, g := range dump {
		if g.bubble != "" && (g.state == "running" || g.state == "runnable") {
			active[g.bubble] = true
		}
	}
	return len(active)
}

const (
	// maxCPUPerWakeUp separates a tight loop of short sleeps from real work. A bubble that uses
	// more CPU time per wake-up is assumed to be working.
	maxCPUPerWakeUp = 20 * time.Microsecond

	// If memory grows by more than maxHangGrowth bytes per bubble during a hang, the patience is
	// divided by growthPatienceDivisor, to stop the run before the machine's memory is exhausted.
	maxHangGrowth         = 1 << 30
	growthPatienceDivisor = 100
)

// timeoutReason returns a sentence that says why the hang has lasted too long, or an empty message
// if it has not. patience is [Bubble.Patience], and current is the process's resource usage.
func (h *hang) timeoutReason(patience time.Duration, current usage) contract.Message {
	if h.sinceAdvance >= patience {
		return contract.Say("virtual time has stood still for more than %v. ", patience)
	}

	change := current.since(h.startUsage)
	// Detect a loop of tiny sleeps, which wakes up far more often than ordinary polling does.
	wakesOften := change.wakeUps >= int64(patience/maxCPUPerWakeUp)
	if h.duration >= patience && wakesOften && !change.isPolling(len(h.members)) {
		return contract.Say(
			"virtual time has moved by only %v in more than %v of processor time. ",
			max(change.virtualTime, 0), patience)
	}

	growsFast := change.memory > maxHangGrowth*int64(max(h.activeBubbles, 1))
	if growsFast && h.duration >= patience/growthPatienceDivisor {
		return contract.Say("virtual time has hardly moved while memory grew by %d MB. ",
			change.memory/megabyte)
	}
	return contract.Message{}
}

// diagnose finds the cause of a hang that has timed out for the given reason.
func (h *hang) diagnose(b *Bubble, reason contract.Message) Outcome {
	if b.hasUnreadableDumps.Load() {
		return Outcome{Unmodelled: true,
			Frozen: contract.Join("", reason, describeUnreadableDumps())}
	}
	if g := h.externalWaiter(); g != nil && h.sinceAdvance >= b.Patience {
		return Outcome{Unmodelled: true, Frozen: contract.Say("Virtual time can't pass "+
			"while a goroutine waits for something outside of the simulation, as one "+
			"does in %s: a socket, or a channel or timer of package initialization. Make "+
			"channels and timers in a constructor instead, such as Make.", g.location())}
	}

	h.profile.ensureEnoughDumps(b)
	cause := h.profile.explain()
	if cause.IsZero() { // There is no busy loop.
		cause = contract.Say(
			"It moves only when every goroutine waits on a channel, a condition or a timer. %s",
			explainFreeze(h.members))
	}
	return Outcome{Frozen: contract.Join("", reason, cause), Culprits: loopCulprits(&h.profile)}
}

// externalWaiter returns a goroutine that waits for something outside its bubble, provided that
// only such goroutines keep virtual time from advancing. Otherwise it returns nil.
func (h *hang) externalWaiter() *goroutine {
	var waiter *goroutine
	for _, g := range h.members {
		if g.isDurablyBlocked {
			continue
		}
		switch g.state {
		case "chan receive", "chan send", "select", "sync.WaitGroup.Wait", "IO wait":
			waiter = &g
		default:
			return nil
		}
	}
	return waiter
}
