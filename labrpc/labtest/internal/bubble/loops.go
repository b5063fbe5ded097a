package bubble

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
)

// A profile finds the loop that keeps a bubble busy, from looks at its goroutines. A single look
// may catch the loop asleep, or in a function that it calls.
type profile struct {
	suspects []*suspect      // in the order in which they were first seen
	known    map[string]bool // the goroutines of the last look
	looks    int
}

// A suspect is a goroutine that has been at work in the code under test.
type suspect struct {
	last    goroutine
	looks   int       // at which it was at work
	samples [][]frame // the latest of those: its calls in the code under test, outermost first
	moved   bool      // unlike a goroutine that waits for its turn behind the loop
}

const (
	maxPerLook  = 20 // goroutines that a look samples; a traceback has the oldest first
	keptSamples = 32
)

// look adds a look at the goroutines of the bubble. One that has started another since the last
// look counts as at work, too.
func (p *profile) look(members []goroutine) {
	const runaway = 1000 // so many goroutines show a loop even at the first look
	started := map[string]int{}
	known := map[string]bool{}
	for _, g := range members {
		known[g.id] = true
		if !p.known[g.id] {
			started[g.parent()]++
		}
	}
	sampled := 0
	for _, g := range members {
		starts := started[g.id] >= runaway || (started[g.id] > 0 && p.looks > 0)
		if sampled < maxPerLook && (g.works() || starts) && p.sample(g, starts) {
			sampled++
		}
	}
	p.known = known
	p.looks = p.looks + 1
}

// complete adds looks if there were too few to tell the loop from a goroutine that was at work by
// chance, as on a busy machine.
func (p *profile) complete(b *Bubble) {
	const enough, mostTime = 20, 200 * time.Millisecond
	for began := cpuTime(); p.looks < enough && cpuTime()-began < mostTime; {
		yieldFor(time.Millisecond)
		p.lookAt(b)
	}
}

// lookAt adds a look at what the goroutines of b are doing now.
func (p *profile) lookAt(b *Bubble) {
	all, _ := goroutines()
	p.look(slices.Concat(b.members(all), b.collecting(all)))
}

// collecting returns the goroutines that have left the bubble to start or assist a garbage
// collection. A loop that allocates is often in this state during a look, which allocates too.
// The result may include goroutines of another run of the seed, so use it only for explanations.
func (b *Bubble) collecting(all []goroutine) (ours []goroutine) {
	for _, g := range all {
		if g.bubble == "" && g.run != "" && g.run == b.Label {
			ours = append(ours, g)
		}
	}
	return ours
}

// works reports whether g computes or prints, or is about to.
func (g *goroutine) works() bool {
	if g.state == "syscall" || g.state == "IO wait" {
		return strings.Contains(g.stack, "os.(*File).Write")
	}
	return !g.blocked()
}

// sample notes where g is, and reports whether that is in the code under test.
func (p *profile) sample(g goroutine, moved bool) bool {
	g, _ = parseGoroutine(strings.Clone(g.text)) // don't keep the whole traceback alive
	calls := slices.DeleteFunc(g.frames(), func(f frame) bool { return f.ours() })
	slices.Reverse(calls)
	if len(calls) == 0 {
		return false
	}
	i := slices.IndexFunc(p.suspects, func(s *suspect) bool { return s.last.id == g.id })
	if i < 0 {
		i = len(p.suspects)
		p.suspects = append(p.suspects, &suspect{last: g})
	}
	s := p.suspects[i]
	s.moved = s.moved || moved || s.last.stack != g.stack
	s.last = g
	s.looks = s.looks + 1
	s.samples = append(s.samples[max(0, len(s.samples)+1-keptSamples):], calls)
	return true
}

// culprit returns the suspect that was at work most often, nil if all were so only rarely.
func (p *profile) culprit() (worst *suspect) {
	for _, s := range p.suspects {
		if s.looks > p.looks/50 && (worst == nil || s.weight() > worst.weight()) {
			worst = s
		}
	}
	return worst
}

// weight rates a suspect. One that stays at the end of a sleep has most likely not had its turn.
func (s *suspect) weight() int {
	switch {
	case s.moved:
		return 3 * s.looks
	case !strings.HasPrefix(s.last.stack, "time.Sleep("):
		return 2 * s.looks
	}
	return s.looks
}

// loop returns the innermost call that most samples share, at its topmost line among them.
func (s *suspect) loop() (loop frame) {
	for depth, left := 0, s.samples; ; depth++ {
		var most [][]frame // of those left, the largest group that is in one function here
		for _, one := range left {
			same := slices.DeleteFunc(slices.Clone(left), func(other []frame) bool {
				return min(len(one), len(other)) <= depth ||
					other[depth].function != one[depth].function ||
					(depth > 0 && other[depth-1].at != one[depth-1].at)
			})
			if len(same) > len(most) {
				most = same
			}
		}
		if depth > 0 && 10*len(most) < 9*len(left) {
			return loop
		}
		left, loop = most, most[0][depth]
		for _, calls := range left {
			if line := calls[depth].line(); loop.line() == 0 || 0 < line && line < loop.line() {
				loop = calls[depth]
			}
		}
	}
}

// explain names the loop and shows a goroutine that runs it, if there is one.
func (p *profile) explain() contract.Message {
	s := p.culprit()
	if s == nil {
		return contract.Message{}
	}
	loop := s.loop()
	text := contract.Say("%s spins in %s.\n", s.last.whose(), loop.place())
	named := []string{loop.at}
	for _, other := range p.suspects {
		if other.looks < s.looks || len(named) == shownGoroutines {
			continue
		}
		if f := other.loop(); !slices.Contains(named, f.at) {
			named = append(named, f.at)
			text = contract.Say("%sJust as often, a goroutine was ready to run in %s.\n", text,
				f.place())
		}
	}
	return contract.Say("%sA loop must wait on a channel or a sync.Cond, or sleep for some "+
		"milliseconds.\n\n%s\n", text, s.last.text)
}

// line returns the line of the call, 0 if it is not known.
func (f *frame) line() int {
	n, _ := strconv.Atoi(f.at[strings.LastIndexByte(f.at, ':')+1:])
	return n
}

// parent returns the id of the goroutine that has started g, "" if that is not known.
func (g *goroutine) parent() string {
	_, creator, _ := strings.Cut(g.stack, "created by ")
	creator, _, _ = strings.Cut(creator, "\n")
	_, id, _ := strings.Cut(creator, " in goroutine ")
	return id
}
