package pow

import (
	"encoding/binary"
	"math"
	"time"

	"6.824/pow/consensus"
	"6.824/pow/ledger"
	"6.824/pow/mining"
)

// miner is the search for the next block. It is real work: it tries nonces until one fits. It
// tries a slice of them at once, and learns the result only when the time that its hash rate would
// have needed is over. If the tip moves before that, it drops the slice and whatever it found:
// tries are independent, so this changes no probability. Tries end at the ticks of its hardware,
// 1/rate apart, and a new header does not delay them: a slow miner whose tip moves often still
// gets its tries.
//
// So the blocks of a miner with h hashes per second are a Poisson process with a rate of
// h·target/2²⁵⁶ blocks per second (whitepaper, section 11).
type miner struct {
	on    bool
	due   time.Duration // when the time for the slice is over
	found *ledger.Block // in the slice; nil: nothing
	tick  time.Duration // some tick of the hardware
	tried uint64        // nonces, to the end of the slice
}

// Hashes returns how many nonces the node has tried since it started. A try counts once its time
// at [Config].HashRate has passed. The error is [ErrDead].
func (n *Node) Hashes() (tried uint64, err error) {
	if !n.ask(func() { tried = n.mine.tried - n.triesAhead() }) {
		return 0, ErrDead
	}
	return tried, nil
}

// triesAhead returns how many tries of the slice end in the future.
func (n *Node) triesAhead() uint64 {
	if n.mine.due == math.MaxInt64 || n.mine.due <= n.now {
		return 0
	}
	return min(n.mine.tried, uint64(math.Ceil((n.mine.due-n.now).Seconds()*n.cfg.HashRate)))
}

// restartMining starts a search on the present tip. Laying out the block takes long, and so is an
// event of its own.
func (n *Node) restartMining() {
	if n.cfg.HashRate == 0 {
		return
	}
	if !n.mine.on { // the ticks of no two miners coincide
		n.mine.on = true
		n.mine.tick = n.now - n.jitter(time.Duration(float64(time.Second)/n.cfg.HashRate))
	}
	n.mine.tried -= n.triesAhead()
	n.mine.found, n.mine.due = nil, math.MaxInt64
	n.post(func() {
		if n.mine.due == math.MaxInt64 {
			n.slice()
		}
	})
}

// slice tries as many nonces as fit between two blocks. A fresh extra nonce from the node's own
// random numbers makes the header unique among all miners; its time and transactions are current.
func (n *Node) slice() {
	m := &n.mine
	extra := n.cfg.Rand.Uint64()
	every := float64(time.Second) / n.cfg.HashRate
	// the first after now
	m.tick += time.Duration((math.Floor(float64(n.now-m.tick)/every) + 1) * every)
	b := n.pool.Template(n.cfg.Payout,
		binary.LittleEndian.AppendUint64([]byte(n.cfg.Name[:min(len(n.cfg.Name), 32)]), extra),
		n.date())
	target, _, _ := consensus.DecodeCompact(b.Header.Bits)
	tries := max(1, uint64(n.cfg.HashRate*float64(n.cfg.Params.Spacing())))
	nonce, tried, found := mining.NewSearch(b.Header, target).Run(0, tries)
	m.tried += tried
	m.found = nil
	if found {
		b.Header.Nonce = nonce
		m.found = b
	}
	m.due = m.tick + time.Duration(float64(tried-1)*every)
	m.tick = m.due
}

// minerDue ends a slice: it adds the block that was found, or starts the next slice.
func (n *Node) minerDue() {
	b := n.mine.found
	if b == nil {
		n.slice()
		return
	}
	n.mine.found, n.mine.due = nil, math.MaxInt64
	var block *ledger.CheckedBlock
	check := func() { block = ledger.Checked(n.cfg.Params, b) }
	n.do(&n.tasks.blocks, task{costOf(b.Size()), check, func() {
		err := n.moved(n.chain.AddChecked(block, n.date()))
		if n.chain.Err() == nil {
			n.observe(Event{Kind: Mined, Tip: n.chain.Tree().Get(b.Hash()), Err: err})
			n.restartMining()
		}
	}})
}
