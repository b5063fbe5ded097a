package bubble

import (
	"fmt"
	"slices"
	"strings"
)

const (
	// dumpsForProof is the number of matching goroutine dumps that prove a freeze.
	dumpsForProof = 5
	// A busy goroutine outside all bubbles may hold the mutex. After it unlocks the mutex, the
	// waiter may take a while to wake up. So a proof needs at least dumpsAfterOutsideWork dumps
	// from after the last such goroutine blocked.
	dumpsAfterOutsideWork = 3
)

// A freezeDetector proves from a series of goroutine dumps that a bubble is frozen on a mutex.
//
// Virtual time advances only when every goroutine of a bubble is durably blocked: on a channel, a
// condition variable or a timer, but not on a mutex. So if one goroutine sleeps while it holds a
// mutex, and another waits for that mutex, time stops permanently. A healthy bubble reports its
// progress by calling [Bubble.Step], and a step is the period between two such calls.
//
// The detector concludes that this has happened if, over several dumps,
//
//   - all goroutines of the bubble stay blocked in the same way, at least one on a mutex,
//   - no other bubble is busy in one long step, during which it might hold the mutex, and
//   - no goroutine outside all bubbles is active in every dump.
//
// A goroutine that waits for a CPU is not blocked, so a busy machine can delay the proof, but
// cannot cause a false alarm.
type freezeDetector struct {
	fingerprint string            // states of the bubble's goroutines; empty unless all are blocked
	steps       map[*Bubble]int64 // step count of each bubble at the previous dump
	matches     int               // number of dumps that count towards the proof

	// outsideWorkers holds the IDs of the goroutines outside all bubbles that were active in every
	// matching dump. It is nil before the first such dump.
	outsideWorkers map[string]bool
}

// stepsByBubble returns the current step count of each running bubble.
func stepsByBubble() map[*Bubble]int64 {
	steps := map[*Bubble]int64{}
	for key := range runningBubbles.Range {
		b := key.(*Bubble)
		steps[b] = b.steps.Load()
	}
	return steps
}

// suspectsFreeze reports whether all goroutines of the bubble were blocked in the latest dump.
func (d *freezeDetector) suspectsFreeze() bool { return d.fingerprint != "" }

// addDump adds the evidence from one dump, and reports whether b is now proven to be frozen. steps
// is the result of [stepsByBubble] just before the dump.
func (d *freezeDetector) addDump(b *Bubble, dump []goroutine, steps map[*Bubble]int64) bool {
	members := b.members(dump)
	groups := groupByState(members)
	if len(groups.active) > 0 {
		*d = freezeDetector{}
		return false
	}
	fingerprint := fingerprintStates(members)
	if len(groups.mutexWaiters) == 0 || fingerprint != d.fingerprint {
		*d = freezeDetector{fingerprint: fingerprint, steps: steps}
		return false
	}

	if !d.otherBubbleMayHoldMutex(b, dump, steps) {
		d.matches++
	}
	d.steps = steps

	d.updateOutsideWorkers(dump)
	if len(d.outsideWorkers) > 0 {
		d.matches = min(d.matches, dumpsForProof-dumpsAfterOutsideWork)
	}
	return d.matches >= dumpsForProof
}

// fingerprintStates returns a string that changes when the state of any of the goroutines does.
func fingerprintStates(goroutines []goroutine) string {
	var fingerprint strings.Builder
	for _, g := range goroutines {
		fmt.Fprintln(&fingerprint, g.id, g.state)
		if g.waitsForMutex() {
			fingerprint.WriteString(g.stack) // The stack distinguishes one mutex from another.
		}
	}
	return fingerprint.String()
}

// otherBubbleMayHoldMutex reports whether a bubble other than b is active, and still in the same
// step as at the previous dump. A bubble that has started or finished a step since then is ruled
// out, because it was idle at some point while b was waiting.
func (d *freezeDetector) otherBubbleMayHoldMutex(b *Bubble, dump []goroutine,
	steps map[*Bubble]int64) bool {
	inSameStep := map[string]bool{}
	for other, count := range steps {
		previous, ok := d.steps[other]
		if other != b && ok && count == previous {
			id, _ := other.id.Load().(string)
			inSameStep[id] = true
		}
	}
	return slices.ContainsFunc(dump, func(g goroutine) bool {
		return g.bubble != "" && inSameStep[g.bubble] && !g.isBlocked()
	})
}

// updateOutsideWorkers narrows d.outsideWorkers to the goroutines that are still active. This
// rules out goroutines that are active only occasionally, such as those that start other bubbles.
func (d *freezeDetector) updateOutsideWorkers(dump []goroutine) {
	workers := map[string]bool{}
	for _, g := range dump[1:] { // The first goroutine is the one that took the dump.
		isCandidate := d.outsideWorkers == nil || d.outsideWorkers[g.id]
		if isCandidate && g.bubble == "" && !g.isBlocked() {
			workers[g.id] = true
		}
	}
	d.outsideWorkers = workers
}
