package stalls

import (
	"maps"
	"slices"
)

// noteSeam notes the site that a goroutine has come to, if others can get ahead of it there. d.mu
// is held.
func (d *Director) noteSeam(t *task, site *Site) {
	locks := site.Op.What == "Lock" || site.Op.What == "RLock"
	switch {
	case !site.After && t.locked && (locks || site.Op.What == "a send"):
		d.seams[site.Key] = true
	case t.holds == 0 && t.owner.Process != nil && (!site.After || t.prior == nil):
		d.openings[site.Key] = true
	}
	t.locked = t.locked || locks
}

// Seams returns the sites so far at which a goroutine that had taken a lock before was about to
// take one again, or to send. There it may act on what is no longer true.
func (d *Director) Seams() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Sorted(maps.Keys(d.seams))
}

// Openings returns the other sites so far at which a goroutine of a server began, or was about to
// do something without holding a lock, such as its first Lock or an RPC. There it may act on what
// another goroutine has told it.
func (d *Director) Openings() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(d.openings)),
		func(key string) bool { return d.seams[key] })
}
