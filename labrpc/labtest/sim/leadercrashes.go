package sim

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
)

// This file implements the added fault crash=leader.

const (
	// leaderCrashPeriod is the time between two crashes, as [fault.AddedHelp] states it. It leaves
	// time for an election and for some work under the new leader.
	leaderCrashPeriod = 3 * time.Second
	// leaderPollInterval is the time between two searches for a leader while there is none.
	leaderPollInterval = 100 * time.Millisecond
	// leaderCrasher names the actor that crashes leaders, and its random stream.
	leaderCrasher = "added leader crashes"
)

// A leaderFinder returns the machine that leads a group of servers, if any does.
type leaderFinder func(*Actor) (machine string, found bool)

// AddLeaderFinder registers a function that returns the current leader of one group of servers.
// The added fault crash=leader calls it to choose a machine. If find has to wait, it must use the
// given actor. The suite must also set labtest.Suite.HasLeaders.
func (w *World) AddLeaderFinder(find func(*Actor) (machine string, found bool)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.added != nil {
		w.added.leaderFinders = append(w.added.leaderFinders, find)
	}
}

// crashLeaders crashes a leader once per period, starting at a random offset, until the added
// faults end. If no server leads at that time, it waits for the next leader.
func (w *World) crashLeaders() {
	actor := &Actor{World: w, name: leaderCrasher}
	random := w.Rand(leaderCrasher)
	maxOffset := min(leaderCrashPeriod, w.added.span, cmp.Or(w.added.For, leaderCrashPeriod))
	actor.Sleep(time.Duration(random.Int64N(int64(maxOffset))))

	for !w.added.ended.Load() {
		leader, found := w.chooseLeader(actor, random)
		if !found {
			actor.Sleep(leaderPollInterval)
			continue
		}
		// A replayed plan already contains the crashes. It still searches for leaders, because
		// that runs the servers' code, and so is part of the history.
		if w.config.Plan == nil {
			w.scheduleLeaderCrash(leader)
		}
		actor.Sleep(leaderCrashPeriod)
	}
}

// chooseLeader returns the leader of a random group, among those leaders that may be crashed.
func (w *World) chooseLeader(actor *Actor, random *rand.Rand) (machine string, found bool) {
	w.mu.Lock()
	finders := slices.Clone(w.added.leaderFinders)
	w.mu.Unlock()

	for _, group := range random.Perm(len(finders)) {
		leader, found := finders[group](actor)
		if found && slices.Contains(w.addedFaultTargets(fault.KindCrash), leader) {
			return leader, true
		}
	}
	return "", false
}

// scheduleLeaderCrash crashes a machine a microsecond from now. The delay separates the crash from
// the events of this instant, so that a replay puts it between the same two events.
func (w *World) scheduleLeaderCrash(leader string) {
	crash := fault.Fault{
		Kind:  fault.KindCrash,
		Nodes: []string{leader},
		For:   leaderCrashPeriod / 2,
		Mode:  disk.Lose,
	}
	w.scheduleAt(w.Now()+time.Microsecond, leaderCrasher, func() { w.beginAddedFault(crash) })
}
