package sysrand

import "runtime"

// labRead fills b from the run's seed. It reports false if there is none.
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
