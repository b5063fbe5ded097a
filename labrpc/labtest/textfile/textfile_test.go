package textfile_test

import (
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/textfile"
)

func wide(order binary.ByteOrder, text string) string {
	b, _ := binary.Append(nil, order, utf16.Encode([]rune("\ufeff"+text)))
	return string(b)
}

func records(r io.Reader) (lines []string, err error) {
	s := textfile.NewScanner(r, textfile.Limits{Line: 20, File: 1000})
	for s.ScanRecord() {
		lines = append(lines, fmt.Sprintf("%d %s", s.Line(), s.Bytes()))
	}
	return lines, s.Err()
}

func TestEveryWayToSaveAFile(t *testing.T) {
	const text = "\n  one é中😀\n \t\n{\"two\":2}\n"
	path := filepath.Join(t.TempDir(), "file")
	for _, ending := range []string{"\n", "\r\n", "\r"} {
		whole := strings.ReplaceAll(text, "\n", ending)
		for _, s := range []string{whole, strings.TrimSuffix(whole, ending)} {
			little, big := wide(binary.LittleEndian, s), wide(binary.BigEndian, s)
			for _, s := range []string{s, "\ufeff" + s, little, big} {
				lines, err := records(iotest.OneByteReader(strings.NewReader(s)))
				require.NoError(t, err, "%q", s)
				require.Equal(t, []string{"2 one é中😀", `4 {"two":2}`}, lines, "%q", s)

				require.NoError(t, os.WriteFile(path, []byte(s), 0o644))
				got, err := textfile.ReadFile(path)
				require.NoError(t, err)
				require.Equal(t, text, string(got))
			}
		}
	}
}

func TestTornRecordIsSkipped(t *testing.T) {
	for _, text := range []string{"{}\n{\"a\":", "{}\n\x00\x00\x00", "{}\n\"\xe6\x88",
		wide(binary.LittleEndian, "{}\n{") + "}"} {
		lines, err := records(strings.NewReader(text))
		require.NoError(t, err)
		require.Equal(t, []string{"1 {}"}, lines)
	}
}

func TestRefusals(t *testing.T) {
	const notText = "this is not text in UTF-8, or in UTF-16 with a byte order mark"
	longest := strings.Repeat("x", 20)
	for text, want := range map[string]string{
		longest + "\r\n" + longest + "x\n": "line 2: longer than the limit of 20 bytes",
		strings.Repeat("\n", 1001):         "the file is larger than the limit of 1000 bytes",
		"\x00\x00\x00\x00":                 notText,
		"{\x00}\x00\n\x00":                 notText,
		"# caf\xe9\n\"caf\xe9\"\n":         "line 2: " + notText,
		"\xff\xfe\x00\xd8\n\x00":           "line 1: " + notText, // half of a surrogate pair
		"{}\n\x00\n{}\n":                   "line 2: " + notText,
		"\x1f\x8b\x08\x00":                 "this is a gzip archive: unpack it first",
	} {
		_, err := records(strings.NewReader(text))
		require.EqualError(t, err, want)
	}
}

func TestLargeFileIsNotRead(t *testing.T) {
	f, err := os.Create(filepath.Join(t.TempDir(), "large"))
	require.NoError(t, err)
	defer f.Close()
	require.NoError(t, f.Truncate(1001))
	_, err = records(f)
	require.ErrorContains(t, err, "larger than the limit")
	at, err := f.Seek(0, io.SeekCurrent)
	require.NoError(t, err)
	require.Zero(t, at)
}

func TestReadErrorIsNotTheEnd(t *testing.T) {
	for _, text := range []string{"{}\n", wide(binary.BigEndian, "{}\n")} {
		_, err := records(iotest.TimeoutReader(strings.NewReader(text)))
		require.ErrorIs(t, err, iotest.ErrTimeout)
	}
}
