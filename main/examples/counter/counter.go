package main

import (
	"encoding/json"

	"6.824/labrpc"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/service"
)

// total is the state machine. Its operation is a number to add, and its result the new total.
type total struct{ N int }

func (t *total) Apply(n int) int { t.N += n; return t.N }
func (t *total) Read(int) int    { return t.N }
func (t *total) Restore(snapshot []byte) error {
	*t = total{}
	return json.Unmarshal(snapshot, t)
}
func (t *total) Capture() func() ([]byte, error) {
	now := *t // Apply goes on while the snapshot is encoded
	return func() ([]byte, error) { return json.Marshal(now) }
}

// Counter is one replica. The embedded service has its RPC handlers.
type Counter struct{ *service.Server[int, int] }

func newCounter(c rsm.Config) *Counter {
	c.MaxRaftState = 4096 // bytes of log between two snapshots
	return &Counter{service.Start(&total{}, c)}
}

// newClient returns a client that finds the leader, retries, and adds each number exactly once.
func newClient(servers []*labrpc.ClientEnd) *clerk.Client[int, int] {
	return clerk.NewClient[int, int]("Counter", servers)
}
