package course

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/syllabus"
)

// repoWith returns a repository with a Raft that has snapshots, and with one more file.
func repoWith(t *testing.T, name, text string) *Repo {
	t.Helper()
	files := fstest.MapFS{"raft/raft.go": {Data: []byte("package p; var SnapshotValid bool")}}
	if filepath.Ext(name) == ".go" {
		text = "package p\n" + text
	}
	files[name] = &fstest.MapFile{Data: []byte(text)}
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, files))
	r, err := Open(dir)
	require.NoError(t, err)
	return r
}

func TestYear(t *testing.T) {
	for _, c := range []struct {
		file, text string
		year       int
	}{
		{"mapreduce/master.go", "", 2018},
		{"shardmaster/server.go", "", 2020},
		{"raft/raft.go", "// no SnapshotValid", 2020},
		{"raft/test_test.go", "func TestSnapshotBasic2D(t *T) {}", 2021},
		{"raft/test_test.go", "func TestSnapshotAllCrash2D(t *T) {}", 2022},
		{"raft/util.go", "func (", 2022},
		{"go.mod", "module 6.5840\n", 2023},
		{"kvsrv/server.go", "", 2024},
		{"tester1/config.go", "", 2025},
		{"tester1/daemon.go", "func InitDaemon() {}", 2026},
	} {
		r := repoWith(t, c.file, c.text)
		require.Equal(t, c.year, r.Year(), c.file)
		require.Equal(t, c.year >= 2021, r.YearHasTest("kvraft", "TestSpeed3B"))
		require.Equal(t, c.year < 2021, r.YearHasTest("shardkv", "TestChallenge1Concurrent"))
		require.Equal(t, c.year >= 2021, r.SkipReason("kvraft", "TestSpeed3B") == "")
		require.Empty(t, r.SkipReason("raft", "TestManyElections2A"))
		require.True(t, r.YearHasTest("raft", "TestPersist12C"))
		require.Equal(t, c.year < 2021,
			slices.Contains(r.raftHarnessBehaviors(), syllabus.ReadsDuringMake))
	}
}

func TestTesterOfTheRepositoryDecides(t *testing.T) {
	early := repoWith(t, "raft/config.go", "func start1() { go read(); rf := Make() }")
	require.Contains(t, early.raftHarnessBehaviors(), syllabus.ReadsDuringMake)
	late := repoWith(t, "raft/config.go", "func start1() { rf := Make(); go read() }")
	require.NotContains(t, late.raftHarnessBehaviors(), syllabus.ReadsDuringMake)
	late.year = 2023
	require.Contains(t, late.raftHarnessBehaviors(), syllabus.NoCondInstall)
	calls := repoWith(t, "raft/config.go", "func read() { rf.CondInstallSnapshot() }")
	calls.year = 2023
	require.NotContains(t, calls.raftHarnessBehaviors(), syllabus.NoCondInstall)
}

func TestUncalledCondInstallSnapshot(t *testing.T) {
	note := func(year int, body string) string {
		r := repoWith(t, "raft/snapshot.go",
			"func (rf *Raft) CondInstallSnapshot() bool { "+body+"; return true }")
		require.NoError(t, r.SetYear(year))
		return r.CondInstallWarning()
	}
	require.Contains(t, note(2024, "rf.trim()"), "the tests of 2024 never call")
	require.Empty(t, note(2022, "rf.trim()"))
	require.Empty(t, note(2024, ""))
}

func TestEdited(t *testing.T) {
	edited := func(text string) string {
		return repoWith(t, "labrpc/labrpc.go",
			text).ModifiedLabrpcWarning()
	}
	require.Empty(t, edited("const LONGDELAY = 7000 // my comment"))
	require.Empty(t, edited(`func (n *Network) Cleanup() { log.Print(n.ends); close(n.done) }`))
	require.Contains(t, edited("const LONGDELAY = 70"), "labrpc is edited (LONGDELAY)")
	require.Contains(t, edited("func (n *Network) Cleanup() {}"), "(Network.Cleanup)")
}

func TestEditionSaysOnlyWhatWasRecognized(t *testing.T) {
	const unknown = "year not recognized, so the tests of "
	for _, c := range []struct{ file, text, want string }{
		{"raft/test_test.go", "func TestSnapshotBasic2D(t *T) {}", "the course of 2021"},
		{"raft/test_test.go", "func TestSnapshotBasicPartD(t *T) {}", unknown + "2021 apply"},
		{"raft/util.go", "", unknown + "2022 apply"},
		{"mapreduce/master.go", "", unknown + "2018 apply"},
		{"linearizability/model.go", "", "the course of 2018"},
	} {
		require.Equal(t, c.want, repoWith(t, c.file, c.text).DescribeYear().String(), c.text)
	}

	// Princeton's COS 418 has the labs of 2016, and an edit of labrpc may be its teachers'.
	r := repoWith(t, "labrpc/labrpc.go", "const LONGDELAY = 70")
	for name, text := range map[string]string{"raft.go": "package p",
		"test_test.go": "package p; func TestBasicAgree(t *T) {}"} {
		require.NoError(t, os.WriteFile(filepath.Join(r.Dir("raft"), name), []byte(text), 0o644))
	}
	require.Equal(t, unknown+"2018 apply", r.DescribeYear().String())
	require.Contains(t, r.ModifiedLabrpcWarning(),
		"labrpc is no version that lab knows (LONGDELAY)")
	require.NoError(t, r.SetYear(2020))
	require.Equal(t, "the course of 2020", r.DescribeYear().String())
}

func TestTestsOf2020DecideTheBoundOnLogs(t *testing.T) {
	for bound, short := range map[string]bool{"2*c.maxraftstate": true, "8*c.maxraftstate": false} {
		r := repoWith(t, "shardkv/config.go", "var tooLarge = size > "+bound)
		require.False(t, r.requiresShortLogs("shardkv"))
		r.year = 2020
		require.Equal(t, short, r.requiresShortLogs("shardkv"))
		require.NoError(t, r.SetYear(2020))
		require.False(t, r.requiresShortLogs("shardkv"))
	}
}
