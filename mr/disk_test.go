package mr

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"

	"6.824/mr/store"
)

// memoryDisk is a store in memory, for tests that run a job once for each of its file operations.
type memoryDisk struct {
	// before is told of each operation, such as "Sync mr-out-0", and may fail it or take time.
	before func(op string) error

	mu     sync.Mutex
	files  map[string]string
	synced map[string]bool
	open   int
}

func newDisk(files map[string]string) *memoryDisk {
	d := &memoryDisk{files: map[string]string{}, synced: map[string]bool{},
		before: func(string) error { return nil }}
	maps.Copy(d.files, files)
	return d
}

func (d *memoryDisk) edit(f func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f()
}

// do performs an operation on a file, which must exist or not as the method requires.
func (d *memoryDisk) do(method, name string, f func()) (err error) {
	if err := d.before(method + " " + name); err != nil {
		return err
	}
	d.edit(func() {
		switch _, exists := d.files[name]; {
		case exists && method == "Create":
			err = os.ErrExist
		case !exists && (method == "Open" || method == "Rename" || method == "Sync"):
			err = fmt.Errorf("%s: %w", name, store.ErrNotExist)
		default:
			f()
		}
	})
	return err
}

// contents returns the files whose names begin with prefix.
func (d *memoryDisk) contents(prefix string) (files map[string]string) {
	d.edit(func() { files = maps.Clone(d.files) })
	maps.DeleteFunc(files, func(name, _ string) bool { return !strings.HasPrefix(name, prefix) })
	return files
}

func (d *memoryDisk) Open(name string) (f store.Source, err error) {
	err = d.do("Open", name, func() {
		d.open++
		f = &memoryFile{d, name, strings.NewReader(d.files[name])}
	})
	return f, err
}

func (d *memoryDisk) Create(name string) (f store.Sink, err error) {
	err = d.do("Create", name, func() {
		d.open++
		d.files[name], f = "", &memoryFile{d, name, nil}
	})
	return f, err
}

func (d *memoryDisk) Rename(from, to string) error {
	return d.do("Rename", from, func() {
		d.files[to], d.synced[to] = d.files[from], false
		delete(d.files, from)
	})
}

func (d *memoryDisk) Sync(name string) error {
	return d.do("Sync", name, func() { d.synced[name] = true })
}

func (d *memoryDisk) Remove(name string) error {
	return d.do("Remove", name, func() { delete(d.files, name) })
}

func (d *memoryDisk) List(prefix string) ([]string, error) {
	if err := d.before("List " + prefix); err != nil {
		return nil, err
	}
	return slices.Sorted(maps.Keys(d.contents(prefix))), nil
}

type memoryFile struct {
	disk *memoryDisk
	name string
	text *strings.Reader // nil if the file is written
}

func (f *memoryFile) Size() int64 { return f.text.Size() }

func (f *memoryFile) ReadAt(b []byte, at int64) (int, error) {
	if err := f.disk.before("Read " + f.name); err != nil {
		return 0, err
	} else if f.text == nil {
		return 0, io.ErrClosedPipe
	}
	return f.text.ReadAt(b, at)
}

func (f *memoryFile) Write(b []byte) (int, error) {
	err := f.disk.do("Write", f.name, func() { f.disk.files[f.name] += string(b) })
	if err != nil {
		return 0, err
	}
	return len(b), nil
}

// Close is an operation only for a file that is written.
func (f *memoryFile) Close() error {
	f.disk.edit(func() { f.disk.open-- })
	if f.text != nil {
		f.text = nil
		return nil
	}
	return f.disk.before("Close " + f.name)
}

// diskJournal is the file "journal" of a memoryDisk.
type diskJournal struct{ disk *memoryDisk }

func (j diskJournal) Load() (b []byte, err error) {
	err = j.disk.do("Load", "journal", func() { b = []byte(j.disk.files["journal"]) })
	return b, err
}

func (j diskJournal) Reset(b []byte) error {
	return j.disk.do("Reset", "journal", func() { j.disk.files["journal"] = string(b) })
}

func (j diskJournal) Append(b []byte) error {
	if len(b) == 0 {
		return errors.New("a slow write for nothing")
	}
	return j.disk.do("Append", "journal", func() { j.disk.files["journal"] += string(b) })
}

func (j diskJournal) Remove() error { return j.disk.Remove("journal") }
