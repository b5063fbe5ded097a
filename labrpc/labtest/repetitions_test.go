package labtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/tier"
)

// TestRepeated runs in the processes that runRepeated starts. LAB_REPEATED has its variant.
func TestRepeated(t *testing.T) {
	variant := os.Getenv("LAB_REPEATED")
	if variant == "" {
		t.Skip("other tests run it")
	}
	s := NewSuite("kit", nil, Strict())
	s.usesTiers = variant == "tiers"
	s.Add(Scenario{Name: t.Name(), Seeds: 2, Run: func(w *sim.World) {
		w.Sleep(time.Second)
		w.Require(variant != "fails" || w.Seed() < 4, "small seeds", "", "it is large")
		w.AtLeastOverall("first seeds", 1)
		if w.Seed() == 1 {
			w.Count("first seeds")
		}
	}})
	s.Test(t)
	if variant == "twice" {
		s.Test(t)
	}
}

// runRepeated runs a variant of TestRepeated in dir, and returns its output.
func runRepeated(t *testing.T, dir, variant string, args ...string) (string, error) {
	self, err := os.Executable()
	require.NoError(t, err)
	cmd := exec.Command(self, append([]string{"-test.run=^TestRepeated$"}, args...)...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "LAB_REPEATED="+variant, "LAB_TRACES="+os.DevNull,
		tier.Variable+"=quick", "GORACE=atexit_sleep_ms=0")
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// Only seed 1 meets the scenario's quota, so this also shows that new seeds have none.
func TestRepetitionsTakeNewSeeds(t *testing.T) {
	dir := t.TempDir()
	seedsFile := filepath.Join(dir, tier.SeedsFile)
	require.NoError(t, os.Mkdir(filepath.Dir(seedsFile), 0o755))
	require.NoError(t, os.WriteFile(seedsFile, []byte("TestRepeated 7 a mutant\n"), 0o644))

	digest := regexp.MustCompile(`digest TestRepeated seed=(\d+)`)
	for _, c := range []struct{ variant, flags, seeds string }{
		{"plain", "-test.count=3", "1 2 3 4 5 6"},
		{"plain", "-test.count=2 -lab.seeds=3", "1 2 3 4 5 6"},
		{"plain", "-test.count=3 -lab.apart", "1 2 3 4 5 6"},
		{"plain", "-test.count=2 -lab.seed=5", "5 5"},
		{"plain", "-test.count=2 -lab.seed=5 -lab.seeds=2 -lab.apart", "5 6 5 6"},
		{"plain", "-test.cpu=1,2", "1 2 1 2"},
		{"plain", "-test.count=2 -test.cpu=1,2", "1 2 3 4 1 2 3 4"},
		{"twice", "-test.count=2", "1 2 1 2 3 4 3 4"},
		{"tiers", "-test.count=3", "1 7 8 9 10 11"},
	} {
		out, err := runRepeated(t, dir, c.variant, strings.Fields(c.flags+" -lab.digest")...)
		assert.NoError(t, err, "%v\n%s", c, out)
		var seeds []string
		for _, match := range digest.FindAllStringSubmatch(out, -1) {
			seeds = append(seeds, match[1])
		}
		assert.Equal(t, c.seeds, strings.Join(seeds, " "), c)
	}
}

func TestFailureOfARepetitionNamesItsSeed(t *testing.T) {
	out, err := runRepeated(t, t.TempDir(), "fails", "-test.count=3")
	require.Error(t, err, out)
	require.Regexp(t, `again   go test .* -lab.seed=4\n`, out)
	require.Contains(t, out,
		`(5 6) broke "small seeds" too; for its report, run this test with -lab.seed=5`)
}
