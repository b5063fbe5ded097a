// Package sealkey takes the key of package seal before the code under test can.
//
// Go initializes packages in the order of their import paths, each as soon as its imports are
// ready. This package imports only syscall, and sorts before os. So it is initialized before any
// package that can read a file without importing syscall itself. Add no import.
package sealkey

import "syscall"

// Variable is set in the environment of a process whose standard input begins with a key.
const Variable = "LAB_SEALED"

// Size is the length of a key in bytes.
const Size = 32

// Key is this process's key, or nil if it has none.
var Key = take()

func take() []byte {
	if _, isSet := syscall.Getenv(Variable); !isSet {
		return nil
	}
	_ = syscall.Unsetenv(Variable) // Child processes get no key. This call can't fail.
	closeMemory()

	key := make([]byte, Size)
	for filled := 0; filled < Size; {
		n, err := syscall.Read(syscall.Stdin, key[filled:])
		if err == syscall.EINTR {
			continue
		}
		if n <= 0 {
			panic(Variable + " is set, but standard input has no key")
		}
		filled += n
	}
	return key
}
