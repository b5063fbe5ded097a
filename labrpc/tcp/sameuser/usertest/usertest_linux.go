package usertest

import (
	"runtime"
	"testing"

	"golang.org/x/sys/unix"
)

// As calls f. The sockets that f opens or accepts on its own goroutine belong to the user uid. It
// skips the test unless the process may act as that user, which takes root.
func As(t testing.TB, uid int, f func()) {
	t.Helper()
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	own, _ := unix.SetfsuidRetUid(uid)
	defer unix.Setfsuid(own)
	if now, _ := unix.SetfsuidRetUid(uid); now != uid { // the call reports no errors
		t.Skip("only root can act as another user")
	}
	f()
}
