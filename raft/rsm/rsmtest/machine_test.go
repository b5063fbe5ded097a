package rsmtest

import (
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/tier"
	"6.824/raft/rsm/rsmtest/internal/machinecheck"
)

// firstViolation returns the text of the first violation in five seeds, or "".
func firstViolation(t *testing.T, scenario func(*sim.World)) string {
	for seed := range int64(5) {
		config := sim.Config{Seed: seed + 1, Limit: machinecheck.MaxTime, Patience: time.Minute}
		outcome := sim.Run(t, config, scenario)
		require.Empty(t, outcome.Frozen)
		if outcome.Violation != nil {
			t.Log(outcome.Violation.Failure.What.String())
			return outcome.Violation.Failure.What.String()
		}
	}
	return ""
}

// callsIn returns the number of operations that a report lists.
func callsIn(report string) int {
	return strings.Count(report, ".Apply(") + strings.Count(report, ".Read(")
}

func (v variant) test(keys int) machineTest {
	return machineTest{machinecheck.NewSubject(v.newShelf, drawShelfOp(keys))}
}

func TestEachMistakeIsNamedAndShownInAFewCalls(t *testing.T) {
	for v, want := range map[variant]struct {
		text  string
		calls int // of Apply and Read, at most
	}{
		restoreMerges:         {"Restore keeps a part of the old state", 5},
		restoreKeepsCache:     {"Restore keeps a part of the old state", 4},
		restoreLeavesNil:      {"After Restore, Read panics at shelf_test.go:", 2},
		restoreClearsCaptured: {"Capture shares memory with the state: Restore has", 5},
		restoreFails:          {"Restore fails: ", 0},
		snapshotLacksField:    {"Capture leaves out a part of the state", 3},
		applyRangesOverMap:    {"Apply depends on more than the state", 8},
		applyRollsDice:        {"Apply depends on more than the state", 4},
		applyStoresTime:       {"Apply depends on the clock", 4},
		applyStoresYear:       {"Apply depends on the clock", 4},
		applyExpires:          {"Apply depends on the clock", 6},
		readRangesOverMap:     {"Read depends on more than the state", 6},
		readExpires:           {"Read depends on the clock", 3},
		readTellsYear:         {"Read depends on the clock", 2},
		readSorts:             {"Read changes the state", 7},
		captureSharesSlice:    {"Capture shares memory with the state: Apply has", 3},
		captureResets:         {"Capture changes the state", 4},
		captureExpires:        {"Capture or Restore depends on the clock", 4},
		startsFromClock:       {"Apply or Read uses what the constructor", 2},
		resultSharesSlice:     {"Read returns a result that shares memory", 2},
		resultHasError:        {"Apply returns a result that can't be sent", 1},
	} {
		t.Run(fmt.Sprint(v), func(t *testing.T) {
			text := firstViolation(t, v.test(1000).alone)
			assert.Regexp(t, "^"+want.text, text)
			assert.LessOrEqual(t, callsIn(text), want.calls)
		})
	}
}

func TestApplyMustNotCompareADrawnDeadlineWithTheClock(t *testing.T) {
	withDeadline := func(r *rand.Rand) (shelfOp, bool) {
		op, read := drawShelfOp(5)(r)
		op.N = int(time.Now().Add(time.Minute).Unix())
		return op, read
	}
	for v, want := range map[variant]string{
		applyChecksDeadline: "^Apply depends on the clock", inJSON: "^$",
	} {
		m := machineTest{machinecheck.NewSubject(v.newShelf, withDeadline)}
		text := firstViolation(t, m.alone)
		assert.Regexp(t, want, text)
		assert.LessOrEqual(t, callsIn(text), 4)
	}
}

func TestReplicasThatDifferAreFoundAndExplained(t *testing.T) {
	for v, want := range map[variant]string{
		restoreMerges:      "Restore keeps a part of the old state",
		snapshotLacksField: "Capture leaves out a part of the state",
		captureSharesSlice: "Capture shares memory with the state",
		applyRollsDice:     "Apply depends on more than the state",
		applyStoresTime:    "may depend on the clock",
	} {
		text := firstViolation(t, v.test(5).replicated)
		assert.Contains(t, text, want)
		assert.Contains(t, text, "at a machine that has only applied them")
	}
}

func TestSnapshotsMayDifferInTheirBytes(t *testing.T) {
	t.Run("gob", func(t *testing.T) { TestMachine(t, inGob.newShelf, drawShelfOp(5)) })
	t.Run("padded", func(t *testing.T) {
		tier.Long(t, "it is a second suite")
		TestMachine(t, paddedSnapshot.newShelf, drawShelfOp(1000))
	})
}

// emptyStream has a correct Capture, which a replica never calls.
type emptyStream struct{ *shelf }

func (emptyStream) Stream() func(io.Writer) error {
	return func(w io.Writer) error { _, err := io.WriteString(w, "{}"); return err }
}

func TestAStreamerIsTestedByItsStream(t *testing.T) {
	newMachine := func() emptyStream { return emptyStream{inJSON.newShelf()} }
	m := machineTest{machinecheck.NewSubject(newMachine, drawShelfOp(5))}
	assert.Contains(t, firstViolation(t, m.alone), "Stream leaves out")
}

func TestADrawWithAStateIsRefused(t *testing.T) {
	n := 0
	counting := func(*rand.Rand) (shelfOp, bool) { n++; return shelfOp{N: n}, false }
	m := machineTest{machinecheck.NewSubject(inJSON.newShelf, counting)}
	assert.Contains(t, firstViolation(t, m.alone), "From the same random numbers")
}

func TestADrawMayWaitForManyDistinctNumbers(t *testing.T) {
	distinct := func(r *rand.Rand) (shelfOp, bool) {
		for seen := map[int]bool{}; len(seen) < 20; {
			seen[r.Int()] = true
		}
		return shelfOp{}, false
	}
	r := rand.New(rand.NewPCG(1, 1))
	subject := machinecheck.NewSubject(inJSON.newShelf, distinct)
	ops, mistake := subject.Draw(r, []uint64{7}, 1, func() {})
	require.Nil(t, mistake)
	assert.Len(t, ops, 1)
}

func TestAnAnswerFromAnOlderStateIsNotLinearizable(t *testing.T) {
	step := timeGoesForward().Step
	read, write := machinecheck.Request{Read: true}, machinecheck.Request{}
	ok, _ := step(5, read, machinecheck.Reply{Writes: 4})
	assert.False(t, ok, "a stale read")
	ok, _ = step(5, write, machinecheck.Reply{Writes: 5})
	assert.False(t, ok, "a write that was seen before it was called")
}
