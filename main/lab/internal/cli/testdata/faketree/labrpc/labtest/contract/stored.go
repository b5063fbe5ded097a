// Package contract states the release, as the real one does.
package contract

const Release = 10
