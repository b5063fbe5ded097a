package suites_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
)

// house is a small module with the same structure as ours.
var house = map[string]string{
	"go.mod":                    "module 6.824\n\ngo 1.26\n",
	"labrpc/labtest/labtest.go": "package labtest\n\nimport \"testing\"\n\ntype Suite struct{}\n\nfunc (Suite) Test(t *testing.T) {}\n",
	"raft/raft.go":              "package raft\n",
	"raft/rafttest/suite.go":    "package rafttest\n\nimport \"6.824/labrpc/labtest\"\n\nvar Suite labtest.Suite\n",
	"raft/rafttest/suite_test.go": "package rafttest_test\n\nimport (\n\t\"testing\"\n\n\t\"6.824/raft/rafttest\"\n)\n\n" +
		"func TestItself(t *testing.T) { rafttest.Suite.Test(t) }\n",
	"raft/raft_test.go": `package raft_test

import (
	"testing"
	"testing/synctest"

	"6.824/raft/rafttest"
)

func TestElection2A(t *testing.T) { rafttest.Suite.Test(t) }

func TestThroughAHelper(t *testing.T) { through(t, 1) }

func through(tt *testing.T, n int) { further(tt) }

func further(tt *testing.T) { rafttest.Suite.Test(tt) }

func TestOrdinary(t *testing.T) {
	t.Run("part", func(t *testing.T) {})
	other(t)
}

func other(t *testing.T) { t.Helper() }

func TestInABubble(t *testing.T) { synctest.Test(t, func(t *testing.T) {}) }
`,
	"raft/rafttest/tiny/tiny.go": "package tiny\n",
	"raft/rafttest/tiny/tiny_test.go": "package tiny\n\nimport (\n\t\"testing\"\n\n\t\"6.824/raft/rafttest\"\n)\n\n" +
		"func TestTiny(t *testing.T) { rafttest.Suite.Test(t) }\n",
	"raft/rsm/rsmtest/suite.go": "package rsmtest\n\nimport \"6.824/labrpc/labtest\"\n\nvar Suite labtest.Suite\n",
	"raft/rsm/rsm.go":           "package rsm\n",
	"raft/rsm/rsm_test.go": "package rsm_test\n\nimport (\n\t\"testing\"\n\n\t\"6.824/raft/rsm/rsmtest\"\n)\n\n" +
		"func TestRSM(t *testing.T) { rsmtest.Suite.Test(t) }\n",
	"mine/mine_test.go": "package mine\n\nimport \"testing\"\n\nfunc TestMine(t *testing.T) {}\n",
	"empty/empty.go":    "package empty\n",
	"docs/README":       "no package",
}

// newer are labs in the module below it.
var newer = map[string]string{
	"main/6.5840/go.mod": "module 6.5840\n\ngo 1.26\n\nrequire 6.824 v0.0.0\n\n" +
		"replace 6.824 => ../..\n",
	"main/6.5840/kvsrv1/srvtest/suite.go": "package srvtest\n\n" +
		"import \"6.824/labrpc/labtest\"\n\nvar Suite labtest.Suite\n",
	"main/6.5840/kvsrv1/kvsrv.go": "package kvsrv\n",
	"main/6.5840/kvsrv1/kvsrv_test.go": "package kvsrv_test\n\nimport (\n\t\"testing\"\n\n" +
		"\t\"6.5840/kvsrv1/srvtest\"\n)\n\n" +
		"func TestPut(t *testing.T) { srvtest.Suite.Test(t) }\n",
	"main/6.5840/raft1/rafttest/suite.go": "package rafttest\n\n" +
		"import \"6.824/labrpc/labtest\"\n\nvar Suite labtest.Suite\n",
	"main/6.5840/raft1/raft.go": "package raft\n",
	"main/6.5840/raft1/raft_test.go": "package raft_test\n\nimport (\n\t\"testing\"\n\n" +
		"\t\"6.5840/raft1/rafttest\"\n)\n\n" +
		"func TestElection(t *testing.T) { rafttest.Suite.Test(t) }\n",
	"main/6.5840/kvraft1/kvtest/suite.go": "package kvtest\n\n" +
		"import \"6.824/labrpc/labtest\"\n\nvar Suite labtest.Suite\n",
	"main/6.5840/kvraft1/kv.go": "package kvraft\n",
	"main/6.5840/kvraft1/kv_test.go": "package kvraft_test\n\nimport (\n\t\"testing\"\n\n" +
		"\t\"6.5840/kvraft1/kvtest\"\n)\n\n" +
		"func TestPut(t *testing.T) { kvtest.Suite.Test(t) }\n",
}

func inHouse(t *testing.T, further ...map[string]string) *suites.Catalog {
	t.Helper()
	t.Chdir(t.TempDir())
	for _, files := range append(further, house) {
		for name, text := range files {
			require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o755))
			require.NoError(t, os.WriteFile(name, []byte(text), 0o644))
		}
	}
	tool, err := gotool.Find()
	require.NoError(t, err)
	c, err := suites.Load(t.Context(), tool)
	require.NoError(t, err)
	return c
}

