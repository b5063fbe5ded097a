//go:build unix

package trace

import (
	"io/fs"
	"syscall"
)

// ownedBy reports whether the file that info describes belongs to the user uid.
func ownedBy(info fs.FileInfo, uid int) bool {
	return int(info.Sys().(*syscall.Stat_t).Uid) == uid
}
