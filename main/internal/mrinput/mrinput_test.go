package mrinput_test

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/mrinput"
)

func TestFind(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, errors.Join(os.MkdirAll("in/sub", 0o755), os.Mkdir("done", 0o755)))
	for name := range strings.FieldsSeq(`a in/a in/.hidden in/sub/b in/mr-out-0 done/mr-out-0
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
		{"done", "out", "done/mr-out-0", ""},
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

func TestOutputOfAnUnfinishedJobIsRefused(t *testing.T) {
	t.Chdir(t.TempDir())
	for name := range strings.FieldsSeq(`whole/mr-out-0 whole/mr-probe-1 early/a
		early/mr-01234567-running part/mr-out-0 part/mr-out-1 part/mr-01234567-r2-1.1
		moved/mr-01234567.earlier-0`) {
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o755))
		require.NoError(t, os.WriteFile(name, nil, 0o644))
	}
	cases := []struct{ args, out, refused string }{
		{"whole early", "new", ""},
		{"whole", "part", ""},
		{"whole moved", "moved", ""},
		{"part", "new", "part/mr-out-0"},
		{"whole part/mr-out-1", "new", "part/mr-out-1"},
		{"whole moved", "new", "moved"},
	}
	if os.Symlink("part/mr-out-1", "link") == nil {
		cases = append(cases, struct{ args, out, refused string }{"link", "new", "link"})
	}
	for _, c := range cases {
		_, err := mrinput.Find(t.Context(), strings.Fields(c.args), c.out, io.Discard)
		if c.refused == "" {
			require.NoError(t, err, c)
		} else {
			want := filepath.FromSlash(c.refused) + " is the output of an unfinished job"
			require.ErrorContains(t, err, want, c)
		}
	}
}
