// Package hunt provides fault injectors that watch a run and inject a fault, called a strike, when
// it is most likely to expose a bug. [Hunter] targets the leader, and [Rare] targets rare kinds of
// messages. This package is not a stable API.
package hunt

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// countStrikes names the counter of the faults that a Hunter has injected.
const countStrikes = "hunted"

// strikeDelay is the time between the decision to strike and the fault. The delay keeps the fault
// from coinciding with another event. A replay of the run's faults then injects the fault between
// the same two events.
const strikeDelay = time.Microsecond

// The timing of a Hunter.
const (
	minPollMillis, maxPollMillis            = 5, 30   // interval between polls for the leader
	maxNewLeaderMillis                      = 30      // longest wait to strike a new leader
	minCooldownMillis, cooldownSpreadMillis = 20, 600 // quiet time after a strike

	pollsPerStrike   = 40 // average number of polls per strike at an unchanged leader
	momentsPerStrike = 3  // average number of events selected by Hunter.Moment per strike
)

// Hunter crashes, pauses or partitions the leader: just after its election, at random times during
// its term, and after events that the suite selects. Each strike is recorded in the run's fault
// schedule. Replaying that schedule with the flag -lab.faults reproduces the strikes without a
// Hunter.
type Hunter struct {
	// Nodes lists the machines of the cluster. Nil means all machines.
	Nodes []string
	// Leader returns the current leader. If the function has to wait, it must use the Sleep method
	// of the given actor, which represents the calling goroutine.
	Leader func(*sim.Actor) (node string, ok bool)
	// Moment reports whether an event is a good moment to strike, such as a proposal, or an append
	// that has reached only one follower. It is called for every event and must not block. It may
	// be nil.
	Moment func(sim.Event) bool
}

// A leaderHunt is the state of one call of [Hunter.Hunt].
type leaderHunt struct {
	Hunter
	world *sim.World
	end   time.Duration // virtual time at which the hunt ends

	mu         sync.Mutex // guards the fields below
	rand       *rand.Rand
	nextStrike time.Duration // earliest virtual time for the next strike
}

// Hunt injects faults for the duration span, and returns when that time is over. actor represents
// the calling goroutine. It adds the number of strikes to the run's counter "hunted".
func (h Hunter) Hunt(actor *sim.Actor, span time.Duration) {
	world := actor.World
	if h.Nodes == nil {
		h.Nodes = machineNames(world)
	}
	hunt := &leaderHunt{
		Hunter: h,
		world:  world,
		rand:   world.Rand("hunter"),
		end:    world.Now() + span,
	}
	if h.Moment != nil {
		hunt.watchEvents()
	}
	hunt.pollLeader(actor)
}

func machineNames(world *sim.World) []string {
	var names []string
	for _, machine := range world.Machines() {
		names = append(names, machine.Name())
	}
	return names
}

// pollLeader strikes each new leader, and occasionally an established one, until the hunt ends.
func (h *leaderHunt) pollLeader(actor *sim.Actor) {
	previousLeader := ""
	for h.world.Now() < h.end {
		h.sleepBetween(actor, minPollMillis, maxPollMillis)
		leader, ok := h.Leader(actor)
		if !ok {
			continue
		}
		if leader != previousLeader {
			previousLeader = leader
			// Strike in the middle of the new leader's first round of messages.
			h.sleepBetween(actor, 0, maxNewLeaderMillis)
			h.strike(actor, leader)
		} else if h.randomInt(pollsPerStrike) == 0 {
			h.strike(actor, leader)
		}
	}
}

// watchEvents arranges for strikes after some of the events that h.Moment selects.
func (h *leaderHunt) watchEvents() {
	random := h.world.Rand("hunter's moments")
	count := 0
	h.world.OnEvent(func(e sim.Event) {
		if e.At >= h.end || !h.Moment(e) {
			return
		}
		if random.IntN(momentsPerStrike) != 0 {
			return
		}
		// Finding the leader may block, which an event callback must not do.
		count++
		h.world.Go(fmt.Sprintf("hunter's strike %d", count), func(actor *sim.Actor) {
			if leader, ok := h.Leader(actor); ok {
				h.strike(actor, leader)
			}
		})
	})
}

// sleepBetween sleeps for a random time in the given range, but not past the end of the hunt.
func (h *leaderHunt) sleepBetween(actor *sim.Actor, minMillis, maxMillis int) {
	millis := minMillis + h.randomInt(maxMillis-minMillis+1)
	actor.Sleep(min(time.Duration(millis)*time.Millisecond, h.end-h.world.Now()))
}

// randomInt returns a random number in [0, n).
func (h *leaderHunt) randomInt(n int) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.rand.IntN(n)
}

// strike injects a random fault at leader. It does nothing if the hunt is over, if the previous
// fault is still active, or during the cooldown period after that fault.
func (h *leaderHunt) strike(actor *sim.Actor, leader string) {
	h.mu.Lock()
	now := h.world.Now()
	if now < h.nextStrike || now >= h.end {
		h.mu.Unlock()
		return
	}
	f := fault.Strike(h.rand, h.Nodes, leader)
	f.At = strikeDelay
	f.For = min(f.For, h.end-now)
	cooldownMillis := minCooldownMillis + h.rand.IntN(cooldownSpreadMillis)
	h.nextStrike = now + f.For + time.Duration(cooldownMillis)*time.Millisecond
	h.mu.Unlock()

	h.world.Count(countStrikes)
	actor.Inject(fault.Schedule{f})
}
