package memfs

import (
	"io/fs"
	"syscall"
)

// An Errno is an error number of Linux for which package syscall has another text or meaning on
// Windows. Code under test may print or send an error, and a seed has one history on all systems.
type Errno string

// The error numbers.
const (
	ENOENT  Errno = "no such file or directory"
	ENOTDIR Errno = "not a directory"
)

func (e Errno) Error() string { return string(e) }

// Is makes errors.Is treat e as it treats the system's number.
func (e Errno) Is(target error) bool {
	switch e {
	case ENOENT:
		return target == fs.ErrNotExist || target == syscall.ENOENT
	case ENOTDIR:
		return target == syscall.ENOTDIR
	}
	return false
}
