//go:build !unix && !windows

package sweep

import "os"

func lock(*os.File) error { return nil }
