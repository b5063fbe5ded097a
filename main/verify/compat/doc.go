// Package compat tests that programs written against a release keep working. It takes the releases
// from the git history and compares them with the working tree. Run it with make compat.
package compat
