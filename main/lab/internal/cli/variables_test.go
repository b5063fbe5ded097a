package cli

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
)

// asRaft1 leaves only a repository's Raft, in the folder that it has had since 2025.
func asRaft1(t *testing.T, dir string) string {
	src := filepath.Join(dir, "src")
	require.NoError(t, os.Rename(filepath.Join(src, "raft"), filepath.Join(src, "raft1")))
	require.NoError(t, os.RemoveAll(filepath.Join(src, "kvraft")))
	return dir
}

// ownVariables panics unless each server begins with new variables, and always sees its own.
const ownVariables = `package raft

import "6.824/registry"

var starts = map[string]int{"initializer": 1}

func init() { starts["init"]++ }

func (rf *Raft) Claim() {
	if registry.Server == nil {
		registry.Server = rf
		starts["server"]++
	}
	if registry.Server != rf || starts["initializer"]*starts["init"]*starts["server"] != 1 {
		panic("servers share a variable")
	}
}
`

func TestServersOf2026HaveTheirOwnVariables(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := asRaft1(t, repository(t, "interleavings", "raft/raft.go",
		"rf.mu.Lock()", "rf.mu.Lock(); rf.Claim()"))
	change(t, dir, "raft1/variables.go", "", ownVariables)
	change(t, dir, "registry/registry.go", "", "package registry\n\nvar Server interface{}\n")
	run := func(status int, year string) string {
		out, _ := onCode(t, status, dir, "run", "raft/Snapshot*Crash*", "-seeds=1", "-failfast",
			"-shrink=false", "-year="+year)
		return out
	}
	run(command.Success, "2026")
	require.Contains(t, run(command.Failure, "2025"), ": the course checks this")

	change(t, dir, "registry/flags.go", "",
		"package registry\n\nimport \"flag\"\n\nvar _ = flag.Bool(\"debug\", false, \"\")\n")
	out := run(command.Failure, "2026")
	require.Regexp(t, `(?s)may be lab's fault.*\(starts,\s+Server\).*imports\s+flag`, out)
	require.NotContains(t, out, ": the course checks this")

	out, _ = onCode(t, command.Failure, dir, "grade", "raft", "-year=2026", "-part=3A", "-seeds=1",
		"-budget=0")
	require.Contains(t, out, "undecided, since it fails, but here the servers share")
	require.Contains(t, out, "between 0 and 15 points")
	require.NotContains(t, out, ": the course checks this")
}

func TestVariablesInOtherIdiomsWorkIn2026(t *testing.T) {
	tier.Long(t, buildsCode)
	for _, idiom := range []string{"global-channel", "global-cond", "global-context",
		"global-logger", "global-ticker", "embed-init", "once", "pool", "slog"} {
		t.Run(idiom, func(t *testing.T) {
			patch := filepath.Join(moduleDir, "main/lab/internal/cli/testdata/idioms", idiom)
			onCode(t, command.Success, asRaft1(t, inIdiom(t, patch+".patch")),
				"run", "raft/Persist1*", "-seeds=3", "-year=2026")
		})
	}
}
