//go:build amd64 || arm64 || wasm

package goroutine

// ID returns a number that identifies the calling goroutine among all live goroutines. The number
// may be reused after the goroutine exits.
//
// It is implemented in assembly, and returns the address of the runtime's goroutine descriptor.
func ID() uintptr
