package bubble

import "strings"

// A Culprit is a goroutine that keeps virtual time from advancing, and the source line where it
// spins or waits.
type Culprit struct {
	Line
	Node string // name of the machine or client that runs the goroutine; empty if unknown
	Role Role
}

// A Role is the way in which a [Culprit] keeps virtual time from advancing.
type Role int

// The roles of culprits.
const (
	BusyLoop    Role = iota // the goroutine runs a busy loop
	MutexWaiter             // the goroutine waits for a mutex
	MutexHolder             // the goroutine holds the mutex, and waits for something else
)

// newCulprit returns the Culprit for g at the call f.
func newCulprit(g *goroutine, f frame, role Role) Culprit {
	node := g.actor
	// A process is named "machine.incarnation".
	if dot := strings.LastIndexByte(g.process, '.'); node == "" && dot >= 0 {
		node = g.process[:dot]
	}
	return Culprit{Line: f.sourceLine(), Node: node, Role: role}
}

// loopCulprits returns the goroutine that runs a busy loop according to p, or nil if there is none.
func loopCulprits(p *profile) []Culprit {
	s := p.topSuspect()
	if s == nil {
		return nil
	}
	return []Culprit{newCulprit(&s.latest, s.loopFrame(), BusyLoop)}
}

// mutexCulprits returns the culprits among the goroutines of a bubble that is frozen on a mutex:
// the holder, if it can be identified, and the first goroutine that waits for a mutex.
func mutexCulprits(members []goroutine) []Culprit {
	groups := groupByState(members)
	if len(groups.mutexWaiters) == 0 {
		return nil
	}

	var culprits []Culprit
	add := func(g *goroutine, role Role) {
		if f, ok := g.innermostUserFrame(); ok {
			culprits = append(culprits, newCulprit(g, f, role))
		}
	}
	waiter := &groups.mutexWaiters[0]
	if holders := likelyHolders(waiter, groups.durablyBlocked); len(holders) == 1 {
		add(&holders[0], MutexHolder)
	}
	add(waiter, MutexWaiter)
	return culprits
}
