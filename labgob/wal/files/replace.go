package files

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
)

// A file is replaced by writing and syncing NAME.wal-new, renaming it, and syncing the directory.
// For several files, groupFile lists them first. From then on, Open completes the renames.
const groupFile = "REPLACING"

// Replace replaces the contents of files, all or none. They are durable when it returns.
func (d *Dir) Replace(files map[string][]byte) error {
	return d.write(func() error { return d.replace(files) }, slices.Collect(maps.Keys(files))...)
}

func (d *Dir) replace(files map[string][]byte) error {
	names := slices.Sorted(maps.Keys(files))
	for _, name := range names {
		whole := emptyBatch(int64(len(files[name])))
		header := make([]byte, contentsAt)
		whole.header(header, nil)
		if err := d.prepare(name+logSuffix, header, files[name]); err != nil {
			return err
		}
	}
	if len(names) > 1 {
		if err := d.fs.SyncDir(d.path); err != nil {
			return err
		}
		if err := d.writeFile(groupFile, []byte(strings.Join(names, "\n"))); err != nil {
			return err
		}
	}
	for _, name := range names {
		if err := d.install(name); err != nil {
			return err
		}
	}
	if len(names) > 1 {
		return d.endGroup()
	}
	return d.fs.SyncDir(d.path)
}

// prepare writes and syncs the file that will replace one.
func (d *Dir) prepare(name string, parts ...[]byte) error {
	f, err := d.fs.Create(d.join(name + newSuffix))
	if err != nil {
		return err
	}
	var at int64
	for _, p := range parts {
		if _, err := f.WriteAt(p, at); err != nil {
			return errors.Join(err, f.Close())
		}
		at += int64(len(p))
	}
	return errors.Join(f.SyncData(), f.Close())
}

// install renames a prepared file, and opens it.
func (d *Dir) install(name string) error {
	return d.swap(name, func(path string) (*file, error) {
		err := d.fs.Rename(path+newSuffix, path)
		if err != nil {
			return nil, err
		}
		f := &file{}
		if f.File, f.length, err = d.fs.Open(path); err != nil {
			return nil, err
		}
		f.batch = emptyBatch(f.length - contentsAt)
		f.size.Store(f.batch.end)
		f.durable.Store(f.batch.end)
		return f, nil
	})
}

// Remove removes a file, durably. It need not exist.
func (d *Dir) Remove(name string) error {
	return d.write(func() error {
		if d.files[name] == nil {
			return nil
		}
		err := d.swap(name, func(path string) (*file, error) { return nil, d.fs.Remove(path) })
		if err != nil {
			return err
		}
		return d.fs.SyncDir(d.path)
	}, name)
}

// swap calls change to replace or remove a file on disk, and does the same in d. The old file is
// closed last, on another goroutine: that is when its blocks are freed, which may take long.
func (d *Dir) swap(name string, change func(path string) (*file, error)) error {
	old := d.files[name]
	if old != nil && !keepOpen {
		d.swapping.Lock()
		defer d.swapping.Unlock()
		if err := old.close(); err != nil {
			return err
		}
	}
	f, err := change(d.join(name + logSuffix))
	if err != nil {
		return err
	}
	d.mu.Lock()
	if d.files[name] = f; f == nil {
		delete(d.files, name)
	}
	d.mu.Unlock()
	d.dirty = slices.DeleteFunc(d.dirty, func(f *file) bool { return f == old })
	if old != nil && keepOpen {
		d.closing.Go(func() { _ = old.close() }) // nothing in it matters
	}
	return nil
}

// finishGroup completes a replacement of several files that a crash has interrupted.
func (d *Dir) finishGroup() error {
	list, err := d.ReadFile(groupFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		err = d.fs.SyncDir(d.path) // no rename may be durable before the list
	}
	if err != nil {
		return err
	}
	for name := range strings.SplitSeq(string(list), "\n") {
		if !validName.MatchString(name) {
			return fmt.Errorf("%s: %w", d.join(groupFile), damage(0, errors.New("not a list")))
		}
		path := d.join(name + logSuffix)
		err := d.fs.Rename(path+newSuffix, path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return d.endGroup()
}

func (d *Dir) endGroup() error {
	if err := d.fs.SyncDir(d.path); err != nil {
		return err
	}
	if err := d.fs.Remove(d.join(groupFile)); err != nil {
		return err
	}
	return d.fs.SyncDir(d.path)
}

// WriteFile replaces a plain file, atomically and durably. It is for small files that people
// read: they have no header and no checksum. The name must not end in .wal or .wal-new.
func (d *Dir) WriteFile(name string, b []byte) error {
	if upper := strings.ToUpper(name); upper == lockFile || upper == groupFile ||
		strings.HasSuffix(name, logSuffix) || strings.HasSuffix(name, newSuffix) {
		return fmt.Errorf("%w: file name %q is reserved", fs.ErrInvalid, name)
	}
	return d.write(func() error { return d.writeFile(name, b) }, name)
}

func (d *Dir) writeFile(name string, b []byte) error {
	if err := d.prepare(name, b); err != nil {
		return err
	}
	if err := d.fs.Rename(d.join(name+newSuffix), d.join(name)); err != nil {
		return err
	}
	return d.fs.SyncDir(d.path)
}
