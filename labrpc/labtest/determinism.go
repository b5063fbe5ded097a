package labtest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"time"

	"github.com/google/go-cmp/cmp"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// One in every determinismCheckInterval seeds is run twice, to check that it is deterministic.
const determinismCheckInterval = 10

// needsDeterminismCheck reports whether a seed of sc must run twice. seedIndex is the seed's
// zero-based position in the list of seeds to run for sc.
//
// By default, a scenario runs the seeds 1 to sc.Seeds, which may be far fewer than
// determinismCheckInterval. The seeds of all scenarios are therefore numbered consecutively, and
// the interval applies to that numbering. If flags select other seeds, the numbering restarts in
// each scenario, so each scenario's first seed is checked.
func (s *Suite) needsDeterminismCheck(sc Scenario, seedIndex int) bool {
	if s.MayDiffer {
		return false // The implementation is allowed to be nondeterministic.
	}

	position := seedIndex
	startsAtSeedOne := *flags.seed <= 1 // The flag is 0 if it is not set.
	flagsMatchDefault := !userChoseOneSeed() && startsAtSeedOne && *flags.seeds == sc.Seeds
	if !userChoseSeeds() || flagsMatchDefault {
		for _, earlier := range s.Scenarios {
			if earlier.Name == sc.Name {
				break
			}
			position += max(earlier.Seeds, 1)
		}
	}
	return position%determinismCheckInterval == 0
}

// checkDeterminism runs a passing seed a second time. res is the result of the first run, and
// firstEvents holds that run's events. If the second run fails or produces different events,
// checkDeterminism marks res as failed.
func (r *runner) checkDeterminism(res *result, firstEvents *eventLog) {
	comparison := &runComparison{firstRun: firstEvents}
	rerun := r.runOnce("", comparison.compareNext)
	if rerun.isFrozen() { // The simulator had to abandon the second run.
		res.outcome = rerun.outcome
		res.fail(r, freezeViolation(rerun), evidence{})
		return
	}
	comparison.finish()

	// A run is undecided if its linearizability check timed out. A timeout depends on the load of
	// the host, so it is not evidence of nondeterminism.
	rerunFailed := rerun.violation != nil && !rerun.isUndecided()
	switch {
	case rerunFailed:
		text := contract.Say("This seed passed, but its second run broke %q: %s\n"+
			"Look for state that outlives a run, such as a package variable.",
			contract.Term(rerun.violation.Check), rerun.violation.Failure.What)
		if comparison.divergence != nil {
			text = contract.Join("\n", text, comparison.violation().Failure.What)
		}
		res.fail(r, newViolation(sim.CheckOneHistory, text), evidence{})
	case comparison.divergence != nil:
		res.fail(r, comparison.violation(), evidence{})
	case rerun.Digest != res.Digest: // A digest is the hash of all events of a run.
		text := contract.Say("the digests of two runs differ, though no event does: %s and %s",
			res.Digest, rerun.Digest)
		res.fail(r, newViolation(sim.CheckOneHistory, text), evidence{})
	}
}

// An eventLog keeps all events of a run. It grows in chunks, because repeatedly copying one large
// slice would cost more than comparing the two runs does. An eventLog is not safe for concurrent
// use.
type eventLog struct {
	chunks [][]sim.Event // every chunk but the last has chunkSize events
	count  int
}

// chunkSize is the number of events in a full chunk of an eventLog.
const chunkSize = 256

func (l *eventLog) add(e sim.Event) {
	if l.count%chunkSize == 0 {
		l.chunks = append(l.chunks, make([]sim.Event, 0, chunkSize))
	}
	last := &l.chunks[len(l.chunks)-1]
	*last = append(*last, e)
	l.count++
}

func (l *eventLog) at(i int) *sim.Event { return &l.chunks[i/chunkSize][i%chunkSize] }

// A runComparison compares the events of a second run, as they happen, with those of the first.
type runComparison struct {
	firstRun      *eventLog
	comparedCount int         // number of events of firstRun that have been compared
	divergence    *divergence // the first difference, or nil

	firstBuf, secondBuf []byte // reused to encode the two events
}

// A divergence describes the first pair of events in which two runs differ.
type divergence struct {
	at            time.Duration
	first, second contract.Message // the event of each run, or runEnded
	stateDiff     string           // a diff of the events' states, if both have one
}

