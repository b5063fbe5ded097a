package protocol

import (
	"sync"

	"6.824/labrpc/labtest/sim"
)

// decisionLog records the decisions that clients have heard of, each with its predecessor. Every
// protocol here promises a single sequence of decisions. So no two decisions have the same
// predecessor, and each but the last has a successor.
type decisionLog struct {
	mu       sync.Mutex
	decided  []string
	followed map[string]string // by decision: its successor
}

// add records that a client has heard of a decision, whose predecessor is before. If another
// decision has the same predecessor, add ends the run with a violation.
func (d *decisionLog) add(w *sim.World, client, decision, before string) {
	d.mu.Lock()
	other, twice := d.followed[before]
	d.decided = append(d.decided, decision)
	d.followed[before] = decision
	d.mu.Unlock()
	if twice {
		place := "comes first"
		if before != "" {
			place = "comes right after " + before
		}
		if other == decision { // a version number, say
			other = "another decision"
		}
		w.FailCheck(oneStory,
			"%s is told that %s %s. Clients were told before that %s does.",
			client, decision, place, other)
	}
}

// lost returns how many decisions were taken back: those without a successor, except for the last
// decision. The result is valid only while no client waits for a decision.
func (d *decisionLog) lost() (n int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, decision := range d.decided {
		if d.followed[decision] == "" {
			n++
		}
	}
	return max(0, n-1)
}
