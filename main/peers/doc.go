// Package peers compares this Raft with other libraries, in one process and with one harness. It
// is a separate module, so that its dependencies don't burden the root module. This package is not
// a stable API.
package peers
