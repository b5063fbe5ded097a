package bubble

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// explainFreeze says which goroutines of a bubble stop the clock: the one that wants a mutex, and
// the one that holds it.
func explainFreeze(members []goroutine) contract.Message {
	var busy, wanting, resting []goroutine
	for _, g := range members {
		switch {
		case g.wantsLock():
			wanting = append(wanting, g)
		case g.rests:
			resting = append(resting, g)
		default:
			busy = append(busy, g)
		}
	}
	var parts []contract.Message
	say := func(format string, args ...any) {
		parts = append(parts, contract.Say(format, args...))
	}
	show := func(heading string, gs []goroutine) {
		if len(gs) == 0 {
			return
		}
		say("\n%s", contract.Term(heading))
		for i, g := range gs {
			if i == shownGoroutines {
				say("\n\n(and %d more)", len(gs)-i)
				break
			}
			say("\n\n%s", g.text)
		}
		say("\n")
	}
	if len(wanting) == 0 {
		say("Some goroutine never does: it spins, " +
			"or waits for something outside of the world.")
		show("These hold up time:", busy)
		show("These wait:", resting)
		return contract.Join("", parts...)
	}
	waiter := wanting[0]
	holders := holdersOf(&waiter, resting)
	say("Virtual time has stopped: a goroutine wants a mutex whose holder is " +
		"waiting, too. Don't hold a mutex across a sleep, an RPC, a channel operation or a disk " +
		"write, or use loop.Mutex.\n")
	say("%s wants the mutex in %s.\n", waiter.whose(), waiter.place())
	if outer, ok := waiter.mayHoldItself(); ok && len(holders) != 1 {
		say("Does it already hold it, in %s? A Go mutex can't be locked twice.\n",
			outer)
	}
	if len(holders) == 1 {
		holder := holders[0]
		say("%s holds it in %s, and waits in %s.\n",
			holder.whose(), holder.place(), holder.waitsIn())
		show("The goroutine that wants the mutex:", wanting[:1])
		show("The one that holds it:", holders)
	} else {
		show("The goroutine that wants the mutex:", wanting[:1])
		show("One of these holds it:", holders)
	}
	show("These also want a mutex:", wanting[1:])
	show("These are running:", busy)
	return contract.Join("", parts...)
}

// shownGoroutines is how many goroutines an explanation shows under each heading.
const shownGoroutines = 5

// holdersOf returns the blocked goroutines that most likely hold the mutex that waiter wants,
// which the runtime does not tell. Best are those in a method of the same value, then those in the
// same function or one of its closures, then those in a method of the same type. Otherwise it may
// be any.
func holdersOf(waiter *goroutine, resting []goroutine) []goroutine {
	wants, ok := waiter.caller()
	if !ok {
		return resting
	}
	var best []goroutine
	most := 0
	for _, g := range resting {
		score := 0
		for _, f := range g.frames() {
			if !f.ours() {
				score = max(score, wants.kinship(f))
			}
		}
		if score > most {
			best, most = nil, score
		}
		if score == most && most > 0 {
			best = append(best, g)
		}
	}
	if most == 0 {
		return resting
	}
	return best
}

// mayHoldItself returns an outer call of g that may have locked the mutex that g wants.
func (g *goroutine) mayHoldItself() (place string, ok bool) {
	frames := slices.DeleteFunc(g.frames(), func(f frame) bool { return f.ours() })
	for _, f := range frames[min(1, len(frames)):] {
		if frames[0].kinship(f) > 0 {
			return f.place(), true
		}
	}
	return "", false
}

// kinship rates how likely two calls use the same mutex.
func (f *frame) kinship(other frame) int {
	method := func(function string) string { // "p.(*T)" of "p.(*T).M.func1"
		if i := strings.Index(function, ")."); i >= 0 {
			return function[:i]
		}
		return ""
	}
	outer := func(function string) string { // "p.F" of "p.F.func1.2"
		name, _, _ := strings.Cut(function, ".func")
		return name
	}
	switch {
	case len(f.args) > 0 && slices.Contains(other.args, f.args[0]):
		return 3
	case outer(f.function) == outer(other.function):
		return 2
	case method(f.function) != "" && method(f.function) == method(other.function):
		return 1
	}
	return 0
}
