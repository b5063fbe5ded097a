package bubble

import (
	"runtime"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// This file lists and describes the members of a bubble: the goroutines that run in it. An actor
// is a named activity of a scenario, such as a client. Each goroutine of an actor has the actor's
// name as a profiler label.

// Initializer is the name of the actor that initializes packages. Its goroutines may run forever.
const Initializer = "package initialization"

// members returns the goroutines in dump that run in b, except for those of package synctest.
func (b *Bubble) members(dump []goroutine) []goroutine {
	id, _ := b.id.Load().(string)
	var members []goroutine
	for _, g := range dump {
		if g.bubble == "" || g.bubble != id {
			continue
		}
		if !g.hasCallTo("internal/synctest.Run") &&
			!g.hasCallTo("testing/synctest.testingSynctestTest") {
			members = append(members, g)
		}
	}
	return members
}

// membersInGC returns the goroutines of b that are starting or assisting a garbage collection. The
// runtime removes a goroutine from its bubble during that work, so they are recognized by their
// label. Dumps often show an allocating loop in this state, because taking a dump can itself
// trigger a collection. The result may include goroutines of another run with the same label, so
// use it only for explanations.
func (b *Bubble) membersInGC(dump []goroutine) []goroutine {
	var members []goroutine
	for _, g := range dump {
		if g.bubble == "" && b.Label != "" && g.labels[RunLabel] == b.Label {
			members = append(members, g)
		}
	}
	return members
}

// findLeaks returns the outcome of a bubble that has ended while some of its goroutines were still
// blocked.
//
// It ignores any actor that has a sleeping goroutine. Clients written for the course retry until
// they succeed, and sleep between attempts. Virtual time stops at the end of the run, so the last
// of those sleeps never returns.
func (b *Bubble) findLeaks() Outcome {
	dump, isComplete := b.dumpGoroutines()
	members := b.members(dump)
	ignoredActors := map[string]bool{Initializer: true}
	for _, g := range members {
		if g.actor() != "" && g.state == "sleep" {
			ignoredActors[g.actor()] = true
		}
	}

	var stacks strings.Builder
	for _, g := range members {
		if !ignoredActors[g.actor()] {
			stacks.WriteString("\n\n" + g.text)
		}
	}

	switch {
	case stacks.Len() > 0:
		return Outcome{Leaked: stacks.String()}
	case !isComplete:
		return Outcome{Unchecked: contract.Say("Goroutines are still blocked after the run. The "+
			"kit can't check whether they have leaked, since %s dumps more than %d MB of stacks.",
			runtime.Version(), maxDumpBytes/megabyte)}
	case len(members) == 0: // Package synctest has seen at least one.
		return Outcome{Unchecked: contract.Say("Goroutines are still blocked after the run. %s",
			describeUnreadableDumps())}
	}
	return Outcome{}
}

// DescribeActors describes the current position of each actor in the code under test, one per
// line.
func (b *Bubble) DescribeActors() contract.Message {
	return b.describeMembers("\n%s is in %s", func(g goroutine) bool { return g.actor() != "" })
}

// DescribeStarting describes the position of each process that is still starting, one per line.
// startFunc is the name of the function that starts a process. A process is still starting if a
// goroutine has that function on its stack.
func (b *Bubble) DescribeStarting(startFunc string) contract.Message {
	return b.describeMembers("\n%s is still starting, in %s",
		func(g goroutine) bool { return g.hasCallTo(startFunc) })
}

// describeMembers describes each member that satisfies include and is executing the code under
// test. format must have two verbs: one for the member's owner, such as its actor, and one for its
// source position. It returns the results sorted and without duplicates.
func (b *Bubble) describeMembers(format string, include func(goroutine) bool) contract.Message {
	dump, _ := b.dumpGoroutines()
	if b.hasUnreadableDumps.Load() {
		return contract.Say("\n%s", describeUnreadableDumps())
	}
	var lines []contract.Message
	for _, g := range b.members(dump) {
		if f, ok := g.innermostUserFrame(); ok && include(g) {
			lines = append(lines, contract.Say(format, g.describeOwner(), f.location()))
		}
	}
	slices.SortFunc(lines,
		func(a, b contract.Message) int { return strings.Compare(a.String(), b.String()) })
	lines = slices.CompactFunc(lines,
		func(a, b contract.Message) bool { return a.String() == b.String() })
	return contract.Join("", lines...)
}
