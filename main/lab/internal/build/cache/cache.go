// Package cache is an on-disk LRU cache for build results, such as test binaries.
//
// The cache needs no lock. Each entry is a file that is written atomically and ends with a
// checksum of its key and content. Any number of processes may therefore share the directory, be
// killed at any time, or delete entries.
package cache

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"6.824/main/internal/atomicfile"
)

// A Key is a hash of all inputs from which an entry was built.
type Key [sha256.Size]byte

// A Cache stores one file per entry in a directory.
type Cache struct {
	Dir   string // must contain no other files, since eviction would delete them
	Limit int64  // maximum total size of the entries, in bytes
}

// Get returns the data stored under key. If the entry is missing or corrupt, ok is false.
func (c Cache) Get(key Key) (data []byte, ok bool) {
	entry, err := os.ReadFile(c.path(key))
	if err != nil || len(entry) < sha256.Size {
		return nil, false
	}
	size := len(entry) - sha256.Size
	data, storedSum := entry[:size], entry[size:]
	if !bytes.Equal(storedSum, checksum(key, data)) {
		return nil, false
	}

	// Mark the entry as recently used. The error is ignored so that a read-only cache works.
	_ = os.Chtimes(c.path(key), time.Time{}, time.Now())
	return data, true
}

// Put stores data under key, in a file that only the current user can read. It evicts the least
// recently used entries to stay within the limit. An entry larger than the limit is not stored.
func (c Cache) Put(key Key, data []byte) error {
	entry := slices.Concat(data, checksum(key, data))
	if int64(len(entry)) > c.Limit {
		return nil
	}

	// Only the cache directory itself is private. Its parents get the usual permissions.
	if err := os.MkdirAll(filepath.Dir(c.Dir), 0o755); err != nil {
		return err
	}
	if err := os.MkdirAll(c.Dir, 0o700); err != nil {
		return err
	}

	// Evict after writing, so that the last of several concurrent writers sees all entries.
	err := atomicfile.Write(c.path(key), entry, atomicfile.Options{Mode: 0o600})
	c.evict()
	return err
}

// evict removes the least recently used files until the rest fit within the limit. Temporary files
// left behind by a killed process are treated like entries.
func (c Cache) evict() {
	entries, _ := os.ReadDir(c.Dir) // the user may have deleted the directory
	var files []fs.FileInfo
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil {
			files = append(files, info)
		}
	}
	newestFirst := func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) }
	slices.SortFunc(files, newestFirst)

	var totalSize int64
	for _, file := range files {
		totalSize += file.Size()
		if totalSize > c.Limit {
			// Another process may already have removed the file.
			_ = os.Remove(filepath.Join(c.Dir, file.Name()))
		}
	}
}

func (c Cache) path(key Key) string {
	return filepath.Join(c.Dir, hex.EncodeToString(key[:]))
}

// checksum hashes the key along with the data, so that a renamed entry counts as corrupt.
func checksum(key Key, data []byte) []byte {
	sum := sha256.New()
	sum.Write(key[:])
	sum.Write(data)
	return sum.Sum(nil)
}
