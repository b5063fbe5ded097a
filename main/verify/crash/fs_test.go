package crash

import (
	"errors"
	"io"
	"io/fs"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"

	"6.824/labgob/wal/files"
)

// A disk is pebble's file system as a files.FS.
type disk struct {
	mem *vfs.MemFS

	mu *sync.Mutex // held during an operation
	// before is called before each operation. If it returns an error, the operation fails, and a
	// write does half of its work.
	before func(op string) error

	changed []string // the files that were created, renamed or removed since their folder's sync
	removed []string // those of them that were removed: pebble never keeps that without a sync
}

func newDisk() *disk { return &disk{mem: vfs.NewCrashableMem(), mu: new(sync.Mutex)} }

// powerFailure returns what is left if the power fails now: all that was synced, and some percent
// of the other names and blocks.
func (d *disk) powerFailure(percent int, r *rand.Rand) *disk {
	left := d.mem.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: percent, RNG: r})
	after := &disk{mem: left, mu: new(sync.Mutex)}
	for _, path := range d.removed {
		if percent > 0 && r.IntN(100) < percent && after.Remove(path) == nil {
			_ = after.SyncDir(filepath.Dir(path)) // it exists
		}
	}
	return after
}

// change records that a name is given to a file, or taken from it.
func (d *disk) change(path string) {
	d.removed = slices.DeleteFunc(d.removed, func(p string) bool { return p == path })
	if path = strings.TrimSuffix(path, ".wal-new"); !slices.Contains(d.changed, path) {
		d.changed = append(d.changed, path)
	}
}

// watch sets the function that precedes each operation.
func (d *disk) watch(before func(op string) error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.before = before
}

func (d *disk) do(op, path string, f func() error) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.before != nil {
		if err := d.before(op + " " + path); err != nil {
			return err
		}
	}
	return f()
}

func (d *disk) Create(path string) (files.File, error) {
	f := &file{disk: d, path: path}
	return f, d.do("create", path, func() (err error) {
		d.change(path)
		f.mem, err = d.mem.Create(path, vfs.WriteCategoryUnspecified)
		return err
	})
}

func (d *disk) Open(path string) (_ files.File, size int64, err error) {
	f := &file{disk: d, path: path}
	err = d.do("open", path, func() error {
		info, err := d.mem.Stat(path)
		if err == nil {
			size = info.Size()
			f.mem, err = d.mem.OpenReadWrite(path, vfs.WriteCategoryUnspecified)
		}
		return err
	})
	return f, size, err
}

func (d *disk) Rename(from, to string) error {
	return d.do("rename", from, func() error {
		d.change(to)
		return d.mem.Rename(from, to)
	})
}

func (d *disk) Remove(path string) error {
	return d.do("remove", path, func() error {
		d.change(path)
		d.removed = append(d.removed, path)
		return d.mem.Remove(path)
	})
}

func (d *disk) Mkdir(path string) error {
	if _, err := d.mem.Stat(path); err == nil {
		return fs.ErrExist
	}
	if _, err := d.mem.Stat(filepath.Dir(path)); err != nil {
		return err
	}
	return d.do("mkdir", path, func() error { return d.mem.MkdirAll(path, 0o700) })
}

func (d *disk) List(path string) (names []string, err error) {
	err = d.do("list", path, func() (err error) { names, err = d.mem.List(path); return err })
	return names, err
}

func (d *disk) SyncDir(path string) error {
	return d.do("syncdir", path, func() error {
		inside := func(p string) bool { return filepath.Dir(p) == path }
		d.changed = slices.DeleteFunc(d.changed, inside)
		d.removed = slices.DeleteFunc(d.removed, inside)
		dir, err := d.mem.OpenDir(path)
		if err != nil {
			return err
		}
		return errors.Join(dir.Sync(), dir.Close())
	})
}

func (d *disk) Lock(path string) (lock io.Closer, err error) {
	err = d.do("lock", path, func() (err error) { lock, err = d.mem.Lock(path); return err })
	return lock, err
}

type file struct {
	*disk
	path string
	mem  vfs.File
}

func (f *file) ReadAt(p []byte, at int64) (n int, err error) {
	err = f.do("read", f.path, func() (err error) { n, err = f.mem.ReadAt(p, at); return err })
	return n, err
}

func (f *file) WriteAt(p []byte, at int64) (n int, err error) {
	err = f.do("write", f.path, func() (err error) { n, err = f.mem.WriteAt(p, at); return err })
	const sector = 512 // which is written whole or not at all
	if err != nil && len(p) > sector {
		n, _ = f.mem.WriteAt(p[:len(p)/2], at)
	}
	return n, err
}

func (f *file) SyncData() error { return f.do("sync", f.path, f.mem.SyncData) }

func (f *file) Close() error { return f.mem.Close() }
