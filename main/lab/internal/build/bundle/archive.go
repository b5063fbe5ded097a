package bundle

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"io/fs"
	"maps"
	"path"
	"slices"
	"time"
)

// entryModTime is the modification time of every archive entry. A fixed time makes the archives
// reproducible.
var entryModTime = time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)

// entryMode returns the permissions of an archive entry. Only the files in bin are executable.
func entryMode(name string) fs.FileMode {
	if path.Dir(name) == "bin" {
		return 0o755
	}
	return 0o644
}

// zip returns a zip archive that contains the files under the directory topDir.
func (f Files) zip(topDir string) ([]byte, error) {
	var buf bytes.Buffer
	archive := zip.NewWriter(&buf)
	for _, name := range slices.Sorted(maps.Keys(f)) {
		header := &zip.FileHeader{Name: path.Join(topDir, name), Modified: entryModTime}
		header.SetMode(entryMode(name))
		if path.Ext(name) != ".zip" { // nested archives are already compressed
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

	if err := archive.Close(); err != nil {
		return nil, err
	}
	return buf.Bytes(), nil
}

// tarball returns a gzipped tar archive that contains the files under the directory topDir.
func (f Files) tarball(topDir string) ([]byte, error) {
	var buf bytes.Buffer
	compressor := gzip.NewWriter(&buf)
	archive := tar.NewWriter(compressor)
	for _, name := range slices.Sorted(maps.Keys(f)) {
		header := &tar.Header{
			Name:    path.Join(topDir, name),
			ModTime: entryModTime,
			Mode:    int64(entryMode(name)),
			Size:    int64(len(f[name])),
		}
		if err := archive.WriteHeader(header); err != nil {
			return nil, err
		}
		if _, err := archive.Write(f[name]); err != nil {
			return nil, err
		}
	}

	if err := archive.Close(); err != nil {
		return nil, err
	}
	if err := compressor.Close(); err != nil {
		return nil, err
	}
	return buf.Bytes(), nil
}
