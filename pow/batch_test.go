package pow

import (
	"context"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/pow/consensus"
	"6.824/pow/internal/tasks"
	"6.824/pow/ledger"
)

func paramsWithBits(bits uint32) *consensus.Params {
	p := rigParams()
	p.Genesis.Bits = bits
	return p
}

func (r *rig) tried() uint64 {
	synctest.Wait()
	tried, err := r.n.Hashes()
	require.NoError(r, err)
	return tried
}

func TestSearchEndsAtTheFirstProofOrAtItsLimit(t *testing.T) {
	p := paramsWithBits(0x1f00ffff).WithGenesis(consensus.LabEpoch, 0x1f00ffff)
	need := uint64(p.Genesis.Nonce) + 1
	require.Greater(t, need, uint64(1<<14), "the search must take several portions")
	for _, limit := range []uint64{0, 1, need - 1, need, numNonces} {
		b := &ledger.Block{Header: p.Genesis}
		b.Header.Nonce = 0
		tried, found := findProofOfWork(t.Context(), b, limit)
		require.Equal(t, min(limit, need), tried)
		require.Equal(t, limit >= need, found)
		require.Equal(t, found, b.Header == p.Genesis)
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	tried, _ := findProofOfWork(ended, &ledger.Block{Header: p.Genesis}, 10)
	require.Zero(t, tried)
}

func TestNoTwoSearchesHaveTheSameBlock(t *testing.T) {
	name := strings.Repeat("n", 2*ledger.MaxExtra)
	onRig(t, Config{Name: name}, func(r *rig) {
		first, second := r.n.collectBlock(ledger.Key{1}), r.n.collectBlock(ledger.Key{1})
		require.NotEqual(r, first.Hash(), second.Hash())
		require.NoError(r, ledger.CheckBlock(r.n.cfg.Params, first))
		require.Equal(r, name[:32], string(first.Txs[0].Extra[:32]))
	})
}

// children is a context that counts its children that are not canceled.
type children struct {
	context.Context
	done chan struct{}
	open int
}

func (c *children) Done() <-chan struct{} { return c.done }

func (c *children) AfterFunc(func()) (stop func() bool) {
	c.open++
	return func() bool { c.open--; return true }
}

// The tries of a miner end at fixed intervals, however often it finds a block or drops a batch,
// and wherever it searches.
func TestTriesEndAtFixedIntervals(t *testing.T) {
	for _, perTry := range []time.Duration{20 * time.Second, time.Second / 4, time.Second / 125} {
		cfg := Config{Params: paramsWithBits(0x1f7fffff), HashRate: 1 / perTry.Seconds()}
		onRig(t, cfg, func(r *rig) {
			alive := &children{Context: context.Background(), done: make(chan struct{})}
			r.do(func() { r.n.alive = alive })
			began, first := time.Now(), r.n.miner.phase%perTry
			require.Positive(r, first, "the phase is not random")
			dice := rand.New(rand.NewPCG(5, 6))
			for range 40 {
				r.sleep(time.Duration(dice.Int64N(int64(15 * time.Second))))
				want := uint64((time.Since(began) - first + perTry) / perTry)
				require.Equal(r, want, r.tried())
				r.do(func() {
					for range dice.IntN(3) {
						r.n.workOnNextBlock()
					}
				})
				require.Equal(r, want, r.tried())
				require.Zero(r, alive.open, "a search has not released its context")
			}
			r.ignore()
		})
	}
}

// A block is found at the end of the try that has its nonce. A batch lasts the block spacing.
func TestBlockIsDueWithItsNonce(t *testing.T) {
	for _, rate := range []uint64{25, 125} {
		cfg := Config{Params: paramsWithBits(0x1f3fffff), HashRate: float64(rate)}
		onRig(t, cfg, func(r *rig) {
			batch, before := 10*rate, uint64(0)
			for height := 1; height <= 10; {
				r.sleep(r.n.miner.batchEnd - r.n.now - 1)
				r.expect()
				r.sleep(1)
				tried := r.tried()
				if len(r.log) > 0 {
					r.expect("moved", "mined")
					tip := r.n.chain.Tip()
					require.Equal(r, height, tip.Height)
					require.InDelta(r, uint64(tip.Header.Nonce)+1, tried-before, 1)
					height++
				} else {
					require.InDelta(r, batch, tried-before, 1)
				}
				before = tried
			}
		})
	}
}

// A result for an old tip is never used, even if it arrives after the tip has moved.
func TestResetDropsTheBatch(t *testing.T) {
	for _, rate := range []float64{1, 1000} {
		onRig(t, Config{HashRate: rate}, func(r *rig) {
			require.NotNil(r, r.n.miner.found)
			r.do(r.n.resetMiner)
			require.Nil(r, r.n.miner.found)
			r.do(func() {
				r.n.mineBatch()
				assert.False(r, r.n.miner.idle())
				assert.Equal(r, rate > 1, r.n.miner.cancel != nil, "where the search runs")
				r.n.resetMiner()
			})
			r.sleep(time.Minute)
			require.Zero(r, r.tried())
			require.True(r, r.n.miner.idle())
		})
	}
}

func TestMinerWaitsWhileItsBlockIsChecked(t *testing.T) {
	onRig(t, Config{HashRate: 1}, func(r *rig) {
		r.do(func() {
			long := func() { time.Sleep(time.Minute) }
			r.n.tasks.Run(tasks.Txs, tasks.Allowance+1, long, func() {})
		})
		r.sleep(time.Minute - 1)
		r.expect()
		require.True(r, r.n.miner.idle())
		require.Nil(r, r.n.miner.found)
		r.sleep(1)
		r.expect("moved", "mined")
	})
}

func TestMinerGoesOnAfterABlockThatIsNotTheTip(t *testing.T) {
	onRig(t, Config{HashRate: 1}, func(r *rig) {
		r.branch("m", "g", 1)
		r.branch("tie", "g", 1)
		r.block("greedy2", "m1", greedy)
		r.give("m1")
		for block, want := range map[string]error{
			"tie1": nil, "greedy2": ledger.ErrCoinbaseAmount,
		} {
			var err error
			r.do(func() {
				r.n.resetMiner()
				err = r.n.onProofOfWork(ledger.Checked(r.n.cfg.Params, r.blocks[block]))
			})
			r.expect("mined " + block)
			require.ErrorIs(r, err, want)
			require.ErrorIs(r, r.events[len(r.events)-1].Err, want)
			require.Equal(r, r.hashes("m1")[0], r.n.miner.found.Header.Prev)
		}
	})
}

// However the tip moves, the miner's next block builds on it, and has all that waits.
func TestMinerFollowsTheTip(t *testing.T) {
	onRig(t, Config{HashRate: 1}, func(r *rig) {
		r.fund(1)
		r.block("m2", "m1", r.with("t1"))
		r.branch("x", "m1", 3)
		for _, c := range []struct{ blocks, tip, txs string }{
			{"m2", "m2", ""}, {"x2 x3", "x3", "t1"},
		} {
			r.give(c.blocks)
			next := r.n.miner.found
			require.Equal(r, c.tip, r.namesOf(next.Header.Prev))
			require.Equal(r, c.txs, r.namesOf(next.TxIDs()[1:]...))
		}
	})
}
