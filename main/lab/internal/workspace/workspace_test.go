package workspace

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/run/testbin"
)

func TestModuleOfAnotherMachineGetsALibrary(t *testing.T) {
	root, err := home.Find(t.Context())
	require.NoError(t, err)
	dir := filepath.Join(t.TempDir(), "mine")
	require.NoError(t, skeleton.Write("raft", dir, root))
	require.NoError(t, os.Remove(filepath.Join(dir, "go.sum")))
	// As release 4ec09759 wrote it on Windows.
	const mod = "module example.com/raft\r\n\r\ngo 1.26\r\n\r\nrequire 6.824 v0.0.0\r\n\r\n" +
		"replace 6.824 => \"C:/Users/li/6.824\"\r\n\r\ntool 6.824/main/lab\r\n"
	require.NoError(t, os.WriteFile(filepath.Join(dir, "go.mod"), []byte(mod), 0o644))
	tool, err := gotool.Find()
	require.NoError(t, err)
	var warnings []string
	l := newLibraryRedirector(tool, root, t.TempDir(),
		func(text string) { warnings = append(warnings, text) })
	tool = tool.WithModFiles(func(dir string) string { return l.modFile(t.Context(), dir) })
	for range 2 {
		found, err := tool.In(dir).List(t.Context(), "6.824/raft/rafttest")
		require.NoError(t, err)
		require.Equal(t, filepath.Join(root, "raft", "rafttest"), found[0].Dir)
	}
	require.Len(t, warnings, 1)
	require.Contains(t, warnings[0], "lab new -update ")
	after, err := os.ReadFile(filepath.Join(dir, "go.mod"))
	require.NoError(t, err)
	require.Equal(t, mod, string(after))
}

// The newer labs are in a module of their own, and their cases name packages from there.
func TestSuiteOfACase(t *testing.T) {
	root, err := home.Find(t.Context())
	require.NoError(t, err)
	c := testbin.Case{Name: "raft/TestFigure82C", Package: "./raft"}
	require.Equal(t, filepath.Join(root, "raft"), packageDir(root, c))
	require.Empty(t, packageDir(t.TempDir(), c))
	c = testbin.Case{Name: "lock/TestTwoLocks", Package: "./kvsrv1/lock/locktest/tinylock"}
	require.Equal(t, filepath.Join(root, suites.NestedModuleDir, c.Package), packageDir(root, c))
}

func TestMutantsMeetOneVariantInAnyOrderOfSubtests(t *testing.T) {
	variant := func(test string, seeds int) testbin.Scenario {
		return testbin.Scenario{Name: "TestSwarm", Test: test + "/TestSwarm", Seeds: seeds}
	}
	chosen := func(all ...testbin.Scenario) []testbin.Scenario {
		return (&BuiltSuite{Scenarios: all}).distinctScenarios()
	}
	fast, slow := variant("TestPaces/Fast", 1), variant("TestPaces/Slow", 1)
	usual := variant("TestUsual", 9)
	require.Equal(t, []testbin.Scenario{fast}, chosen(fast, slow))
	require.Equal(t, []testbin.Scenario{fast}, chosen(slow, fast))
	require.Equal(t, []testbin.Scenario{usual}, chosen(slow, usual, fast))
}

// In a user's module, a MapReduce is skipped under its import path.
func TestAMapReduceIsUnskippedUnderAnyName(t *testing.T) {
	var ws Workspace
	ws.Skip("my/raft", errors.New("no"), true)
	ws.Skip("my/mr", &NeedsProcessesError{Reason: "exec"}, true)
	ws.UnskipMapReduce()
	require.Equal(t, []string{"my/raft"}, ws.SkippedLabs)
	require.Len(t, ws.SkipReasons, 1)
}
