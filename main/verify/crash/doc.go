// Package crash tests packages labgob/wal/files and raft/raftfiles on a file system that forgets
// what was not synced: that of github.com/cockroachdb/pebble/v2/vfs. It has only tests.
// main/docs/reference/disk.md has the guarantees that they check. This package is not a stable
// API.
package crash
