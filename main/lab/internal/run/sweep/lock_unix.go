//go:build unix

package sweep

import (
	"os"
	"syscall"
)

// lock takes an exclusive advisory lock on file, or fails at once if another process holds it. The
// lock is released when the file is closed or the process exits.
func lock(file *os.File) error {
	return syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
}
