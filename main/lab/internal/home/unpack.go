package home

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"6.824/main/lab/internal/gotool"
)

// unpackedAt is the modification time of all unpacked files, by which an edited one stands out.
var unpackedAt = time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)

// IsCached reports whether a tree is a copy in the user's cache.
func IsCached(root string) bool {
	cache, err := gotool.CacheDir()
	return err == nil && filepath.Dir(root) == cache
}

// unpack makes sure that a folder of the cache has these files, and returns it. The name must
// determine the content.
//
// It writes only files that are missing or changed, and each of them atomically. So it needs no
// lock, and it completes what a killed process or a cache cleaner has left.
func unpack(files fs.FS, name string) (string, error) {
	cache, err := gotool.CacheDir()
	dir := filepath.Join(cache, name)
	if err == nil {
		err = fs.WalkDir(files, ".", func(path string, entry fs.DirEntry, err error) error {
			to := filepath.Join(dir, filepath.FromSlash(path))
			if err != nil || entry.IsDir() || intact(to, entry) {
				return err
			}
			data, err := fs.ReadFile(files, path)
			if err != nil {
				return err
			}
			// Windows can't replace a file that another lab has just written and opened.
			if err := writeAtomically(to, data, cache); err != nil && !intact(to, entry) {
				return err
			}
			return nil
		})
	}
	if err != nil {
		return "", fmt.Errorf("can't unpack the sources (LAB_CACHE sets the folder): %w", err)
	}
	return dir, nil
}

func intact(path string, original fs.DirEntry) bool {
	want, err := original.Info()
	if err != nil {
		return false
	}
	got, err := os.Stat(path)
	return err == nil && got.Size() == want.Size() && got.ModTime().Equal(unpackedAt)
}

// writeAtomically writes a file by way of a temporary one in staging, where no build sees it.
func writeAtomically(path string, data []byte, staging string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	f, err := os.CreateTemp(staging, "unpacking-")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	_, err = f.Write(data)
	err = errors.Join(err, f.Chmod(0o644), f.Close(),
		os.Chtimes(f.Name(), time.Time{}, unpackedAt))
	if err != nil {
		return err
	}
	return os.Rename(f.Name(), path)
}
