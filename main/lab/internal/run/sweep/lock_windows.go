package sweep

import (
	"math"
	"os"

	"golang.org/x/sys/windows"
)

// lock takes an exclusive lock on file, or fails at once if another process holds it. The lock is
// released when the file is closed or the process exits.
//
// On Windows, a lock also blocks readers of the locked range. To keep the file readable, the lock
// covers only a single byte far beyond the end of the file.
func lock(file *os.File) error {
	const (
		flags      = windows.LOCKFILE_EXCLUSIVE_LOCK | windows.LOCKFILE_FAIL_IMMEDIATELY
		reserved   = 0
		lengthLow  = 1
		lengthHigh = 0
	)
	handle := windows.Handle(file.Fd())
	offset := &windows.Overlapped{OffsetHigh: math.MaxInt32}
	return windows.LockFileEx(handle, flags, reserved, lengthLow, lengthHigh, offset)
}
