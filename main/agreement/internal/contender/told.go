package contender

import (
	"sync"

	"6.824/labrpc/labtest/sim"
)

// told is what clients were told: each decision, and the one that it follows. Every protocol here
// promises one sequence of decisions, so no two of them follow the same one, and each but the last
// is followed by another.
type told struct {
	mu       sync.Mutex
	decided  []string
	followed map[string]string // by decision: the one after it
}

// add notes what a client was told. If that contradicts what others were told, it ends the run.
func (t *told) add(w *sim.World, client, decision, before string) {
	t.mu.Lock()
	other, twice := t.followed[before]
	t.decided = append(t.decided, decision)
	t.followed[before] = decision
	t.mu.Unlock()
	if twice {
		place := "comes first"
		if before != "" {
			place = "comes right after " + before
		}
		if other == decision { // a version number, say
			other = "another decision"
		}
		w.Violate(oneStory, "",
			"%s is told that %s %s. Clients were told before that %s does.",
			client, decision, place, other)
	}
}

// lost returns how many decisions are no longer there, if nobody waits for one: nothing follows
// them, and they are not the last.
func (t *told) lost() (n int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, decision := range t.decided {
		if t.followed[decision] == "" {
			n++
		}
	}
	return max(0, n-1)
}
