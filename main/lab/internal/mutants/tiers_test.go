package mutants_test

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/lab/internal/mutants"
	"6.824/main/lab/internal/run/testbin/fakebin"
)

// The quick tier of a fake is seed 1.
func TestVerdictsNameTheSeedsThatTheQuickTierLacks(t *testing.T) {
	mt := newTester(t, fakebin.Plan{Fail: map[string][]int64{"TestThree": {1}}},
		map[string]fakebin.Plan{
			"early":   {Fail: map[string][]int64{"TestOne": {1}}},
			"crashes": {Crash: map[string][]int64{"TestOne": {1}}},
			"late":    {Fail: map[string][]int64{"TestTwo": {7}}},
			"unclear": {Fail: map[string][]int64{"TestThree": {1, 2}}},
		})
	mt.GoTestScenarios = scenarios
	verdicts, err := mt.Test(t.Context(), []*mutants.Mutant{mutant(t, "early", "TestOne"),
		mutant(t, "crashes", "TestOne"), mutant(t, "late", "TestTwo"),
		mutant(t, "unclear", "TestThree")})
	require.NoError(t, err)
	for _, v := range verdicts[:2] {
		require.True(t, v.Killed())
		require.Nil(t, v.MissingSeed)
	}
	require.Equal(t, &tier.Seed{Test: "TestTwo", Seed: 7, Why: "late"}, verdicts[2].MissingSeed)
	require.ErrorContains(t, verdicts[3].Err, "the reference fails as well")
}

func TestMutantThatTheQuickTierMissesMustBeKnownToDieInTheLongTier(t *testing.T) {
	failing := func(long int64) fakebin.Plan {
		return fakebin.Plan{Fail: map[string][]int64{"TestTwo": {7}},
			LongTierSeed: map[string]int64{"TestTwo": long}}
	}
	light := failing(7)
	light.Fail["TestOne"], light.LongTierSeed["TestOne"] = []int64{8}, 8
	mt := newTester(t, fakebin.Plan{LongTierOnly: []string{"TestTwo"}}, map[string]fakebin.Plan{
		"known": failing(7), "unknown": failing(7), "stale": failing(5), "not-bulky": light})
	mt.GoTestScenarios = scenarios
	require.NoError(t, mutants.SaveSeeds(filepath.Join(mt.Reference.Dir, tier.SeedsFile),
		[]tier.Seed{{Test: "TestTwo", Seed: 7, Why: "known"},
			{Test: "TestTwo", Seed: 5, Why: "stale"},
			{Test: "TestOne", Seed: 5, Why: "not-bulky"}}))
	verdicts, err := mt.Test(t.Context(), []*mutants.Mutant{mutant(t, "known", "TestTwo"),
		mutant(t, "unknown", "TestTwo"), mutant(t, "stale", "TestTwo"),
		mutant(t, "not-bulky", "TestTwo")})
	require.NoError(t, err)
	require.True(t, verdicts[0].LongTierOnly)
	require.Nil(t, verdicts[0].MissingSeed)
	for _, v := range verdicts[1:] {
		require.False(t, v.LongTierOnly)
		require.Equal(t, &tier.Seed{Test: "TestTwo", Seed: 7, Why: v.Mutant.Name}, v.MissingSeed)
	}
}

func TestSavedSeedReplacesThatOfTheSameMutant(t *testing.T) {
	path := filepath.Join(t.TempDir(), tier.SeedsFile)
	kept := tier.Seed{Test: "TestB/TestC", Seed: 3, Twice: true, Why: "a name with spaces"}
	stale := tier.Seed{Test: "TestA", Seed: 2, Why: "m"}
	require.NoError(t, mutants.SaveSeeds(path, []tier.Seed{kept, stale}))
	fresh := tier.Seed{Test: "TestA", Seed: 9, Why: "m"}
	require.NoError(t, mutants.SaveSeeds(path, []tier.Seed{fresh}))
	seeds, err := tier.ReadSeeds(path)
	require.NoError(t, err)
	require.Equal(t, []tier.Seed{fresh, kept}, seeds)
}
