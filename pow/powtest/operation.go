package powtest

import (
	"context"
	"errors"
	"io"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

var nodeDoesWhatOperatorAsks = checks.Add(sim.Check{
	Name:     "a node does what its operator asks",
	Kind:     contract.Safety,
	Scripted: true,
})

// operable is a FullNode with the ability [Operation].
type operable interface {
	AddPeer(pow.Peer) error
	RemovePeer(name string) error
	Generate(context.Context, ledger.Key) (consensus.Hash, error)
}

// operation lists the scenarios with what a node needs to run for long, as a process.
func operation() []scenario {
	hard := small()
	hard.NoRetarget = true
	all := []scenario{
		{Name: "TestPeersChange", Setup: setup{Nodes: 2, Rate: -1, Apart: true}, Run: peersChange,
			Doc: "running nodes become peers, part, and become peers again; a removed peer's " +
				"late answer is ignored"},
		{Name: "TestBanOutlastsPeer", Setup: setup{Nodes: 1, Rate: -1}, Run: banOutlastsPeer,
			Doc: "a liar is removed and added again: it is still banned"},
		{Name: "TestBlocksOnDisk", Setup: setup{CacheBytes: 500}, Run: blocksOnDisk,
			Doc: "nodes hold only a few blocks in memory, and yet reorganize, restart and serve"},
		{Name: "TestFastMiners", Run: fastMiners,
			Setup: setup{Nodes: 2, Params: hard.WithGenesis(consensus.LabEpoch-10, 0x1f0fffff)},
			Doc:   "miners search outside their event loops, and still keep to their rate"},
	}
	for i := range all {
		all[i].Needs, all[i].Seeds = []labtest.Ability{Operation}, 2
	}
	return all
}

// operate calls f with a node, which must do as it is told.
func (n *network) operate(i int, f func(operable) error) {
	err := errors.New("it lacks AddPeer, RemovePeer or Generate")
	node, ok := n.full(i).(operable)
	if !ok || !n.Self().Ask(func() { err = f(node) })[0] || err != nil {
		n.FailAndExit(nodeDoesWhatOperatorAsks, "%s: %v", n.names[i], err)
	}
}

func (n *network) addPeer(i int, name string) {
	peer := pow.Peer{Name: name, End: n.nodes[i].Process().Dial(name)}
	n.operate(i, func(node operable) error { return node.AddPeer(peer) })
}

func (n *network) removePeer(i int, name string) {
	n.operate(i, func(node operable) error { return node.RemovePeer(name) })
}

func (n *network) generate(i, blocks int) {
	for range blocks {
		n.operate(i, func(node operable) error {
			_, err := node.Generate(context.Background(), n.wallet(i).Key())
			return err
		})
	}
}

func peersChange(n *network) {
	n.Start()
	for ahead := range 2 {
		before := n.Height(0)
		n.generate(ahead, 5)
		n.generate(1-ahead, 3)
		n.Sleep(time.Minute)
		if n.Height(1-ahead) != before+3 {
			n.FailCheck(nodeDoesWhatOperatorAsks,
				"%s has got blocks from a node that is not its peer", n.names[1-ahead])
		}
		n.addPeer(0, n.names[1])
		n.addPeer(1, n.names[0])
		n.Sleep(n.spacing() / 10)
		if _, ok := n.agreed(n.All()); !ok || n.Height(0) != before+5 {
			n.FailCheck(catchesUpFromOnePeer,
				"Two nodes have become peers, but are still at the heights %d and %d.",
				n.Height(0), n.Height(1))
		}
		n.removePeer(0, n.names[1])
		n.removePeer(1, n.names[0])
	}
	n.AtLeast(countReorgs, 2)

	// The answer of a removed peer arrives, and tells of blocks that the node lacks.
	peer := n.newPuppet("peer")
	f := n.newForge(0)
	f.grow(f.chain.Tip(), 3)
	peer.serve(f.upTo(f.chain.Tip(), 0)...)
	n.addPeer(0, peer.name)
	n.removePeer(0, peer.name)
	n.Sleep(time.Minute)
	n.AtLeast(requestHeaders.counter(), 1)
	n.Ensure(peer.Asked(requestBlocks) == 0, nodeDoesWhatOperatorAsks,
		"%s has got blocks from a node that is not its peer", n.names[0])
}

func banOutlastsPeer(n *network) {
	liar := n.newPuppet("liar")
	liar.tricks = func(*pow.GetHeadersArgs) ([]byte, bool) { return []byte("no header"), true }
	n.Start()
	n.addPeer(0, liar.name)
	n.expectBans(liar.name, 1)
	asked := liar.Asked(requestHeaders)
	n.removePeer(0, liar.name)
	n.addPeer(0, liar.name)
	n.Sleep(time.Minute)
	if liar.Asked(requestHeaders) > asked {
		n.FailCheck(peerThatLiesIsBanned,
			"A banned peer was removed and added again, and now the node sends it requests.")
	}
}

func blocksOnDisk(n *network) {
	n.Start()
	old := n.Pay(0, "shop", 1000)
	n.Confirmed(old, 1)
	n.nodes[0].Crash(disk.Keep)
	_ = n.nodes[0].Disk().Open().Append("ledger.log", make([]byte, 50)) // a torn tail
	n.nodes[0].Start()
	for _, mode := range []disk.CrashMode{disk.Torn, disk.Keep} {
		n.halves()
		n.growApart(5)
		n.Net().Heal()
		n.Agree() // or the payment might spend a reward that is about to be lost
		n.Confirmed(n.Pay(1, "shop", 500), 3)
		n.failPower(mode)
	}
	if n.Counter(countStoppedNodes) > 0 {
		n.FailCheck(nodeKeepsChainOnDisk, "a node can't read what it wrote")
	}
	n.Confirmed(old, 10)
	if n.submit(2, old) {
		n.FailCheck(eachPaymentHappensOnce,
			"%s accepts a payment again that was confirmed long ago.", n.names[2])
	}
	n.checkMoney()
	n.AtLeast(countReorgs, 2)
	n.AtLeast(countPartsRead, 100)
}

func fastMiners(n *network) {
	const expected = 40
	n.Start()
	n.Sleep(expected * n.spacing())
	n.Agree()
	if got := n.Height(0); got < expected/4 || got > expected*5/2 {
		n.FailCheck(chainGrowth,
			"The chain has grown by %d blocks in a time in which about %d are expected.", got,
			expected)
	}
}

// seeker makes a simulated disk a [ledger.Seeker].
type seeker struct {
	*disk.Volume
	net *network
}

func (s seeker) ReadAt(file string, b []byte, offset int64) error {
	s.net.Count(countPartsRead)
	all, _ := s.Read(file)
	if copy(b, all[min(int(offset), len(all)):]) < len(b) {
		return io.ErrUnexpectedEOF
	}
	return nil
}
