//go:build !amd64 && !arm64 && !wasm

package goroutine

import (
	"fmt"
	"runtime"
)

// ID returns a number that identifies the calling goroutine among all live goroutines. This
// portable version is slow, because it parses a stack trace, which begins as in "goroutine 7 [".
func ID() uintptr {
	var header [32]byte
	n := runtime.Stack(header[:], false)

	var id uintptr
	_, _ = fmt.Sscanf(string(header[:n]), "goroutine %d", &id)
	return id
}
