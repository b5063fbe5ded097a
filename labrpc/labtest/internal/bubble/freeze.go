package bubble

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/cputime"
)

// Virtual time moves only when every goroutine of a bubble waits for something that the runtime
// attributes to the bubble: a channel, a condition variable, a timer. A mutex is not. So if a
// goroutine holds a mutex while it sleeps, and another one wants that mutex, the clock stops for
// good: the sleeper waits for time to pass, and time waits for the other goroutine.
//
// The watch tells a freeze from a long step. A bubble is frozen if look after look each of its
// goroutines is blocked at the same place, at least one on a mutex, and no goroutine outside can
// be the holder: no other bubble is in the middle of a step, and no goroutine outside of all
// bubbles was at work at every one of these looks. On a busy machine this takes longer to
// establish, but a goroutine that waits for a processor is not blocked, so load is never mistaken
// for a freeze.
//
// Other causes, such as a spinning loop, can't be proven. They count as frozen after Patience of
// processor time that the bubble can have had, so a step may take longer on a busy machine. Steps
// renew the patience, unless virtual time only creeps: see pace.go.

// running holds all bubbles of the process that run.
var running sync.Map

// cpuTime returns the processor time that this process has used. It is a variable for a test.
var cpuTime = cputime.Used

const (
	lookEvery  = 200 * time.Millisecond // while there is no progress
	looksAlike = 5                      // equal looks that prove a freeze
)

// watch waits until the bubble has ended or is frozen.
func (b *Bubble) watch(ended <-chan Outcome) Outcome {
	every := min(lookEvery, b.Patience/100)
	tick := time.NewTicker(every)
	defer tick.Stop()
	seen := int64(-1)
	var h halt
	account := account{memory: read().memory}
	for used, at := cpuTime(), time.Now(); ; used, at = cpuTime(), time.Now() {
		select {
		case out := <-ended:
			return out
		case <-tick.C:
		}
		// A loop may keep the watch from its ticks, so more than one may have passed.
		had := cpuTime() - used
		passed := time.Since(at)
		before := seen
		seen = b.steps.Load() + b.virtual.Load() // either is progress
		now := read()
		stepped := seen != before
		if !b.held.Load() {
			if why := account.charge(b, had, passed, now); !why.IsZero() {
				return Outcome{Frozen: why, OverBudget: true}
			}
		}
		if before < 0 || b.held.Load() || (stepped && !now.since(h.from).creeps()) {
			h = halt{from: now}
			continue
		}
		if stepped {
			h.still = 0
			h.suspicion = suspicion{}
			h.worlds = max(h.worlds, 1)
		}
		h.ticks++
		if h.ticks < 2 {
			continue
		}
		spent := every
		h.pause -= passed
		if h.pause <= 0 && h.look(b, stepped) {
			return Outcome{Frozen: explainFreeze(h.members), Culprits: lockCulprits(h.members)}
		}
		if h.worlds > 0 {
			spent = min(passed, had/time.Duration(h.worlds))
		}
		h.spent += spent
		if !stepped {
			h.still += spent
		}
		if why := h.tooLong(b.Patience, now); !why.IsZero() {
			if g := h.waitsOutside(); g != nil && h.still >= b.Patience {
				return Outcome{Unmodelled: true, Frozen: contract.Say("Virtual time can't pass "+
					"while a goroutine waits for something outside of the simulation, as one "+
					"does in %s: a socket, or a channel or timer of package initialization. Make "+
					"channels and timers in a constructor instead, such as Make.", g.place())}
			}
			h.profile.complete(b)
			return Outcome{Frozen: contract.Join("", why, h.explain()),
				Culprits: h.profile.culprits()}
		}
	}
}

// A halt is a period in which virtual time stands still or creeps.
type halt struct {
	from  reading
	ticks int
	// in processor time or, while nothing runs, in ticks: a stopped process loses no patience
	spent time.Duration
	still time.Duration // the part of spent since the last step

	pause     time.Duration // until the next look
	members   []goroutine   // of the bubble, at the last look
	worlds    int           // that were at work then
	suspicion suspicion
	profile   profile
}

// look looks at the goroutines, and reports whether b is certainly frozen.
func (h *halt) look(b *Bubble, stepped bool) bool {
	began := cpuTime()
	steps := stepsOfAll() // first: a world that is only in the traceback has just begun
	all, complete := goroutines()
	h.members, h.worlds = b.members(all), len(atWork(all))
	if !complete || stepped { // the traceback may lack who is at work
		h.worlds = max(h.worlds, 1)
	}
	h.profile.look(slices.Concat(h.members, b.collecting(all)))
	// Looks stop the whole process, so they take at most a tenth of its time. That is processor
	// time: on a busy machine they take long, but cost no more. Enough of them for a proof fit
	// into any patience.
	frozen := complete && h.suspicion.look(b, all, steps)
	h.pause = 10 * (cpuTime() - began)
	if h.suspicion.picture != "" {
		h.pause = min(h.pause, b.Patience/(2*looksAlike))
	}
	return frozen
}

