package stalls

import (
	"slices"

	"6.824/labrpc/labtest/contract"
)

// This file searches a process's lock graph for cycles, each of which is a possible deadlock. The
// graph's vertices are resources, that is, locks and channels. A goroutine holds a channel if it
// is the only receiver, and requests a channel by a blocking send. A claim is a resource together
// with the site (source position) at which it was taken or requested. order.go builds the
// requests.

// A dependency is an edge of the lock graph: a goroutine requested one resource while it held
// another.
type dependency struct {
	held claim
	*request
}

// A sitePair identifies the two source lines of a dependency.
type sitePair struct{ held, wanted *Site }

func (a dependency) sites() sitePair { return sitePair{held: a.held.site, wanted: a.wanted.site} }

func (a dependency) hasSameSites(b dependency) bool { return a.sites() == b.sites() }

// mayCoincide reports whether two goroutines could make the requests of a and b at the same time.
func (a dependency) mayCoincide(b dependency) bool {
	if a.task == b.task || a.happensBefore(b.request) || b.happensBefore(a.request) {
		return false
	}
	return !slices.ContainsFunc(a.allHeld,
		func(c claim) bool { return slices.ContainsFunc(b.allHeld, c.excludes) })
}

// recentDependencies holds the last two dependencies of a pair of sites. The latest alone is not
// enough: in a pipeline of goroutines A, B and C, A's send of one message is concurrent only with
// C's handling of an earlier message.
type recentDependencies struct{ latest, previous dependency }

// A lockGraph holds the recent dependencies of a process. The zero value is an empty graph.
type lockGraph struct {
	bySites map[sitePair]*recentDependencies
	byHeld  map[resource][]*dependency // the elements point into the values of bySites
}

// add makes dep the latest dependency of its pair of sites, and evicts the oldest.
func (g *lockGraph) add(dep dependency) {
	if g.bySites == nil {
		g.bySites = map[sitePair]*recentDependencies{}
		g.byHeld = map[resource][]*dependency{}
	}
	recent := g.bySites[dep.sites()]
	if recent == nil {
		recent = new(recentDependencies)
		g.bySites[dep.sites()] = recent
	}
	g.store(&recent.previous, recent.latest)
	g.store(&recent.latest, dep)
}

// store sets *slot to dep, and keeps byHeld up to date.
func (g *lockGraph) store(slot *dependency, dep dependency) {
	from, to := slot.held.resource, dep.held.resource
	if from != to {
		g.byHeld[from] = slices.DeleteFunc(g.byHeld[from],
			func(other *dependency) bool { return other == slot })
		g.byHeld[to] = append(g.byHeld[to], slot)
	}
	*slot = dep
}

// A cycle is a list of dependencies in which each wants the resource that the next one holds, and
// the last wants the resource that the first holds.
type cycle []dependency

// maxCycleLength is the largest number of goroutines in a cycle that the search finds.
const maxCycleLength = 4

// addDependency adds dep to the graph of its process, and records the cycles that dep closes.
func (p *prediction) addDependency(dep dependency) {
	owner := dep.task.owner
	owner.graph.add(dep)
	if dep.held.resource != dep.wanted.resource {
		p.searchCycles(cycle{dep}, &owner.graph)
		return
	}

	// A goroutine that calls RLock twice deadlocks if a writer arrives between the two calls.
	lock := dep.held.lock
	if lock == nil || !dep.held.forReading || lock.lastWriter == nil {
		return
	}
	writer := dependency{request: lock.lastWriter}
	if writer.task.owner == owner && writer.mayCoincide(dep) {
		p.recordCycle(cycle{dep, writer})
	}
}

// searchCycles records the cycles that begin with path.
func (p *prediction) searchCycles(path cycle, g *lockGraph) {
	wanted := path[len(path)-1].wanted
	for _, next := range g.byHeld[wanted.resource] {
		rulesOutNext := func(dep dependency) bool { return !dep.mayCoincide(*next) }
		if !wanted.excludes(next.held) || slices.ContainsFunc(path, rulesOutNext) {
			continue
		}
		longer := append(slices.Clip(path), *next)
		if next.wanted.excludes(path[0].held) {
			p.recordCycle(longer)
		} else if len(longer) < maxCycleLength {
			p.searchCycles(longer, g)
		}
	}
}

