package handin

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// files has contents by name. "-> target" is a symbolic link.
type files map[string]string

const code, other = "package raft\n", "package raft // other\n"

func (f files) folder(t *testing.T) string {
	dir := t.TempDir()
	for name, text := range f {
		path := filepath.Join(dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		if target, ok := strings.CutPrefix(text, "-> "); ok {
			require.NoError(t, os.Symlink(target, path))
		} else {
			require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
		}
	}
	return dir
}

func (f files) zip(t *testing.T) string {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, name := range slices.Sorted(maps.Keys(f)) {
		h := &zip.FileHeader{Name: name}
		text, link := strings.CutPrefix(f[name], "-> ")
		if link {
			h.SetMode(fs.ModeSymlink)
		}
		member, err := w.CreateHeader(h)
		require.NoError(t, err)
		_, err = io.WriteString(member, text)
		require.NoError(t, err)
	}
	require.NoError(t, w.Close())
	return b.String()
}

func (f files) tar(t *testing.T) string {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	w := tar.NewWriter(z)
	for _, name := range slices.Sorted(maps.Keys(f)) {
		h := &tar.Header{Name: name, Size: int64(len(f[name]))}
		if target, ok := strings.CutPrefix(f[name], "-> "); ok {
			h.Typeflag, h.Linkname, h.Size = tar.TypeSymlink, target, 0
		}
		require.NoError(t, w.WriteHeader(h))
		_, err := io.WriteString(w, f[name][:h.Size])
		require.NoError(t, err)
	}
	require.NoError(t, w.Close())
	require.NoError(t, z.Close())
	return b.String()
}

func saved(t *testing.T, archive string) string {
	return filepath.Join(files{"a.zip": archive}.folder(t), "a.zip")
}

func unpack(t *testing.T, from string) (*Copy, error) {
	around := t.TempDir()
	c, err := Unpack(t.Context(), NewEntry(from), filepath.Join(around, "copy"), []string{"raft"},
		nil, noFlag)
	written, _ := os.ReadDir(around)
	require.Len(t, written, 1, "something was written beside the copy")
	return c, err
}

func TestCodeIsFoundInEveryForm(t *testing.T) {
	plain := files{"src/raft/raft.go": code}
	for _, c := range []struct {
		files files
		want  string // the graded package
	}{
		{plain, "src/raft"},
		{files{"1/2/3/4/5/[6]/raft1/raft.go": code}, "1/2/3/4/5/[6]/raft1"},
		{files{"src/raft/raft.go": code, "__MACOSX/raft/a.go": other, ".git/raft/a.go": other},
			"src/raft"},
		{files{`src\raft\raft.go`: code}, "src/raft"},
		{files{"\xc0\xee/raft/raft.go": code}, "⁇C0EE/raft"},
		{files{"raft.go": code}, "src/raft"},
		{files{"raft/raft.go": code, "raft/go.mod": "module m", "raft/vendor/raft/a.go": other},
			"raft"},
		{files{"x/src/raft/raft.go": code, "x/old/src/raft/raft.go": other}, "x/src/raft"},
		{files{"a/raft/raft.go": code, "b/raft/raft.go": code}, "a/raft"},
		{files{"raft/raft.go": "-> ../z", "z": "-> v2.txt", "v2.txt": code, "raft/up": "-> .."},
			"raft"},
		{files{"src/raft": "-> ../v2", "v2/raft.go": code}, "src/raft"},
		{files{"in.zip": files{"l.tgz": plain.tar(t)}.zip(t)}, "in.zip.d/l.tgz.d/src/raft"},
		{files{"raft/raft.go": code, "lab2a-handin.tar.gz": "outdated"}, "raft"},
		{files{"labrpc/labtest/a.go": "package labtest", "raft/raft.go": other,
			"mine/go.mod": "module m", "mine/raft.go": code}, "mine"},
	} {
		digests := map[string]bool{}
		for _, from := range []string{c.files.folder(t), saved(t, c.files.zip(t)),
			saved(t, c.files.tar(t))} {
			unpacked, err := unpack(t, from)
			require.NoError(t, err, c.want)
			found, err := unpacked.Find("raft")
			require.NoError(t, err, c.want)
			require.NotNil(t, found, c.want)
			if _, module := c.files[c.want+"/go.mod"]; module {
				require.Equal(t, Code{Dir: c.want, IsModule: true}, *found)
			} else {
				require.Equal(t, filepath.Dir(c.want), found.Dir)
			}
			text, err := os.ReadFile(unpacked.diskPath(c.want + "/raft.go"))
			require.NoError(t, err)
			require.Equal(t, code, string(text))
			digests[unpacked.Digest()] = true
		}
		require.Len(t, digests, 1, c.want)
	}
}

func TestDirectoriesOfOtherZipPrograms(t *testing.T) {
	c, err := unpack(t, saved(t, files{"/": "", `raft\`: "", `raft\raft.go`: code}.zip(t)))
	require.NoError(t, err)
	require.Equal(t, []string{"raft/raft.go"}, c.fileNames())
}

func TestLooseFilesKeepTheirFolders(t *testing.T) {
	c, err := unpack(t, files{"raft.go": code, "log/log.go": "package log"}.folder(t))
	require.NoError(t, err)
	require.FileExists(t, c.diskPath("src/raft/log/log.go"))
}

func TestEnclosing(t *testing.T) {
	src := files{"labrpc/a.go": "package labrpc", "raft1/a.go": code, "raft-old/a.go": other,
		"kvraft1/rsm/a.go": "package rsm"}.folder(t)
	for dir, want := range map[string]string{"raft1": ".", "kvraft1/rsm": ".",
		"raft-old": "raft-old"} {
		require.Equal(t, filepath.Join(src, want), EnclosingRoot(filepath.Join(src, dir)))
	}
}

func TestRefusals(t *testing.T) {
	good := files{"raft/raft.go": code}
	nested := good.zip(t)
	for range maxNesting + 1 {
		nested = files{"a.zip": nested}.zip(t)
	}
	var huge bytes.Buffer
	require.NoError(t, tar.NewWriter(&huge).WriteHeader(&tar.Header{Name: "log", Size: 2 << 30}))
	for _, c := range [][2]string{
		{files{"../a.go": code}.tar(t), "leads out"},
		{files{`a\..\..\a.go`: code}.zip(t), "leads out"},
		{files{filepath.Join(t.TempDir(), "a.go"): code}.zip(t), "leads out"},
		{files{"a": "", "a/b": ""}.zip(t), "a/b can't be unpacked"},
		{files{"a/raft/a.go": code, "b/raft/a.go": other}.zip(t), "keep one of: a, b"},
		{good.tar(t)[:len(good.tar(t))-4], "unexpected EOF"},
		{strings.Replace(good.zip(t), "package", "pickage", 1), "checksum"},
		{"Rar!", "it is not a .zip"},
		{"", "it is not a .zip"},
		{nested, "archives in archives"},
		{huge.String(), "more than 1024 MB"},
	} {
		unpacked, err := unpack(t, saved(t, c[0]))
		if err == nil {
			_, err = unpacked.Find("raft")
		}
		require.ErrorContains(t, err, c[1])
		require.ErrorAs(t, err, new(*Refusal))
	}
}

func TestLinksLeadNowhereElse(t *testing.T) {
	neighbor := files{"raft.go": code}.folder(t)
	through := files{"raft": "-> " + neighbor, "raft/new": ""}
	for _, from := range []string{files{"raft": "-> " + neighbor}.folder(t),
		saved(t, through.tar(t)), saved(t, through.zip(t))} {
		c, err := unpack(t, from)
		require.NoError(t, err)
		require.NoFileExists(t, c.diskPath("raft/raft.go"))
		require.NoFileExists(t, filepath.Join(neighbor, "new"))
		require.Equal(t, []string{"raft (a link to no file of the submission)"}, c.Omitted)
	}
}

func TestEveryEntryIsListed(t *testing.T) {
	class := files{".DS_Store": "", "Li.ZIP": "", "fb/x": "", "li/x": "", "notes.txt": "",
		"王.tar.gz": ""}.folder(t)
	entries, err := List(t.Context(), class, "", []string{filepath.Join(class, "fb"), ""}, nil,
		noFlag)
	require.NoError(t, err)
	var got []string
	for _, e := range entries {
		got = append(got, e.FeedbackDir+":"+e.IgnoreReason)
	}
	require.Equal(t, []string{".DS_Store:it is hidden", "Li:",
		"fb:it is lab's own output or input", "li~2:", "notes.txt:", "王:"}, got)
}

func TestOutputsInAClass(t *testing.T) {
	class := files{"li/raft.go": code, "out/fb/li/raft.txt": ""}.folder(t)
	for dir, ok := range map[string]bool{".": false, "li": false, "li/fb": false, "out/fb": true} {
		require.Equal(t, ok, CheckFeedback(class, filepath.Join(class, dir)) == nil, dir)
	}
	entries, err := List(t.Context(), class, "",
		[]string{class + "/out/fb", class + "/li/grades.csv"}, nil, noFlag)
	require.NoError(t, err)
	require.Empty(t, entries[0].IgnoreReason)
	require.Equal(t, "it is lab's own output or input", entries[1].IgnoreReason)
}

func TestUnreadableArchiveBesideTheCode(t *testing.T) {
	old := files{"raft/raft.go": other}.tar(t)
	all := files{"a.tgz": old[:len(old)-4], "report.rar": "Rar!"}
	_, err := unpack(t, all.folder(t))
	require.ErrorContains(t, err, "a.tgz can't be unpacked")
	all["lab.zip"] = files{"raft/raft.go": code}.zip(t)
	c, err := unpack(t, all.folder(t))
	require.NoError(t, err)
	require.Equal(t, []string{"lab.zip.d/raft/raft.go"}, c.fileNames())
	require.Len(t, c.ArchiveErrors, 2)
}
