package system

import (
	"io"
	"io/fs"
	"strings"

	"6.824/mr/mrtest/internal/memfs"
)

// This file has what lies outside of the job's directory.

// Home is the home directory of the user.
const Home = "/home/student"

// Null is os.DevNull.
const Null = "/dev/null"

// device is the mode of a device that anybody may use.
const device = fs.ModeDevice | fs.ModeCharDevice | 0o666

// unknownDirectories belong to root, and have contents that differ between machines. Some are
// those of macOS, or of containers.
const unknownDirectories = `/bin /boot /dev /etc /home /lib /lib64 /media /mnt /opt /proc /root
	/run /sbin /srv /sys /usr /var /var/lib /var/log /var/run /Users /Volumes /private /workspace
	/workspaces`

// newTree returns the root of the files that every Linux has.
func newTree() *memfs.Node {
	root := memfs.New()
	root.Foreign = true
	for path := range strings.FieldsSeq(unknownDirectories) {
		directory(root, path, true).Partial = true
	}
	for _, path := range []string{"/tmp", "/var/tmp", "/dev/shm"} {
		directory(root, path, true).Mode = fs.ModeDir | fs.ModeSticky | 0o777
	}
	for _, path := range []string{"/dev", "/dev/shm", "/proc", "/sys"} {
		directory(root, path, true).Mount = true
	}
	for _, name := range []string{"null", "zero", "random", "urandom"} {
		root.Child("dev").Put(name, device).Foreign = true
	}
	directory(root, Home, false)
	return root
}

// directory returns a directory, and creates what is missing of its path, for root if foreign.
func directory(dir *memfs.Node, path string, foreign bool) *memfs.Node {
	for name := range strings.SplitSeq(strings.Trim(path, "/"), "/") {
		if dir.Child(name) == nil {
			dir.Put(name, fs.ModeDir|0o755).Foreign = foreign
		}
		dir = dir.Child(name)
	}
	return dir
}

// readDevice reads from a device. Random bytes are of the process's own stream. system.mu is held.
func (p *Process) readDevice(node *memfs.Node, b []byte) (int, error) {
	switch dev := p.system.root.Child("dev"); node {
	case dev.Child("zero"):
		clear(b)
	case dev.Child("random"), dev.Child("urandom"):
		for i := range b {
			b[i] = byte(p.rand.Uint32())
		}
	default:
		return 0, io.EOF
	}
	return len(b), nil
}
