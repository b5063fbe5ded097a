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

// newCulprit returns a Culprit that blames g, at the source line of its stack frame f.
func newCulprit(g *goroutine, f frame, role Role) Culprit {
	node := g.actor()
	// A client's goroutine has an actor name. A server's goroutine has a process name such as
	// "raft/0.2", in which the part before the dot names the machine.
	if dot := strings.LastIndexByte(g.process(), '.'); node == "" && dot >= 0 {
		node = g.process()[:dot]
	}
	return Culprit{Line: f.sourceLine(), Node: node, Role: role}
}

// loopCulprits returns the goroutine that most likely runs a busy loop, judging by the stack
// samples in p. The result has one element, or is nil if the samples show no busy loop.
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
