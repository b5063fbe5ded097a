package runtime

import (
	"internal/stringslite"
	"unsafe"
)

// labMutexWait returns the reason for which a goroutine waits for the mutex with the semaphore
// sema. The code under test may use the locks of a library, in which lab does not replace package
// sync. Their holder may be stalled or wait for the simulated disk, so virtual time must go on.
//
// It must not go on while a goroutine outside of the run holds the mutex. Those share locks with a
// run in the standard library, in the kit, and in package variables.
func labMutexWait(sema *uint32, reason waitReason) waitReason {
	if LabRun() != 0 && spanOfHeap(uintptr(unsafe.Pointer(sema))) != nil && labOthersLock() {
		return waitReasonSynctestWaitGroupWait // the only durable wait for a semaphore
	}
	return reason
}

// labOthersLock reports whether the caller of package sync is neither the standard library nor the
// kit. It needs the files' full paths, so package gotool never builds with -trimpath.
func labOthersLock() bool {
	var pcs [12]uintptr
	standard := "" // the standard library's directory
	for _, pc := range pcs[:callers(1, pcs[:])] {
		f := FuncForPC(pc - 1)
		name := f.Name()
		file, _ := f.FileLine(pc - 1)
		if dir, ok := stringslite.CutSuffix(file, "runtime/sema.go"); ok {
			standard = dir
		}
		switch {
		case stringslite.HasPrefix(name, "runtime."), stringslite.HasPrefix(name, "sync."),
			stringslite.HasPrefix(name, "internal/sync."):
		case stringslite.HasPrefix(name, "log."), stringslite.HasPrefix(name, "log/slog."):
			return true // a logger holds its lock while it calls the user's writer
		case stringslite.HasPrefix(name, "6.824/"), stringslite.HasPrefix(name, "6.5840/"):
			return false
		default:
			return !stringslite.HasPrefix(file, standard)
		}
	}
	return false
}
