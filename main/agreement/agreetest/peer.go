package agreetest

import (
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/auth"
	"6.824/main/agreement/step"
)

// Peer is what a replica is made from.
type Peer struct {
	step.Config // describes the replica's machine
	Replicas    int
	Process     *sim.Process

	tally *auth.Tally
}

// Counted returns a replica's keys, and makes the cluster count the signatures made and checked
// with them.
func (p Peer) Counted(keys *auth.Keys) *auth.Keys {
	if p.tally != nil {
		keys.Tally = p.tally
	}
	return keys
}

// Serve registers the RPC handlers of a replica that has just started, or has failed to, and
// returns what [Implementation].Start must return.
func (p Peer) Serve(replica interface{ Close() }, err error) (stop func(), _ error) {
	if err != nil {
		return nil, err
	}
	p.Process.Serve(replica)
	return replica.Close, nil
}
