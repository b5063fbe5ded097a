package raft_test

import (
	"testing"
	"time"

	"6.824/labrpc/labtest"
	"6.824/raft"
	"6.824/raft/rafttest"
)

// TestPaces runs the suite with shorter and longer timeouts than the default. It does not pass on
// its own t, and so lab does not list the scenarios once more for each pace.
func TestPaces(t *testing.T) {
	const ms = time.Millisecond
	for name, pace := range map[string]struct{ heartbeat, election time.Duration }{
		"Fast": {50 * ms, 150 * ms},
		"Slow": {100 * ms, 1000 * ms},
	} {
		t.Run(name, func(sub *testing.T) {
			rafttest.Run(sub, rafttest.Implementation[*raft.Raft]{
				Make: func(p rafttest.Peer) *raft.Raft {
					return raft.Make(p.Ends, p.Me, p.Persister, p.ApplyCh, p.Simulated,
						func(c *raft.Config) {
							c.Heartbeat, c.ElectionTimeout = pace.heartbeat, pace.election
						})
				},
			}, abilities, labtest.Seeds(1), labtest.OnlyQuick("TestReElection2A"))
		})
	}
}
