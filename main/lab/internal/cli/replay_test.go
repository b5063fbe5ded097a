package cli

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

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
	require.Equal(t, "ok TestQuorum2A seed=2: ok=true\n", out)

	page := filepath.Join(dir, "page.html")
	out, _ = lab(t, command.Failure, "replay", mutant, "-o", page)
	require.Equal(t, "with the mutant quorum of n/2, which breaks: a majority elects\n"+
		"FAIL TestQuorum2A seed=2: ok=false\n  page    "+page+"\n", out)
	require.Contains(t, readFile(t, page), "<title>raft/TestQuorum2A seed 2</title>")

	_, errOut := lab(t, command.CannotRun, "replay", own, "-o", own)
	require.Equal(t, "lab: replay: -o: "+own+" is the case itself\n", errOut)
	require.NoError(t, os.WriteFile(mutant, []byte("# mutant gone.patch\n"+text), 0o644))
	_, errOut = lab(t, command.CannotRun, "replay", mutant)
	require.Contains(t, errOut, "raft has no mutant gone.patch any more")
}
