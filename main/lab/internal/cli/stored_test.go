package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labgob/format"
	cases "6.824/labrpc/labtest/shrink"
	"6.824/labrpc/labtest/trace"
	"6.824/main/internal/command"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/sweep"
)

// Each release's lab wrote its folder of testdata/stored: with lab grade -class, and with lab run
// of a Raft that has the bug of Figure 8. Only paths were shortened.
func TestFilesOfReleasesOpen(t *testing.T) {
	const check = "leaders commit by their own term's entries"
	stored, err := filepath.Abs("testdata/stored")
	require.NoError(t, err)
	for _, release := range []string{"b045d1c", "4ec09759"} {
		path := filepath.Join(stored, release, "trace.jsonl")
		run, err := trace.Read(path)
		require.NoError(t, err)
		require.Equal(t, check, run.Footer.Check)
		require.Equal(t, strings.Count(readFile(t, path), "\n"),
			2+len(run.Events)+len(run.Contents)+len(run.Orders)+len(run.Story))
		page := filepath.Join(t.TempDir(), "run.html")
		lab(t, command.Success, "view", path, "-o", page)
		require.Contains(t, readFile(t, page), "TestFigure8Exactly")

		path = filepath.Join(stored, release, "results.jsonl")
		out, _ := lab(t, command.Failure, "merge", path)
		require.Regexp(t, `TestFigure8Exactly +FAIL +2 +2 +2.82 s`, out)
		require.Contains(t, out, check)
		var old struct {
			Part struct{ First struct{ Text string } }
		}
		require.NoError(t, json.Unmarshal([]byte(strings.Split(readFile(t, path), "\n")[1]), &old))
		require.NotEmpty(t, old.Part.First.Text)
		require.Contains(t, out, old.Part.First.Text,
			"a report that was stored as text reads as before")
		out, _ = lab(t, command.Failure, "merge", "-json", path)
		require.Regexp(t, `^{.*"TestFigure8Exactly","verdict":"fail","seeds":2,.*}\n$`, out)

		path = filepath.Join(stored, release, "figure8.case")
		c, err := cases.LoadFile(path)
		require.NoError(t, err)
		require.Equal(t, "3 faults, 1 operation", c.Contents())
		var again strings.Builder
		_, err = c.WriteTo(&again)
		require.NoError(t, err)
		require.Contains(t, readFile(t, path), again.String())
	}

	path := filepath.Join(t.TempDir(), "grades.jsonl")
	text := readFile(t, stored, "4ec09759", "grades.jsonl")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
	class, err := grade.Read(path)
	require.NoError(t, err)
	_, err = grade.Open(path, class.Header) // writes what it has read
	require.NoError(t, err)
	require.Equal(t, text, readFile(t, path))
	out, _ := lab(t, command.Success, "merge", path)
	require.Regexp(t, `class/a +10 +10`, out)
}

// A later release may also have changed the types of the header's fields.
func TestNewerFilesAreRefused(t *testing.T) {
	for _, test := range []struct {
		command, header string
		open            func(path string) (any, error)
	}{
		{"view", `{"version":99,"scenario":{}}`,
			func(path string) (any, error) { return trace.Read(path) }},
		{"replay", `{"case":[],"new":1,"version":99}`,
			func(path string) (any, error) { return cases.LoadFile(path) }},
		{"merge", `{"sweep":99,"of":"all"}`,
			func(path string) (any, error) { return sweep.Open(path, sweep.Header{}) }},
		{"merge", `{"grades":99,"terms":{}}`,
			func(path string) (any, error) { return grade.Open(path, grade.Header{}) }},
	} {
		for _, text := range []string{test.header, test.header + "\nanything\n"} {
			path := filepath.Join(t.TempDir(), "newer.jsonl")
			require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
			_, errOut := lab(t, command.CannotRun, test.command, path)
			require.Contains(t, errOut, "newer format", text)
			_, err := test.open(path)
			require.ErrorIs(t, err, format.ErrNewer, text)
			require.Equal(t, text, readFile(t, path))
		}
	}
}
