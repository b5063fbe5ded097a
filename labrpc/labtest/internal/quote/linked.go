//go:build !lab_noquotes

package quote

// Linked reports whether the program has [Lines]. The tag lab_noquotes leaves it out of a program
// that is not instrumented and must be small, such as a playground of the references.
const Linked = true
