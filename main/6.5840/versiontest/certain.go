package versiontest

import (
	"slices"

	"6.5840/kvsrv1/rpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

var (
	answersComeFromStore = checks.Add(sim.Check{
		Name: "answers come from the store",
		Kind: contract.Safety,
	})
	clientSeesEarlierWrites = checks.Add(sim.Check{
		Name: "a client sees what was written before",
		Kind: contract.Safety,
	})
	errMaybeOnlyIfUnknown = checks.Add(sim.Check{
		Name: "ErrMaybe is for what a clerk can't know",
		Kind: contract.Safety,
	})
	failedPutHasNoEffect = checks.Add(sim.Check{
		Name: "a put that returned an error was not executed",
		Kind: contract.Safety,
	})
	versionHasOneValue = checks.Add(sim.Check{
		Name: "a version has one value",
		Kind: contract.Safety,
	})
)

// certain holds what clients know for certain about a key. It catches most mistakes as soon as a
// client sees them. [Model] catches all of them, but only after the run.
type certain struct {
	floor
	values  map[rpc.Tversion]string   // by version, as they were read or written
	refused map[rpc.Tversion][]string // by the version that they would have
	begun   map[rpc.Tversion]int      // puts, likewise

	acknowledged rpc.Tversion // how many puts returned OK
}

// A floor is what a get must see at least.
type floor struct {
	latest rpc.Tversion // the highest version that exists
	// The version that [Model] expects after a clerk has turned ErrWrongGroup into ErrMaybe.
	due rpc.Tversion
}

// check returns the rule that an answer breaks and in what way, nil if it breaks none. began is
// from when the operation began, and by is what the network saw of it.
func (c *certain) check(o Op, a Answer, began floor, by seen) (
	rule *sim.Check, how contract.Message) {
	latest := began.latest
	if c.values == nil {
		c.values = map[rpc.Tversion]string{}
		c.refused = map[rpc.Tversion][]string{}
	}
	switch {
	case by.sent == 0 && !by.unknown:
		return &answersComeFromStore, contract.Say("the clerk has sent no request")
	case o.Put:
		return c.checkPut(o, a, latest, by)
	case a.Version >= latest && a.Version < began.due:
		return &CheckErrorsMatchCourse,
			contract.Say("a put at version %d has returned ErrMaybe after a group "+
				"had answered ErrWrongGroup. In the course's tests, ErrMaybe means that a put was "+
				"executed or met another version, so the clerk must ask the next group",
				began.due-1)
	case a.Err == rpc.OK:
		if a.Version < latest {
			return &clientSeesEarlierWrites, contract.Say("the key had version %d before", latest)
		}
		return c.has(a.Version, a.Value)
	case a.Err != rpc.ErrNoKey:
		return &CheckErrorsMatchCourse, contract.Say("a get returns OK or ErrNoKey")
	case latest > 0:
		return &clientSeesEarlierWrites, contract.Say("the key had version %d before", latest)
	}
	return nil, how
}

func (c *certain) checkPut(o Op, a Answer, latest rpc.Tversion, by seen) (
	rule *sim.Check, how contract.Message) {
	next := o.Version + 1
	switch {
	case a.Err == rpc.OK && c.latest > 0 && o.Version > c.latest &&
		c.begun[o.Version] == len(c.refused[o.Version]):
		return &CheckErrorsMatchCourse, contract.Say("no put has given the key that version")
	case a.Err == rpc.OK:
		c.acknowledged++
		return c.has(next, o.Value)
	case a.Err == rpc.ErrMaybe && by.sent < 2 && !by.unknown:
		return &errMaybeOnlyIfUnknown,
			contract.Say("the clerk has sent one request, and the answer to that is certain")
	case a.Err == rpc.ErrMaybe && by.last == rpc.OK:
		return &errMaybeOnlyIfUnknown, contract.Say("the last answer was OK")
	case a.Err == rpc.ErrMaybe:
		if by.last == rpc.ErrWrongGroup && latest >= o.Version {
			c.due = max(c.due, next)
		}
		return nil, how
	case a.Err == rpc.ErrNoKey && latest > 0:
		return &clientSeesEarlierWrites, contract.Say("the key had version %d before", latest)
	case a.Err == rpc.ErrNoKey && o.Version == 0:
		return &CheckErrorsMatchCourse, contract.Say("a put at version 0 creates the key")
	case a.Err != rpc.ErrVersion && a.Err != rpc.ErrNoKey:
		return &CheckErrorsMatchCourse,
			contract.Say("a put returns OK, ErrVersion, ErrNoKey or ErrMaybe")
	}
	if value, known := c.values[next]; known && value == o.Value {
		return &failedPutHasNoEffect, contract.Say("a client has read that value")
	}
	c.refused[next] = append(c.refused[next], o.Value)
	return nil, how
}

// has notes that a version exists and has this value.
func (c *certain) has(version rpc.Tversion, value string) (rule *sim.Check, how contract.Message) {
	if old, known := c.values[version]; known && old != value {
		return &versionHasOneValue, contract.Say("version %d was %.99q", version, old)
	}
	if slices.Contains(c.refused[version], value) {
		return &failedPutHasNoEffect, contract.Say("the put of this value has returned an error")
	}
	c.values[version] = value
	c.latest = max(c.latest, version)
	return nil, how
}
