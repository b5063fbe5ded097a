// Package memfs is a file system in memory that behaves as one of Unix: a file that is open
// outlives its name, and a rename is atomic. It has one user, who is not root, and no symbolic
// links. Its errors are Linux's error numbers, or [ErrUnknown]. It is not safe for concurrent use.
//
// The kit's disk can't take its place: that belongs to one machine, and knows files only by name.
package memfs

import (
	"cmp"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"
)

// A Node is a file, a directory or a socket. A name that is relative starts at the directory whose
// method is called.
type Node struct {
	Mode     fs.FileMode
	Data     []byte
	Modified time.Time

	OwnedByRoot bool

	// The remaining fields only apply to directories.
	HasUnknownEntries bool             // the real directory has entries that are not simulated
	IsMountPoint      bool             // the directory is the root of another file system
	parent            *Node            // the root is its own parent
	children          map[string]*Node // nil if the node is not a directory
	removed           bool
}

// New returns the root of an empty file system.
func New() *Node {
	root := &Node{Mode: fs.ModeDir | 0o755, children: map[string]*Node{}}
	root.parent = root
	return root
}

// IsDir reports whether the node is a directory.
func (n *Node) IsDir() bool { return n.children != nil }

// Names returns the names in a directory, sorted.
func (n *Node) Names() []string { return slices.Sorted(maps.Keys(n.children)) }

// Child returns an entry of a directory whatever the permissions, nil if there is none.
func (n *Node) Child(name string) *Node { return n.children[name] }

// Put creates or replaces an entry of a directory whatever the permissions, with exactly a mode.
func (n *Node) Put(name string, mode fs.FileMode) *Node {
	node := newNode(mode)
	entry{dir: n, name: name}.set(node)
	return node
}

func newNode(mode fs.FileMode) *Node {
	node := &Node{Mode: mode, Modified: time.Now()}
	if mode.IsDir() {
		node.children = map[string]*Node{}
	}
	return node
}

// Removed reports whether a directory has been removed.
func (n *Node) Removed() bool { return n.removed }

// Path returns the absolute name of a directory.
func (n *Node) Path() string {
	for name, child := range n.parent.children {
		if child == n {
			return strings.TrimSuffix(n.parent.Path(), "/") + "/" + name
		}
	}
	return "/"
}

// An entry is a name in a directory.
type entry struct {
	dir   *Node
	name  string
	node  *Node // nil if the name is free
	slash bool  // the path ends with a slash, so it means a directory
}

// isDots reports whether the entry is ".", ".." or the root, which can't be removed or renamed.
func (e entry) isDots() bool { return e.name == "." || e.name == ".." || e.name == "" }

// set gives the name to a node, or frees it for nil.
func (e entry) set(node *Node) {
	e.dir.Modified = time.Now()
	if node == nil {
		delete(e.dir.children, e.name)
	} else {
		e.dir.children[e.name] = node
		node.parent = e.dir
	}
}

// notFoundError returns the error for a name that has no node.
func (e entry) notFoundError() error {
	if e.dir.HasUnknownEntries {
		return ErrUnknown
	}
	return ENOENT
}

// checkAvailable returns an error if a new node cannot get this name. It ignores permissions.
func (e entry) checkAvailable(isDir bool) error {
	switch {
	case e.node != nil:
		return syscall.EEXIST
	case e.dir.HasUnknownEntries && e.dir.IsMountPoint: // such as /dev, which has writable files
		return ErrUnknown
	case e.dir.removed, e.slash && !isDir:
		return ENOENT
	}
	return nil
}

