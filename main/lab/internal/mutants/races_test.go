//go:build race

package mutants_test

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/mutants"
)

// TestPlantedRaces checks that go test -race reports a data race in each layer, and that it sees
// the racing access itself.
func TestPlantedRaces(t *testing.T) {
	races := map[string]struct{ pkg, access string }{
		"loop-busy-unlocked": {"./labrpc/loop", `labrpc/loop\..*\.handle\(`},
		"outbox-unlocked":    {"./labrpc", `labrpc\..*\.post\(`},
		"raft-node-shared":   {"./raft", `raft/consensus\..*\.Status\(`},
		"arguments-reused":   {"./raft/rafttest/tinyraft", `labgob\.`},
	}
	root, err := filepath.Abs("../../../..")
	require.NoError(t, err)
	all, err := mutants.Load("testdata/races")
	require.NoError(t, err)
	require.Len(t, all, len(races))
	for _, m := range all {
		t.Run(m.Name, func(t *testing.T) {
			require.Contains(t, races, m.Name)
			overlay, err := m.Patch.Overlay(root, t.TempDir())
			require.NoError(t, err)
			// The detector only sees races that happen, which may take several runs.
			cmd := exec.Command("go", "test", "-race", "-vet=off", "-overlay", overlay, "-cpu=4",
				"-count=200", "-failfast", "-run", strings.Join(m.KilledBy, "|"),
				races[m.Name].pkg)
			cmd.Dir = root
			out, err := cmd.CombinedOutput()
			require.Error(t, err, "the mutant survived:\n%s", out)
			access := regexp.MustCompile(`by goroutine \d+:\n +6\.824/` + races[m.Name].access)
			require.True(t, access.Match(out), "no data race at %s:\n%s", access, out)
		})
	}
}
