package pow_test

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/pow"
	"6.824/pow/ledger"
)

// modeledNode is a node of TestFullSwarm, with what its model needs to know.
type modeledNode struct {
	*pow.Node
	run     *run
	process *sim.Process
	cfg     pow.Config
	rand    *rand.Rand

	peers    []string
	chain    []*ledger.Block // from height 1, as the node's events have told it
	returned []*ledger.Tx    // what the last reorganization must have returned to the pool
}

func oneOf[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

func (r *run) modeledSuite() *labtest.Suite {
	type Node struct{ *modeledNode } // gives the RPC service its name
	return suiteOf(func(cfg pow.Config) (*Node, error) {
		n, err := r.makeModeled(cfg)
		return &Node{n}, err
	})
}

// makeModeled starts a node with settings that are drawn anew for each start.
func (r *run) makeModeled(cfg pow.Config) (_ *modeledNode, err error) {
	p := cfg.Host.(*sim.Process)
	n := &modeledNode{run: r, process: p, rand: p.Rand("user")}
	drawSettings(p.Rand("settings"), &cfg)
	for _, peer := range cfg.Peers {
		n.peers = append(n.peers, peer.Name)
	}
	n.cfg = cfg
	cfg.Observe = n.observe
	n.Node, err = r.makeNode(cfg)
	return n, err
}

// roomyPool has limits that no run reaches.
var roomyPool = ledger.PoolConfig{MaxBytes: 1_000_000, MaxTxBytes: 1200, MaxAncestors: 1000}

// drawSettings draws the settings in which the nodes of a network may differ.
func drawSettings(r *rand.Rand, cfg *pow.Config) {
	l := &cfg.Limits
	l.GateDepth = oneOf(r, 0, 1, 4)
	l.Wanted = oneOf(r, 0, 0, 1, 2, 10)
	l.Orphans = oneOf(r, 0, 1, 3)
	l.OrphanBytes = oneOf(r, 0, 0, 1, 500)
	l.Mailbox = oneOf(r, 0, 0, 1, 2, 8)
	l.Announced = oneOf(r, 0, 0, 0, 1, 5)
	l.RequestTime = oneOf(r, 0, 0, 500*time.Millisecond, 5*time.Millisecond)
	cfg.Ahead = oneOf(r, 0, -5*time.Second, 5*time.Second)
	cfg.OmitChain = oneOf(r, false, false, true)
	cfg.SetSnapshotEvery(oneOf(r, -1, 1, 3, 10))
	cfg.Sigs = oneOf(r, cfg.Sigs, cfg.Sigs, cfg.Sigs, ledger.NewSigCache(2))
	cfg.CacheBytes = oneOf(r, 0, 0, -1, 2000)
	if cfg.CacheBytes != 0 {
		cfg.Disk = seekingVolume{cfg.Disk.(*disk.Volume)}
	}
	cfg.Pool = roomyPool
	if r.IntN(3) == 0 {
		cfg.Pool = ledger.PoolConfig{
			MaxBytes: oneOf(r, 600, 3000), MaxTxBytes: oneOf(r, 400, 1200),
			MaxAncestors: oneOf(r, 1, 3, 25), MinFeeRate: oneOf[ledger.Amount](r, 0, 100),
		}
	}
}

// observe follows the node's chain, and passes each event on to the suite's oracle.
func (n *modeledNode) observe(e pow.Event) {
	if e.Kind == pow.Started && n.cfg.OmitChain {
		require.Empty(n.run.world, e.Change.Connected)
		if !n.process.Alive() {
			return
		}
		e.Change.Connected = n.blocksInLog()
	}
	kept := len(n.chain) - len(e.Change.Disconnected)
	disconnected := n.chain[kept:]
	n.chain = append(slices.Clip(n.chain[:kept]), e.Change.Connected...)
	if len(disconnected) > 0 {
		n.returned = n.stillValid(disconnected)
	}
	n.cfg.Observe(e)
}

// blocksInLog returns the active chain that the node's log gives without the coins' snapshot.
func (n *modeledNode) blocksInLog() (blocks []*ledger.Block) {
	image := n.run.world.Machine(n.cfg.Name).Disk().Image()
	copied := disk.New(n.process.Rand("copy"), disk.Events{})
	copied.Restore(disk.Image{"ledger.log": image["ledger.log"]})
	c, err := ledger.Open(ledger.Config{Params: n.cfg.Params, Disk: copied.Open(),
		Sigs: n.cfg.Sigs})
	require.NoError(n.run.world, err)
	for height := 1; height <= c.Height(); height++ {
		blocks = append(blocks, c.Block(c.At(height).Hash))
	}
	return blocks
}

// stillValid returns the payments of disconnected blocks that are valid after the new tip.
func (n *modeledNode) stillValid(disconnected []*ledger.Block) (valid []*ledger.Tx) {
	b := newBooks(n.cfg.Params, n.cfg.Pool, n.chain)
	for _, block := range disconnected {
		for _, t := range block.Txs[1:] {
			if b.funded(t) {
				b.admit(t)
				valid = append(valid, t)
			}
		}
	}
	return valid
}
