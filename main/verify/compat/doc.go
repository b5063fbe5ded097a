// Package compat tests that what the last release's user docs show keeps working: their names, the
// example programs, and the modules from lab new. It takes that release from the git history. Run
// it with make compat. This package is not a stable API.
package compat