func TestLoad(t *testing.T) {
	c := inHouse(t)
	require.Len(t, c.Labs, 2)
	require.Equal(t, "raft/rsm", c.Labs[1].Name)
	raft := c.Labs[0]
	require.Equal(t, "raft", raft.Name)
	require.Equal(t, "6.824/raft", raft.ImportPath)
	require.Equal(t, "rafttest", filepath.Base(raft.ConformanceDir))
	require.Equal(t, filepath.Dir(raft.Dir), raft.Root)
	require.Equal(t, []string{"TestElection2A", "TestThroughAHelper"}, raft.TestFunctions())
	require.Len(t, c.Alternatives, 1)
	require.Equal(t, "./raft/rafttest/tiny", c.Alternatives[0].Name)
}

func TestResolve(t *testing.T) {
	c := inHouse(t)
	for arg, want := range map[string][2]string{
		"raft":                  {"raft", ""},
		"raft/":                 {"raft", ""},
		"raft/TestElection2A":   {"raft", "TestElection2A"},
		"./raft":                {"raft", ""},
		"./raft/TestElection2A": {"raft", "TestElection2A"},
		"raft/rsm":              {"raft/rsm", ""},
		"raft/rsm/TestRSM":      {"raft/rsm", "TestRSM"},
		"./mine":                {"./mine", ""},
		"./mine/TestMine":       {"./mine", "TestMine"},
		"raft/Elect*":           {"raft", "Elect*"},
		"./raft/Elect*":         {"raft", "Elect*"},
	} {
		s, scenario, err := c.Resolve(t.Context(), arg)
		require.NoError(t, err, arg)
		require.Equal(t, want, [2]string{s.Name, scenario}, arg)
	}
	for arg, want := range map[string]string{
		"rfat":      `unknown suite "rfat"; did you mean raft?`,
		"paxos/X":   `unknown suite "paxos"; known: raft, raft/rsm`,
		"mine":      `unknown suite "mine"; for the package in that directory, write ./mine`,
		"./nowhere": `no directory ./nowhere`,
		"./empty":   `./empty has no tests; main/docs/your-code.md shows how to run a suite`,
	} {
		_, _, err := c.Resolve(t.Context(), arg)
		require.EqualError(t, err, want, arg)
	}
	_, _, err := c.Resolve(t.Context(), "./docs")
	require.ErrorContains(t, err, "docs")
}

// The newer labs are found by their short names, and looked for only if somebody wants one.
func TestNewerLabs(t *testing.T) {
	c := inHouse(t, newer)
	_, _, err := c.Resolve(t.Context(), "raft")
	require.NoError(t, err)
	require.Len(t, c.Labs, 2)
	for arg, want := range map[string][2]string{
		"kvsrv":                        {"kvsrv", ""},
		"kvsrv/TestPut":                {"kvsrv", "TestPut"},
		"./main/6.5840/kvsrv1":         {"kvsrv", ""},
		"./main/6.5840/kvsrv1/TestPut": {"kvsrv", "TestPut"},
		"raft1":                        {"raft1", ""}, // since raft is another lab
		// This catalog, like that of a handout, lacks the older lab kvraft.
		"kvraft1": {"kvraft1", ""},
	} {
		s, scenario, err := c.Resolve(t.Context(), arg)
		require.NoError(t, err, arg)
		require.Equal(t, want, [2]string{s.Name, scenario}, arg)
		require.Equal(t, "6.5840", filepath.Base(s.BuildDir), arg)
	}
	require.Len(t, c.Labs, 5)
}

func TestMatch(t *testing.T) {
	c := inHouse(t)
	for arg, want := range map[string][]string{
		"raft/Elect*":     {"raft", "Elect*"},
		"raft":            {"raft", ""},
		"r*":              {"raft", ""},
		"r*/TestSwarm":    {"raft", "TestSwarm"},
		"*/r*/TestSwarm*": {"raft/rsm", "TestSwarm*"},
		"raft/rsm/Test?":  {"raft/rsm", "Test?"},
	} {
		all, scenario, err := c.Match(t.Context(), arg)
		require.NoError(t, err, arg)
		require.Len(t, all, 1, arg)
		require.Equal(t, want, []string{all[0].Name, scenario}, arg)
	}
	_, _, err := c.Match(t.Context(), "p*/TestX")
	require.EqualError(t, err, `no suite matches "p*"`)
}

func TestLoadOutsideTheModule(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("go.mod", []byte("module example.com/else\n\ngo 1.26\n"),
		0o644))
	tool, err := gotool.Find()
	require.NoError(t, err)
	_, err = suites.Load(t.Context(), tool)
	require.ErrorContains(t, err, "6.824")
}
