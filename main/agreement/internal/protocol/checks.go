package protocol

import (
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

var (
	oneStory = sim.Check{
		Name: "clients are told one story",
		Kind: contract.Safety,
	}
	confirmedStays = sim.Check{
		Name:  "confirmed requests stay",
		Kind:  contract.Safety,
		Paper: "Nakamoto 2008, §11",
	}
	sameOrder = sim.Check{
		Name:  "IC1: loyal lieutenants obey the same order",
		Kind:  contract.Safety,
		Paper: "The Byzantine Generals Problem, §1",
	}
	loyalOrder = sim.Check{
		Name:  "IC2: loyal lieutenants obey a loyal commander",
		Kind:  contract.Safety,
		Paper: "The Byzantine Generals Problem, §1",
	}
)

// Safety lists the checks that too many liars violate. Any other violation, such as a panic, does
// not count as a successful attack: it means that the protocol is broken.
var Safety = []string{oneStory.Name, confirmedStays.Name, sameOrder.Name, loyalOrder.Name}

// Eventually is [sim.World.Eventually], but polls less often if the limit is long.
func Eventually(w *sim.World, limit time.Duration, done func() bool) bool {
	const polls = 5000
	for end := w.Now() + limit; !done(); w.Sleep(max(Delta, limit/polls)) {
		if w.Now() >= end {
			return false
		}
	}
	return true
}

// Await waits for something that must happen. If it does not, Await ends the run with a violation
// and does not return.
func Await(w *sim.World, limit time.Duration, what string, done func() bool) {
	if !Eventually(w, limit, done) {
		w.FailCheck(sim.CheckLiveness, "no %s within %v", what, limit.Round(time.Second))
		w.FailNow()
	}
}
