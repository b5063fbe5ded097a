package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
)

// A learner has modules side by side, each named after its lab.
type learner struct {
	*testing.T
	home string
}

// types runs a command line in a folder, and returns all output.
func (l learner) types(want int, folder, line string) string {
	l.Helper()
	status, out, errOut := labIn(l.T, l.Context(), filepath.Join(l.home, folder),
		strings.Fields(line)...)
	require.Equal(l, want, status, "lab %s\n%s%s", line, out, errOut)
	return out + errOut
}

// writes copies a file of the library into a package, with some texts replaced.
func (l learner) writes(file, pkg, from string, changes ...string) {
	text := strings.NewReplacer(changes...).Replace(readFile(l.T, moduleDir, from))
	text = regexp.MustCompile(`(?m)^package \w+`).ReplaceAllString(text, "package "+pkg)
	require.NoError(l, os.MkdirAll(filepath.Dir(filepath.Join(l.home, file)), 0o755))
	require.NoError(l, os.WriteFile(filepath.Join(l.home, file), []byte(text), 0o644))
}

const baseRaft = "main/lab/internal/build/course/testdata/interleavings/src/raft/raft.go"

func TestShardsOnOwnRaft(t *testing.T) {
	tier.Long(t, buildsCode)
	l := learner{t, t.TempDir()}
	solve := func(lab, tiny string) {
		require.NoError(t, os.Remove(filepath.Join(l.home, lab, "client.go")))
		for _, name := range []string{"clerk.go", "server.go"} {
			l.writes(lab+"/solution/"+name, "solution", tiny+name,
				", change ...func(*raft.Config)", "", ", change...", "")
		}
		l.writes(lab+"/server.go", lab, "main/lab/internal/learn/traps/testdata/"+lab+".go.txt")
	}
	l.types(command.Success, "", "new raft raft")
	l.writes("raft/raft.go", "raft", baseRaft, "SaveStateAndSnapshot", "Save")
	l.types(command.Success, "", "new shardkv shardkv -from raft")
	require.Contains(t, l.types(command.Failure, "shardkv/earlier", "run"), "read  ../README.md:")
	require.Contains(t, l.types(command.CannotRun, "shardkv", "run 2A"), "no such part")
	solve("shardkv", "shardkv/shardtest/tinyshard/")
	l.types(command.Success, "shardkv", "new -update -from ../raft")
	l.types(command.Success, "shardkv/earlier", "run ./TestSnapshot -seeds 1")
	require.Contains(t, l.types(command.Success, "shardkv", "grade -seeds 1"), "shardkv")
	l.types(command.Success, "", "grade raft -part 2A -seeds 1 -code .")

	l.writes("raft/raft.go", "raft", baseRaft, "SaveStateAndSnapshot", "Save",
		"rf.votedFor, reply.VoteGranted = args.CandidateId, true", "reply.VoteGranted = true")
	l.types(command.Success, "shardkv", "new -update -from ../raft")
	require.Regexp(t, `earlier/raft/raft.go:\d+ is in your earlier lab raft`,
		l.types(command.Failure, "shardkv", "run ./TestUnreliable1 -seeds 10 -failfast"))

	l.writes("raft/raft.go", "raft", baseRaft, "SaveStateAndSnapshot", "Save",
		"rf.snapshot = rf.persister.ReadSnapshot()", "")
	l.types(command.Success, "", "new kvraft kvraft -from raft")
	require.Regexp(t, `your Raft alone fails too .*\n +lab run raft/.* -code .*earlier`,
		l.types(command.Failure, "kvraft", "run ./TestBasic3A -seed 1 -shrink=false"))
}

func TestLabAloneShowsTheWay(t *testing.T) {
	l := learner{t, t.TempDir()}
	require.Equal(t, 5, strings.Count(l.types(command.Success, "", ""), "\n  lab "))
	require.Contains(t, l.types(command.Success, "", "-lang zh"), "raft1 ../myraft -lang zh")
	var inOrder []string
	for _, m := range regexp.MustCompile("(?m)^\\d\\. \\[`(\\w+)`").FindAllStringSubmatch(
		readFile(t, moduleDir, "main/docs/labs.md"), -1) {
		inOrder = append(inOrder, m[1])
	}
	require.Len(t, inOrder, 12)
	for _, line := range []string{"new", "new -lang zh"} {
		require.Regexp(t, `(?s)`+strings.Join(inOrder, `\b.*\b`),
			l.types(command.Success, "", line))
	}
}

// This rsm registers its type Op under a name of its own.
func TestRSMOnOwnRaftIsGraded(t *testing.T) {
	tier.Long(t, buildsCode)
	l := learner{t, t.TempDir()}
	l.types(command.Success, "", "new raft1 raft1")
	l.writes("raft1/raft.go", "raft", baseRaft, "SaveStateAndSnapshot", "Save",
		"*Persister", "*tester.Persister",
		`"6.824/labrpc"`, `"6.5840/labrpc"; "6.5840/raftapi"; tester "6.5840/tester1"`,
		"applier() {", "applier() { defer close(rf.applyCh)",
		"type ApplyMsg struct", `type ApplyMsg = raftapi.ApplyMsg
			func (rf *Raft) PersistBytes() int { return rf.persister.RaftStateSize() }
			type _ struct`)
	l.types(command.Success, "", "new rsm rsm")
	l.writes("rsm/rsm.go", "rsm", "main/6.5840/kvraft1/rsm/rsmtest/tinyrsm/tinyrsm.go")
	l.types(command.Success, "rsm", "new -update -from ../raft1")
	require.Regexp(t, `all +100 +100`, l.types(command.Success, "rsm", "grade -seeds 1"))
}
