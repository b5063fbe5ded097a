//go:build lab_noquotes

package quote

// Linked is described in linked.go.
const Linked = false
