// Package folder opens the data folders of kv serve and kv up. Each is locked, and has a JSON file
// that says whose it is.
package folder

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"6.824/labgob/format"
	"6.824/labgob/wal/datadir"
	"6.824/labgob/wal/files"
	"6.824/main/internal/strictjson"
)

// Kind is a kind of folder. Its file is the first that is written.
type Kind struct {
	Command string // whose folder it is
	File    string
	Version int // the latest of the file
}

// Content is what a file is decoded into.
type Content interface {
	// Check returns an error if the content can't be what kv has written.
	Check() error
}

const maxFile = 16 << 20 // bytes

// Open locks a folder, which it makes if necessary, and reads its file into v. It reports whether
// the file exists. If not, the folder must be empty.
func (k Kind) Open(path string, v Content) (dir *files.Dir, found bool, err error) {
	if err := k.Check(path); err != nil {
		return nil, false, err
	}
	if dir, err = files.Open(path); err != nil {
		return nil, false, err
	}
	if found, err = k.Peek(path, v); err != nil {
		dir.Close()
		return nil, false, err
	}
	return dir, found, nil
}

// Check returns an error if a folder lacks the file, but has other content.
func (k Kind) Check(path string) error {
	return datadir.Kind{Command: k.Command, Marks: []string{k.File}}.Check(path)
}

// Peek is Open without the lock.
func (k Kind) Peek(path string, v Content) (found bool, err error) {
	name := filepath.Join(path, k.File)
	file, err := os.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, maxFile))
	if err != nil {
		return false, err
	}
	missing, err := strictjson.DecodeFile(name, text, k.Version, v)
	switch {
	case errors.Is(err, format.ErrNewer):
		return false, err
	case len(missing) > 0:
		err = fmt.Errorf("%q is missing", missing[0])
	case err == nil:
		err = v.Check()
	}
	if err != nil {
		return false, fmt.Errorf("%s is damaged, or not kv's: %w", name, err)
	}
	return true, nil
}

// Save replaces the file, atomically and durably.
func Save(dir *files.Dir, file string, v any) error {
	text, err := json.MarshalIndent(v, "", "\t")
	if err != nil {
		return err
	}
	return dir.WriteFile(file, append(text, '\n'))
}
