package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
)

// numberForVote has the changes to the Raft of 2022 that put a number in place of VoteGranted.
var numberForVote = []string{
	"VoteGranted bool", "Verdict int",
	"!reply.VoteGranted", "reply.Verdict != 1",
	"reply.VoteGranted = args.CandidateId, true", "reply.Verdict = args.CandidateId, 1",
}

func TestRunIsIncompleteIfVotesAreUnreadable(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "2022", "raft/raft.go", numberForVote...)
	args := []string{"run", "raft/TestVotes*", "-seeds=1"}
	out, _ := onCode(t, command.CannotRun, dir, args...)
	require.Regexp(t, `TestVotesAreOnDisk +not tried `, out)
	require.Regexp(t, `TestVotesOfEarlierTerm +ok `, out)
	require.Regexp(t, `say\s+so\s+in\s+VoteGranted`, out)
	require.Regexp(t, `^incomplete: .* 1 scenario could not check this code`, finalLine(out))

	results := filepath.Join(t.TempDir(), "results.jsonl")
	onCode(t, command.CannotRun, dir, append(args, "-result", results)...)
	out, _ = onCode(t, command.CannotRun, "", "merge", results)
	require.Regexp(t, "^incomplete: ", finalLine(out))
	out, _ = onCode(t, command.CannotRun, "", "merge", "-json", results)
	require.Contains(t, out, `"scenario":"TestVotesAreOnDisk","verdict":"not tried"`)

	// For the course's tests, the rules about votes are side rules.
	out, _ = onCode(t, command.Success, dir, "run", "raft/TestPersist*", "-seeds=1")
	require.Contains(t, out, "not checked: the rules about replies to RequestVote")
	require.Regexp(t, "^ok: ", finalLine(out))

	out, _ = onCode(t, command.Success, repository(t, "2022", ""), args...)
	require.Regexp(t, "^ok: 3 seeds of 3 scenarios;", finalLine(out))
}

func TestScenariosSayWhatTheyCannotRead(t *testing.T) {
	tier.Long(t, buildsCode)
	// To save builds, one Raft has all these obstacles.
	dir := repository(t, "interleavings", "raft/raft.go",
		"InstallSnapshot", "Ship",
		"CandidateId", "Applicant",
		plainSave, "p := rf.persister; to := &p.state; *to = w.Bytes(); p.snapshot = rf.snapshot")
	for scenario, advice := range map[string]string{
		"TestLateSnapshots":      "the letters Snap in its name",
		"TestVotesOfEarlierTerm": "by the names of Figure 2",
		"TestVotesAreOnDisk":     "saw no write to the Persister",
		"TestCrashAtEveryWrite":  "Assign to its fields directly",
	} {
		out, errOut := onCode(t, command.CannotRun, dir, "run", "raft/"+scenario, "-seed=1")
		require.Contains(t, strings.Join(strings.Fields(out+errOut), " "), advice, scenario)
		require.NotRegexp(t, "^ok", finalLine(out), scenario)
	}
}

// Before the log is written, a request for a vote needs no fields for it, nor does a heartbeat.
func TestUnwrittenPartsLeaveNothingUnchecked(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "interleavings", "raft/raft.go", "LastLogIndex", "Mine")
	out, _ := onCode(t, command.Success, without(t, dir, contract.Parts()...), "run",
		"raft/*Vote*", "-seeds=1")
	require.Regexp(t, `TestRefusedVotes +not tried `, out)
	require.NotContains(t, out, "could not check this code")
}

func TestUnwrittenPartExcusesNoOtherPart(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "interleavings", "raft/raft.go", "CandidateId", "Applicant")
	out, _ := onCode(t, command.CannotRun, without(t, dir, contract.Snapshots), "run",
		"raft/TestVotes*", "-seed=1")
	require.Regexp(t, `^incomplete: .* 2 scenarios could not check this code`, finalLine(out))
}

func TestStepIsNotGreenIfVotesAreUnreadable(t *testing.T) {
	tier.Long(t, buildsCode)
	repo := without(t, repository(t, "interleavings", "raft/raft.go", "VoteGranted", "Aye"),
		contract.Parts()...)
	out := inModule(t, command.CannotRun, raftModule(t, repo), "run")
	require.Contains(t, out, "\nincomplete: ")
	require.Contains(t, out, "\nCould not be tested: 2A")
}
