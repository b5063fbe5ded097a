package stalls

import (
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"time"

	"6.824/labrpc/labtest/fault"
)

// This file decides whether a goroutine stalls, and for how long. The decision depends on the
// run's faults, and on random draws derived from its seed.

// A pointID names a [Site], by its key, on one node.
type pointID struct{ node, site string }

// A point holds the state of the draws for one site on one node.
type point struct {
	pointID
	hash    uint64        // the hash of pointID, which seeds the draws
	pending []fault.Fault // the faults of kind fault.Stall that have not taken effect yet

	lastVisitAt time.Duration
	visitsNow   int // the number of visits at the time lastVisitAt
	draws       int // the number of random draws so far
}

// pointAt returns the point of a site on a node, creating it if necessary. d.mu must be held.
func (d *Director) pointAt(node, site string) *point {
	id := pointID{node: node, site: site}
	p := d.points[id]
	if p == nil {
		h := fnv.New64a()
		h.Write([]byte(node + " " + site))
		p = &point{pointID: id, hash: h.Sum64()}
		d.points[id] = p
	}
	return p
}

// HasVisits reports whether any goroutine has reached a site at which it could stall.
func (d *Director) HasVisits() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.points) > 0
}

// AddFault registers a valid fault of kind [fault.Stall] (one stall) or [fault.Stalls] (a period
// of random stalls). Neither kind adds a start or end event to the simulation. A run's history
// therefore stays the same if its random stalls are replaced by the equivalent single stalls.
func (d *Director) AddFault(f fault.Fault) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if f.Kind == fault.Stalls {
		d.randomFaults = append(d.randomFaults, f)
		return
	}
	for _, node := range f.Nodes {
		p := d.pointAt(node, f.Site)
		p.pending = append(p.pending, f)
	}
}

// drawStallLength records that a goroutine has reached the point p, and returns how long the
// goroutine must stall there, or 0. A single stall scheduled for p takes precedence over random
// stalls, and is used only once. d.mu must be held.
func (d *Director) drawStallLength(p *point, now time.Duration) time.Duration {
	if p.lastVisitAt != now {
		p.lastVisitAt = now
		p.visitsNow = 0
	}
	p.visitsNow++

	for i := range p.pending {
		f := &p.pending[i]
		// If the point is visited several times at the fault's start time, f.N is the number of
		// the visit that stalls. After the start time, the first visit stalls.
		isDue := now > f.At || p.visitsNow >= f.N
		if isActive(f, now) && isDue {
			remaining := f.At + f.For - now
			p.pending = slices.Delete(p.pending, i, i+1)
			return remaining
		}
	}
	for i := range d.randomFaults {
		f := &d.randomFaults[i]
		if !isActive(f, now) || !p.isTargetOf(f) {
			continue
		}
		length := d.drawRandomLength(f, p, now)
		if length > 0 {
			return length
		}
	}
	return 0
}

// isActive reports whether a fault has begun and not ended. A fault without a length never ends.
func isActive(f *fault.Fault, now time.Duration) bool {
	return now >= f.At && (f.For == 0 || now < f.At+f.For)
}

// isTargetOf reports whether a fault applies to the point's node and site.
func (p *point) isTargetOf(f *fault.Fault) bool {
	if len(f.Nodes) > 0 && !fault.Among(f.Nodes, p.node) {
		return false
	}
	return f.Site == "" || fault.Matches(f.Site, p.site)
}

// drawRandomLength returns how long a visit stalls under a fault of kind [fault.Stalls], or 0.
func (d *Director) drawRandomLength(f *fault.Fault, p *point, now time.Duration) time.Duration {
	const (
		mix         = 0x9e3779b97f4a7c15 // 2⁶⁴ divided by the golden ratio
		initialOdds = 4                  // at first, one visit in this many stalls
		maxHalvings = 10                 // the shortest stall is f.Longest halved this many times
	)
	random := rand.NewPCG(p.hash+uint64(d.seed)*mix+uint64(p.visitsNow),
		uint64(now)*mix+uint64(f.At))

	// The chance of a stall falls with each draw at this point, down to 1 in f.N. With equal
	// chances, frequent code such as heartbeats would get nearly all stalls, and rare code such as
	// elections would get hardly any.
	p.draws++
	odds := min(f.N, initialOdds+p.draws/2)
	if random.Uint64()%uint64(odds) != 0 {
		return 0
	}

	// The length is log-uniform. It is computed in integers, so that the result is the same on
	// every CPU architecture.
	shortest := max(f.Longest>>(1+random.Uint64()%maxHalvings), 1)
	length := shortest + time.Duration(random.Uint64()%uint64(shortest))
	if f.For > 0 {
		length = min(length, f.At+f.For-now)
	}
	return length
}
