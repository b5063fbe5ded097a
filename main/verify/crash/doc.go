// Package crash tests packages labgob/wal/files and raft/raftfiles on a file system that forgets
// what was not synced: that of github.com/cockroachdb/pebble/v2/vfs. It has only tests.
// main/docs/reference/disk.md has the guarantees that they check. This package is not a stable
// API.
//
// The tests cut the power, kill the process or fail the disk at every operation, also during
// recovery. They also skip each sync in the source in turn, and require that a test notices. That
// file system keeps or loses whole pages, so a test of labgob/wal/files tries every subset of a
// sync's sectors.
package crash
