package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
)

// A case is replayed by the code that failed: the lab's own, or a mutant.
func TestReplay(t *testing.T) {
	dir := t.TempDir()
	const text = `{"case":"raft/TestQuorum2A","package":"./raft","test":"TestQuorum2A","seed":2}` +
		"\n"
	own, mutant := filepath.Join(dir, "own.case"), filepath.Join(dir, "mutant.case")
	require.NoError(t, os.WriteFile(own, []byte(text), 0o644))
	require.NoError(t, os.WriteFile(mutant, []byte("# mutant quorum.patch\n"+text), 0o644))

	out, _ := lab(t, command.Success, "replay", own)
	announcement, _, _ := strings.Cut(out, "\n")
	require.Regexp(t, "^testing the library's code in .*faketree: raft/TestQuorum2A$", announcement)
	require.Equal(t, announcement+"\nok TestQuorum2A seed=2: ok=true\n", out)

	page := filepath.Join(dir, "page.html")
	out, _ = lab(t, command.Failure, "replay", mutant, "-o", page)
	require.Equal(t, announcement+"\n"+
		"with the mutant quorum of n/2, which breaks: a majority elects\n"+
		"FAIL TestQuorum2A seed=2: ok=false\n  page    "+page+"\n", out)
	require.Contains(t, readFile(t, page), "<title>raft/TestQuorum2A seed 2</title>")

	_, errOut := lab(t, command.CannotRun, "replay", own, "-o", own)
	require.Equal(t, "lab: replay: -o: "+own+" is the case itself\n", errOut)
	require.NoError(t, os.WriteFile(mutant, []byte("# mutant gone.patch\n"+text), 0o644))
	_, errOut = lab(t, command.CannotRun, "replay", mutant)
	require.Contains(t, errOut, "raft has no mutant gone.patch any more")
}

func TestReplayTestsTheCodeThatItIsStartedIn(t *testing.T) {
	tier.Long(t, buildsCode)
	const test = "TestVoteSurvivesCrash"
	forgetVote := []string{"args.CandidateId, true\n\t\trf.persist()", "args.CandidateId, true"}
	goodRepo := filepath.Join(repository(t, "2022", ""), "src")
	badRepo := filepath.Join(repository(t, "2022", "raft/raft.go", forgetVote...), "src")
	goodModule := raftModule(t, filepath.Dir(goodRepo))
	badModule := raftModule(t, filepath.Dir(badRepo))
	labAt := func(want int, dir string, args ...string) string {
		t.Helper()
		status, out, errOut := labIn(t, t.Context(), dir, args...)
		require.Equal(t, want, status, "lab %q in %s\n%s%s", args, dir, out, errOut)
		return out
	}
	caseIn := regexp.MustCompile(`lab replay (\S+\.case)`)

	// The command in a report names the code if the working directory has other code.
	out := labAt(command.Failure, goodRepo, "run", "raft/"+test, "-seed=1", "-code", badRepo)
	require.Contains(t, out, ".case -code "+shell.Path(badRepo)+"\n")
	ofRepo := caseIn.FindStringSubmatch(out)[1]
	out = labAt(command.Failure, badModule, "run", "./"+test, "-seed=1")
	require.Contains(t, out, ".case\n")
	ofModule := caseIn.FindStringSubmatch(out)[1]

	for file, origin := range map[string]string{ofRepo: badRepo, ofModule: badModule} {
		for _, c := range []struct {
			start, tested string
			args          []string
			status        int
		}{
			{goodRepo, goodRepo, nil, command.Success},
			{goodModule, goodModule, nil, command.Success},
			{badModule, badModule, nil, command.Failure},
			{t.TempDir(), origin, nil, command.Failure},
			{goodModule, origin, []string{"-code", origin}, command.Failure},
		} {
			out := labAt(c.status, c.start, append([]string{"replay", file}, c.args...)...)
			first, _, _ := strings.Cut(out, "\n")
			require.Equal(t, "testing your code in "+c.tested+": raft/"+test, first)
		}
	}

	unreadable := repository(t, "2022", "raft/raft.go", numberForVote...)
	_, errOut := onCode(t, command.CannotRun, unreadable, "replay", ofRepo)
	require.Contains(t, errOut, "no verdict: the suite could not read")
}
