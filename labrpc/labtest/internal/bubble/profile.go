package bubble

import (
	"runtime"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
)

// A profile finds the busy loop in a bubble from a series of goroutine dumps. One dump is not
// enough, because it may catch the loop asleep, or in a function that the loop calls.
type profile struct {
	suspects []*suspect      // goroutines that were seen working, in order of first appearance
	knownIDs map[string]bool // IDs of the goroutines in the previous dump
	numDumps int
}

// takeDump dumps the goroutines of b and adds them to the profile.
func (p *profile) takeDump(b *Bubble) {
	dump, _ := b.dumpGoroutines()
	p.addDump(slices.Concat(b.members(dump), b.membersInGC(dump)))
}

// addDump records the stacks of the working (not waiting) goroutines among members, which are the
// bubble's goroutines in one dump. A goroutine also counts as working if it started a new
// goroutine since the previous dump.
func (p *profile) addDump(members []goroutine) {
	const (
		// A dump lists the oldest goroutines first, so this limit omits the newest.
		maxSamplesPerDump = 20
		// In the first dump, all goroutines appear to be new. A parent then counts as working only
		// if it has at least this many children.
		runawayChildren = 1000
	)
	newChildren := map[string]int{} // keyed by the parent's ID
	ids := map[string]bool{}
	for _, g := range members {
		ids[g.id] = true
		if !p.knownIDs[g.id] {
			newChildren[g.parentID()]++
		}
	}
	minChildren := 1
	if p.numDumps == 0 {
		minChildren = runawayChildren
	}

	numSamples := 0
	for _, g := range members {
		if numSamples == maxSamplesPerDump {
			break
		}
		hasSpawned := newChildren[g.id] >= minChildren
		if !hasSpawned && !g.isWorking() {
			continue
		}
		recorded := p.recordSample(g, hasSpawned)
		if recorded {
			numSamples++
		}
	}
	p.knownIDs = ids
	p.numDumps++
}

// recordSample records the stack of g if g is in the code under test, and reports whether it did.
// hasSpawned says whether g started a goroutine since the previous dump.
func (p *profile) recordSample(g goroutine, hasSpawned bool) bool {
	// The strings of g point into the whole dump. Copy them, so that the dump can be freed.
	g, _ = parseGoroutine(strings.Clone(g.text))
	stack := g.userFrames()
	if len(stack) == 0 {
		return false
	}
	slices.Reverse(stack)

	i := slices.IndexFunc(p.suspects, func(s *suspect) bool { return s.latest.id == g.id })
	if i < 0 {
		i = len(p.suspects)
		p.suspects = append(p.suspects, &suspect{latest: g})
	}
	s := p.suspects[i]
	if hasSpawned || s.latest.stack != g.stack {
		s.hasRun = true
	}
	s.latest = g
	s.addSample(stack)
	return true
}

// ensureEnoughDumps takes more dumps if there are too few to tell the loop from a goroutine that
// was working by chance. That can happen on a busy machine.
func (p *profile) ensureEnoughDumps(b *Bubble) {
	const minDumps, maxCPUTime = 20, 200 * time.Millisecond
	start := cpuTime()
	for p.numDumps < minDumps && cpuTime()-start < maxCPUTime {
		yieldFor(time.Millisecond)
		p.takeDump(b)
	}
}

// yieldFor lets other goroutines run for the duration d between two dumps. It yields, because
// sleeping would bias the profile. On one processor, a sleeping caller would resume only when the
// busy goroutine blocks, so no dump would show the busy goroutine at work. A yielding caller
// resumes when the busy goroutine is preempted.
func yieldFor(d time.Duration) {
	for start := time.Now(); time.Since(start) < d; {
		runtime.Gosched()
	}
}

// topSuspect returns the goroutine that most likely runs the busy loop. It ignores goroutines that
// were working in very few dumps, and returns nil if no other goroutine remains.
func (p *profile) topSuspect() *suspect {
	const noisePercent = 2
	var top *suspect
	for _, s := range p.suspects {
		if s.numSamples <= p.numDumps*noisePercent/100 {
			continue
		}
		if top == nil || s.score() > top.score() {
			top = s
		}
	}
	return top
}

// explain names the busy loop, and shows the stack of the goroutine that runs the loop. It also
// lists other loops that were sampled at least as often. The message is empty if the profile shows
// no busy loop.
func (p *profile) explain() contract.Message {
	top := p.topSuspect()
	if top == nil {
		return contract.Message{}
	}
	loop := top.loopFrame()
	text := contract.Say("%s spins in %s.\n", top.latest.describeOwner(), loop.location())

	listed := []string{loop.position}
	for _, other := range p.suspects {
		if other.numSamples < top.numSamples || len(listed) == maxListedGoroutines {
			continue
		}
		if f := other.loopFrame(); !slices.Contains(listed, f.position) {
			listed = append(listed, f.position)
			text = contract.Say("%sJust as often, a goroutine was ready to run in %s.\n", text,
				f.location())
		}
	}
	return contract.Say("%sA loop must wait on a channel or a sync.Cond, or sleep for some "+
		"milliseconds.\n\n%s\n", text, top.latest.text)
}
