package mr

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"

	"6.824/labgob/wal/inuse"
	"6.824/mr/store"
)

// JournalFile is a [Journal] in a file of this machine. It is locked while it is open: two
// coordinators can't use one journal.
type JournalFile struct {
	path    string
	created bool // by OpenJournal
	unlock  func()
}

// OpenJournal opens the journal at path, which it creates if need be. The error is
// [store.ErrLocked] if another coordinator has it open.
func OpenJournal(path string) (*JournalFile, error) {
	_, missing := os.Lstat(path)
	unlock, err := store.LockFile(path)
	if err != nil {
		return nil, fmt.Errorf("journal: %w", err)
	}
	return &JournalFile{path, missing != nil, unlock}, nil
}

// tempPath returns the path at which Reset writes the new file.
func (j *JournalFile) tempPath() string { return j.path + ".new" }

// Load implements [Journal]. A file that does not exist is empty.
func (j *JournalFile) Load() ([]byte, error) {
	f, err := store.OpenFile(j.path)
	if errors.Is(err, store.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.NewSectionReader(f, 0, f.Size()))
}

// Reset implements [Journal]. The new file is locked before it takes the old one's place.
func (j *JournalFile) Reset(b []byte) error {
	temp := j.tempPath()
	if err := writeSynced(temp, os.O_TRUNC, b); err != nil {
		return err
	}
	if runtime.GOOS == "windows" { // where the lock is on the name, and covers the new file too
		return inuse.Retry(func() error { return os.Rename(temp, j.path) })
	}
	unlock, err := store.LockFile(temp)
	if err != nil {
		return err
	}
	if err := os.Rename(temp, j.path); err != nil {
		unlock()
		return err
	}
	j.unlock()
	j.unlock = unlock
	return store.SyncDir(filepath.Dir(j.path))
}

// Append implements [Journal].
func (j *JournalFile) Append(b []byte) error { return writeSynced(j.path, os.O_APPEND, b) }

// Remove implements [Journal]. The removal is durable: a journal that came back after a power
// failure would make the next job resume this one.
func (j *JournalFile) Remove() error {
	err := inuse.Retry(func() error { return os.Remove(j.path) })
	return errors.Join(err, store.SyncDir(filepath.Dir(j.path)))
}

// Close unlocks the journal. It removes the file if that is new and nothing was written.
func (j *JournalFile) Close() error {
	defer j.unlock()
	if info, err := os.Stat(j.path); err == nil && info.Size() == 0 && j.created {
		return os.Remove(j.path)
	}
	return nil
}

func writeSynced(path string, flag int, b []byte) error {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|flag, 0o644)
	if err != nil {
		return err
	}
	_, err = f.Write(b)
	return errors.Join(err, f.Sync(), f.Close())
}
