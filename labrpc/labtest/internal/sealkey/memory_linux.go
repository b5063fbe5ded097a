package sealkey

import "syscall"

// closeMemory makes this process's memory in /proc belong to root, and forbids tracing it and core
// dumps: see PR_SET_DUMPABLE in prctl(2).
func closeMemory() {
	_, _, errno := syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_SET_DUMPABLE, 0, 0)
	if errno != 0 {
		panic("prctl(PR_SET_DUMPABLE): " + errno.Error())
	}
}
