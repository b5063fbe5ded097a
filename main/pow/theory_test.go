package main

import (
	"encoding/csv"
	"io"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestConfirmations compares the last table of the whitepaper, section 11.
func TestConfirmations(t *testing.T) {
	for share, z := range map[float64]int{
		.1: 5, .15: 8, .2: 11, .25: 15, .3: 24, .35: 41, .4: 89, .45: 340,
	} {
		require.Equal(t, z, confirmations(share, .001), "%v", share)
	}
}

func TestStaleRateOfLags(t *testing.T) {
	var none, atOnce, half lags
	none.add(0, 1)
	require.Zero(t, none.staleRate(10))
	for range 100 {
		atOnce.add(5*time.Second, .01)
	}
	d := atOnce.mean()
	require.InDelta(t, 5, d, .05)
	require.InDelta(t, d/(d+10), atOnce.staleRate(10), 1e-9,
		"if all learn of a block at the same time, the simple formula holds")

	// Half of the hash power learns of a block at once, the other half after d: with a block every
	// second, the next height takes 2 − exp(−d/2) seconds.
	half.add(0, .5)
	half.add(3*time.Second, .5)
	d = half.percentile(99)
	require.InDelta(t, 1-1/(2-math.Exp(-d/2)), half.staleRate(1), 1e-9)
	require.Zero(t, half.percentile(50))
}

// TestSweep: the stale rates agree with theory, within five standard deviations, and the files
// contain the same results.
func TestSweep(t *testing.T) {
	dir := t.TempDir()
	c, err := parseSimulation([]string{
		"-nodes", "10", "-blocks", "150", "-sweep", "0s, 100ms,1s", "-interval", "20s",
		"-csv", filepath.Join(dir, "sweep.csv"), "-o", filepath.Join(dir, "sweep.html"),
	}, io.Discard)
	require.NoError(t, err)
	var out strings.Builder
	require.NoError(t, c.report(t, &out))
	require.Contains(t, out.String(), "attacker's power")
	again := c.runSweep(t)
	for _, p := range again {
		expected := p.theory()
		// Not p.sigma, which is 0 if no block was stale.
		sigma := math.Sqrt(expected * (1 - expected) / float64(p.blocks))
		require.InDelta(t, expected, p.stale, 5*sigma+1e-9, "%v", p.delay)
		require.InDelta(t, 20, p.interval.Seconds(), 5*20/math.Sqrt(150))
	}
	var table strings.Builder
	printPoints(&table, again)
	require.True(t, strings.HasPrefix(out.String(), table.String()), "one seed, one history")

	f, err := os.Open(filepath.Join(dir, "sweep.csv"))
	require.NoError(t, err)
	defer f.Close()
	rows, err := csv.NewReader(f).ReadAll()
	require.NoError(t, err)
	require.Len(t, rows, 4)
	require.Equal(t, "delay", rows[0][0])
	require.Equal(t, "0.1", rows[2][0])
	page, err := os.ReadFile(filepath.Join(dir, "sweep.html"))
	require.NoError(t, err)
	require.Equal(t, 6, strings.Count(string(page), `class="point"`), "simulated and predicted")
	require.NotContains(t, string(page), "http", "it is self-contained")
}
