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

// unpackedModTime is the modification time given to every unpacked file. A file with a different
// time has been edited since.
var unpackedModTime = time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)

// unpackedDirName matches the names of unpacked source trees, such as "src-0123456789abcdef". The
// user can choose the cache directory, so it may also contain other trees, even a git clone.
var unpackedDirName = regexp.MustCompile(`^(src|mod)-[0-9a-f]{16}$`)

// IsCached reports whether root is a source tree that was unpacked into the cache directory.
func IsCached(root string) bool {
	cacheDir, err := gotool.CacheDir()
	if err != nil {
		return false
	}
	return filepath.Dir(root) == cacheDir && unpackedDirName.MatchString(filepath.Base(root))
}

// unpack copies files into the named subdirectory of the cache directory, and returns the path of
// the subdirectory. Callers must use different names for different content.
//
// It writes only the files that are missing or changed, each of them atomically. It therefore
// needs no lock, and it repairs a directory that a killed process or a cache cleaner has left
// incomplete.
func unpack(files fs.FS, name string) (string, error) {
	const errFormat = "can't unpack the sources (LAB_CACHE sets the folder): %w"
	cacheDir, err := gotool.CacheDir()
	if err != nil {
		return "", fmt.Errorf(errFormat, err)
	}

	dir := filepath.Join(cacheDir, name)
	err = fs.WalkDir(files, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		dest := filepath.Join(dir, filepath.FromSlash(path))
		if entry.IsDir() || isUpToDate(dest, entry) {
			return nil
		}

		data, err := fs.ReadFile(files, path)
		if err != nil {
			return err
		}
		err = writeAtomically(dest, data, cacheDir)
		if err != nil && isUpToDate(dest, entry) {
			// Another process wrote the file first, and Windows can't replace an open file.
			return nil
		}
		return err
	})
	if err != nil {
		return "", fmt.Errorf(errFormat, err)
	}
	return dir, nil
}

// isUpToDate reports whether the file at path is an unmodified copy of original, judging by its
// size and modification time.
func isUpToDate(path string, original fs.DirEntry) bool {
	want, err := original.Info()
	if err != nil {
		return false
	}
	got, err := os.Stat(path)
	return err == nil && got.Size() == want.Size() && got.ModTime().Equal(unpackedModTime)
}

// writeAtomically writes data to a temporary file in tempDir, and renames the file to path.
// tempDir should be outside the source tree, so that no concurrent build sees the temporary file.
func writeAtomically(path string, data []byte, tempDir string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return atomicfile.Write(path, data,
		atomicfile.Options{Mode: 0o644, ModTime: unpackedModTime, TempDir: tempDir})
}
