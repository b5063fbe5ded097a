package system

import (
	"io/fs"
	"strings"

	"6.824/mr/mrtest/internal/memfs"
)

// Home is the home directory of the simulated user.
const Home = "/home/student"

// systemDirectories belong to root. Their contents differ between real machines, and are therefore
// not simulated.
var systemDirectories = []string{
	"/bin", "/boot", "/dev", "/etc", "/home", "/lib", "/lib64", "/media", "/mnt", "/opt", "/proc",
	"/root", "/run", "/sbin", "/srv", "/sys", "/usr", "/var", "/var/lib", "/var/log", "/var/run",
	"/Users", "/Volumes", "/private", // macOS
	"/workspace", "/workspaces", // development containers
}

// An owner is the account that a directory belongs to.
type owner int

const (
	ownerUser owner = iota
	ownerRoot
)

// newRoot returns a file system with the usual directories and devices of Linux.
func newRoot() *memfs.Node {
	root := memfs.New()
	root.OwnedByRoot = true
	for _, path := range systemDirectories {
		mkdirAll(root, path, ownerRoot).HasUnknownEntries = true
	}
	for _, path := range []string{"/tmp", "/var/tmp", "/dev/shm"} {
		mkdirAll(root, path, ownerRoot).Mode = fs.ModeDir | fs.ModeSticky | 0o777
	}
	for _, path := range []string{"/dev", "/dev/shm", "/proc", "/sys"} {
		mkdirAll(root, path, ownerRoot).IsMountPoint = true
	}
	for _, name := range []string{"null", "zero", "random", "urandom"} {
		device := root.Child("dev").Put(name, deviceMode)
		device.OwnedByRoot = true
	}
	mkdirAll(root, Home, ownerUser)
	return root
}

// mkdirAll returns the directory at path below dir. It creates missing directories with the given
// owner, and ignores permissions.
func mkdirAll(dir *memfs.Node, path string, owner owner) *memfs.Node {
	for name := range strings.SplitSeq(strings.Trim(path, "/"), "/") {
		child := dir.Child(name)
		if child == nil {
			child = dir.Put(name, fs.ModeDir|0o755)
			child.OwnedByRoot = owner == ownerRoot
		}
		dir = child
	}
	return dir
}