// find follows a path to its last element, which need not exist.
func (n *Node) find(path string) (entry, error) {
	const longestName, longestPath = 255, 4095
	switch {
	case path == "":
		return entry{}, ENOENT
	case strings.ContainsRune(path, 0):
		return entry{}, syscall.EINVAL
	case len(path) > longestPath:
		return entry{}, syscall.ENAMETOOLONG
	}
	for path[0] == '/' && n != n.parent {
		n = n.parent
	}
	e := entry{dir: n, node: n, slash: strings.HasSuffix(path, "/")}
	for name := range strings.SplitSeq(path, "/") {
		switch {
		case name == "":
			continue
		case e.node == nil:
			return e, e.notFoundError()
		case !e.node.IsDir():
			return e, ENOTDIR
		case e.node.Allows(Search) != nil:
			return e, syscall.EACCES
		case len(name) > longestName:
			return e, syscall.ENAMETOOLONG
		}
		e.dir, e.name = e.node, name
		switch name {
		case ".":
		case "..":
			e.node = e.dir.parent
		default:
			e.node = e.dir.children[name]
		}
	}
	return e, nil
}

// existing is find for a path that must exist.
func (n *Node) existing(path string) (entry, error) {
	e, err := n.find(path)
	switch {
	case err != nil:
		return e, err
	case e.node == nil:
		return e, e.notFoundError()
	case e.slash && !e.node.IsDir():
		return e, ENOTDIR
	}
	return e, nil
}

// Lookup returns the node with a name.
func (n *Node) Lookup(path string) (*Node, error) {
	e, err := n.existing(path)
	if err != nil {
		return nil, err
	}
	return e.node, nil
}

// Make creates a node of a type, unless the name is taken.
func (n *Node) Make(path string, kind, perm fs.FileMode) (*Node, error) {
	const umask = 0o022
	e, err := n.find(path)
	if err != nil {
		return nil, err
	}
	perm, err = permissions(perm)
	if err = cmp.Or(e.checkAvailable(kind.IsDir()), e.dir.Allows(Write), err); err != nil {
		return nil, err
	}
	return e.dir.Put(e.name, kind|perm&^umask), nil
}

// Open returns the node that open(2) would open with the flags of package os. It may create a
// file, but leaves truncation to the caller.
func (n *Node) Open(path string, flag int, perm fs.FileMode) (*Node, error) {
	const known = os.O_WRONLY | os.O_RDWR | os.O_APPEND | os.O_CREATE | os.O_EXCL | os.O_SYNC |
		os.O_TRUNC
	e, err := n.find(path)
	creates := flag&os.O_CREATE != 0
	switch {
	case flag&^known != 0:
		return nil, ErrUnknown
	case err != nil:
		return nil, err
	case creates && e.slash && !e.isDots():
		return nil, syscall.EISDIR
	case creates && (e.node == nil || flag&os.O_EXCL != 0):
		return n.Make(path, 0, perm)
	case e.node == nil:
		return nil, e.notFoundError()
	}
	return e.openExisting(flag)
}

// openExisting returns the entry's node if that may be opened with the given flags.
func (e entry) openExisting(flag int) (*Node, error) {
	access := accessOf(flag)
	modifies := flag&os.O_CREATE != 0 || access&Write != 0
	switch {
	case e.node.IsDir() && modifies:
		return nil, syscall.EISDIR
	case e.slash && !e.node.IsDir():
		return nil, ENOTDIR
	case e.node.Allows(access) != nil:
		return nil, syscall.EACCES
	case e.node.Mode&fs.ModeSocket != 0:
		return nil, syscall.ENXIO
	}
	return e.node, nil
}

// Link gives a file a second name.
func (n *Node) Link(from, to string) error {
	source, err := n.existing(from)
	if err != nil {
		return err
	}
	target, err := n.find(to)
	if err != nil {
		return err
	}
	switch err := target.checkAvailable(false); {
	case err != nil:
		return err
	case source.dir.volume() != target.dir.volume():
		return syscall.EXDEV
	case target.dir.Allows(Write) != nil:
		return syscall.EACCES
	case source.node.IsDir():
		return syscall.EPERM
	}
	target.set(source.node)
	return nil
}

