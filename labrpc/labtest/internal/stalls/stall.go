package stalls

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"6.824/labrpc/labtest/fault"
)

// A Stall is a span of virtual time during which one goroutine is descheduled at a [Site].
type Stall struct {
	Node    string
	Site    *Site
	At, For time.Duration // the start time and the duration

	// visit tells apart the visits of Site that happen at the same time At. It is 1 if the first
	// of them stalled, 2 if the second did, and so on.
	visit         int
	owner         *Owner
	from, to      Place         // the operations between which the goroutine stalled
	blockedOthers bool          // whether another goroutine waited for a lock held by this one
	done          chan struct{} // closed when the stall ends
	activity      nodeActivity  // what the rest of the node did during the stall
}

func (s *Stall) end() time.Duration { return s.At + s.For }

// Visit records that the calling goroutine has reached a site, and blocks if it stalls there.
func (o *Owner) Visit(site *Site) {
	d := o.Director
	s := d.visit(o, site)
	if s == nil {
		return
	}
	d.world.Stalled(s)
	d.scheduleEnd(s, s.end())
	select {
	case <-s.done:
	case <-d.world.Done():
	}
}

// visit records that the calling goroutine, whose owner is o, has reached a site, and decides
// whether the goroutine stalls there. It returns the new stall, or nil.
func (d *Director) visit(o *Owner, site *Site) *Stall {
	select {
	case <-d.world.Done():
		return nil
	default:
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	t := d.currentTask(o)
	t.moveTo(site)
	if !d.stallsEnabled || !o.Alive() {
		return nil
	}

	now := d.world.Now()
	t.lastSiteAt = now
	d.sites.recordVisit(t, site, now)
	t.updateOrderAt(site)
	for _, s := range d.activeStalls {
		if s.owner == o {
			s.activity.recordVisit(site)
		}
	}

	point := d.pointAt(o.Name, site.Key)
	length := min(d.drawStallLength(point, now), d.stallDeadline-now)
	if length <= 0 {
		return nil
	}
	// The site lies between its synchronizing operation, site.Op, and a neighboring statement,
	// site.Other. The stall is bounded by these two lines until a second operation is known.
	s := &Stall{Node: o.Name, Site: site, At: now, For: length, visit: point.visitsNow, owner: o,
		from: site.Other, to: site.Op, done: make(chan struct{})}
	followsOp := site.After
	if followsOp {
		s.from, s.to = site.Op, site.Other
		t.unresolvedStall = s // the goroutine's next site may reveal the next operation
	} else if t.previousSite != nil {
		s.from = t.previousSite.Op
	}
	t.stall = s
	d.stalls = append(d.stalls, s)
	d.activeStalls = append(d.activeStalls, s)
	return s
}

// scheduleEnd schedules an event that ends a stall, unless the stall is over by then.
func (d *Director) scheduleEnd(s *Stall, at time.Duration) {
	d.world.At(at, fmt.Sprint("stall ", s.Node, s.Site.Key, int64(s.At), s.visit), func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		if i := slices.Index(d.activeStalls, s); i >= 0 {
			d.activeStalls = slices.Delete(d.activeStalls, i, i+1)
			close(s.done)
		}
	})
}

// SetStallDeadline sets the time by which all future stalls must end. It overrides the lengths
// that the faults ask for.
func (d *Director) SetStallDeadline(until time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.stallDeadline = until
}

// Heal ends the stalls in progress, and cancels the [fault.Stalls] faults that have begun.
func (d *Director) Heal() {
	d.mu.Lock()
	defer d.mu.Unlock()
	now := d.world.Now()
	d.randomFaults = slices.DeleteFunc(d.randomFaults,
		func(f fault.Fault) bool { return f.At <= now })
	for _, s := range d.activeStalls {
		d.scheduleEnd(s, now)
	}
}

// NextEnd returns the earliest time at which a stall in progress ends. ok is false if no stall is
// in progress.
func (d *Director) NextEnd() (at time.Duration, ok bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.activeStalls) == 0 {
		return 0, false
	}
	return slices.MinFunc(d.activeStalls, compareEnds).end(), true
}

func compareEnds(a, b *Stall) int { return cmp.Compare(a.end(), b.end()) }

// Faults returns a schedule that reproduces exactly the stalls so far.
func (d *Director) Faults() fault.Schedule {
	d.mu.Lock()
	defer d.mu.Unlock()
	var schedule fault.Schedule
	for _, s := range d.stalls {
		schedule = append(schedule, s.asFault())
	}
	return schedule
}

// Gaps returns a stall fault for each span of time in which one goroutine was delayed while others
// could run. There are two kinds of such spans. The first is a stall that blocked no other
// goroutine. The second is a wait for a lock, unless that Lock call was the goroutine's first
// synchronizing operation.
func (d *Director) Gaps() fault.Schedule {
	d.mu.Lock()
	defer d.mu.Unlock()
	var schedule fault.Schedule
	for _, s := range slices.Concat(d.stalls, d.pastLockWaits) {
		if !s.blockedOthers {
			schedule = append(schedule, s.asFault())
		}
	}
	return schedule
}

// asFault returns the fault that causes exactly this stall.
func (s *Stall) asFault() fault.Fault {
	f := fault.Fault{At: s.At, For: s.For, Kind: fault.Stall, Nodes: []string{s.Node},
		Site: s.Site.Key}
	if s.visit > 1 {
		f.N = s.visit
	}
	return f
}
