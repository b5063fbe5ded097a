//go:build !unix

package trace

import "io/fs"

// On Windows, each user has a temporary directory.
func ownedBy(fs.FileInfo, int) bool { return true }
