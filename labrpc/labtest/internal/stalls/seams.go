package stalls

import (
	"maps"
	"slices"
)

// noteSeam notes whether the site that a goroutine has come to is a seam. d.mu is held.
func (d *Director) noteSeam(t *task, site *Site) {
	locks := site.Op.What == "Lock" || site.Op.What == "RLock"
	if !site.After && t.locked && (locks || site.Op.What == "a send") {
		d.seams[site.Key] = true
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
