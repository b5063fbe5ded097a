//go:build !unix

package trace

import "io/fs"

// ownedBy reports whether a file in the temporary directory belongs to the given user. This version
// always returns true, because Windows gives each user a private temporary directory.
func ownedBy(fs.FileInfo, int) bool { return true }
