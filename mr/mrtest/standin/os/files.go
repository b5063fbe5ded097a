package os

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"
	"syscall"

	"6.824/mr/mrtest/internal/memfs"
	"6.824/mr/mrtest/internal/system"
)

// Open opens a file for reading.
func Open(name string) (*File, error) {
	return system.Current().Open("os.Open", name, O_RDONLY, 0)
}

// Create creates a file, or empties the one that exists.
func Create(name string) (*File, error) {
	return system.Current().Open("os.Create", name, O_RDWR|O_CREATE|O_TRUNC, 0o666)
}

// OpenFile opens a file as the flags say.
func OpenFile(name string, flag int, perm FileMode) (*File, error) {
	return system.Current().Open("os.OpenFile", name, flag, perm)
}

// ReadFile returns the contents of a file.
func ReadFile(name string) ([]byte, error) {
	f, err := system.Current().Open("os.ReadFile", name, O_RDONLY, 0)
	if err != nil {
		return nil, err
	}
	data, err := io.ReadAll(f)
	return data, cmp.Or(err, f.Close())
}

// WriteFile empties or creates a file, and then writes to it. That is not atomic.
func WriteFile(name string, data []byte, perm FileMode) error {
	f, err := system.Current().Open("os.WriteFile", name, O_WRONLY|O_CREATE|O_TRUNC, perm)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return cmp.Or(err, f.Close())
}

// CreateTemp creates a file with a new name.
func CreateTemp(dir, pattern string) (f *File, err error) {
	_, err = temporary("createtemp", dir, pattern, func(name string) error {
		f, err = system.Current().Open("os.CreateTemp", name, O_RDWR|O_CREATE|O_EXCL, 0o600)
		return err
	})
	return f, err
}

// MkdirTemp creates a directory with a new name.
func MkdirTemp(dir, pattern string) (string, error) {
	return temporary("mkdirtemp", dir, pattern, func(name string) error {
		p := system.Current()
		err := p.Mkdir("os.MkdirTemp", name, 0o700)
		if IsNotExist(err) {
			_, missing := p.Stat("os.MkdirTemp", "stat", cmp.Or(dir, TempDir()))
			return cmp.Or(missing, err)
		}
		return err
	})
}

// temporary draws names until create takes one.
func temporary(call, dir, pattern string, create func(name string) error) (string, error) {
	if strings.Contains(pattern, "/") {
		return "", &PathError{Op: call, Path: pattern,
			Err: errors.New("pattern contains path separator")}
	}
	prefix, suffix, _ := strings.CutLast(pattern, "*")
	dir = strings.TrimSuffix(cmp.Or(dir, TempDir()), "/")
	for {
		name := fmt.Sprintf("%s/%s%d%s", dir, prefix, system.Current().Draw(1<<32), suffix)
		if err := create(name); err == nil {
			return name, nil
		} else if !IsExist(err) {
			return "", err
		}
	}
}

// Mkdir creates a directory.
func Mkdir(name string, perm FileMode) error {
	return system.Current().Mkdir("os.Mkdir", name, perm)
}

// MkdirAll creates a directory and those above it, as far as they are missing.
func MkdirAll(name string, perm FileMode) error {
	p := system.Current()
	isDir := func() (yes, exists bool) {
		info, err := p.Stat("os.MkdirAll", "stat", name)
		return err == nil && info.IsDir(), err == nil
	}
	if yes, exists := isDir(); yes {
		return nil
	} else if exists {
		return &PathError{Op: "mkdir", Path: name, Err: memfs.ENOTDIR}
	}
	if above, _ := path.Split(strings.TrimRight(name, "/")); len(above) > 1 {
		if err := MkdirAll(above[:len(above)-1], perm); err != nil {
			return err
		}
	}
	err := p.Mkdir("os.MkdirAll", name, perm)
	if err != nil {
		if yes, _ := isDir(); yes { // another process was faster
			return nil
		}
	}
	return err
}

// Remove removes a file or an empty directory.
func Remove(name string) error { return system.Current().Remove("os.Remove", name) }

// RemoveAll removes a file, or a directory with all that it has, one name after the other.
func RemoveAll(name string) error {
	if name == "." || strings.HasSuffix(name, "/.") {
		return &PathError{Op: "RemoveAll", Path: name, Err: syscall.EINVAL}
	}
	p := system.Current()
	err := p.Remove("os.RemoveAll", name)
	if err == nil || IsNotExist(err) {
		return nil
	}
	name = cmp.Or(strings.TrimRight(name, "/"), "/")
	if err := p.CheckReadable("os.RemoveAll", path.Dir(name)); err != nil { // package os opens it
		return err
	}
	return removeTree(p, name)
}

// removeTree removes as much as it can, and returns the first error.
func removeTree(p *system.Process, name string) (first error) {
	inside, _ := p.List("os.RemoveAll", name) // the removal below reports the error
	for _, entry := range inside {
		child := name + "/" + entry.Name()
		if err := p.Remove("os.RemoveAll", child); err != nil && !IsNotExist(err) {
			first = cmp.Or(first, removeTree(p, child))
		}
	}
	err := p.Remove("os.RemoveAll", name)
	if err == nil || IsNotExist(err) { // another process was faster
		return nil
	}
	return cmp.Or(first, err)
}

// Rename renames a file or a directory atomically.
func Rename(from, to string) error { return system.Current().Rename(from, to) }

// Link gives a file a second name, unless that is taken.
func Link(from, to string) error { return system.Current().Link(from, to) }

// Truncate changes the size of a file.
func Truncate(name string, size int64) error { return system.Current().Truncate(name, size) }

// Chmod changes the permissions of a file.
func Chmod(name string, mode FileMode) error { return system.Current().Chmod(name, mode) }

// Chdir changes the working directory of the calling process.
func Chdir(name string) error { return system.Current().Chdir(name) }

// Stat describes a file.
func Stat(name string) (FileInfo, error) { return system.Current().Stat("os.Stat", "stat", name) }

// Lstat is [Stat], since there are no symbolic links.
func Lstat(name string) (FileInfo, error) {
	return system.Current().Stat("os.Lstat", "lstat", name)
}

// ReadDir returns the entries of a directory, sorted by name.
func ReadDir(name string) ([]DirEntry, error) {
	return system.Current().List("os.ReadDir", name)
}
