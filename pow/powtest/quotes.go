package powtest

import (
	"regexp"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/pow/powtest/wire"
)

// This file tells a report which item is wrong, such as a block's reward or a lost payment, so that
// it quotes the lines that dealt with that item. See [sim.Breach].

// These patterns match the usual names of a node's chain, its waiting payments and its balances.
var (
	chainNames   = regexp.MustCompile(`(?i)chain|tip|blocks`)
	poolNames    = regexp.MustCompile(`(?i)pool|pending`)
	balanceNames = regexp.MustCompile(`(?i)balance|^bal$|money|funds|account|coins`)
)

// linesAboutRule matches, for each rule of a valid chain, the source lines that deal with it.
var linesAboutRule = map[rule]*regexp.Regexp{
	parentRule:     regexp.MustCompile(`\bPrev\b`),
	heightRule:     regexp.MustCompile(`\bHeight\b`),
	difficultyRule: regexp.MustCompile(`\bDifficulty\b`),
	workRule:       regexp.MustCompile(`(?i)nonce|target|solve|proof|MaxUint64`),
	rewardRule:     regexp.MustCompile(`\bReward\b`),
	signatureRule:  regexp.MustCompile(`(?i)\bsig|genuine`),
	seqRule:        regexp.MustCompile(`\bSeq\b`),
	amountRule:     regexp.MustCompile(`\bAmount\b`),
}

// A droppedPayment records that a node has changed from a chain with a payment to one without it.
type droppedPayment struct {
	node   string
	height int           // the height of the abandoned block that had the payment
	seenAt time.Duration // when the suite saw the new chain
}

// recordDroppedPayments updates n.audits.dropped after node i has changed from the chain old to the
// chain current. n.mu must be held.
func (n *network) recordDroppedPayments(i int, old, current audited) {
	fork := min(len(old.outline), len(current.outline))
	for fork > 0 && old.outline[fork-1].Hash != current.outline[fork-1].Hash {
		fork--
	}
	for _, b := range old.blocks[fork:] {
		drop := droppedPayment{node: n.names[i], height: b.Height, seenAt: n.Now()}
		for _, t := range b.Txs {
			n.audits.dropped[t] = drop
		}
	}
	for _, b := range current.blocks[fork:] {
		for _, t := range b.Txs {
			delete(n.audits.dropped, t)
		}
	}
}

// unconfirmed describes a payment that has not reached a depth at node i. If the payment was lost
// with its block, the report begins at that change of the chain.
func (n *network) unconfirmed(i int, p Payment, depth int) sim.Breach {
	breach := sim.Breach{Course: true, What: contract.Say(
		"a payment has not reached %d confirmations at %s within %v", depth, n.names[i],
		n.settleBound())}
	t, isWireTx := p.(wire.Tx)
	n.mu.Lock()
	drop, wasDropped := n.audits.dropped[t]
	n.mu.Unlock()
	if !isWireTx || !wasDropped {
		// The suite does not know where the payment was lost. The last decisions about the pool
		// were made minutes later, so the report quotes no field.
		breach.Fields = []*regexp.Regexp{}
		return breach
	}
	breach.What = contract.Say("%s. It was in block %d of %s, which then changed to a chain "+
		"without it", breach.What, drop.height, drop.node)
	breach.Server = drop.node
	breach.Fields = []*regexp.Regexp{chainNames}
	breach.Until = drop.seenAt
	breach.Item = poolNames
	return breach
}
