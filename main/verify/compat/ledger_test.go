package compat

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A ledger that was begun before the fifth release has no wire format. The first had no lab new.
func TestEarlierLedgersAreGraded(t *testing.T) {
	in := installation{bin: t.TempDir(), module: userModule(t, workTree)}
	goTool(t, workTree, "build", "-o", in.bin, "./main/lab")
	for i, release := range releases[1:] {
		internal := filepath.Join(checkout(t, release), "main/lab/internal")
		skeleton := filepath.Join(internal, "learn/skeleton/labs/pow")
		if _, err := os.Stat(skeleton); err != nil { // up to 33380b72
			skeleton = filepath.Join(internal, "skeleton/labs/pow")
		}
		require.NoError(t, os.Mkdir(filepath.Join(in.module, release), 0o777))
		for _, name := range []string{"block.go", "node.go", "pow_test.go"} {
			text, err := os.ReadFile(filepath.Join(skeleton, name+".txt"))
			require.NoError(t, err)
			require.NoError(t, os.WriteFile(filepath.Join(in.module, release, name), text, 0o666))
		}
		goTool(t, in.module, "vet", "./"+release)

		o := in.run(t, "lab grade pow "+release+" -part work")
		require.Equal(t, 1, o.exit, o.stdout+o.stderr)
		warned := strings.Contains(strings.Join(strings.Fields(o.stdout), " "),
			"not tested for proof of work or against liars")
		require.Equal(t, i+1 < slices.Index(releases, fifth), warned, "%s: %s", release, o.stdout)
	}
}

// One program, built with the release and with the working tree, must find the same hashes and
// balances on a disk, whichever of the two has mined its blocks.
func TestTinyPowKeepsItsProgramsAndDisks(t *testing.T) {
	modules := []string{userModule(t, checkout(t, fourth)), userModule(t, workTree)}
	disk := t.TempDir()
	run := func(module, command string) string {
		goTool(t, module, "run", "./tinypow", command, disk)
		shown, err := os.ReadFile(filepath.Join(disk, "shown"))
		require.NoError(t, err)
		return string(shown)
	}
	for i, module := range modules {
		mined := run(module, "mine")
		require.Greater(t, strings.Count(mined, "\n"), 45*(i+1))
		require.Equal(t, mined, run(modules[1-i], "show"))
	}
}
