// Package cache keeps files that can be made again, such as test binaries, by a hash of their
// inputs.
//
// It needs no lock: an entry appears in one step, and ends with a checksum of its key and content.
// So any number of processes may share a folder, be killed, or delete what is in it.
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

// A Key is a hash of all that an entry was made from.
type Key [sha256.Size]byte

// A Cache is a folder that has nothing but entries.
type Cache struct {
	Dir   string
	Limit int64 // in bytes
}

func (c Cache) path(key Key) string { return filepath.Join(c.Dir, hex.EncodeToString(key[:])) }

// checksum includes the key, so that an entry is worthless under another name.
func checksum(key Key, data []byte) []byte {
	sum := sha256.New()
	sum.Write(key[:])
	sum.Write(data)
	return sum.Sum(nil)
}

// Get returns the content of an entry, and reports whether it is there and undamaged.
func (c Cache) Get(key Key) (data []byte, ok bool) {
	entry, err := os.ReadFile(c.path(key))
	size := len(entry) - sha256.Size
	if err != nil || size < 0 || !bytes.Equal(entry[size:], checksum(key, entry[:size])) {
		return nil, false
	}
	_ = os.Chtimes(c.path(key), time.Time{}, time.Now()) // a read-only cache is still of use
	return entry[:size], true
}

// Put stores an entry, for which it removes those that have not been used for the longest time.
// It stores nothing that exceeds the limit by itself. Only the user can read the entries.
func (c Cache) Put(key Key, data []byte) error {
	entry := slices.Concat(data, checksum(key, data))
	if int64(len(entry)) > c.Limit {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(c.Dir), 0o755); err != nil {
		return err
	}
	if err := os.MkdirAll(c.Dir, 0o700); err != nil {
		return err
	}
	err := atomicfile.Write(c.path(key), entry, atomicfile.Options{Mode: 0o600})
	c.trim() // after the write, so that the last of several processes sees all entries
	return err
}

// trim removes the oldest files beyond the limit. Those that a killed process has left count, too.
func (c Cache) trim() {
	entries, _ := os.ReadDir(c.Dir) // somebody may have cleared the cache
	var files []fs.FileInfo
	for _, e := range entries {
		if info, err := e.Info(); err == nil {
			files = append(files, info)
		}
	}
	slices.SortFunc(files, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	var size int64
	for _, f := range files {
		size += f.Size()
		if size > c.Limit {
			_ = os.Remove(filepath.Join(c.Dir, f.Name())) // another process may be first
		}
	}
}
