package sysrand

import "runtime"

// labRead fills b with deterministic pseudo-random bytes and returns true, if the calling
// goroutine is part of a seeded test run or of package initialization. Otherwise it returns false,
// and Read uses the operating system's generator.
func labRead(b []byte) bool {
	if !runtime.LabSeeded() {
		return false
	}
	var bits uint64
	for i := range b {
		if i%8 == 0 {
			bits = runtime.LabNumber()
		}
		b[i], bits = byte(bits), bits>>8
	}
	return true
}
