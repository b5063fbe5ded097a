package stalls

import (
	"maps"
	"slices"
)

// An opening is a kind of site at which others can get ahead of a goroutine. The higher its
// number, the more bugs show there.
type opening int

const (
	// A goroutine of a server begins, or is about to do something without holding a lock, such as
	// its first Lock or an RPC. It may act on what another goroutine has told it.
	unlocked opening = iota + 1
	// A goroutine that has taken a lock before is about to take one again, or to send. It may act
	// on what is no longer true.
	seam
	// A seam before a Lock, which the goroutine reaches without having waited for anything since
	// its Lock at another site. Without a stall, nothing ever happens in between.
	relock
)

// noteOpening notes the site that a goroutine has come to, if it is an opening. d.mu is held.
func (d *Director) noteOpening(t *task, site *Site) {
	locks := site.Op.What == "Lock" || site.Op.What == "RLock"
	now := d.world.Now()
	var kind opening
	switch {
	case locks && t.locked != nil && t.locked != site && t.lockedAt == now:
		kind = relock
	case !site.After && t.locked != nil && (locks || site.Op.What == "a send"):
		kind = seam
	case t.holds == 0 && t.owner.Process != nil && (!site.After || t.prior == nil):
		kind = unlocked
	}
	if kind != 0 && kind > d.openings[site.Key] {
		d.openings[site.Key] = kind
	}
	o := t.owner
	if !o.visited {
		o.visited, o.born = true, now
	}
	if kind == unlocked && site.After && now == o.born && !slices.Contains(d.bootSites, site.Key) {
		d.bootSites = append(d.bootSites, site.Key)
	}
	if locks {
		t.locked, t.lockedAt = site, now
	}
}

// BootSites returns the sites so far at which a goroutine began while its process was starting.
func (d *Director) BootSites() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Sorted(slices.Values(d.bootSites))
}

// turnsPerSeed is about how often a run calls [Director.NextSite]. The next seed takes the turns
// after those. It is a prime, since suites vary their setup by the seed's remainder.
const turnsPerSeed = 7

// NextSite returns the openings that the run has passed so far, one per call and in turn. Half of
// the turns go to relocks, if there are any. It returns false if it knows no site.
func (d *Director) NextSite() (site string, ok bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	byKind := map[opening][]string{}
	for _, key := range slices.Sorted(maps.Keys(d.openings)) {
		byKind[d.openings[key]] = append(byKind[d.openings[key]], key)
	}
	var shares [][]string
	for _, kind := range []opening{relock, seam, relock, unlocked} {
		if sites := byKind[kind]; len(sites) > 0 {
			shares = append(shares, sites)
		}
	}
	if len(shares) == 0 {
		return "", false
	}
	turn := uint64(d.seed)*turnsPerSeed + d.turns
	n := uint64(len(shares))
	d.turns++
	sites := shares[turn%n]
	return sites[turn/n%uint64(len(sites))], true
}
