// Package paxostest is the conformance suite for multi-Paxos: the scenarios that all protocols for
// replicated state machines must pass, and those that only Paxos has. After every event it checks
// the invariants of "Paxos Made Simple" on what the servers report; see invariants.go. This
// package is not a stable API.
package paxostest

import (
	"testing"

	"6.824/labrpc/labtest"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/paxos"
	"6.824/main/agreement/quorum"
)

type (
	// Implementation is the code under test. Its replicas report the events of package paxos, and
	// their messages of phase 2 and heartbeats are called Accept and Heartbeat.
	Implementation = agreetest.Implementation
	// Peer is what a replica is made from.
	Peer = agreetest.Peer
)

// Reference is the implementation of package paxos.
var Reference = Implementation{Start: func(p Peer) (stop func(), err error) {
	return p.Serve(paxos.Start(p.Config, paxos.Config{Servers: p.Replicas,
		Rand: p.Process.Rand("timeouts")}))
}}

// Suite returns the suite for an implementation.
func Suite(im Implementation, opts ...labtest.Option) *labtest.Suite {
	s := agreetest.Protocol{
		Name: "paxos", Sizes: []int{3, 4, 5}, Scenarios: scenarios(), Quorum: quorum.Majority,
		Leader: watchLeader,
		Watch: func(c *agreetest.Cluster) {
			m := newMonitor(len(c.Replicas), c.FailCheck, c.Count)
			c.OnEvent(m.see)
		},
	}.Suite(im, opts...)
	s.Narrate(storyteller)
	return s
}

// Run runs the whole suite, each scenario as a subtest.
func Run(t *testing.T, im Implementation, opts ...labtest.Option) {
	t.Helper()
	Suite(im, opts...).Run(t)
}
