// Package atomicfile writes a file so that no reader sees a part of it: it writes a temporary file,
// and renames that over the target.
package atomicfile

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"6.824/labgob/wal/inuse"
)

// Options describe the file that [Write] makes.
type Options struct {
	Mode    os.FileMode // the exact permissions, whatever the umask is
	ModTime time.Time   // the zero time means now
	TempDir string      // on the target's file system; "" means the target's folder
}

// Write writes a file that can be made again, such as an entry of a cache. It does not sync.
func Write(name string, data []byte, opt Options) error {
	prefix := name
	if opt.TempDir != "" {
		prefix = filepath.Join(opt.TempDir, filepath.Base(name))
	}
	temp, err := writeTemp(prefix, opt.Mode, func(f *os.File) error {
		_, err := f.Write(data)
		// A private file has its mode already, and some file systems refuse chmod.
		if private := opt.Mode&0o077 == 0; err != nil || private {
			return err
		}
		return f.Chmod(opt.Mode)
	})
	if err != nil {
		return err
	}
	defer os.Remove(temp)
	if !opt.ModTime.IsZero() {
		if err := os.Chtimes(temp, time.Time{}, opt.ModTime); err != nil {
			return err
		}
	}
	return rename(temp, name)
}

// Replace writes and syncs a file that a user has named. An existing file keeps its permissions,
// and a symbolic link is followed. A device or a pipe is written to directly.
func Replace(name string, write func(io.Writer) error) error {
	if f := Stream(name); f != nil {
		return buffered(f, write)
	}
	mode := os.FileMode(0o666)
	info, err := os.Stat(name)
	exists := err == nil
	if exists && !info.Mode().IsRegular() {
		f, err := os.OpenFile(name, os.O_WRONLY, 0)
		if err != nil {
			return err
		}
		return errors.Join(buffered(f, write), f.Close())
	} else if exists {
		mode = info.Mode().Perm()
	}
	name = linkTarget(name)
	temp, err := writeTemp(name, mode, func(f *os.File) error {
		if created, err := f.Stat(); exists && err == nil && created.Mode().Perm() != mode {
			_ = f.Chmod(mode) // The umask has narrowed it. Some file systems refuse chmod.
		}
		if err := buffered(f, write); err != nil {
			return err
		}
		return f.Sync()
	})
	if err != nil {
		return err
	}
	if err := rename(temp, name); err != nil {
		return fmt.Errorf("%w; the new contents are in %s", err, temp)
	}
	return nil
}

// Stream returns standard output or standard error if name is a path for it, and otherwise nil.
// The shell may have opened a file for it, which must not be replaced.
func Stream(name string) *os.File {
	switch name {
	case "/dev/stdout", "/dev/fd/1":
		return os.Stdout
	case "/dev/stderr", "/dev/fd/2":
		return os.Stderr
	}
	return nil
}

// Save is [Replace] for contents that are in memory.
func Save(name string, data []byte) error {
	return Replace(name, func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	})
}

// linkTarget follows symbolic links to the name of a file, which need not exist.
func linkTarget(name string) string {
	for range 255 { // more than any system follows
		target, err := os.Readlink(name)
		if err != nil {
			break
		}
		if dir, _ := filepath.Split(name); !filepath.IsAbs(target) {
			target = dir + target
		}
		name = target
	}
	return name
}

// writeTemp lets fill write a temporary file whose path begins with prefix, and returns that path.
// It does not clean the path: "link/.." is not "." if link is a symbolic link.
func writeTemp(prefix string, mode os.FileMode, fill func(*os.File) error) (string, error) {
	temp := fmt.Sprintf("%s.%d.tmp", prefix, rand.Uint32())
	f, err := os.OpenFile(temp, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return "", err
	}
	if err := errors.Join(fill(f), f.Close()); err != nil {
		os.Remove(temp)
		return "", err
	}
	return temp, nil
}

func rename(temp, name string) error {
	return inuse.Retry(func() error { return os.Rename(temp, name) })
}

func buffered(f *os.File, write func(io.Writer) error) error {
	w := bufio.NewWriter(f)
	if err := write(w); err != nil {
		return err
	}
	return w.Flush()
}
