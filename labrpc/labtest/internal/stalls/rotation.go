package stalls

import (
	"maps"
	"slices"
	"time"
)

// A siteRotation collects the sites at which a stall is likely to expose a bug, so that scenarios
// can target each site in turn.
type siteRotation struct {
	classes   map[string]siteClass // the highest class seen for each Site.Key
	bootSites []string             // the result of BootSites, unsorted
	turns     uint64               // the number of sites that NextSite has returned
}

// A siteClass says how a stall at a site can expose a bug. Higher classes expose more bugs.
type siteClass int

const (
	uninteresting siteClass = iota
	// outsideLock means that a server's goroutine starts, or is about to do something while it
	// holds no lock, such as its first Lock or an RPC. Its arguments may be stale after a stall.
	outsideLock
	// betweenSections means that a goroutine which has taken a lock before is about to take one
	// again, or to send on a channel. What it read under the lock may be stale after a stall.
	betweenSections
	// immediateRelock means that a goroutine is about to take a lock, and no time has passed since
	// it called Lock at another site. Without a stall, nothing ever happens between the two.
	immediateRelock
)

// classifySite returns the class of a site that the goroutine t has just reached.
func classifySite(t *task, site *Site, now time.Duration) siteClass {
	if t.lastLockSite != nil {
		if site.isLock() && t.lastLockSite != site && t.lastLockAt == now {
			return immediateRelock
		}
		locksOrSends := site.isLock() || site.Op.What == "a send"
		if locksOrSends && !site.After {
			return betweenSections
		}
	}
	startsSomething := !site.After || t.previousSite == nil
	if startsSomething && t.locksHeld == 0 && t.owner.Process != nil {
		return outsideLock
	}
	return uninteresting
}

func (s *Site) isLock() bool { return s.Op.What == "Lock" || s.Op.What == "RLock" }

// recordVisit adds the site that a goroutine has reached to the rotation, unless its class is
// uninteresting. It also updates the boot sites and the goroutine's latest Lock site.
func (r *siteRotation) recordVisit(t *task, site *Site, now time.Duration) {
	class := classifySite(t, site, now)
	if class != uninteresting && class > r.classes[site.Key] {
		r.classes[site.Key] = class
	}

	owner := t.owner
	if !owner.hasVisitedSite {
		owner.hasVisitedSite = true
		owner.firstVisitAt = now
	}
	startsAtBoot := class == outsideLock && site.After && now == owner.firstVisitAt
	if startsAtBoot && !slices.Contains(r.bootSites, site.Key) {
		r.bootSites = append(r.bootSites, site.Key)
	}

	if site.isLock() {
		t.lastLockSite = site
		t.lastLockAt = now
	}
}

// BootSites returns the keys of the sites at the start of the goroutines that a process launched
// during its start-up.
func (d *Director) BootSites() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Sorted(slices.Values(d.sites.bootSites))
}

// turnsPerSeed is roughly how often a run calls [Director.NextSite], so that each seed continues
// the rotation where the previous seed stopped. It is prime so that the rotation does not
// correlate with setups that suites choose by seed modulo a small number.
const turnsPerSeed = 7

// classOrder is the order in which the classes take turns. Immediate relocks get every other turn.
var classOrder = []siteClass{immediateRelock, betweenSections, immediateRelock, outsideLock}

// NextSite returns the key of the next site in the rotation. ok is false if the run has not
// visited a site of interest yet.
func (d *Director) NextSite() (site string, ok bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	byClass := map[siteClass][]string{}
	for _, key := range slices.Sorted(maps.Keys(d.sites.classes)) {
		class := d.sites.classes[key]
		byClass[class] = append(byClass[class], key)
	}
	var groups [][]string
	for _, class := range classOrder {
		if sites := byClass[class]; len(sites) > 0 {
			groups = append(groups, sites)
		}
	}
	if len(groups) == 0 {
		return "", false
	}

	turn := uint64(d.seed)*turnsPerSeed + d.sites.turns
	d.sites.turns++
	sites := groups[turn%uint64(len(groups))]
	round := turn / uint64(len(groups))
	return sites[round%uint64(len(sites))], true
}
