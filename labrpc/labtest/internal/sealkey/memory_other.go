//go:build !linux

package sealkey

// closeMemory does nothing: this system has no file that holds a process's memory.
func closeMemory() {}
