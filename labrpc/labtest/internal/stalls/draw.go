package stalls

import (
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"time"

	"6.824/labrpc/labtest/fault"
)

// A point is a site on one node.
type point struct {
	pointName
	hash    uint64
	planned []fault.Fault // single stalls that have not happened yet

	instant time.Duration // of the latest visit
	nth     int           // visits at that instant
	visits  int           // while stalls were drawn
}

type pointName struct{ node, site string }

// point returns a point. d.mu is held.
func (d *Director) point(node, site string) *point {
	name := pointName{node, site}
	p := d.points[name]
	if p == nil {
		h := fnv.New64a()
		h.Write([]byte(node + " " + site))
		p = &point{pointName: name, hash: h.Sum64()}
		d.points[name] = p
	}
	return p
}

// Add adds a valid fault of the kind [fault.Stall] or [fault.Stalls]. These need no event to begin
// or end, so a run with the stalls that another one drew has the same history.
func (d *Director) Add(f fault.Fault) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if f.Kind == fault.Stalls {
		d.windows = append(d.windows, f)
		return
	}
	for _, node := range f.Nodes {
		p := d.point(node, f.Site)
		p.planned = append(p.planned, f)
	}
}

// draw returns how long a visit stalls, 0 if it does not. d.mu is held.
func (d *Director) draw(p *point, now time.Duration) time.Duration {
	if p.instant != now {
		p.instant, p.nth = now, 0
	}
	p.nth++
	for i := range p.planned {
		if f := &p.planned[i]; covers(f, now) && (now > f.At || p.nth >= f.N) {
			rest := f.At + f.For - now
			p.planned = slices.Delete(p.planned, i, i+1)
			return rest
		}
	}
	for i := range d.windows {
		f := &d.windows[i]
		if covers(f, now) && (len(f.Nodes) == 0 || fault.Among(f.Nodes, p.node)) &&
			(f.Site == "" || fault.Matches(f.Site, p.site)) {
			if length := d.drawIn(f, p, now); length > 0 {
				return length
			}
		}
	}
	return 0
}

func covers(f *fault.Fault, now time.Duration) bool {
	return now >= f.At && (f.For == 0 || now < f.At+f.For)
}

// octaves is how many powers of two the shortest stall of a fault is below its longest.
const octaves = 10

// drawIn draws a visit's stall within a fault of the kind [fault.Stalls].
func (d *Director) drawIn(f *fault.Fault, p *point, now time.Duration) time.Duration {
	const spread = 0x9e3779b97f4a7c15 // 2⁶⁴ divided by the golden ratio
	r := rand.NewPCG(p.hash+uint64(d.seed)*spread+uint64(p.nth), uint64(now)*spread+uint64(f.At))
	// Heartbeats would get nearly all stalls if the odds were equal, and elections hardly any.
	p.visits++
	if r.Uint64()%uint64(min(f.N, 4+p.visits/2)) != 0 {
		return 0
	}
	// Log-uniform, in integers, so that all processors agree.
	least := max(f.Longest>>(1+r.Uint64()%octaves), 1)
	length := least + time.Duration(r.Uint64()%uint64(least))
	if f.For > 0 {
		length = min(length, f.At+f.For-now)
	}
	return length
}
