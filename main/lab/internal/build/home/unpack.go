package home

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"6.824/main/internal/atomicfile"
	"6.824/main/lab/internal/build/gotool"
)

// unpackedAt is the modification time of all unpacked files. Another time reveals an edit.
var unpackedAt = time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)

// unpackedName matches the folders that lab unpacks into. LAB_CACHE may hold others, even a clone.
var unpackedName = regexp.MustCompile(`^(src|mod)-[0-9a-f]{16}$`)

// IsCached reports whether a tree is a copy that lab has unpacked into the user's cache.
func IsCached(root string) bool {
	cache, err := gotool.CacheDir()
	return err == nil && filepath.Dir(root) == cache && unpackedName.MatchString(filepath.Base(root))
}

// unpack makes sure that the cache has these files in the folder with this name, and returns the
// folder's path. Different content must have different names.
//
// It writes only files that are missing or changed, and each of them atomically. So it needs no
// lock, and it repairs a folder that a killed process or a cache cleaner has left incomplete.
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

// writeAtomically writes a file by way of a temporary file in tempDir, where no build sees it.
func writeAtomically(path string, data []byte, tempDir string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return atomicfile.Write(path, data,
		atomicfile.Options{Mode: 0o644, ModTime: unpackedAt, TempDir: tempDir})
}
