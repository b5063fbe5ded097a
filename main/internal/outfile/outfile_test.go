package outfile_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/outfile"
)

func TestCheck(t *testing.T) {
	dir := t.TempDir()
	fresh, old := filepath.Join(dir, "new.html"), filepath.Join(dir, "old.html")
	require.NoError(t, os.WriteFile(old, []byte("text"), 0o644))
	require.NoError(t, outfile.Check("", fresh, old))
	require.NoFileExists(t, fresh)
	text, err := os.ReadFile(old)
	require.NoError(t, err)
	require.Equal(t, "text", string(text))

	require.Error(t, outfile.Check(old, dir), "a directory")
	require.ErrorIs(t, outfile.Check(filepath.Join(dir, "none", "x.html")), os.ErrNotExist)
}

func TestCheckAgainst(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, errors.Join(os.MkdirAll("class/ann", 0o755), os.Mkdir("away", 0o755)))
	files := map[string]string{"trace": "x", "old": "x", "raft.go": "x", "class/bob.zip": "x",
		"class/ann/notes": "x", "class/ann/grades": "a MARK", "class/empty": "", "away/notes": "x"}
	for name, text := range files {
		require.NoError(t, os.WriteFile(name, []byte(text), 0o644))
	}
	require.NoError(t, os.Link("trace", "hard"))
	for link, target := range map[string]string{"soft": "trace", "here": ".", "dangling": "new",
		"ann": "class/ann", "class/cy": "../away", "code": "raft.go", "notes": "class/ann/notes"} {
		if os.Symlink(target, link) != nil {
			t.Skip("no symbolic links on this system")
		}
	}
	abs, err := filepath.Abs("new")
	require.NoError(t, err)
	inputs := []outfile.Input{{Path: "trace", Description: "the trace"},
		{Path: "class", Description: "the class"}, {Path: "result", Description: "the result"}, {}}
	for _, c := range []struct{ outputs, want string }{
		{"new old class/new class/empty class/ann/grades away/notes new.go", ""},
		{"dangling", ""},
		{os.DevNull + " " + os.DevNull, ""},
		{"trace", "is the trace itself"},
		{"hard", "is the trace itself"},
		{"soft", "is the trace itself"},
		{"ann/../../trace", "is the trace itself"},
		{"here/result", "is the result itself"},
		{"old ./old", "named twice"},
		{"new " + abs, "named twice"},
		{"new here/new", "named twice"},
		{"dangling new", "named twice"},
		{"class/bob.zip", "part of the class"},
		{"ann/notes", "part of the class"},
		{"notes", "part of the class"},
		{"class/cy/notes", "part of the class"},
		{"raft.go", "Go code"},
		{"code", "Go code"},
	} {
		var outputs []outfile.Output
		for path := range strings.FieldsSeq(c.outputs) {
			outputs = append(outputs, outfile.Output{Path: path, Mark: "MARK"})
		}
		if err := outfile.CheckAgainst(inputs, outputs...); c.want == "" {
			require.NoError(t, err, c.outputs)
		} else {
			require.ErrorContains(t, err, c.want, c.outputs)
		}
		for name, want := range files {
			text, err := os.ReadFile(name)
			require.NoError(t, err)
			require.Equal(t, want, string(text), c.outputs)
		}
		require.NoFileExists(t, "new", c.outputs)
		require.NoFileExists(t, "result", c.outputs)
	}
	require.FileExists(t, "dangling")
}
