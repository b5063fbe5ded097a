// Package pbfttest is the conformance suite of package pbft. This package is not a stable API.
package pbfttest

import (
	"testing"

	"6.824/labrpc/labtest"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/quorum"
)

// Trouble that leaves a majority connected often stops PBFT, which needs two thirds.
var protocol = agreetest.Protocol{Name: "pbft", Watch: watch, Leader: primary, Sizes: []int{4, 7},
	Quorum:     quorum.Byzantine,
	Operations: 100, Scenarios: append(scenarios, agreetest.Liars(quorum.ByzantineFaults, nil)...)}

// Suite returns the suite for an implementation. It must report what the lab's own does.
//
// By default, it runs a fifth of the usual seeds: a decision takes 24 messages or more, and four
// signatures to be made or checked.
func Suite(im agreetest.Implementation, opts ...labtest.Option) *labtest.Suite {
	s := protocol.Suite(im, opts...)
	s.Narrate(newNarrator)
	for i := range s.Scenarios {
		if !s.Scenarios[i].Breaks { // such a scenario stops at the first seed that breaks
			s.Scenarios[i].Seeds = max(1, s.Scenarios[i].Seeds/5)
		}
	}
	return s
}

// Run runs the suite.
func Run(t *testing.T, im agreetest.Implementation, opts ...labtest.Option) {
	Suite(im, opts...).Run(t)
}
