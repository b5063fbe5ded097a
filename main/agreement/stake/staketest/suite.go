// Package staketest is the conformance suite of package stake: a chain of slot leaders that
// "Casper the Friendly Finality Gadget" makes final. This package is not a stable API.
package staketest

import (
	"slices"
	"testing"
	"time"

	"6.824/labrpc/labtest"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/internal/chaintest"
	"6.824/main/agreement/quorum"
	"6.824/main/agreement/stake"
	"6.824/main/agreement/step"
)

// Implementation is the code under test.
type Implementation struct {
	// New makes a validator, as [stake.New] does. It must report the same events.
	New func(cfg stake.Config, written []stake.Record) step.Core[stake.Record]
}

// Reference is the lab's own implementation.
var Reference = Implementation{stake.New}

// Replicated returns the implementation as a replicated service, for other tools than the suite:
// all validators have the same stake. A slot must be longer than three message delays.
func (im Implementation) Replicated(slot time.Duration) agreetest.Implementation {
	common := chaintest.Implementation(func(p agreetest.Peer) (stop func(), err error) {
		cfg := configure(p.ID, equal(p.Replicas))
		cfg.SlotTime, cfg.Keys = slot, p.Counted(cfg.Keys)
		return im.start(p, cfg)
	})
	common.Forge = forge
	return common
}

// start starts a validator on its machine.
func (im Implementation) start(p agreetest.Peer, cfg stake.Config) (stop func(), err error) {
	boot := func(written []stake.Record) step.Core[stake.Record] {
		reportRestored(p, cfg, written)
		return im.New(cfg, written)
	}
	return p.Serve(stake.Start(p.Config, cfg.SlotTime, chaintest.Now, boot))
}

// Suite returns the suite for an implementation.
func Suite(im Implementation, opts ...labtest.Option) *labtest.Suite {
	// The first of these scenarios has one liar too many, and is left out. Random lies hardly ever
	// make two checkpoints final that conflict; TestThirdLies does so on purpose.
	campaigns := agreetest.Liars(quorum.ByzantineFaults, nil)[1:]
	s := agreetest.Protocol{Name: "stake", Watch: watch, Sizes: []int{4, 7},
		Quorum:    quorum.Byzantine,
		Scenarios: slices.Concat(im.bounds(), im.attacks(), im.limits(), campaigns),
	}.Suite(im.Replicated(slot), opts...)
	s.Narrate(newNarrator)
	return s
}

// Run runs the suite.
func Run(t *testing.T, im Implementation, opts ...labtest.Option) { Suite(im, opts...).Run(t) }
