package mrinput_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/mrinput"
)

func TestFind(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.MkdirAll("in/sub", 0o755))
	for _, name := range strings.Fields(`a in/a in/.hidden in/sub/b in/mr-out-0
		in/mr-20240101-notes in/mr-01234567-m0-1.1 in/mr-01234567-running`) {
		require.NoError(t, os.WriteFile(name, nil, 0o644))
	}
	if errors.Join(os.Symlink("in", "link"), os.Symlink("in/sub", "deep"),
		os.Symlink("../a", "in/ln")) != nil {
		t.Skip("no symbolic links on this system")
	}
	abs, err := filepath.Abs("in")
	require.NoError(t, err)
	const all, work = "in/.hidden in/a in/mr-20240101-notes ", "in/mr-01234567-m0-1.1 " +
		"in/mr-01234567-running "
	for _, c := range []struct{ args, out, read, named string }{
		{"in", "out", all + "in/mr-out-0 in/sub/b", work + "in/ln"},
		{"in", "in", all + "in/sub/b", "in/mr-out-0 " + work + "in/ln"},
		{"in", abs, all + "in/sub/b", "in/mr-out-0 " + work + "in/ln"},
		{"in link", "deep/..", all + "in/sub/b", "in/mr-out-0 " + work + "in/ln"},
		{"in in/ln", "link", "in/.hidden in/a in/ln in/mr-20240101-notes in/sub/b",
			"in/mr-out-0 " + work},
		{"deep", ".", "deep/b", ""},
		{"./a in/a link/a in/../a", ".", "a in/a", ""},
	} {
		var notes strings.Builder
		files, err := mrinput.Find(t.Context(), strings.Fields(c.args), c.out, &notes)
		require.NoError(t, err, c)
		require.Equal(t, c.read, filepath.ToSlash(strings.Join(files, " ")), c)
		named := []string{}
		for line := range strings.Lines(notes.String()) {
			if strings.HasPrefix(line, " ") {
				named = append(named, filepath.ToSlash(strings.TrimSpace(line)))
			}
		}
		require.Equal(t, strings.Fields(c.named), named, c)
	}

	files, err := mrinput.Find(t.Context(), []string{"a", "deep/../a"}, ".", nil)
	require.NoError(t, err)
	require.Len(t, files, 2, "deep/../a is in/a")
}

func TestOutputOfAKilledJobGetsAWarning(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range strings.Fields(`whole/mr-out-0 early/a early/mr-01234567-running
		part/mr-out-0 part/mr-out-1 part/mr-01234567-r2-1.1 moved/mr-01234567.earlier-0`) {
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o755))
		require.NoError(t, os.WriteFile(name, nil, 0o644))
	}
	const part = "warning: part/mr-out-* may be incomplete: a job that writes there is running " +
		"or was killed\n"
	for _, c := range []struct{ args, out, want string }{
		{"whole early", "early", ""},
		{"part", "new", part},
		{"part/mr-out-0 part/mr-out-1", "new", part},
		{"part/mr-out-0", "./part/", part},
		{"whole", "part", part},
		{"whole", "moved",
			"warning: moved/mr-out-* may be incomplete: a job was killed while it " +
				"replaced them; the earlier files that it had moved are moved/mr-*.earlier-*\n"},
	} {
		var notes strings.Builder
		_, err := mrinput.Find(t.Context(), strings.Fields(c.args), c.out, &notes)
		require.NoError(t, err, c)
		warnings := ""
		for line := range strings.Lines(notes.String()) {
			if strings.HasPrefix(line, "warning") {
				warnings += filepath.ToSlash(line)
			}
		}
		require.Equal(t, c.want, warnings, c)
	}
}