// Remove removes a file or an empty directory.
func (n *Node) Remove(path string) error {
	e, err := n.find(path)
	switch {
	case err != nil:
		return err
	case e.node == nil && e.checkAvailable(true) == nil && e.dir.Allows(Write) != nil:
		return ENOENT // even with unknown entries: removal fails whether the name exists or not
	case e.node == nil:
		return e.notFoundError()
	case e.name == ".":
		return syscall.EINVAL
	case e.name == "":
		return syscall.EBUSY
	case e.name == "..":
		return syscall.ENOTEMPTY
	case e.dir.Allows(Write) != nil:
		return syscall.EACCES
	case e.slash && !e.node.IsDir():
		return ENOTDIR
	case len(e.node.children) > 0:
		return syscall.ENOTEMPTY
	}
	e.set(nil)
	e.node.removed = e.node.IsDir()
	return nil
}

// Rename is os.Rename, which replaces a file but no directory.
func (n *Node) Rename(from, to string) error {
	if target, err := n.Lookup(to); err == nil && target.IsDir() {
		source, err := n.Lookup(from)
		if err != nil {
			return err
		}
		if from == to || source != target {
			return syscall.EEXIST
		}
	}
	source, err := n.find(from)
	if err != nil {
		return err
	}
	target, err := n.find(to)
	if err != nil {
		return err
	}
	if err := checkRenamePaths(source, target); err != nil {
		return err
	}
	if source.node == target.node {
		return nil
	}
	if err := checkRenameAllowed(source, target); err != nil {
		return err
	}
	source.set(nil)
	target.set(source.node)
	return nil
}

// checkRenamePaths returns the error of rename(2) for paths that are invalid for a rename.
func checkRenamePaths(source, target entry) error {
	switch {
	case source.dir.volume() != target.dir.volume():
		return syscall.EXDEV
	case source.isDots() || target.isDots():
		return syscall.EBUSY
	case source.node == nil:
		return source.notFoundError()
	case target.dir.removed:
		return ENOENT
	case !source.node.IsDir() && (source.slash || target.slash):
		return ENOTDIR
	case target.dir.isWithin(source.node):
		return syscall.EINVAL
	}
	return nil
}

// checkRenameAllowed returns the error of rename(2) if a permission is missing, or if a directory
// would replace a file.
func checkRenameAllowed(source, target entry) error {
	switch {
	case source.dir.Allows(Write) != nil || target.dir.Allows(Write) != nil:
		return syscall.EACCES
	case source.node.IsDir() && target.node != nil:
		return ENOTDIR
	case source.node.IsDir() && source.dir != target.dir && source.node.Allows(Write) != nil:
		return syscall.EACCES // its entry ".." changes
	}
	return nil
}

// isWithin reports whether a directory is dir, or below it.
func (n *Node) isWithin(dir *Node) bool {
	return n == dir || (n != n.parent && n.parent.isWithin(dir))
}

// WriteAt writes to a file, and fills a gap before the offset with zeros.
func (n *Node) WriteAt(data []byte, offset int) {
	if len(data) > 0 {
		n.Truncate(max(len(n.Data), offset+len(data)))
		copy(n.Data[offset:], data)
	}
}

// Truncate cuts a file off, or extends it with zeros.
func (n *Node) Truncate(size int) {
	kept := min(size, len(n.Data))
	n.Data = append(n.Data[:kept], make([]byte, size-kept)...)
	n.Modified = time.Now()
}

// Info describes the node as it is now.
func (n *Node) Info(name string) fs.FileInfo {
	return info{name, int64(len(n.Data)), n.Mode, n.Modified, n}
}

type info struct {
	name     string
	size     int64
	mode     fs.FileMode
	modified time.Time
	node     *Node
}

func (i info) Name() string       { return i.name }
func (i info) Size() int64        { return i.size }
func (i info) Mode() fs.FileMode  { return i.mode }
func (i info) ModTime() time.Time { return i.modified }
func (i info) IsDir() bool        { return i.mode.IsDir() }
func (i info) Sys() any           { return i.node }
