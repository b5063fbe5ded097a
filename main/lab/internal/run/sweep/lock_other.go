//go:build !unix && !windows

package sweep

import "os"

// lock does nothing, because this system has no file locks.
func lock(*os.File) error { return nil }
