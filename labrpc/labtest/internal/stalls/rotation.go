package stalls

import (
	"maps"
	"slices"
	"time"
)

// A siteRotation collects the sites at which a stall is likely to expose a bug, so that scenarios
// can target each site in turn.
//
// A site is a point in the source just before or after a synchronizing operation (Site.After tells
// which). A stall deschedules a goroutine at a site.
type siteRotation struct {
	classes   map[string]siteClass // the highest class seen for each Site.Key
	bootSites []string             // the first sites of goroutines launched at start-up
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
	// it called Lock at another site. Without a stall, nothing ever happens between the two
	// critical sections.
	immediateRelock
)

// classifySite returns the class of a site that the goroutine t has just reached.
func classifySite(t *task, site *Site, now time.Duration) siteClass {
	if t.lastLockSite != nil {
		if site.isLock() && t.lastLockSite != site && t.lastLockAt == now {
			return immediateRelock
		}
		precedesLock := site.isLock() && !site.After
		if precedesLock || site.precedesSend() {
			return betweenSections
		}
	}
	beginsOpOrGoroutine := !site.After || t.previousSite == nil
	isServer := t.owner.Process != nil
	if beginsOpOrGoroutine && t.locksHeld == 0 && isServer {
		return outsideLock
	}
	return uninteresting
}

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
	// A site that follows its operation has the class outsideLock only if it is the goroutine's
	// first site.
	startsAtBoot := class == outsideLock && site.After && now == owner.firstVisitAt
	if startsAtBoot && !slices.Contains(r.bootSites, site.Key) {
		r.bootSites = append(r.bootSites, site.Key)
	}

	if site.isLock() {
		t.lastLockSite = site
		t.lastLockAt = now
	}
}

// BootSites returns the sorted keys of the boot sites. A boot site is the first site of a
// goroutine that was launched while its process was starting.
func (d *Director) BootSites() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Sorted(slices.Values(d.sites.bootSites))
}

// turnsPerSeed is roughly how often a run calls [Director.NextSite], so that each seed continues
// the rotation where the previous seed stopped. Test suites often choose their setup from the seed
// modulo a small number. The constant is prime so that the choice of site does not correlate with
// the setup.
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
