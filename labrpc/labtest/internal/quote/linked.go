//go:build !lab_noquotes

package quote

// Linked reports whether callers may use [Lines]. The build tag lab_noquotes makes it false, so
// that the linker drops most of this package from a program that must be small, such as the
// playground.
const Linked = true
