package memfs

import (
	"errors"
	"io/fs"
	"os"
	"syscall"
)

// ErrUnknown means that the result of an operation depends on what the file system does not model,
// such as the contents of a [Node.HasUnknownEntries] directory.
var ErrUnknown = errors.New("not modelled")

// The kinds of access, as the permission bits of other users.
const (
	Read   fs.FileMode = 4
	Write  fs.FileMode = 2
	Search fs.FileMode = 1
)

// Allows returns EACCES unless the user has all of some kinds of access to the node.
func (n *Node) Allows(access fs.FileMode) error {
	bits := n.Mode.Perm()
	if !n.OwnedByRoot {
		bits >>= 6
	}
	if bits&access != access {
		return syscall.EACCES
	}
	return nil
}

// accessOf returns the access that open(2) needs for the flags of package os.
func accessOf(flag int) (access fs.FileMode) {
	if flag&(os.O_WRONLY|os.O_RDWR) != os.O_WRONLY {
		access = Read
	}
	if flag&(os.O_WRONLY|os.O_RDWR|os.O_TRUNC) != 0 {
		access |= Write
	}
	return access
}

// permissions returns the bits of a mode that the system takes.
func permissions(mode fs.FileMode) (fs.FileMode, error) {
	if mode&(fs.ModeSetuid|fs.ModeSetgid) != 0 {
		return 0, ErrUnknown
	}
	return mode & (fs.ModePerm | fs.ModeSticky), nil
}

// Chmod changes the permissions.
func (n *Node) Chmod(mode fs.FileMode) error {
	if n.OwnedByRoot {
		return syscall.EPERM
	}
	mode, err := permissions(mode)
	if err == nil {
		n.Mode = n.Mode.Type() | mode
	}
	return err
}

// volume returns the top of the file system that a directory is on.
func (n *Node) volume() *Node {
	for !n.IsMountPoint && n != n.parent {
		n = n.parent
	}
	return n
}
