package screen_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/screen"
)

func TestFileIsPlain(t *testing.T) {
	f, err := os.Create(filepath.Join(t.TempDir(), "out"))
	require.NoError(t, err)
	defer f.Close()
	s := screen.Of(f)
	require.False(t, s.Live)
	require.False(t, s.Colour)
	require.Zero(t, s.Width())
	require.Equal(t, "text", s.Paint(screen.Bad, "text"))

	null, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	require.NoError(t, err)
	defer null.Close()
	require.False(t, screen.Of(null).Live, "a character device, but no terminal")
}

func TestPaint(t *testing.T) {
	s := screen.Plain(&bytes.Buffer{})
	s.Colour = true
	require.Equal(t, "\x1b[1;31mtext\x1b[0m", s.Paint(screen.Bad, "text"))
	require.Equal(t, "text", s.Paint("", "text"))
	require.Empty(t, s.Paint(screen.Bad, ""))
}

func TestCut(t *testing.T) {
	require.Equal(t, "§5.4.2 of", screen.Truncate("§5.4.2 of", 9))
	require.Equal(t, "§5.4.2 …", screen.Truncate("§5.4.2 of", 8))
	require.Equal(t, "anything", screen.Truncate("anything", 0))
	require.Equal(t, "…", screen.Truncate("anything", 1))
}

func TestWideAndCombinedCharacters(t *testing.T) {
	for text, want := range map[string]int{"中文": 4, "かな": 4, "한글": 4, "e\u0301": 1, "👍🏽": 2} {
		require.Equal(t, want, screen.Columns(text), text)
	}
	require.Equal(t, "e\u0301👍🏽…", screen.Truncate("e\u0301👍🏽한글", 5))
}

func TestWrap(t *testing.T) {
	for text, want := range map[string]string{
		"one  two three 4 five": "one  two\n three 4\n five",
		"see a/b-c/d.go now":    "see\n a/b-c/d.go\n now",
		"我们喜欢，共识":               "我们喜\n 欢，共\n 识",
	} {
		require.Equal(t, want, screen.Wrap(text, 8, "\n "))
	}
}
