package sandbox

import (
	"io/fs"
	"os/exec"
	"syscall"

	"golang.org/x/sys/unix"
)

// runAs changes cmd so that it runs as the given user and group, without our terminal, and can't
// gain rights from a program with the setuid bit.
func runAs(cmd *exec.Cmd, id int) {
	wrap(cmd, "setpriv", "--no-new-privs")
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Setsid:     true,
		Credential: &syscall.Credential{Uid: uint32(id), Gid: uint32(id)},
	}
}

func isOwnedBy(info fs.FileInfo, userID int) bool {
	return info.Sys().(*syscall.Stat_t).Uid == uint32(userID)
}

func isHardLink(info fs.FileInfo) bool { return info.Sys().(*syscall.Stat_t).Nlink > 1 }

// closeMemory keeps other processes, except those of root, from reading the memory and the
// environment of this one.
func closeMemory() error { return unix.Prctl(unix.PR_SET_DUMPABLE, 0, 0, 0, 0) }