// tooLong returns a sentence if the halt has used up the patience, and otherwise nothing.
func (h *halt) tooLong(patience time.Duration, now reading) (none contract.Message) {
	change := now.since(h.from)
	switch {
	case h.still >= patience:
		return contract.Say("virtual time has stood still for more than %v. ", patience)
	case h.spent >= patience && change.wakeUps >= int64(patience/slowestWakeUp) &&
		!change.polls(len(h.members)):
		return contract.Say(
			"virtual time has moved by only %v in more than %v of processor time. ",
			max(change.virtual, 0), patience)
	case h.spent >= patience/growthHaste && change.memory > maxGrowth*int64(max(h.worlds, 1)):
		return contract.Say("virtual time has hardly moved while memory grew by %d MB. ",
			change.memory>>20)
	}
	return none
}

// waitsOutside returns a goroutine that waits for something outside of its bubble, if nothing else
// holds up time.
func (h *halt) waitsOutside() (found *goroutine) {
	for _, g := range h.members {
		switch {
		case g.rests:
		case slices.Contains([]string{"chan receive", "chan send", "select", "sync.WaitGroup.Wait",
			"IO wait"}, g.state):
			found = &g
		default:
			return nil
		}
	}
	return found
}

// explain names the loop that has caused the halt, or else the goroutines that stop the clock.
func (h *halt) explain() contract.Message {
	if loop := h.profile.explain(); !loop.IsZero() {
		return loop
	}
	return contract.Say(
		"It moves only when every goroutine waits on a channel, a condition or a timer. %s",
		explainFreeze(h.members))
}

// atWork returns the bubbles that compete for the processors. A bubble that waits for another one
// also waits for its share.
func atWork(all []goroutine) map[string]bool {
	worlds := map[string]bool{}
	for _, g := range all {
		if g.bubble != "" && (g.state == "running" || g.state == "runnable") {
			worlds[g.bubble] = true
		}
	}
	return worlds
}

// A suspicion is the evidence so far that a bubble is frozen.
type suspicion struct {
	picture string            // the states of its goroutines, all blocked
	steps   map[*Bubble]int64 // of all bubbles at the last look
	looks   int               // how many showed the same picture, and no bubble in a step
	holders map[string]bool   // goroutines outside of all bubbles, at work at every look so far
}

// stepsOfAll returns the steps of all bubbles that run.
func stepsOfAll() map[*Bubble]int64 {
	steps := map[*Bubble]int64{}
	for b := range running.Range {
		steps[b.(*Bubble)] = b.(*Bubble).steps.Load()
	}
	return steps
}

// look adds a look at the process, and reports whether b is certainly frozen.
func (s *suspicion) look(b *Bubble, all []goroutine, steps map[*Bubble]int64) bool {
	var picture strings.Builder
	locked := false
	for _, g := range b.members(all) {
		fmt.Fprintln(&picture, g.id, g.state)
		switch {
		case g.wantsLock():
			locked = true
			picture.WriteString(g.stack) // tells this mutex from the next one
		case !g.rests:
			*s = suspicion{}
			return false
		}
	}
	last := s.steps
	s.steps = steps
	if !locked || picture.String() != s.picture {
		s.picture = picture.String()
		s.looks = 0
		s.holders = nil
		return false
	}
	if !s.inStep(b, all, last) {
		s.looks++
	}
	outside := outsideAtWork(all)
	if s.holders != nil {
		maps.DeleteFunc(outside, func(id string, _ bool) bool { return !s.holders[id] })
	}
	// When their work ends, the mutex is not released at once. So the proof takes further looks.
	s.holders = outside
	if len(outside) > 0 {
		s.looks = min(s.looks, looksAlike-3)
	}
	return s.looks >= looksAlike
}

// inStep reports whether a goroutine of another bubble may hold the mutex and be about to release
// it. A bubble that has begun or made a step since the last look is ruled out: it was at rest
// while b waited.
func (s *suspicion) inStep(b *Bubble, all []goroutine, last map[*Bubble]int64) bool {
	same := map[string]bool{} // the bubbles that are in the same step as at the last look
	for o, steps := range s.steps {
		before, known := last[o]
		if id, _ := o.id.Load().(string); o != b && known && steps == before {
			same[id] = true
		}
	}
	return slices.ContainsFunc(all, func(g goroutine) bool {
		return g.bubble != "" && same[g.bubble] && !g.blocked()
	})
}

// outsideAtWork returns the goroutines outside of all bubbles that may hold the mutex and be about
// to release it. Others that run bubbles, too, are at work now and then, but not at every look.
func outsideAtWork(all []goroutine) map[string]bool {
	atWork := map[string]bool{}
	for _, g := range all[1:] { // the first is the caller
		if g.bubble == "" && !g.blocked() {
			atWork[g.id] = true
		}
	}
	return atWork
}

// wantsLock reports whether g waits for a mutex.
func (g *goroutine) wantsLock() bool {
	return strings.HasPrefix(g.state, "sync.Mutex.") || strings.HasPrefix(g.state, "sync.RWMutex.")
}

// blocked reports whether g can only continue after another goroutine has done something. A
// goroutine that sleeps in real time, or waits for a file or the network, is not blocked.
func (g *goroutine) blocked() bool {
	waits := func(prefix string) bool { return strings.HasPrefix(g.state, prefix) }
	in := func(function string) bool { return strings.Contains(g.stack, function+"(") }
	return g.rests || waits("chan ") || waits("select") || waits("sync.") || waits("synctest.") ||
		in("os/signal.signal_recv") || in("bubble.(*Bubble).watch")
}
