package powtest

import (
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

var (
	difficultyFollowsHashRate = checks.Add(sim.Check{
		Name:     "difficulty follows the hash rate",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §4",
		Scripted: true,
	})
	networkWasSplit = checks.Add(sim.Check{
		Name: "the network was split",
		Kind: contract.Setup,
	})
	nodeIsSilentAfterKill = checks.Add(sim.Check{
		Name:     "a node is silent after Kill",
		Kind:     contract.Safety,
		Scripted: true,
	})
)

// convergence lists what must hold among honest nodes, whatever the network does.
func convergence() []scenario {
	return []scenario{
		{Name: "TestConverge", Doc: "four miners agree on one chain", Paper: "§5", Run: converge},
		{Name: "TestRetarget", Paper: "§4", Seeds: 3, Needs: []labtest.Ability{Retargeting},
			Doc: "the hash rate falls to a quarter and rises again: after some periods, blocks " +
				"come at the intended rate. Nodes with the lab's wire format then lose their " +
				"disks, and mine on chains that hit the limits of the difficulty",
			Setup: setup{Retargets: true}, Run: retarget},
		{Name: "TestPartition", Paper: "§5", Run: partition,
			Doc: "two halves mine apart; when the partition heals, the chain with more work wins"},
		{Name: "TestWorkNotLength", Paper: "§5", Setup: setup{Retargets: true}, Run: workNotLength,
			Needs: []labtest.Ability{Retargeting, Persistence},
			Doc: "one miner has found more blocks than three others, but with less work: the " +
				"others' chain wins"},
		{Name: "TestLateJoiner", Paper: "§5, step 6", Setup: setup{Degree: 2}, Run: lateJoiner,
			Doc: "a new node, and one that was down, catch up from any one peer. Nodes with the " +
				"lab's wire format or pow's protocol also do so on an empty disk, while nobody " +
				"mines"},
		{Name: "TestRing", Paper: "§5", Seeds: 3, Setup: setup{Nodes: 10, Degree: 2, Miners: 3},
			Run: ring,
			Doc: "blocks travel around a ring of ten nodes that know two others each. Nodes with " +
				"the lab's wire format must then fall silent after Kill"},
		{Name: "TestLossy", Paper: "§5", Run: lossy,
			Doc: "the network loses, duplicates, delays and reorders messages"},
		{Name: "TestTies", Paper: "§5", Run: ties,
			Doc: "several blocks are found at once: each node stays with the one it saw first " +
				"until the next block decides"},
	}
}

func converge(n *network) {
	n.Start()
	n.Grow(0, 60)
	n.Agree()
	n.CommonPrefix(10)
	n.AtLeast(countMoved, 40)
}

// retarget changes the hash rate by starting and stopping miners.
func retarget(n *network) {
	n.Mining(false, 1, 2, 3)
	n.Mining(true, 0)
	period := n.Params.RetargetInterval
	n.Grow(0, 2*period)
	n.expectSpacing(2 * period)
	n.Mining(true, 1, 2, 3)
	n.Grow(0, 4*period)
	n.expectSpacing(4 * period)
	n.Agree()
	n.AtLeast(countMoved, 200)
	if n.can(wireFormat) {
		n.mineAtLimits()
	}
}

// mineAtLimits has wired nodes mine on chains at which the rule for the difficulty meets each of
// its limits: a very fast period, one that ends before it began, and very slow ones.
func (n *network) mineAtLimits() {
	slow := 5 * n.spacing()
	for _, c := range []struct {
		pace    time.Duration
		periods int
	}{{n.spacing() / 10, 1}, {-time.Second, 1}, {slow, 1}, {slow, 3}} {
		n.wipe(n.All()...)
		l := newLiar(n, nil)
		l.name, l.pace = n.names[1], n.spacing()
		if c.periods > 1 { // the node's own chain does not say what a fork's difficulty is
			l.grows(ann, n.period()+1)
		}
		l.pace = c.pace
		l.accepts(l.extended(l.held[:1], mallory, c.periods*n.period()),
			contract.Say("an honest fork with more work"))
		n.Start()
		n.Grow(0, 1)
	}
}

// expectSpacing checks that the next k blocks come at about the intended rate. Both the
// difficulty, which follows from the times of 20 blocks, and the mean of 40 more are random: three
// times too short or too long comes up in less than one of a million runs, twice too long in one
// of 1,000.
func (n *network) expectSpacing(k int) {
	t0 := n.Now()
	n.Grow(0, k)
	mean := (n.Now() - t0) / time.Duration(k)
	n.Logf("a block every %v", mean)
	if spacing := n.spacing(); mean < spacing/3 || mean > 3*spacing {
		n.FailCheck(difficultyFollowsHashRate,
			"some time after the hash rate has changed, %d blocks take %v each instead of %v", k,
			mean, spacing)
	}
}

// halves splits the network into two halves.
func (n *network) halves() {
	var left, right []any
	for i, name := range n.names {
		if i < n.N/2 {
			left = append(left, name)
		} else {
			right = append(right, name)
		}
	}
	n.Net().Partition(left, right)
}

// isolate cuts off each node from all others.
func (n *network) isolate() {
	var apart [][]any
	for _, name := range n.names {
		apart = append(apart, []any{name})
	}
	n.Net().Partition(apart...)
}

// growApart waits until both halves have found k blocks since they were split.
func (n *network) growApart(k int) {
	fork := max(n.Height(0), n.Height(n.N/2))
	for n.Height(0) < fork+k || n.Height(n.N/2) < fork+k {
		n.Sleep(n.pollEvery())
	}
}

func partition(n *network) {
	n.Start()
	n.Grow(0, 5)
	n.halves()
	n.growApart(6)
	a, _ := n.Tip(0)
	b, _ := n.Tip(2)
	if a == b {
		n.FailCheck(networkWasSplit,
			"Both sides of the partition have block %x, although they can't reach each other.",
			a.Hash)
	}
	n.Net().Heal()
	n.Agree()
	n.AtLeast(countReorgs, 1)
	n.Grow(0, 3)
	n.Agree()
}

// workNotLength splits off one of four miners until its difficulty has fallen. Then the others
// stop until their chain, which has cost more, is the shorter one.
func workNotLength(n *network) {
	n.Start()
	n.Grow(0, 5)
	n.Net().Partition([]any{n.names[0]}, []any{n.names[1], n.names[2], n.names[3]})
	t0 := n.Now()
	n.Grow(1, 60)
	n.Mining(false, 1, 2, 3)
	n.AtLeastInTen(countLongerChainsWithLessWork, 2)
	// If it takes longer, the single miner may have done more work.
	if !n.await(n.Now()-t0, func() bool { return n.Height(0) > n.Height(1) }) {
		return
	}
	best := n.Chain(1)
	if len(best) > 0 && len(best) < 50 { // or any chain would be the longer one
		n.FailAndExit(nodeKeepsChainOnDisk,
			"%s had more than 60 blocks; after a restart it has %d", n.names[1], len(best)-1)
	}
	n.Count(countLongerChainsWithLessWork)
	n.Net().Heal()
	n.Grow(0, 3) // so that all hear of the longer chain
	n.Mining(true, 1, 2, 3)
	n.Grow(1, 2)
	n.Agree()
	height := len(best) - 1
	if chain := n.Chain(0); len(chain) <= height || chain[height] != best[height] {
		n.FailCheck(workCountsNotLength,
			"a chain of one miner has replaced the chain that three miners had found in the "+
				"same time")
	}
}

// lateJoiner has each node on a ring of four know two others. Node 3 joins late, and has to catch
// up from node 0. Then node 1, which was down, has to catch up from node 2.
func lateJoiner(n *network) {
	for i := range 3 {
		n.nodes[i].Start()
	}
	n.Grow(0, 30)
	n.nodes[1].Crash(disk.Lose)
	n.Grow(0, 30)
	n.nodes[2].Crash(disk.Keep)
	n.catchesUp(3, 0)
	n.nodes[2].Start()
	n.Agree(0, 2, 3)
	n.nodes[0].Crash(disk.Keep)
	n.catchesUp(1, 2)
	n.nodes[0].Start()
	n.Agree()
	if !n.can(wireFormat) && !n.can(Protocol) { // others may say nothing until there is a block
		return
	}
	// Each node starts again with nothing, and without hash rate. So in the end nobody mines.
	for i := range n.N {
		n.wipe(i)
		n.Mining(false, i)
		n.catchesUp(i, (i+1)%n.N)
	}
}

// catchesUp starts a node and waits until it has the blocks that a peer has.
func (n *network) catchesUp(i, peer int) {
	tip := n.Height(peer)
	n.nodes[i].Start()
	// The peer may say nothing until there is a new block.
	bound := 20 * n.spacing()
	if !n.await(bound, func() bool { return n.Height(i) >= tip }) {
		n.FailAndExit(catchesUpFromOnePeer,
			"%v after its start, %s is at height %d; %s was at height %d then", bound, n.names[i],
			n.Height(i), n.names[peer], tip)
	}
}

func ring(n *network) {
	n.Start()
	n.Grow(5, 40)
	n.Agree()
	n.CommonPrefix(10)
	if n.can(wireFormat) {
		n.checkKill()
	}
}

// checkKill kills all nodes but leaves their machines up, where goroutines that go on are heard.
func (n *network) checkKill() {
	n.mu.Lock()
	kills := slices.Clone(n.kill)
	n.mu.Unlock()
	n.Self().Ask(kills...)
	n.Sleep(n.settleBound()) // a miner may sleep long before it notices
	messages := func() int { return n.Net().GetSendCount() + n.Net().GetTotalCount() }
	before := messages()
	n.Sleep(n.settleBound() / 2)
	n.Ensure(messages() == before, nodeIsSilentAfterKill,
		"%v after Kill, the nodes still send messages", n.settleBound())
}

func lossy(n *network) {
	n.Net().SetDefault(labrpc.Conditions{
		DropRequest: 0.2, DropReply: 0.2, Duplicate: 0.2, Reorder: 0.2,
		ReorderBy: labrpc.Uniform(0, 8*time.Second),
		Delay: labrpc.Bimodal(labrpc.Uniform(time.Millisecond, 50*time.Millisecond),
			labrpc.Exponential(time.Second), 0.1),
	})
	n.countLateRequests(100 * time.Millisecond)
	n.Start()
	n.Grow(0, 60)
	n.Agree()
	n.CommonPrefix(15)
	n.AtLeast(trace.KindDropped, 50)
	n.AtLeast(trace.KindDuplicated, 50)
	n.AtLeast(countReordered, 20)
	n.AtLeast(countSlowRequests, 3)
}

// countLateRequests counts the requests that the network reorders from now on, and the others that
// take at least the time slow.
func (n *network) countLateRequests(slow time.Duration) {
	n.OnMessage(func(e *labrpc.Event) {
		switch {
		case e.Kind != labrpc.Sent:
		case e.Why == "reorder":
			n.Count(countReordered)
		case time.Until(e.Due) >= slow:
			n.Count(countSlowRequests)
		}
	})
}

// ties makes messages take about half as long as a block, so forks are the rule. The nodes must
// decide them while the links are slow.
func ties(n *network) {
	const blocks = 60
	n.Net().SetDefault(labrpc.Conditions{Delay: labrpc.Uniform(3*time.Second, 6*time.Second)})
	n.Start()
	tied := map[Hash]bool{} // the parents of rival tips
	shared := 0
	grown := n.await(3*n.settleBound(), func() bool {
		chains := n.chains(n.Self(), n.All()...)
		recordTies(tied, chains)
		shared = sharedBlocks(chains)
		return shared >= blocks/2 && len(chains[0]) > blocks
	})
	if !grown && shared < blocks/2 {
		n.FailAndExit(blocksReachAllNodes, "Each message takes 3 to 6 s, and none is lost. After "+
			"%v, the nodes have only %d blocks in common, and %s has %d.", 3*n.settleBound(),
			shared, n.names[0], n.Height(0))
	}
	n.Add(countTies, int64(len(tied)))
	n.Net().SetDefault(labrpc.Conditions{Delay: labrpc.Uniform(time.Millisecond,
		5*time.Millisecond)})
	n.Agree()
	n.AtLeast(countTies, 1)
	n.AtLeastInTen(countTies, 60)
	n.AtLeast(countReorgs, 3)
}

// recordTies adds to tied each block on which two of the chains have different tips.
func recordTies(tied map[Hash]bool, chains [][]Block) {
	children := map[Hash]Hash{}
	for _, chain := range chains {
		if len(chain) < 2 {
			continue
		}
		tip := chain[len(chain)-1]
		if rival, ok := children[tip.Prev]; ok && rival != tip.Hash {
			tied[tip.Prev] = true
		}
		children[tip.Prev] = tip.Hash
	}
}

// sharedBlocks returns the number of blocks after genesis that all chains have.
func sharedBlocks(chains [][]Block) int {
	for height := 1; ; height++ {
		for _, chain := range chains {
			if len(chain) <= height || chain[height] != chains[0][height] {
				return height - 1
			}
		}
	}
}
