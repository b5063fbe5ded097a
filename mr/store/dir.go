package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sort"
	"strings"

	"6.824/labgob/wal/inuse"
)

// Dir is a folder of this machine's file system.
type Dir struct{ path string }

// NewDir returns the folder at path, which it creates if need be.
func NewDir(path string) (*Dir, error) {
	if err := os.MkdirAll(path, 0o755); err != nil {
		return nil, fmt.Errorf("can't make the output directory: %w", err)
	}
	if strings.Contains(path, "..") {
		// Path cleans its result, which then names another folder if ".." follows a symbolic link.
		real, err := filepath.EvalSymlinks(path)
		if err != nil {
			return nil, fmt.Errorf("output directory: %w", err)
		}
		if cleaned, _ := filepath.EvalSymlinks(filepath.Clean(path)); cleaned != real {
			path = real
		}
	}
	return &Dir{path: path}, nil
}

// Path returns the path of a file.
func (d *Dir) Path(name string) string { return filepath.Join(d.path, name) }

// Writable returns an error if files can't be created in the folder.
func (d *Dir) Writable() error {
	f, err := os.CreateTemp(d.path, "mr-probe-*")
	if err != nil {
		return fmt.Errorf("the output directory %s is not writable: %w", d.path, err)
	}
	f.Close()
	return os.Remove(f.Name())
}

// Open implements [Store].
func (d *Dir) Open(name string) (Source, error) { return OpenFile(d.Path(name)) }

// OpenFile opens a regular file of this machine. Anything else is an error at once: opening a
// named pipe would wait for a writer.
func OpenFile(path string) (Source, error) {
	f, err := os.OpenFile(path, os.O_RDONLY|nonblock, 0)
	if err != nil {
		return nil, err
	}
	info, err := f.Stat()
	if err == nil && !info.Mode().IsRegular() {
		err = fmt.Errorf("%s is %s, not a file", path, kindOf(info.Mode()))
	}
	if err == nil && info.Size() == 0 && hidesContents(f) {
		err = fmt.Errorf("%s has contents but no size, like a file of /proc: use a copy", path)
	}
	if err != nil {
		f.Close()
		return nil, err
	}
	return source{f, info.Size()}, nil
}

// hidesContents reports whether a file that seems empty has a first byte, without having grown.
func hidesContents(f *os.File) bool {
	if n, _ := f.ReadAt(make([]byte, 1), 0); n == 0 {
		return false
	}
	info, err := f.Stat()
	return err == nil && info.Size() == 0
}

func kindOf(mode fs.FileMode) string {
	switch {
	case mode.IsDir():
		return "a directory"
	case mode&fs.ModeNamedPipe != 0:
		return "a named pipe"
	case mode&fs.ModeSocket != 0:
		return "a socket"
	case mode&fs.ModeDevice != 0:
		return "a device"
	}
	return "a special file"
}

type source struct {
	*os.File
	size int64
}

func (s source) Size() int64 { return s.size }

// Create implements [Store].
func (d *Dir) Create(name string) (Sink, error) {
	f, err := os.OpenFile(d.Path(name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return nil, err
	}
	return f, nil
}

// Rename implements [Store].
func (d *Dir) Rename(from, to string) error { return os.Rename(d.Path(from), d.Path(to)) }

// Sync implements [Store].
func (d *Dir) Sync(name string) error { return SyncFile(d.Path(name)) }

// Remove implements [Store].
func (d *Dir) Remove(name string) error {
	err := inuse.Retry(func() error { return os.Remove(d.Path(name)) })
	if errors.Is(err, ErrNotExist) {
		return nil
	}
	return err
}

// List implements [Store].
func (d *Dir) List(prefix string) ([]string, error) {
	entries, err := os.ReadDir(d.path)
	var names []string
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), prefix) {
			names = append(names, e.Name())
		}
	}
	sort.Strings(names)
	return names, err
}
