package machinecheck

import (
	"slices"
	"strings"
	"time"
)

// A rule tries one thing that replication relies on, and fails the experiment if that does not
// hold.
type rule struct {
	try   func(*experiment, trial)
	pause time.Duration // for a rule that lets time pass
	// atEachWrite says that a mistake may show only for a moment, such as between the release of a
	// lock and its next use. The rule then also gets the trials of [trial.closeUps].
	atEachWrite bool
}

// ruleOfChance is the index of the one rule whose outcome may vary from try to try.
const ruleOfChance = 1

// ruleOfCapture is the index of the rule that [Subject.SearchCapture] tries.
const ruleOfCapture = 13

// rules has all rules. Each relies on those before it, so the first that a machine breaks names
// the method at fault. The table calls no function, so that the linker can leave it out of the
// playground.
var rules = [...]rule{
	{try: resultsCanBeSent},
	ruleOfChance: {try: sameCallsSameAnswers},
	{try: operationsArriveWhole},
	{try: readChangesNothing},
	{try: readIgnoresClock, pause: day},
	{try: applyIgnoresClock, pause: day},
	{try: constructorIgnoresClock, pause: day},
	{try: resultsStay},
	{try: captureChangesNothing},
	{try: snapshotIsWhole, atEachWrite: true},
	{try: secondSnapshotIsWhole},
	{try: snapshotIgnoresClock, pause: day},
	{try: restoreReplaces, atEachWrite: true},
	ruleOfCapture: {try: applySparesCapture},
	{try: restoreSparesCapture},
	{try: invariantsHold},
	{try: readIgnoresClock, pause: year},
	{try: applyIgnoresClock, pause: year},
}

// firstRuleOfYears is the index of the first rule that lets years pass. These come last, since a
// machine that counts ticks from a fixed date is slow with operations that are drawn afterwards.
const firstRuleOfYears = len(rules) - 2

func resultsCanBeSent(e *experiment, t trial) {
	a := e.newMachine("a", nil)
	for _, op := range t.ops(early, late, probe) {
		a.answer(op, newValue)
	}
}

func sameCallsSameAnswers(e *experiment, t trial) {
	a := e.newMachine("a", nil)
	b := e.newMachine("b", nil)
	op, differ := e.differ(a, b, t.ops(early, late, probe))
	if !differ {
		return
	}
	// If each machine always gives its own answer to a read, Apply has left different states.
	method := "Apply"
	if op.Read && answersVary(a.instance, op) {
		method = "Read"
	}
	e.fail(Deterministic, "%s depends on more than the state and the operation: two machines "+
		"answer the same calls differently. Look for a range over a map, a random number, or a "+
		"variable that machines share.", method)
}

// answersVary reports whether a machine gives different answers to one read.
func answersVary(in *Instance, read Operation) bool {
	first, _ := in.Do(read)
	for range 200 {
		if again, _ := in.Do(read); !again.Equal(first.Value) {
			return true
		}
	}
	return false
}

// operationsArriveWhole finds a machine that tells an operation from its decoded copy. In all other
// rules, machines get only such copies, as replicas do.
func operationsArriveWhole(e *experiment, t trial) {
	ops := t.ops(early, late, probe)
	var changed []string
	for _, op := range ops {
		if field := op.changedField(); field != "" && !slices.Contains(changed, field) {
			changed = append(changed, field)
		}
	}
	if changed == nil {
		return
	}
	drawn := e.newMachine("drawn", nil)
	drawn.instance.asDrawn = true
	if _, differ := e.differ(drawn, e.newMachine("decoded", nil), ops); differ {
		e.fail(Encodable, "Encoding changes %s, and the machine answers differently for that. An "+
			"empty slice and a pointer to a zero value arrive as nil, so say in another field "+
			"whether a value is set.", strings.Join(changed, ", "))
	}
}

func readChangesNothing(e *experiment, t trial) {
	a := e.newMachine("a", t.ops(early, late))
	b := e.newMachine("b", t.writes(early, late))
	if _, differ := e.differ(a, b, t.ops(probe)); differ {
		e.fail(OnlyApplyWrites, "Read changes the state: a machine that has served reads answers "+
			"differently from one that has not. Only one replica executes a read.")
	}
}

// readIgnoresClock also finds a state that changes by itself, and tells the two apart by snapshots.
func readIgnoresClock(e *experiment, t trial) {
	a := e.newMachine("a", t.writes(early, late))
	reads := t.reads(probe)
	before := a.doAll(reads)
	unlisted := &experiment{subject: e.subject} // its calls stay out of the report
	old := unlisted.newMachine("twin", t.writes(early, late)).snapshot()
	e.sleep(e.pause)
	if a.repeats(reads, before) {
		return
	}
	answersAsBefore := func(snapshot []byte) bool {
		b := unlisted.newMachine("b", nil)
		b.restore(snapshot)
		return b.repeats(reads, before)
	}
	now := machine{unlisted, a.name, a.instance}.snapshot()
	if answersAsBefore(old) && !answersAsBefore(now) {
		e.fail(OnlyApplyWrites, "A timer or a goroutine changes the state between calls: "+
			"after a pause, both reads and snapshots differ. Apply and the constructor must "+
			"start none. Let an operation that carries the time remove what has expired.")
	} else {
		e.failByClock("Read")
	}
}

// applyIgnoresClock pauses a machine between two operations, which changes both the time at which
// it gets the later ones and the time between them.
func applyIgnoresClock(e *experiment, t trial) {
	a := e.newMachine("a", t.writes(early))
	rest := t.ops(late, probe)
	withoutPause := a.doAll(rest)
	b := e.newMachine("b", t.writes(early))
	e.sleep(e.pause)
	if !b.repeats(rest, withoutPause) {
		e.failByClock("Apply")
	}
}

