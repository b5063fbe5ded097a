package runtime

import (
	"internal/stringslite"
	"unsafe"
)

// labMutexWait returns the wait reason for a goroutine that blocks on the mutex whose semaphore is
// sema. reason is the runtime's usual wait reason, which keeps virtual time from advancing.
//
// The code under test may use a third-party library, whose mutexes the simulator does not replace.
// The holder of such a mutex may be waiting for virtual time to pass. So for these mutexes,
// labMutexWait returns a reason that synctest treats as durably blocked, which lets time advance.
//
// Time must not advance if a goroutine outside the test run may hold the mutex. The usual reason
// is therefore kept for mutexes in package-level variables, in the standard library and in the
// test framework.
func labMutexWait(sema *uint32, reason waitReason) waitReason {
	if LabRun() != 0 && spanOfHeap(uintptr(unsafe.Pointer(sema))) != nil && labOthersLock() {
		return waitReasonSynctestWaitGroupWait // the only durable wait for a semaphore
	}
	return reason
}

// labOthersLock reports whether the mutex is being locked by a logger, or by code outside the
// standard library and the test framework. It examines the full file paths on the call stack, so
// package gotool never builds with -trimpath.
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
			// Skip the frames of the mutex's implementation.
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
