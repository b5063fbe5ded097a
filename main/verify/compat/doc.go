// Package compat tests that programs written against a release keep working. It takes the releases
// from the git history and compares their API, commands and behavior with the working tree's. Run
// it with make compat.
package compat
