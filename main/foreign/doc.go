// Package foreign is the root of a module that puts production Rafts through the suite of package
// 6.824/raft/rafttest. It is separate, so that their dependencies don't burden the root module.
// This package is not a stable API.
package foreign