// recordCycle adds c to p.cycles. It ignores c if a cycle with the same sites was already recorded
// for the same process, or if a goroutine outside c could end one of the waits.
func (p *prediction) recordCycle(c cycle) {
	// Sending while holding a lock is the usual mistake, so rotate such a dependency to the front.
	first := slices.IndexFunc(c,
		func(dep dependency) bool { return dep.held.lock != nil && dep.wanted.channel != nil })
	first = max(first, 0)
	c = slices.Concat(c[first:], c[:first])

	isSame := func(known cycle) bool {
		return known[0].task.owner == c[0].task.owner &&
			slices.EqualFunc(known, c, dependency.hasSameSites)
	}
	if slices.ContainsFunc(c, dependency.othersMayUnblock) {
		return
	}
	if !slices.ContainsFunc(p.cycles, isSame) {
		p.cycles = append(p.cycles, c)
	}
}

// othersMayUnblock reports whether a goroutine outside the cycle could release the wanted lock, or
// receive from the wanted channel.
func (a dependency) othersMayUnblock() bool {
	if lock := a.wanted.lock; lock != nil {
		return lock.releasedByOther
	}
	return a.wanted.channel.hasManyReceivers
}

// isGuardedSend reports whether the request is a send made under one of the channel's guards. A
// guard is a lock that the receiver took between every two sends, perhaps to announce that it is
// ready, so such a send may never block. Until the guards are known, every lock counts as one.
func (a dependency) isGuardedSend() bool {
	ch := a.wanted.channel
	if ch == nil {
		return false
	}
	guardsUnknown := ch.sendCount < sendsToKnowGuards
	return slices.ContainsFunc(a.allHeld, func(held claim) bool {
		return held.lock != nil && (guardsUnknown || slices.Contains(ch.guards, held.lock))
	})
}

// PossibleDeadlock describes goroutines that would wait for each other in another schedule of the
// finished run. It returns the zero Explanation if there are none.
func (d *Director) PossibleDeadlock() Explanation {
	d.mu.Lock()
	defer d.mu.Unlock()
	mayProceed := func(dep dependency) bool {
		return dep.othersMayUnblock() || dep.isGuardedSend() || dep.mayTakeOtherCase()
	}
	for _, c := range d.prediction.cycles {
		if !slices.ContainsFunc(c, mayProceed) {
			return c.explain()
		}
	}
	return Explanation{}
}

// explain says what each goroutine of the cycle holds, and what it waits for.
func (c cycle) explain() Explanation {
	node := c[0].task.owner.Name
	e := newExplanation(node)
	e.addRow(contract.Say("%s deadlocks if these steps coincide, which they did not in this run:",
		node))
	for i, dep := range c {
		isReceiver := dep.held.channel != nil
		switch {
		case dep.held.lock != nil:
			e.addRow(contract.Say("goroutine %d holds the lock that it took %s", i+1,
				e.cite(dep.held.site)))
		case isReceiver:
			e.addRow(contract.Say("goroutine %d is the only receiver, %s", i+1,
				e.cite(dep.held.site)))
		default:
			e.addRow(contract.Say("goroutine %d, a writer, keeps new readers out", i+1))
		}

		next := (i+1)%len(c) + 1
		place := e.cite(dep.wanted.site)
		wantsLock := dep.wanted.lock != nil
		switch {
		case isReceiver && wantsLock:
			e.addRow(contract.Say("but first waits for goroutine %d's lock, %s", next, place))
		case isReceiver:
			e.addRow(contract.Say("but first waits for goroutine %d to receive what it sends %s",
				next, place))
		case wantsLock:
			e.addRow(contract.Say("and waits for goroutine %d's lock, %s", next, place))
		default:
			e.addRow(contract.Say("and waits for goroutine %d to receive what it sends %s", next,
				place))
		}
	}
	return e
}
