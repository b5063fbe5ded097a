package tinyledger

import (
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/loop"
	"6.824/pow/powtest/wire"
)

// Config describes a node.
type Config struct {
	Name  string // also the account that gets its rewards
	Peers []Peer
	Disk  Disk
	Rand  *rand.Rand
	Host  loop.Host

	HashRate   float64       // hashes per second; 0 means that the node does not mine
	Difficulty uint64        // of the first block
	Spacing    time.Duration // the intended time between blocks
	Period     int           // blocks between changes of the difficulty
}

// Peer is another node.
type Peer struct {
	Name string
	End  *labrpc.ClientEnd
}

// Node is a node. Its fields belong to the loop.
type Node struct {
	Config
	loop   *loop.Node
	blocks map[Hash]*Link
	tip    *Link
	saved  int  // number of blocks on the disk
	pool   []Tx // payments that wait for a block
	mining *loop.Timer
}

// Start starts a node with the blocks on its disk.
func Start(c Config) (*Node, error) {
	genesis := &Link{
		Block: wire.Genesis(c.Difficulty),
		after: accounts{map[string]int64{}, map[string]int{}},
	}
	genesis.Hash = genesis.Block.Hash()
	n := &Node{Config: c, blocks: map[Hash]*Link{genesis.Hash: genesis}, tip: genesis}
	if err := n.load(); err != nil {
		return nil, err
	}
	n.loop = loop.Start(c.Host)
	n.loop.Post(func() {
		n.mining = n.loop.After(0, n.mine)
		n.restartMining()
		n.loop.Every(c.Spacing, n.rebroadcast)
	})
	return n, nil
}

// Kill stops the node.
func (n *Node) Kill() { n.loop.Close() }

// mine collects the waiting payments that are valid into a block (step 2), finds a proof of work
// for the block (step 3), and broadcasts it (step 4).
func (n *Node) mine() {
	b := Block{
		Prev: n.tip.Hash, Height: n.tip.Height + 1, Time: time.Now().UnixMilli(),
		Difficulty: n.tip.nextDifficulty(&n.Config), Miner: n.Name,
	}
	b.Reward = reward(b.Height)
	after := n.tip.after.clone()
	slices.SortStableFunc(n.pool, func(a, b Tx) int { return a.Seq - b.Seq })
	for _, t := range n.pool {
		if err := after.pay(t); err == nil {
			b.Txs = append(b.Txs, t)
		}
	}
	solve(&b)
	if err := n.add(b); err == nil {
		n.broadcast(b)
	}
	n.restartMining()
}

var errOrphan = errors.New("unknown parent")

// add accepts a block only if it is valid (step 5). It saves the block and inserts it.
func (n *Node) add(b Block) error {
	if n.blocks[b.Hash()] != nil {
		return nil
	}
	parent := n.blocks[b.Prev]
	if parent == nil {
		return errOrphan
	}
	l, err := parent.extend(b, &n.Config)
	if err != nil {
		return err
	}
	if err := n.save(b); err != nil {
		return err
	}
	n.insert(l)
	return nil
}

// insert puts a valid block into the tree of blocks, and applies the one rule of agreement: the
// chain with the most work wins. In a tie, the node stays with the chain that it has seen first.
func (n *Node) insert(l *Link) {
	n.blocks[l.Hash] = l
	if l.Work > n.tip.Work {
		n.moveTo(l)
	}
}

// moveTo makes l the tip. If l is on another branch, this is a reorganization: the payments in the
// blocks of the old branch return to the pool. Payments that l's chain has made leave the pool.
func (n *Node) moveTo(l *Link) {
	// Walk down from the old tip to the fork, the first block that is on l's chain, too.
	for old := n.tip; l.ancestor(old.Height) != old; old = old.prev {
		n.pool = append(n.pool, old.Txs...)
	}
	n.pool = slices.DeleteFunc(n.pool, func(t Tx) bool { return t.Seq < l.after.seq[t.From] })
	n.tip = l
}

// restartMining starts work on the block after the tip (step 6). The search is simulated: the node
// draws the time that its hash rate would need, and calls mine when that time has passed.
func (n *Node) restartMining() {
	n.mining.Stop()
	if n.HashRate > 0 {
		mean := float64(n.tip.nextDifficulty(&n.Config)) / n.HashRate * float64(time.Second)
		n.mining.Reset(time.Duration(n.Rand.ExpFloat64() * mean))
	}
}

// addToPool adds a genuine payment to the pool, unless the chain or the pool has a payment of the
// same account with the same number.
func (n *Node) addToPool(t Tx) error {
	if t.Seq < n.tip.after.seq[t.From] {
		return errors.New("the payment has been made, or another one instead of it")
	}
	if slices.ContainsFunc(n.pool, func(o Tx) bool { return o.From == t.From && o.Seq == t.Seq }) {
		return errors.New("the payment waits already, or another one instead of it")
	}
	if !genuine(t) {
		return errForged
	}
	n.pool = append(n.pool, t)
	return nil
}
