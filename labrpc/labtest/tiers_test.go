package labtest

import (
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/tier"
)

// runTier runs a scenario of 20 seeds in a tier. It returns the seed of each run, sorted, and the
// results.
func runTier(t *testing.T, s *Suite, name string, run func(*sim.World)) ([]int64, []*result) {
	t.Helper()
	t.Setenv(tier.Variable, name)
	t.Setenv("LAB_TRACES", os.DevNull)
	var mu sync.Mutex
	var seeds []int64
	results := s.runSeeds(t, Scenario{Name: "TestIt", Seeds: 20, Limit: time.Hour,
		Run: func(w *sim.World) {
			mu.Lock()
			seeds = append(seeds, w.Seed())
			mu.Unlock()
			run(w)
		}}, nil)
	slices.Sort(seeds)
	return seeds, results
}

func idle(*sim.World) {}

func TestTiersDivideTheSeeds(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.Mkdir(filepath.Dir(tier.SeedsFile), 0o755))
	require.NoError(t, os.WriteFile(tier.SeedsFile, []byte("# recorded\r\n"+
		t.Name()+" 7 a mutant\r\n"+t.Name()+" 90* b\r\n"+
		t.Name()+" 90 c\r\nTestOther 5 d\r\n"), 0o644))
	s := NewSuite("kit", nil, Strict(), Tiered())
	s.Add(Scenario{Name: "TestIt"})

	quick, _ := runTier(t, s, "", idle)
	require.Equal(t, []int64{1, 1, 2, 7, 90, 90}, quick, "some run twice, as a self-check")
	long, _ := runTier(t, s, "long", idle)
	require.Equal(t, []int64{3, 4, 5, 6, 8, 9, 10, 11, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20},
		long)
	full, _ := runTier(t, s, "full", idle)
	require.ElementsMatch(t, append(quick, long...), full)
}

func TestMostScenariosCompareHistoriesOnlyInTheLongTier(t *testing.T) {
	s := NewSuite("kit", nil, Tiered())
	s.Add(Scenario{Name: "TestFirst", Seeds: 10})
	s.Add(Scenario{Name: "TestIt"})
	quick, _ := runTier(t, s, "", idle)
	require.Equal(t, []int64{1, 2}, quick)

	for name, c := range map[string]struct{ all, quick, long []trial }{
		"moved": {[]trial{{1, true}, {2, false}}, []trial{{1, false}}, []trial{{2, true}}},
		"kept":  {[]trial{{1, true}}, []trial{{1, true}}, nil},
		"none":  {[]trial{{1, false}, {2, false}}, []trial{{1, false}}, []trial{{2, false}}},
	} {
		quick, long := splitIntoTiers(c.all, 1, nil, false)
		require.Equal(t, c.quick, quick, name)
		require.Equal(t, c.long, long, name)
	}
}

func TestBulkyScenarioHasAllItsSeedsInTheLongTier(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.Mkdir(filepath.Dir(tier.SeedsFile), 0o755))
	require.NoError(t, os.WriteFile(tier.SeedsFile,
		[]byte(t.Name()+" 90 a\n"+t.Name()+"/quick 7 b\n"), 0o644))
	before, _ := runTier(t, NewSuite("kit", nil, Tiered()), "full", idle)
	require.Contains(t, before, int64(90))
	s := NewSuite("kit", nil, Bulky("TestIt"))
	for _, name := range []string{"long", "full"} {
		seeds, _ := runTier(t, s, name, idle)
		require.Subset(t, seeds, before, name)
	}
	t.Run("quick", func(t *testing.T) {
		runTier(t, s, "", idle)
		t.Error("it was not skipped")
	})
}

func TestRecordedSeedsReplaceTheFirstOnes(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.Mkdir(filepath.Dir(tier.SeedsFile), 0o755))
	require.NoError(t, os.WriteFile(tier.SeedsFile, []byte(t.Name()+" 7 a\n"), 0o644))
	s := NewSuite("kit", nil, OnlyRecorded("TestIt"))
	quick, _ := runTier(t, s, "", idle)
	require.Contains(t, quick, int64(7))
	require.NotContains(t, quick, int64(1))
	long, _ := runTier(t, s, "long", idle)
	require.Subset(t, long, []int64{1, 2})
}

func TestSuiteWithoutTiersRunsAllSeeds(t *testing.T) {
	for _, name := range []string{"", "long", "full"} {
		_, results := runTier(t, NewSuite("kit", nil), name, idle)
		require.Len(t, results, 20, name)
	}
}

func TestQuickTierGoesOnUntilItIsNotVacuous(t *testing.T) {
	s := NewSuite("kit", nil, Strict(), Tiered())
	from := func(seed int64) func(*sim.World) {
		return func(w *sim.World) {
			w.AtLeastOverall("elections", 10)
			if w.Seed() >= seed {
				w.Count("elections")
			}
		}
	}
	sc := Scenario{Seeds: 20}
	_, results := runTier(t, s, "", from(4))
	require.Len(t, results, 6, "then half of the seeds have had an election")
	require.Empty(t, unmetQuotas(sc, results))

	_, results = runTier(t, s, "", from(12))
	require.Len(t, results, 20)
	require.Equal(t, []string{`vacuous: over all 20 seeds "elections" happened 9 times, ` +
		`but the scenario tests what it claims only if it happens at least 10 times`},
		unmetQuotas(sc, results))
}

func TestQuickTierGoesOnUntilASeedCanBeTried(t *testing.T) {
	_, results := runTier(t, NewSuite("kit", nil, Tiered()), "", func(w *sim.World) {
		if w.Seed() < 5 {
			w.AtLeast("elections", 1)
		}
	})
	require.Len(t, results, 5)
}

func TestFailureNeedsNoFurtherSeeds(t *testing.T) {
	_, results := runTier(t, NewSuite("kit", nil, Strict(), Tiered()), "", func(w *sim.World) {
		w.AtLeastOverall("elections", 10)
		w.Violate("a rule", "", "broken")
	})
	require.Len(t, results, 2)
}

func TestRepeatedSuiteHasOnlyItsNamedScenariosInTheQuickTier(t *testing.T) {
	_, results := runTier(t, NewSuite("kit", nil, OnlyQuick("TestIt")), "", idle)
	require.Len(t, results, 2)
	others := NewSuite("kit", nil, OnlyQuick("TestOther"))
	_, results = runTier(t, others, "long", idle)
	require.Len(t, results, 20)
	t.Run("quick", func(t *testing.T) {
		runTier(t, others, "", idle)
		t.Error("it was not skipped")
	})
}
