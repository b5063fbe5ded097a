package pow

import (
	"context"
	"math"
	"time"

	"6.824/labrpc/loop"
	"6.824/pow/ledger"
)

// miner repeats steps 2 and 3 at the node's hash rate.
//
// It models hardware that completes one try every 1/HashRate seconds. The hashing is real, but the
// processor is usually faster than that hardware. So the miner tries a batch of nonces at once,
// and holds back the result until the hardware would have got that far. If the tip moves earlier,
// the miner drops the batch, even a successful one. This changes no probability, because tries are
// independent of each other.
//
// The blocks of a miner with h hashes per second are therefore a Poisson process with a rate of
// h·target/2²⁵⁶ blocks per second, as the paper assumes in §11.
type miner struct {
	started bool
	// phase is a time at which a try of the hardware ends. All other tries end a multiple of
	// 1/HashRate from it. A new tip does not shift them: if it did, a slow miner whose tip moves
	// often would never complete a try.
	phase time.Duration
	tried uint64 // the number of tries since the start, including the whole current batch

	cancel   context.CancelFunc // set while another goroutine searches the batch
	batchEnd time.Duration      // when the batch's result is due; loop.Never without a result
	found    *ledger.Block      // the batch's result: a block with a proof of work, or nil
}

// idle reports whether the miner has no batch, neither being searched nor waiting for its end.
func (m *miner) idle() bool { return m.batchEnd == loop.Never && m.cancel == nil }

// numNonces is the number of different nonces in a header.
const numNonces = 1 << 32

// maxTriesOnLoop is the largest batch that the loop searches itself, in about 0.15 ms. The batches
// of simulated miners are that small, and a goroutine would cost them more than the search.
const maxTriesOnLoop = 1024

// mineBatch collects a block, and tries as many nonces for it as the hardware manages in the
// intended time between two blocks. The loop calls onBatchEnd when the result is due.
func (n *Node) mineBatch() {
	m := &n.miner
	perTry := float64(time.Second) / n.cfg.HashRate
	// The batch begins with the first try of the hardware that ends in the future.
	m.phase += time.Duration((math.Floor(float64(n.now-m.phase)/perTry) + 1) * perTry)
	m.found, m.batchEnd = nil, loop.Never
	b := n.collectBlock(n.cfg.Payout)
	tries := uint64(min(max(1, n.cfg.HashRate*float64(n.cfg.Params.Spacing())), numNonces))
	holdResult := func(tried uint64, found bool) {
		if found {
			m.found = b
		}
		m.tried += tried
		m.batchEnd = m.phase + time.Duration(float64(tried-1)*perTry)
		m.phase = m.batchEnd
	}
	if tries <= maxTriesOnLoop {
		holdResult(findProofOfWork(context.Background(), b, tries))
		return
	}
	ctx, cancel := context.WithCancel(n.alive)
	m.cancel = cancel
	go func() {
		tried, found := findProofOfWork(ctx, b, tries)
		n.post(func() {
			if ctx.Err() == nil { // resetMiner has not dropped the batch meanwhile
				cancel()
				m.cancel = nil
				holdResult(tried, found)
			}
		})
	}()
}

// onBatchEnd goes on to step 4 if the batch has found a proof of work, and else to the next batch.
func (n *Node) onBatchEnd() {
	b := n.miner.found
	if b == nil {
		n.mineBatch()
		return
	}
	n.miner.found, n.miner.batchEnd = nil, loop.Never
	n.checkMinedBlock(b) // and then onProofOfWork
}

// resetMiner drops the current batch, if there is one, and leaves the miner idle.
func (n *Node) resetMiner() {
	m := &n.miner
	if !m.started { // a random phase keeps the tries of different miners from coinciding
		m.started = true
		m.phase = n.now - n.jitter(time.Duration(float64(time.Second)/n.cfg.HashRate))
	}
	if m.cancel != nil {
		m.cancel()
		m.cancel = nil
	}
	m.tried -= n.futureTries()
	m.found, m.batchEnd = nil, loop.Never
}

// futureTries returns how many tries of the current batch the hardware has not completed yet.
func (n *Node) futureTries() uint64 {
	m := &n.miner
	if m.batchEnd == loop.Never || m.batchEnd <= n.now {
		return 0
	}
	return min(m.tried, uint64(math.Ceil((m.batchEnd-n.now).Seconds()*n.cfg.HashRate)))
}

// Hashes returns how many nonces the node has tried since it started. A try counts once its time
// at [Config].HashRate has passed. The error is [ErrDead].
func (n *Node) Hashes() (tried uint64, err error) {
	err = n.onLoop(func() error {
		tried = n.miner.tried - n.futureTries()
		return nil
	})
	return tried, err
}
