package bubble

import "6.824/labrpc/labtest/contract"

// maxListedGoroutines is the number of goroutines that an explanation lists under one heading.
const maxListedGoroutines = 5

// stateGroups holds the goroutines of a bubble, grouped by their effect on virtual time.
type stateGroups struct {
	durablyBlocked []goroutine // waiting for a channel, condition or timer; time can advance
	mutexWaiters   []goroutine // waiting for a mutex, which stops time
	active         []goroutine // running or waiting for the outside world, which stops time
}

// groupByState groups the goroutines of a bubble by their effect on virtual time.
func groupByState(members []goroutine) stateGroups {
	var groups stateGroups
	for _, g := range members {
		switch {
		case g.waitsForMutex():
			groups.mutexWaiters = append(groups.mutexWaiters, g)
		case g.isDurablyBlocked:
			groups.durablyBlocked = append(groups.durablyBlocked, g)
		default:
			groups.active = append(groups.active, g)
		}
	}
	return groups
}

// explainFreeze explains which of a bubble's goroutines keep virtual time from advancing. Usually
// these are a goroutine that waits for a mutex and the goroutine that holds the mutex.
func explainFreeze(members []goroutine) contract.Message {
	var text explanation
	groups := groupByState(members)
	if len(groups.mutexWaiters) == 0 {
		// In this case the caller begins the explanation with a sentence that says that time moves
		// only when every goroutine waits. The text below continues from there.
		text.addf("Some goroutine never does: it spins, " +
			"or waits for something outside of the world.")
		text.addStacks("These hold up time:", groups.active)
		text.addStacks("These wait:", groups.durablyBlocked)
		return contract.Join("", text.parts...)
	}

	waiter := &groups.mutexWaiters[0]
	text.addf("Virtual time has stopped: a goroutine wants a mutex whose holder is " +
		"waiting, too. Don't hold a mutex across a sleep, an RPC, a channel operation or a disk " +
		"write, or use loop.Mutex.\n")
	text.addf("%s wants the mutex in %s.\n", waiter.describeOwner(), waiter.location())

	holders := likelyHolders(waiter, groups.durablyBlocked)
	holdersHeading := "One of these holds it:"
	if len(holders) == 1 {
		holder := holders[0]
		holdersHeading = "The one that holds it:"
		text.addf("%s holds it in %s, and waits in %s.\n",
			holder.describeOwner(), holder.location(), holder.blockingCall())
	} else if outer, ok := findRecursiveLock(waiter); ok {
		text.addf("Does it already hold it, in %s? A Go mutex can't be locked twice.\n",
			outer.location())
	}

	text.addStacks("The goroutine that wants the mutex:", groups.mutexWaiters[:1])
	text.addStacks(holdersHeading, holders)
	text.addStacks("These also want a mutex:", groups.mutexWaiters[1:])
	text.addStacks("These are running:", groups.active)
	return contract.Join("", text.parts...)
}

// An explanation accumulates the parts of a translatable message.
type explanation struct{ parts []contract.Message }

func (e *explanation) addf(format string, args ...any) {
	e.parts = append(e.parts, contract.Say(format, args...))
}

// addStacks adds a heading and the stacks of the first few goroutines, if there are any.
func (e *explanation) addStacks(heading string, goroutines []goroutine) {
	if len(goroutines) == 0 {
		return
	}
	e.addf("\n%s", contract.Term(heading))
	for i, g := range goroutines {
		if i == maxListedGoroutines {
			e.addf("\n\n(and %d more)", len(goroutines)-i)
			break
		}
		e.addf("\n\n%s", g.text)
	}
	e.addf("\n")
}
