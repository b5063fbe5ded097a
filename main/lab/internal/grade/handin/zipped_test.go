package handin

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// claiming returns a zip file whose members all hold some code, whatever their headers say.
func claiming(t *testing.T, headers ...zip.FileHeader) string {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, h := range headers {
		h.CRC32, h.CompressedSize64 = crc32.ChecksumIEEE([]byte(code)), uint64(len(code))
		member, err := w.CreateRaw(&h)
		require.NoError(t, err)
		_, err = io.WriteString(member, code)
		require.NoError(t, err)
	}
	require.NoError(t, w.Close())
	return b.String()
}

func sized(name string, size uint64) zip.FileHeader {
	return zip.FileHeader{Name: name, UncompressedSize64: size}
}

// A member whose size is wrong would be refused if it were read, so the test shows which are not.
func TestHugeMemberAffectsOnlyItsSubmission(t *testing.T) {
	const right = uint64(len(code))
	headers := []zip.FileHeader{sized("log/raft.go", right), sized("log/out.log", 100<<30),
		sized("good/raft.go", right), sized("source/raft.go", maxFileBytes+1),
		sized("whole.zip", 2<<30),
		sized("nested/lab.zip", 2<<30), sized("lies/raft.go", 3), sized("overflow/a", 1<<63),
		sized("doe_101_8_a.zip", maxTotalBytes+1), sized("doe_101_9_raft.go", right)}
	for i := range maxTotalBytes/maxFileBytes + 1 {
		headers = append(headers, sized(fmt.Sprint("many/", i), maxFileBytes))
	}
	scratch := t.TempDir()
	entries, err := List(t.Context(), saved(t, claiming(t, headers...)), scratch, nil, nil, noFlag)
	require.NoError(t, err)
	got := map[string]string{}
	for _, e := range entries {
		c, err := Unpack(t.Context(), e, t.TempDir(), []string{"raft"}, nil, noFlag)
		if err != nil {
			require.ErrorAs(t, err, new(*Refusal))
			got[e.FeedbackDir] = err.Error()
		} else {
			got[e.FeedbackDir] = fmt.Sprint(c.fileNames(), c.Omitted)
		}
	}
	large := errTooLarge.Error()
	require.Equal(t, map[string]string{"good": "[src/raft/raft.go] []",
		"log":    "[src/raft/raft.go] [out.log (more than 16 MB)]",
		"source": "raft.go has more than 16 MB", "whole": large, "nested": large, "many": large,
		"overflow": large, "doe_101": large,
		"lies": "lies can't be unpacked: zip: not a valid zip file"}, got)
	left, _ := os.ReadDir(scratch)
	require.Empty(t, left)
}

func TestTarFilesShareOneLimit(t *testing.T) {
	c := &Copy{Dir: t.TempDir(), tarBytesRead: 2*maxTotalBytes - 3000}
	padded := strings.Repeat("\x00", 2048)
	require.NoError(t, c.addTar(t.Context(), strings.NewReader(padded), "."))
	require.ErrorIs(t, c.addTar(t.Context(), strings.NewReader(padded), "."), errTooLarge)
}

func TestZippedClassHasWhatItsFolderHas(t *testing.T) {
	class := files{".NET_7_assignsubmission_file/raft.go": code, "li/raft.go": "-> v2",
		"li/v2": code, "._a_7_assignsubmission_file": "", "li/.git/x": "", "eve.go": code}
	want := []string{".NET_7 {Moodle 7 .NET false} src/raft/raft.go[]",
		"eve.go {   false} src/raft/eve.go[]", "li {   false} src/raft/raft.go src/raft/v2[]"}
	require.Equal(t, want, describe(t, class.folder(t)))
	require.Equal(t, want, describe(t, saved(t, class.zip(t))))
}

func TestUnicodePathNamesAMember(t *testing.T) {
	const raw, name = "\x93\x63\x92\x86.go", "田中.go" // Shift JIS
	h := sized(raw, uint64(len(code)))
	h.Extra = binary.LittleEndian.AppendUint32([]byte{0x75, 0x70, byte(5 + len(name)), 0, 1},
		crc32.ChecksumIEEE([]byte(raw)))
	h.Extra = append(h.Extra, name...)
	entries, err := List(t.Context(), saved(t, claiming(t, h)), t.TempDir(), nil, nil, noFlag)
	require.NoError(t, err)
	require.Equal(t, name, filepath.Base(entries[0].Name))
}

func TestZippedClassMayListAFolderTwice(t *testing.T) {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, name := range []string{"li/", "./li/", "li/raft.go"} {
		_, err := w.Create(name)
		require.NoError(t, err)
	}
	require.NoError(t, w.Close())
	entries, err := List(t.Context(), saved(t, b.String()), t.TempDir(), nil, nil, noFlag)
	require.NoError(t, err)
	require.Len(t, entries, 1)
}
