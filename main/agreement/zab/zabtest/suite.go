// Package zabtest is the conformance suite for Zab. Replicas under test report the events of
// package zab, and the suite checks the properties of the paper on them, after every event. This
// package is not a stable API.
package zabtest

import (
	"fmt"
	"testing"

	"6.824/labrpc/labtest"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/quorum"
	"6.824/main/agreement/zab"
)

// Reference is the implementation of package zab.
var Reference = agreetest.Implementation{Start: func(p agreetest.Peer) (stop func(), err error) {
	return p.Serve(zab.Start(p.Config, p.Replicas, p.Process.Rand("zab")))
}}

// Suite returns the suite for an implementation.
func Suite(im agreetest.Implementation, opts ...labtest.Option) *labtest.Suite {
	s := agreetest.Protocol{Name: "zab", Watch: watch, Leader: watchLeader, Sizes: []int{3, 5, 4},
		Quorum:    quorum.Majority,
		Scenarios: append(scenarios, agreetest.Liars(func(int) int { return 0 }, delivered)...),
	}.Suite(im, opts...)
	s.Narrate(newNarrator)
	return s
}

// delivered says which reports are decisions.
func delivered(report any) (zxid int, value string, ok bool) {
	d, ok := report.(zab.Delivered)
	return int(d.Txn.Zxid.Epoch<<20 | d.Txn.Zxid.Counter), fmt.Sprint(d.Txn), ok
}

// Run runs the suite.
func Run(t *testing.T, im agreetest.Implementation, opts ...labtest.Option) {
	Suite(im, opts...).Run(t)
}
