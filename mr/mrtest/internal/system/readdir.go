package system

import (
	"cmp"
	"hash/crc32"
	"io"
	"io/fs"
	"slices"

	"6.824/mr/mrtest/internal/memfs"
)

// This file implements the system calls that read directories. A parameter op is the function
// that the code under test has called, such as "os.ReadDir". Reports show that name.

// A dirEntry implements fs.DirEntry.
type dirEntry struct {
	dir, name string
	fileType  fs.FileMode
}

func (e dirEntry) Name() string      { return e.name }
func (e dirEntry) IsDir() bool       { return e.fileType.IsDir() }
func (e dirEntry) Type() fs.FileMode { return e.fileType }
func (e dirEntry) String() string    { return fs.FormatDirEntry(e) }

// Info looks the file up again, so it fails if the file was removed after the directory was read.
func (e dirEntry) Info() (fs.FileInfo, error) {
	return Current().Stat("DirEntry.Info", "lstat", e.dir+"/"+e.name)
}

// listEntries returns the entries of dir, sorted by name. dirName is the path by which the code
// under test refers to dir.
func listEntries(dir *memfs.Node, dirName string) ([]dirEntry, error) {
	switch {
	case !dir.IsDir():
		return nil, memfs.ENOTDIR
	case dir.Removed():
		return nil, memfs.ENOENT
	case dir.HasUnknownEntries || dir.Path() == "/":
		return nil, memfs.ErrUnknown
	}

	entries := []dirEntry{}
	for _, name := range dir.Names() {
		fileType := dir.Child(name).Mode.Type()
		entries = append(entries, dirEntry{dir: dirName, name: name, fileType: fileType})
	}
	return entries, nil
}

// statEntries returns the result of lstat(2) for each of the entries that still exists in dir.
func statEntries(dir *memfs.Node, entries []dirEntry) ([]fs.FileInfo, error) {
	infos := []fs.FileInfo{}
	for _, e := range entries {
		if err := dir.Allows(memfs.Search); err != nil {
			return infos, pathError("fstatat", e.dir+"/"+e.name, err)
		}
		if node := dir.Child(e.name); node != nil {
			infos = append(infos, node.Info(e.name))
		}
	}
	return infos, nil
}

func toFSEntries(entries []dirEntry) []fs.DirEntry {
	converted := make([]fs.DirEntry, len(entries))
	for i, e := range entries {
		converted[i] = e
	}
	return converted
}

// List implements os.ReadDir.
func (p *Process) List(op, name string) ([]fs.DirEntry, error) {
	var entries []dirEntry
	lastSyscall := "open"
	err := p.runLookup(op, name, func(dir *memfs.Node) error {
		if !dir.IsDir() {
			return memfs.ENOTDIR
		}
		err := dir.Allows(memfs.Read)
		if err != nil {
			return err
		}
		lastSyscall = "readdirent"
		entries, err = listEntries(dir, name)
		return err
	})
	if err != nil {
		return nil, pathError(lastSyscall, name, err)
	}
	return toFSEntries(entries), nil
}

// ListInfos implements ioutil.ReadDir.
func (p *Process) ListInfos(op, name string) ([]fs.FileInfo, error) {
	var infos []fs.FileInfo
	var statErr error
	lastSyscall := "open"
	err := p.runLookup(op, name, func(dir *memfs.Node) error {
		if err := dir.Allows(memfs.Read); err != nil {
			return err
		}
		lastSyscall = "readdirent"
		entries, err := listEntries(dir, name)
		if err != nil {
			return err
		}
		infos, statErr = statEntries(dir, entries)
		return nil
	})
	if err != nil {
		return nil, pathError(lastSyscall, name, err)
	}
	if statErr != nil {
		return nil, statErr
	}
	return infos, nil
}

// CheckReadable returns the error that opening the named directory would return.
func (p *Process) CheckReadable(op, name string) error {
	err := p.runLookup(op, name, func(dir *memfs.Node) error { return dir.Allows(memfs.Read) })
	return pathError("open", name, err)
}

// compareNameHashes orders entries by a hash of their names, as most real file systems do.
func compareNameHashes(a, b dirEntry) int {
	return cmp.Compare(crc32.ChecksumIEEE([]byte(a.name)), crc32.ChecksumIEEE([]byte(b.name)))
}

// readEntries passes the directory's next n entries to consume, or all remaining ones if n <= 0.
// consume runs with the system locked.
func (f *File) readEntries(n int, consume func([]dirEntry) error) error {
	return f.runStep("readdirent", "Readdir", func(*Process, Step) error {
		if f.unreadEntries == nil {
			entries, err := listEntries(f.node, f.name)
			if err != nil {
				return err
			}
			slices.SortStableFunc(entries, compareNameHashes)
			f.unreadEntries = entries
		}
		if n > 0 && len(f.unreadEntries) == 0 {
			return io.EOF
		}

		if n <= 0 || n > len(f.unreadEntries) {
			n = len(f.unreadEntries)
		}
		next := f.unreadEntries[:n]
		f.unreadEntries = f.unreadEntries[n:]
		return consume(next)
	})
}

// Readdir describes the directory's next n entries, or all remaining ones if n <= 0.
func (f *File) Readdir(n int) ([]fs.FileInfo, error) {
	infos := []fs.FileInfo{}
	err := f.readEntries(n, func(next []dirEntry) error {
		var err error
		infos, err = statEntries(f.node, next)
		return err
	})
	return infos, err
}

// ReadDir is like Readdir, but returns fs.DirEntry values.
func (f *File) ReadDir(n int) ([]fs.DirEntry, error) {
	var entries []dirEntry
	err := f.readEntries(n, func(next []dirEntry) error {
		entries = next
		return nil
	})
	return toFSEntries(entries), err
}

// Readdirnames is like Readdir, but returns only the names.
func (f *File) Readdirnames(n int) ([]string, error) {
	entries, err := f.ReadDir(n)
	names := make([]string, len(entries))
	for i, e := range entries {
		names[i] = e.Name()
	}
	return names, err
}
