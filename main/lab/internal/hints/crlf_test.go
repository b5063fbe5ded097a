package hints

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/textfile"
	"6.824/labrpc/labtest/words"
)

func TestLineEndsChangeNoHint(t *testing.T) {
	const suite = "../../../../raft/rafttest"
	clone := t.TempDir()
	for _, name := range []string{File, "hints.zh.txt"} {
		text, err := textfile.ReadFile(filepath.Join(suite, name))
		require.NoError(t, err)
		text = bytes.ReplaceAll(text, []byte("\n"), []byte("\r\n"))
		require.NoError(t, os.WriteFile(filepath.Join(clone, name), text, 0o644))
	}
	for _, lang := range []words.Language{words.English, words.Chinese} {
		want, err := Load(lang, suite)
		require.NoError(t, err)
		got, err := Load(lang, clone)
		require.NoError(t, err)
		require.Equal(t, want.Hints, got.Hints)
		require.Equal(t, want.Mistakes, got.Mistakes)
	}
}
