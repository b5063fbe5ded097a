package bubble

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/traceback"
)

// A Line is a place in the code under test.
type Line struct {
	Path   string
	Number int
	Func   string // without its package and receiver; for a closure, the function around it
}

// A Culprit is a goroutine that stops the clock.
type Culprit struct {
	Line
	Node string // the machine or the actor, "" if that is not known
	Role Role
}

// A Role is how a goroutine stops the clock.
type Role int

// The roles of culprits.
const (
	Spins Role = iota
	Wants      // a mutex
	Holds      // that mutex, while it waits
)

func (f *frame) toLine() Line {
	return Line{Path: f.at[:max(0, strings.LastIndexByte(f.at, ':'))], Number: f.line(),
		Func: traceback.Frame{Function: f.function}.Name()}
}

// PanicLines returns the calls of the code under test in a traceback that was taken after a panic,
// innermost first.
func PanicLines(stack string) (lines []Line) {
	_, frames := sincePanic(stack)
	for _, f := range frames {
		lines = append(lines, f.toLine())
	}
	return lines
}

// culprit returns g as a culprit at one of its calls.
func (g *goroutine) culprit(at frame, role Role) Culprit {
	node := g.actor
	if i := strings.LastIndexByte(g.process, '.'); node == "" && i >= 0 {
		node = g.process[:i] // without the incarnation
	}
	return Culprit{at.toLine(), node, role}
}

// culprits returns the loop that keeps the bubble busy, if there is one.
func (p *profile) culprits() []Culprit {
	if s := p.culprit(); s != nil {
		return []Culprit{s.last.culprit(s.loop(), Spins)}
	}
	return nil
}

// lockCulprits returns the goroutines that [explainFreeze] names: the holder of a mutex if that is
// clear, and one that wants it.
func lockCulprits(members []goroutine) (all []Culprit) {
	i := slices.IndexFunc(members, func(g goroutine) bool { return g.wantsLock() })
	if i < 0 {
		return nil
	}
	add := func(g goroutine, role Role) {
		if at, ok := g.caller(); ok {
			all = append(all, g.culprit(at, role))
		}
	}
	resting := slices.DeleteFunc(slices.Clone(members),
		func(g goroutine) bool { return g.wantsLock() || !g.rests })
	if holders := holdersOf(&members[i], resting); len(holders) == 1 {
		add(holders[0], Holds)
	}
	add(members[i], Wants)
	return all
}
