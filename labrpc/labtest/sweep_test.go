package labtest

import (
	"math"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

func TestSweepRunsEachValueAndReportsTheFirstThatFails(t *testing.T) {
	countCrashes := func(w *sim.World) {
		crashes := int(w.Counter(trace.KindCrash))
		w.DeclareFigure("crashes", func() (int, bool) { return crashes, true })
		w.Require(crashes < 8, "few crashes", "", "too many")
	}
	res := runRotation(t, "crash=n/1@1s/0s,4s,2s", countCrashes).runPoints(true)
	require.True(t, res.OK, res.Failure)
	require.EqualValues(t, 3, res.Counters[contract.Disturbed])
	sample := func(point int, value string, crashes int64) contract.Sample {
		return contract.Sample{Point: point, Value: value, Lasted: 10 * time.Second,
			Own: map[string]int64{"crashes": crashes}}
	}
	require.Equal(t, contract.Figures{Sweep: []contract.Sample{
		sample(0, "0s", 0), sample(1, "4s", 3), sample(2, "2s", 5)}}, res.Figures)

	res = runRotation(t, "crash=n/1@1s/4s,1s,500ms", countCrashes).runPoints(false)
	require.Equal(t, "few crashes", res.Check)
	require.Equal(t, "crash=n/1@1s/1s", res.addedFaults.String())
}

func TestOutputSaysWhomEachFaultHasStruck(t *testing.T) {
	res := runRotation(t, "crash=leader@2s/4s,crash=pair@3s..4s", nil).run(false)
	require.Equal(t, "struck 2 times: crash=leader@2s/4s (n/1 ×1, n/2 ×1)\n"+
		"struck once: crash=pair@3s..4s (n/0, n/3)",
		contract.Join("\n", contract.DescribeFaults(res.Counters)...).String())
}

func TestCrashThatOnlyKeepsAMachineDownHasStruck(t *testing.T) {
	res := runRotation(t, "crash=n/1@1s..3s,crash=n/1@2s..8s", nil).run(false)
	require.Empty(t, contract.DescribeMisses(res.Counters))
}

func TestScenarioCannotEndAnAddedMode(t *testing.T) {
	file := filepath.Join(t.TempDir(), "faults")
	require.NoError(t, os.WriteFile(file, []byte(`{"at":"1s","kind":"unreliable"}`), 0o600))
	runRotation(t, file, func(w *sim.World) {
		w.Unreliable(true)
		w.Unreliable(false)
		assert.False(t, w.Net().IsReliable())
	}).runOnce("", nil)
}

func TestStoryDatesTheEndOfTheAddedFaults(t *testing.T) {
	r := runRotation(t, "crash=n/1@2s..3s", func(w *sim.World) {
		w.OnLoad(func() func() { return func() {} })
	})
	var shown []any
	r.displaySink = func(e sim.Event) { shown = append(shown, e.State) }
	r.runOnce("", nil)
	require.Contains(t, shown, "the final check begins; the last added fault ended at 3s")
}

func TestSeedsTakeNoMemoryBeforeTheyRun(t *testing.T) {
	defer func(before int) { *flags.seeds = before }(*flags.seeds)
	*flags.seeds = math.MaxInt32
	suite := &Suite{Name: "kit"}
	chosen := suite.chosenTrials(t, Scenario{}, 2)
	require.EqualValues(t, int64(2*math.MaxInt32+6), chosen.at(5).seed)
}
