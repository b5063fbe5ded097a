package handin

import (
	"context"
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
)

// The limits of a submission, with all archives in it.
const (
	maxEntries = 100_000
	maxBytes   = 1 << 30
	maxFile    = 16 << 20 // larger files, such as logs and binaries, are left out
	maxNesting = 3        // archives in archives
	maxUnread  = 10       // archives in it that can't be read
)

var errTooLarge = Refuse("it has more than %d MB", maxBytes>>20)

// A Copy is a submission in a directory of its own. It has only regular files and directories, so
// nothing in it leads outside.
type Copy struct {
	Dir     string
	Moved   bool     // the code has another place than in the original, such as an archive
	LeftOut []string // files that the code may miss, each with the reason
	Unread  []string // why archives in it were left out
	// Unopened are uploads that are archives, and lie beside the code.
	Unopened []string

	sums    map[string][sha256.Size]byte // of the files, by name; names have slashes
	links   map[string]string            // targets of links that are still to be copied
	entries int
	bytes   int64
	tarred  int64 // bytes of tar files that were read, with headers and padding
}

// Unpack copies an entry to dir, an absolute path, without the paths in outputs. Archives in it
// are unpacked if it has no code of the labs otherwise. If the submission is to blame, the error
// is a [Refusal].
func Unpack(ctx context.Context, e Entry, dir string, labs, outputs []string) (*Copy, error) {
	c := &Copy{Dir: dir, sums: map[string][sha256.Size]byte{}, links: map[string]string{},
		Moved: e.Files != nil}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	files := e.Files
	if files == nil {
		files = []File{{e.Path, "."}}
	}
	for _, f := range files {
		var err error
		if e.zipped != nil {
			err = c.addZipped(ctx, e.zipped, f)
		} else {
			err = c.addFile(ctx, f, append(slices.Clone(outputs), dir))
		}
		if err != nil {
			return nil, err
		}
	}
	for level := 0; ; level++ {
		if err := c.copyLinks(); err != nil {
			return nil, err
		}
		found, err := c.arrange(labs)
		archives := slices.DeleteFunc(c.names(), func(n string) bool { return !IsArchive(n) })
		if err == nil && !found && len(archives) == 0 && c.Unread != nil {
			return nil, Refuse("%s", c.Unread[0])
		}
		if err != nil || found || len(archives) == 0 {
			c.Unopened = slices.DeleteFunc(archives, func(name string) bool {
				return !slices.ContainsFunc(e.Files, func(f File) bool { return f.As == name })
			})
			return c, err
		}
		if level == maxNesting {
			return nil, Refuse("it has archives in archives, more than %d deep", maxNesting)
		}
		for _, name := range archives {
			if err := c.addNested(ctx, name); err != nil {
				return nil, err
			}
		}
	}
}

// addFile adds a folder or a file. As "." it is the whole submission.
func (c *Copy) addFile(ctx context.Context, f File, outputs []string) error {
	info, err := os.Stat(f.Path)
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, syscall.ELOOP):
		return Refuse("it is a link to nothing")
	case err != nil:
		return err
	case info.IsDir():
		return c.addFolder(ctx, f.Path, f.As, outputs)
	case !info.Mode().IsRegular():
		return Refuse("it is neither a folder nor a regular file")
	case f.As == "." && IsArchive(f.Path):
		return c.addArchive(ctx, f.Path, ".")
	}
	name, err := localName(c.nameOfLoose(f))
	if err != nil {
		return err
	}
	return c.add(name, info, func() (io.ReadCloser, error) { return os.Open(f.Path) })
}

// nameOfLoose returns the name in the copy of a file that is not unpacked.
func (c *Copy) nameOfLoose(f File) string {
	if f.As != "." {
		return f.As
	}
	c.Moved = true
	c.LeftOut = append(c.LeftOut, "its author's other files, if there are any")
	return readable(filepath.Base(f.Path))
}

// addNested replaces an archive of the copy by its content, or by nothing if it can't be read.
func (c *Copy) addNested(ctx context.Context, name string) error {
	delete(c.sums, name)
	dir := name + ".d"
	err := c.addArchive(ctx, c.path(name), dir)
	if r, ok := errors.AsType[*Refusal](err); !ok || !r.unreadable || len(c.Unread) == maxUnread {
		return err
	}
	c.Unread = append(c.Unread, err.Error())
	c.LeftOut = append(c.LeftOut, name+" (can't be unpacked)")
	partial := func(name string) bool { return strings.HasPrefix(name, dir+"/") }
	maps.DeleteFunc(c.sums, func(name string, _ [sha256.Size]byte) bool { return partial(name) })
	maps.DeleteFunc(c.links, func(name, _ string) bool { return partial(name) })
	return os.RemoveAll(c.path(dir))
}

// Digest identifies the names and contents of the copy's files.
func (c *Copy) Digest() string { return c.digest(".", func(string) bool { return true }) }

func (c *Copy) digest(dir string, counts func(name string) bool) string {
	sum := sha256.New()
	for _, name := range c.names() {
		if rest, ok := below(dir, name); ok && counts(rest) {
			fmt.Fprintf(sum, "%q %x\n", rest, c.sums[name])
		}
	}
	return fmt.Sprintf("%.16x", sum.Sum(nil))
}

// below returns name relative to dir, and whether it is dir or in it.
func below(dir, name string) (string, bool) {
	switch dir {
	case name:
		return ".", true
	case ".":
		return name, true
	}
	return strings.CutPrefix(name, dir+"/")
}

