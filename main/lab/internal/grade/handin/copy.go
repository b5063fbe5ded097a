package handin

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"6.824/main/internal/charset"
)

// The limits on one submission, including the content of all its archives.
const (
	maxEntries    = 100_000 // files and directories
	maxTotalBytes = 1 << 30
	maxFileBytes  = 16 << 20 // Larger files, such as logs and binaries, are omitted.
)

var errTooLarge = Refuse("it has more than %d MB", maxTotalBytes>>20)

// A Copy is a submission that has been unpacked into a directory of its own. It contains only
// regular files and directories, so no path in it leads outside.
//
// The methods of Copy refer to files by name, which is a slash-separated path relative to Dir.
type Copy struct {
	Dir string
	// LayoutChanged is true if the layout differs from the original, as after unpacking an
	// archive.
	LayoutChanged bool
	// Omitted lists the files that were not copied, or not under their own names, although the
	// code may need them, each with the reason.
	Omitted []string
	// ArchiveErrors holds an error message for each nested archive that could not be unpacked.
	ArchiveErrors []string
	// SkippedArchives lists uploaded archives that were not unpacked, because code was found next
	// to them.
	SkippedArchives []string

	encoding     charset.Encoding             // of names that are not UTF-8
	hasEscaped   bool                         // whether Omitted has a name that can't be decoded
	fileHashes   map[string][sha256.Size]byte // hash of each file's content, by name
	pendingLinks map[string]string            // target of each unresolved link, by name

	// These counters enforce the limits.
	entryCount   int
	totalBytes   int64
	tarBytesRead int64 // includes headers and padding
}

// fileNames returns the sorted names of all files.
func (c *Copy) fileNames() []string { return slices.Sorted(maps.Keys(c.fileHashes)) }

// hasFile reports whether the copy contains the named file.
func (c *Copy) hasFile(name string) bool {
	_, ok := c.fileHashes[name]
	return ok
}

// diskPath returns the absolute path of the named file or directory.
func (c *Copy) diskPath(name string) string {
	return filepath.Join(c.Dir, filepath.FromSlash(name))
}

// Digest returns a hash of the names and contents of all files.
func (c *Copy) Digest() string { return c.digestDir(".", func(string) bool { return true }) }

// digestDir hashes the files below dir whose relative names satisfy include.
func (c *Copy) digestDir(dir string, include func(name string) bool) string {
	hash := sha256.New()
	for _, name := range c.fileNames() {
		if relative, ok := relativeTo(dir, name); ok && include(relative) {
			fmt.Fprintf(hash, "%q %x\n", relative, c.fileHashes[name])
		}
	}
	return fmt.Sprintf("%.16x", hash.Sum(nil))
}

// reserveEntries counts n more files or directories, and returns a [Refusal] if the total exceeds
// [maxEntries].
func (c *Copy) reserveEntries(n int) error {
	c.entryCount += n
	if c.entryCount > maxEntries {
		return Refuse("it has more than %d files", maxEntries)
	}
	return nil
}

// reserveBytes counts size more bytes, or returns a [Refusal] if the total would exceed
// [maxTotalBytes].
func (c *Copy) reserveBytes(size int64) error {
	if size < 0 || size > maxTotalBytes-c.totalBytes {
		return errTooLarge
	}
	c.totalBytes += size
	return nil
}

// add creates a directory or a regular file, within the size limits. An oversized Go file is
// refused, and any other oversized file except an archive is listed in c.Omitted. The method
// ignores other types of file, and calls open only if it needs the content.
func (c *Copy) add(name string, info fs.FileInfo, open func() (io.ReadCloser, error)) error {
	const maxFileMB = maxFileBytes >> 20
	c.noteIfEscaped(name)
	switch {
	case info.IsDir():
		return refuseIfBadName(name, os.MkdirAll(c.diskPath(name), 0o755))
	case !info.Mode().IsRegular():
		return nil
	case info.Size() > maxFileBytes && path.Ext(name) == ".go":
		return Refuse("%s has more than %d MB", name, maxFileMB)
	case info.Size() > maxFileBytes && !IsArchive(name):
		c.Omitted = append(c.Omitted, fmt.Sprintf("%s (more than %d MB)", name, maxFileMB))
		return nil
	}

	if err := c.reserveBytes(info.Size()); err != nil {
		return err
	}
	content, err := open()
	if err != nil {
		return err
	}
	defer content.Close()

	// Allow one extra byte, because package zip verifies a checksum only when it reaches EOF.
	err = c.writeFile(name, io.LimitReader(content, info.Size()+1))
	return refuseIfBadName(name, err)
}

// addFromDisk calls [Copy.add] for the file or directory at the path source.
func (c *Copy) addFromDisk(name string, info fs.FileInfo, source string) error {
	return c.add(name, info, func() (io.ReadCloser, error) { return os.Open(source) })
}

// writeFile writes a file and records its hash. As in tar, a later file with the same name
// replaces an earlier one.
func (c *Copy) writeFile(name string, content io.Reader) error {
	if err := os.MkdirAll(c.diskPath(path.Dir(name)), 0o755); err != nil {
		return err
	}
	flags := os.O_WRONLY | os.O_CREATE | os.O_TRUNC
	if !c.hasFile(name) && path.Ext(name) == ".go" {
		flags |= os.O_EXCL // On a case-insensitive file system, Raft.go must not replace raft.go.
	}
	file, err := os.OpenFile(c.diskPath(name), flags, 0o644)
	if err != nil {
		return err
	}

	hash := sha256.New()
	_, err = io.Copy(io.MultiWriter(file, hash), content)
	c.fileHashes[name] = [sha256.Size]byte(hash.Sum(nil))
	return errors.Join(err, file.Close())
}

// duplicateFile copies a file to a second name, within the limits.
func (c *Copy) duplicateFile(from, to string) error {
	info, err := os.Stat(c.diskPath(from))
	if err != nil {
		return err
	}
	if err := c.reserveEntries(1); err != nil {
		return err
	}
	return c.addFromDisk(to, info, c.diskPath(from))
}

// moveFile renames a file.
func (c *Copy) moveFile(from, to string) error {
	if err := os.MkdirAll(c.diskPath(path.Dir(to)), 0o755); err != nil {
		return err
	}
	c.LayoutChanged = true
	c.fileHashes[to] = c.fileHashes[from]
	delete(c.fileHashes, from)
	return os.Rename(c.diskPath(from), c.diskPath(to))
}

// removeDir removes a directory with all files and pending links in it.
func (c *Copy) removeDir(dir string) error {
	prefix := dir + "/"
	maps.DeleteFunc(c.fileHashes, func(name string, _ [sha256.Size]byte) bool {
		return strings.HasPrefix(name, prefix)
	})
	maps.DeleteFunc(c.pendingLinks, func(name, _ string) bool {
		return strings.HasPrefix(name, prefix)
	})
	return os.RemoveAll(c.diskPath(dir))
}

// refuseIfBadName turns err into a [Refusal] if the name is too long or clashes with another file.
// It returns any other err unchanged.
func refuseIfBadName(name string, err error) error {
	causes := []error{fs.ErrExist, syscall.ENOTDIR, syscall.EISDIR, syscall.ENAMETOOLONG}
	for _, cause := range causes {
		if errors.Is(err, cause) {
			return Refuse("%.200s can't be unpacked: %v", name, cause)
		}
	}
	return err
}
