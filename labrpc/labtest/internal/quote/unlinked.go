//go:build lab_noquotes

package quote

// Linked reports whether callers may use [Lines]. It is false in this build, so that the linker
// drops most of this package from a program that must be small, such as the playground.
const Linked = false
