package stalls

import (
	"slices"

	"6.824/labrpc/labtest/contract"
)

// A dependency is an edge of the lock graph: a request, and one of the resources that its
// goroutine held. See order.go.
type dependency struct {
	held claim
	*request
}

// sameLines reports whether two dependencies come from the same lines of the code.
func (a dependency) sameLines(b dependency) bool {
	return a.held.site == b.held.site && a.wants.site == b.wants.site
}

// coincides reports whether nothing keeps two goroutines from making their requests at once.
func (a dependency) coincides(b dependency) bool {
	if a.task == b.task || a.before(b.request) || b.before(a.request) {
		return false
	}
	return !slices.ContainsFunc(a.holds,
		func(c claim) bool { return slices.ContainsFunc(b.holds, c.excludes) })
}

// A graph has the latest two dependencies of each pair of lines in a process. The latest alone is
// not enough: if A sends to B and B to C, then A's send of one message can coincide only with what
// C does after an earlier one.
type graph struct {
	byLines map[[2]*Site]*[2]dependency // the later one first
	byHeld  map[resource][]*dependency  // point into byLines
}

func (g *graph) add(newest dependency) {
	if g.byLines == nil {
		*g = graph{map[[2]*Site]*[2]dependency{}, map[resource][]*dependency{}}
	}
	lines := [2]*Site{newest.held.site, newest.wants.site}
	if g.byLines[lines] == nil {
		g.byLines[lines] = new([2]dependency)
	}
	kept := g.byLines[lines]
	g.replace(&kept[1], kept[0])
	g.replace(&kept[0], newest)
}

// replace overwrites a dependency, and keeps byHeld up to date.
func (g *graph) replace(old *dependency, with dependency) {
	if from, to := old.held.resource, with.held.resource; from != to {
		g.byHeld[from] = slices.DeleteFunc(g.byHeld[from],
			func(e *dependency) bool { return e == old })
		g.byHeld[to] = append(g.byHeld[to], old)
	}
	*old = with
}

// A cycle has dependencies of which each wants what the next one holds, and the last what the
// first holds.
type cycle []dependency

// depend adds a dependency to the graph of its process, and looks for the cycles that it closes.
func (d *Director) depend(newest dependency) {
	o := newest.task.owner
	o.graph.add(newest)
	if newest.held.resource != newest.wants.resource {
		d.extend(cycle{newest}, &o.graph)
		return
	}
	// A writer that asks between two RLocks of one goroutine keeps it from the second.
	l := newest.held.lock
	if l == nil || !newest.held.shared || l.writer == nil || l.writer.task.owner != o {
		return
	}
	if writer := (dependency{request: l.writer}); writer.coincides(newest) {
		d.found(cycle{newest, writer})
	}
}

// longestCycle bounds the search, in goroutines.
const longestCycle = 4

// extend searches for the cycles that begin with path.
func (d *Director) extend(path cycle, g *graph) {
	wants := path[len(path)-1].wants
	for _, next := range g.byHeld[wants.resource] {
		if !wants.excludes(next.held) ||
			slices.ContainsFunc(path, func(e dependency) bool { return !e.coincides(*next) }) {
			continue
		}
		if longer := append(slices.Clip(path), *next); next.wants.excludes(path[0].held) {
			d.found(longer)
		} else if len(longer) < longestCycle {
			d.extend(longer, g)
		}
	}
}

// found keeps a cycle, unless one with the same lines is known of its process.
func (d *Director) found(c cycle) {
	// It begins at a goroutine that holds a lock while it sends, if there is one: that is the
	// usual mistake.
	first := max(0, slices.IndexFunc(c,
		func(e dependency) bool { return e.held.lock != nil && e.wants.channel != nil }))
	c = slices.Concat(c[first:], c[:first])
	if !c.refuted() && !slices.ContainsFunc(d.cycles, func(known cycle) bool {
		return known[0].task.owner == c[0].task.owner &&
			slices.EqualFunc(known, c, dependency.sameLines)
	}) {
		d.cycles = append(d.cycles, c)
	}
}

// refuted reports whether another goroutine could release what one of the cycle waits for.
func (c cycle) refuted() bool {
	return slices.ContainsFunc(c, func(e dependency) bool {
		if l := e.wants.lock; l != nil {
			return l.handedOver
		}
		return e.wants.channel.shared
	})
}

// guarded reports whether a send of the cycle may happen only when its receiver has said that it
// is ready: see channel.guards.
func (c cycle) guarded() bool {
	return slices.ContainsFunc(c, func(e dependency) bool {
		ch := e.wants.channel
		return ch != nil && slices.ContainsFunc(e.holds, func(held claim) bool {
			return held.lock != nil && (ch.sends < 2 || slices.Contains(ch.guards, held.lock))
		})
	})
}

// escapes reports whether a select of the cycle may have another way to go on.
func (c cycle) escapes() bool {
	return slices.ContainsFunc(c, func(e dependency) bool { return e.escapes() })
}

// PossibleDeadlock describes goroutines that would wait for each other in another schedule of the
// run that has ended, if it knows of any.
func (d *Director) PossibleDeadlock() Explanation {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, c := range d.cycles {
		if !c.refuted() && !c.guarded() && !c.escapes() {
			return c.explain()
		}
	}
	return Explanation{}
}

func (c cycle) explain() Explanation {
	node := c[0].task.owner.Name
	x := newExplanation(node)
	x.say(contract.Say("%s deadlocks if these steps coincide, which they did not in this run:",
		node))
	for i, e := range c {
		switch {
		case e.held.lock != nil:
			x.say(contract.Say("goroutine %d holds the lock that it took %s", i+1,
				x.where(e.held.site)))
		case e.held.channel != nil:
			x.say(contract.Say("goroutine %d is the only receiver, %s", i+1, x.where(e.held.site)))
		default:
			x.say(contract.Say("goroutine %d, a writer, keeps new readers out", i+1))
		}
		next := (i+1)%len(c) + 1
		at := x.where(e.wants.site)
		switch receiver, locks := e.held.channel != nil, e.wants.lock != nil; {
		case receiver && locks:
			x.say(contract.Say("but first waits for goroutine %d's lock, %s", next, at))
		case receiver:
			x.say(contract.Say("but first waits for goroutine %d to receive what it sends %s",
				next, at))
		case locks:
			x.say(contract.Say("and waits for goroutine %d's lock, %s", next, at))
		default:
			x.say(contract.Say("and waits for goroutine %d to receive what it sends %s", next, at))
		}
	}
	return x
}
