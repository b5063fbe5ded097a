package system

import (
	"cmp"
	"hash/crc32"
	"io"
	"io/fs"
	"slices"

	"6.824/mr/mrtest/internal/memfs"
)

// This file has the system calls that read directories.

// An entry is an fs.DirEntry.
type entry struct {
	dir, name string
	kind      fs.FileMode
}

func (e entry) Name() string      { return e.name }
func (e entry) IsDir() bool       { return e.kind.IsDir() }
func (e entry) Type() fs.FileMode { return e.kind }
func (e entry) String() string    { return fs.FormatDirEntry(e) }

// Info looks at the file only now, so the file may be gone.
func (e entry) Info() (fs.FileInfo, error) {
	return Current().Stat("DirEntry.Info", "lstat", e.dir+"/"+e.name)
}

// entries returns the entries of a directory that the code calls name, sorted.
func entries(dir *memfs.Node, name string) ([]entry, error) {
	switch {
	case !dir.IsDir():
		return nil, memfs.ENOTDIR
	case dir.Removed():
		return nil, memfs.ENOENT
	case dir.Partial || dir.Path() == "/":
		return nil, memfs.ErrUnknown
	}
	all := []entry{}
	for _, child := range dir.Names() {
		all = append(all, entry{name, child, dir.Child(child).Mode.Type()})
	}
	return all, nil
}

// describe returns what lstat(2) says about those entries of a directory that still exist.
func describe(dir *memfs.Node, all []entry) ([]fs.FileInfo, error) {
	infos := []fs.FileInfo{}
	for _, e := range all {
		if err := dir.Allows(memfs.Search); err != nil {
			return infos, pathError("fstatat", e.dir+"/"+e.name, err)
		}
		if node := dir.Child(e.name); node != nil {
			infos = append(infos, node.Info(e.name))
		}
	}
	return infos, nil
}

func dirEntries(all []entry) []fs.DirEntry {
	converted := make([]fs.DirEntry, len(all))
	for i, e := range all {
		converted[i] = e
	}
	return converted
}

// List is os.ReadDir.
func (p *Process) List(op, name string) ([]fs.DirEntry, error) {
	var all []entry
	call := "open"
	err := p.look(op, name, func(dir *memfs.Node) (err error) {
		if !dir.IsDir() {
			return memfs.ENOTDIR
		} else if err = dir.Allows(memfs.Read); err == nil {
			call = "readdirent"
			all, err = entries(dir, name)
		}
		return err
	})
	if err != nil {
		return nil, pathError(call, name, err)
	}
	return dirEntries(all), nil
}

// ListInfos is ioutil.ReadDir.
func (p *Process) ListInfos(op, name string) (infos []fs.FileInfo, err error) {
	call := "open"
	var hidden error // of the entries
	err = p.look(op, name, func(dir *memfs.Node) error {
		if err := dir.Allows(memfs.Read); err != nil {
			return err
		}
		call = "readdirent"
		all, err := entries(dir, name)
		infos, hidden = describe(dir, all)
		return err
	})
	if err = cmp.Or(pathError(call, name, err), hidden); err != nil {
		return nil, err
	}
	return infos, nil
}

// Readable returns the error of opening a directory.
func (p *Process) Readable(op, name string) error {
	return pathError("open", name,
		p.look(op, name, func(dir *memfs.Node) error { return dir.Allows(memfs.Read) }))
}

// readdir calls use with the next n entries of a directory, or with all the rest if n is not above
// 0. Their order is that of a hash, as on most file systems.
func (f *File) readdir(n int, use func([]entry) error) error {
	return f.use("readdirent", "Readdir", func(*Process, Step) (err error) {
		if f.unread == nil {
			if f.unread, err = entries(f.node, f.name); err != nil {
				return err
			}
			hash := func(e entry) uint32 { return crc32.ChecksumIEEE([]byte(e.name)) }
			slices.SortStableFunc(f.unread,
				func(a, b entry) int { return cmp.Compare(hash(a), hash(b)) })
		}
		if n > 0 && len(f.unread) == 0 {
			return io.EOF
		}
		if n <= 0 || n > len(f.unread) {
			n = len(f.unread)
		}
		next := f.unread[:n]
		f.unread = f.unread[n:]
		return use(next)
	})
}

// Readdir describes the next n entries of a directory, or all the rest if n is not above 0.
func (f *File) Readdir(n int) ([]fs.FileInfo, error) {
	infos := []fs.FileInfo{}
	err := f.readdir(n, func(next []entry) (err error) {
		infos, err = describe(f.node, next)
		return err
	})
	return infos, err
}

// ReadDir is Readdir with another type of entries.
func (f *File) ReadDir(n int) ([]fs.DirEntry, error) {
	var all []entry
	err := f.readdir(n, func(next []entry) error { all = next; return nil })
	return dirEntries(all), err
}

// Readdirnames is Readdir for the names only.
func (f *File) Readdirnames(n int) ([]string, error) {
	all, err := f.ReadDir(n)
	names := make([]string, len(all))
	for i, e := range all {
		names[i] = e.Name()
	}
	return names, err
}