func (c *Copy) names() []string { return slices.Sorted(maps.Keys(c.sums)) }

func (c *Copy) path(name string) string { return filepath.Join(c.Dir, filepath.FromSlash(name)) }

// count counts entries and bytes against the limits.
func (c *Copy) count(entries int, size int64) error {
	c.entries += entries
	if c.entries > maxEntries {
		return Refuse("it has more than %d files", maxEntries)
	}
	if size < 0 || size > maxBytes-c.bytes {
		return errTooLarge
	}
	c.bytes += size
	return nil
}

func (c *Copy) addFolder(ctx context.Context, from, under string, outputs []string) error {
	from, err := filepath.Abs(from)
	if err == nil {
		from, err = filepath.EvalSymlinks(from)
	}
	if err != nil {
		return err
	}
	return filepath.WalkDir(from, func(file string, d fs.DirEntry, err error) error {
		if err != nil || file == from {
			return err
		}
		if hidden(d.Name()) || isOneOf(file, outputs) {
			if d.IsDir() {
				return fs.SkipDir
			}
			return nil
		}
		info, err := d.Info()
		if err := errors.Join(err, ctx.Err(), c.count(1, 0)); err != nil {
			return err
		}
		rel, _ := filepath.Rel(from, file)
		name, err := localName(under + "/" + readable(rel)) // some programs unzip a\b as one name
		if err != nil {
			return err
		}
		if info.Mode()&fs.ModeSymlink != 0 {
			target, _ := filepath.EvalSymlinks(file)
			target, _ = filepath.Rel(from, target) // "" if the link is broken
			c.links[name] = readable(filepath.ToSlash(target))
			if target != "" {
				c.links[name] = path.Join(under, c.links[name])
			}
			return nil
		}
		return c.add(name, info, func() (io.ReadCloser, error) { return os.Open(file) })
	})
}

// add adds a directory or a regular file, and ignores anything else.
func (c *Copy) add(name string, info fs.FileInfo, open func() (io.ReadCloser, error)) error {
	switch {
	case info.IsDir():
		return blameName(name, os.MkdirAll(c.path(name), 0o755))
	case !info.Mode().IsRegular():
		return nil
	case info.Size() > maxFile && path.Ext(name) == ".go":
		return Refuse("%s has more than %d MB", name, maxFile>>20)
	case info.Size() > maxFile && !IsArchive(name):
		c.LeftOut = append(c.LeftOut, fmt.Sprintf("%s (more than %d MB)", name, maxFile>>20))
		return nil
	}
	if err := c.count(0, info.Size()); err != nil {
		return err
	}
	r, err := open()
	if err != nil {
		return err
	}
	defer r.Close()
	// One byte more, since a zip file verifies its checksum only at the end.
	return blameName(name, c.write(name, io.LimitReader(r, info.Size()+1)))
}

func (c *Copy) write(name string, r io.Reader) error {
	if err := os.MkdirAll(c.path(path.Dir(name)), 0o755); err != nil {
		return err
	}
	flags := os.O_WRONLY | os.O_CREATE | os.O_TRUNC // as in tar, the last version counts
	if _, again := c.sums[name]; !again && path.Ext(name) == ".go" {
		flags |= os.O_EXCL // on macOS, Raft.go must not replace raft.go
	}
	f, err := os.OpenFile(c.path(name), flags, 0o644)
	if err != nil {
		return err
	}
	sum := sha256.New()
	_, err = io.Copy(io.MultiWriter(f, sum), r)
	c.sums[name] = [sha256.Size]byte(sum.Sum(nil))
	return errors.Join(err, f.Close())
}

// blameName turns an error into a refusal if a file's name has caused it.
func blameName(name string, err error) error {
	for _, cause := range []error{fs.ErrExist, syscall.ENOTDIR, syscall.EISDIR,
		syscall.ENAMETOOLONG} {
		if errors.Is(err, cause) {
			return Refuse("%.200s can't be unpacked: %v", name, cause)
		}
	}
	return err
}

// copyLinks replaces links by copies of their targets, as far as those are in the submission.
func (c *Copy) copyLinks() error {
	const maxLinks, maxChain = 1000, 8
	if len(c.links) > maxLinks {
		return Refuse("it has more than %d links", maxLinks)
	}
	for range maxChain {
		names := c.names()
		for _, link := range slices.Sorted(maps.Keys(c.links)) {
			if err := c.copyLink(link, c.links[link], names); err != nil {
				return err
			}
		}
	}
	for _, link := range slices.Sorted(maps.Keys(c.links)) {
		c.LeftOut = append(c.LeftOut, link+" (a link to no file of the submission)")
	}
	clear(c.links)
	return nil
}

// copyLink copies those of names that a link leads to, and forgets the link if there are any.
func (c *Copy) copyLink(link, target string, names []string) error {
	if _, cycle := below(target, link); cycle {
		delete(c.links, link)
		return nil
	}
	for _, name := range names {
		rest, ok := below(target, name)
		if !ok {
			continue
		}
		delete(c.links, link)
		info, err := os.Stat(c.path(name))
		if err := errors.Join(err, c.count(1, 0)); err != nil {
			return err
		}
		open := func() (io.ReadCloser, error) { return os.Open(c.path(name)) }
		if err := c.add(path.Join(link, rest), info, open); err != nil {
			return err
		}
	}
	return nil
}
