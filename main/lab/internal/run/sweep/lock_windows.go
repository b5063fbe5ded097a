package sweep

import (
	"math"
	"os"

	"golang.org/x/sys/windows"
)

// lock keeps other processes from writing the file, until it is closed or we die. A lock on
// Windows also keeps readers out, so it covers one byte far beyond the end.
func lock(f *os.File) error {
	const flags = windows.LOCKFILE_EXCLUSIVE_LOCK | windows.LOCKFILE_FAIL_IMMEDIATELY
	return windows.LockFileEx(windows.Handle(f.Fd()), flags, 0, 1, 0,
		&windows.Overlapped{OffsetHigh: math.MaxInt32})
}