// runEnded is the placeholder that a divergence shows for a run that had no more events.
var runEnded = contract.Say("(it had ended)")

// compareNext compares the next event of the second run with its counterpart in the first.
func (c *runComparison) compareNext(second sim.Event) {
	if c.divergence != nil {
		return
	}
	if c.comparedCount >= c.firstRun.count {
		c.divergence = &divergence{at: second.At, first: runEnded, second: second.Message()}
		return
	}

	first := c.firstRun.at(c.comparedCount)
	c.comparedCount++
	c.firstBuf = first.AppendDigest(c.firstBuf[:0])
	c.secondBuf = second.AppendDigest(c.secondBuf[:0])
	if !bytes.Equal(c.firstBuf, c.secondBuf) {
		c.divergence = newDivergence(*first, second)
	}
}

// finish records a divergence if the second run has ended with fewer events than the first.
func (c *runComparison) finish() {
	if c.divergence == nil && c.comparedCount < c.firstRun.count {
		next := c.firstRun.at(c.comparedCount)
		c.divergence = &divergence{at: next.At, first: next.Message(), second: runEnded}
	}
}

// newDivergence describes two events that differ.
func newDivergence(first, second sim.Event) *divergence {
	d := &divergence{at: second.At, first: first.Message(), second: second.Message()}
	if first.State != nil && second.State != nil {
		d.stateDiff = "\n" + cmp.Diff(asJSONValue(first.State), asJSONValue(second.State))
	}
	if d.first.String() == d.second.String() { // Only the payloads differ, so show their hashes.
		d.first = contract.Say("%s  (content %016x)", d.first, first.Sum)
		d.second = contract.Say("%s  (content %016x)", d.second, second.Sum)
	}
	return d
}

// asJSONValue encodes a state as JSON, as a trace file does, and decodes it into generic maps,
// slices and scalars that cmp.Diff can compare. If decoding fails, it returns the state formatted
// as a string.
func asJSONValue(state any) any {
	const maxItems = 1 << 20 // practically unlimited
	var value any
	if err := json.Unmarshal(trace.AppendValue(nil, state, maxItems), &value); err != nil {
		return fmt.Sprintf("%+v", state)
	}
	return value
}

// identicalCallsHint searches the events up to the divergence for two identical RPCs sent at the
// same instant. Such RPCs are a common source of nondeterminism. It returns advice on avoiding
// them, or an empty message if there are none.
func (c *runComparison) identicalCallsHint() contract.Message {
	for i := c.comparedCount - 1; i > 0; i-- {
		call := c.firstRun.at(i)
		if areIdenticalCalls(c.firstRun.at(i-1), call) {
			return contract.Say(`
Before that, at %s, %s called %s of %s several times at one instant with the same arguments. If
goroutines share an end, the scheduler decides which of them gets which answer. Give each
goroutine an end of its own, dialed before it starts, or different arguments.`,
				trace.Stamp(call.At), call.Node, call.Method, call.To)
		}
	}
	return contract.Message{}
}

// areIdenticalCalls reports whether a and b send the same request on the same link at one instant.
func areIdenticalCalls(a, b *sim.Event) bool {
	if a.Kind != trace.KindSent || b.Kind != trace.KindSent {
		return false
	}
	sameLink := a.Node == b.Node && a.To == b.To
	sameRequest := a.Method == b.Method && a.Sum == b.Sum
	return a.At == b.At && sameLink && sameRequest
}

// violation returns the violation for c.divergence, which must not be nil.
func (c *runComparison) violation() *sim.Violation {
	text := contract.Say(`two runs of this seed differ, first in this event:
first run:  %s
second run: %s%s
Usual causes in a node: the global math/rand or crypto/rand, map order that reaches a message or a
log, a select over several channels that are ready, goroutines that race for one lock at one
instant, real time, a package variable that outlives a run. labrpc/labtest/GUIDE.md says what to
write instead. Or set Suite.MayDiffer, as the option labtest.MayDiffer() does, but then a failure
may not come back.%s`,
		c.divergence.first, c.divergence.second, c.divergence.stateDiff, c.identicalCallsHint())

	v := newViolation(sim.CheckOneHistory, text)
	v.At = c.divergence.at
	v.Seq = c.comparedCount // the number of the event at which the runs diverged
	v.Failure.Event = c.comparedCount
	return v
}