func (e *experiment) failByClock(method string) {
	e.fail(Deterministic, "%s depends on the clock: the same calls get other answers after a "+
		"pause. Each replica has its own time, so put the time into the operation.", method)
}

func constructorIgnoresClock(e *experiment, t trial) {
	a := e.newMachine("a", nil)
	e.sleep(e.pause)
	b := e.newMachine("b", nil)
	if _, differ := e.differ(a, b, t.ops(early, late, probe)); differ {
		e.fail(Deterministic, "Apply or Read uses what the constructor has taken from the "+
			"clock, such as a first ID or a random seed. Each replica starts at its own time.")
	}
}

// resultsStay holds on to results, as sessions do, and replies that are still to be encoded.
func resultsStay(e *experiment, t trial) {
	ops := t.ops(early, late, probe)
	answers := e.newMachine("a", nil).doAll(ops)
	for i, answer := range answers {
		now, err := encodeValue(e.subject.results, answer.original)
		if err != nil || !now.Equal(answer.Value) {
			e.fail(StableResult, "%s returns a result that shares memory with the state: later "+
				"calls have changed it from %s to %s. Return a copy.", ops[i].method(),
				answer.String(), describe(answer.original))
			return
		}
	}
}

func captureChangesNothing(e *experiment, t trial) {
	a := e.newMachine("a", t.writes(early, late))
	a.snapshot()
	b := e.newMachine("b", t.writes(early, late))
	if _, differ := e.differ(a, b, t.ops(probe)); differ {
		e.fail(OnlyApplyWrites, "%s changes the state: a machine that has made a snapshot "+
			"answers differently from one that has not.", a.instance.captureMethod())
	}
}

func snapshotIsWhole(e *experiment, t trial) {
	a := e.newMachine("a", t.writes(early, late))
	b := e.newMachine("b", nil)
	b.restore(a.snapshot())
	if _, differ := e.differ(a, b, t.ops(probe)); differ {
		e.fail(WholeSnapshot, "%s leaves out a part of the state, or Restore does not read it: a "+
			"new machine with the snapshot answers differently. Look for a field that is missing "+
			"or not exported.", a.instance.captureMethod())
	}
}

// secondSnapshotIsWhole finds what one snapshot leaves behind for the next, such as an encoder.
func secondSnapshotIsWhole(e *experiment, t trial) {
	a := e.newMachine("a", t.writes(early))
	a.snapshot()
	if e.mistake != nil {
		return // no earlier snapshot is to blame
	}
	a.execute(t.writes(late))
	b := e.newMachine("b", nil)
	b.restore(a.snapshot())
	if _, differ := e.differ(a, b, t.ops(probe)); differ {
		e.fail(WholeSnapshot, "A new machine with the snapshot answers differently.")
	}
	if e.mistake != nil {
		e.mistake = newMistake(e.mistake.Check, "%s works only once: something goes wrong after "+
			"a first snapshot. Look for an encoder, a buffer or a cache that it keeps.\n%s",
			a.instance.captureMethod(), e.mistake.What)
	}
}

func snapshotIgnoresClock(e *experiment, t trial) {
	a := e.newMachine("a", t.writes(early, late))
	b := e.newMachine("b", t.writes(early, late))
	e.sleep(e.pause)
	c := e.newMachine("c", nil)
	c.restore(a.snapshot())
	if _, differ := e.differ(b, c, t.ops(probe)); differ {
		e.fail(Deterministic, "%s or Restore depends on the clock: after a pause, a snapshot "+
			"has another state. Only Apply may remove what has expired.",
			a.instance.captureMethod())
	}
}

// restoreReplaces sends a snapshot to a machine that is behind. Its reads may have filled a cache.
func restoreReplaces(e *experiment, t trial) {
	a := e.newMachine("a", t.writes(early, late))
	b := e.newMachine("b", t.ops(early))
	b.restore(a.snapshot())
	if _, differ := e.differ(a, b, t.ops(probe)); differ {
		e.fail(RestoreReplaces, "Restore keeps a part of the old state: a machine that was "+
			"behind answers differently after a snapshot. Begin with an empty state, since JSON "+
			"and gob merge into the maps and fields that are there.")
	}
}

func applySparesCapture(e *experiment, t trial) {
	a := e.newMachine("a", t.writes(early))
	encode := a.capture()
	a.execute(t.ops(late))
	failIfCaptureChanged(e, t, encode(), "Apply")
}

func restoreSparesCapture(e *experiment, t trial) {
	a := e.newMachine("a", t.writes(early))
	encode := a.capture()
	a.restore(e.newMachine("leader", t.writes(early, late)).snapshot())
	failIfCaptureChanged(e, t, encode(), "Restore")
}

// failIfCaptureChanged fails unless a snapshot has the state after the early operations. It was
// captured then, but was encoded after a call of method.
func failIfCaptureChanged(e *experiment, t trial, snapshot []byte, method string) {
	b := e.newMachine("b", nil)
	b.restore(snapshot)
	c := e.newMachine("c", t.writes(early))
	if _, differ := e.differ(b, c, t.ops(probe)); differ {
		e.fail(StableCapture, "%s shares memory with the state: %s has changed what was "+
			"captured, before it was encoded. Copy maps, slices and what pointers point to, at "+
			"any depth.", b.instance.captureMethod(), method)
	}
}
