//go:build go1.18

package util

// Send is generic, in a module of Go 1.15.
func Send[C ~chan T, T any](c C, value T) { c <- value }
