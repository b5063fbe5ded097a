package bundle

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"io/fs"
	"maps"
	"path"
	"slices"
	"time"
)

// archivedAt is the time of all entries, so that equal files give equal archives.
var archivedAt = time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)

func modeOf(name string) fs.FileMode {
	if path.Dir(name) == "bin" {
		return 0o755
	}
	return 0o644
}

// zip returns a zip file that has the files below a folder.
func (f Files) zip(folder string) ([]byte, error) {
	var b bytes.Buffer
	archive := zip.NewWriter(&b)
	for _, name := range slices.Sorted(maps.Keys(f)) {
		header := &zip.FileHeader{Name: path.Join(folder, name), Modified: archivedAt}
		header.SetMode(modeOf(name))
		if path.Ext(name) != ".zip" {
			header.Method = zip.Deflate
		}
		w, err := archive.CreateHeader(header)
		if err != nil {
			return nil, err
		}
		if _, err := w.Write(f[name]); err != nil {
			return nil, err
		}
	}
	err := archive.Close()
	return b.Bytes(), err
}

// tarball returns a compressed tar file that has the files below a folder.
func (f Files) tarball(folder string) ([]byte, error) {
	var b bytes.Buffer
	compressed := gzip.NewWriter(&b)
	archive := tar.NewWriter(compressed)
	for _, name := range slices.Sorted(maps.Keys(f)) {
		err := archive.WriteHeader(&tar.Header{Name: path.Join(folder, name), ModTime: archivedAt,
			Mode: int64(modeOf(name)), Size: int64(len(f[name]))})
		if err != nil {
			return nil, err
		}
		if _, err := archive.Write(f[name]); err != nil {
			return nil, err
		}
	}
	err := errors.Join(archive.Close(), compressed.Close())
	return b.Bytes(), err
}
