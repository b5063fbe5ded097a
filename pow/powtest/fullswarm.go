package powtest

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/pow"
	"6.824/pow/consensus"
)

var (
	everyCallEnds = checks.Add(sim.Check{
		Name: "every call to a healthy node ends",
		Kind: contract.Liveness,
	})
	networkFallsQuiet = checks.Add(sim.Check{
		Name: "nodes that agree are quiet but for their polls",
		Kind: contract.Cost,
	})
)

// modeled is the ability of the nodes in package pow's own tests, which are [modeledNode]s.
const modeled labtest.Ability = "modeled"

// A modeledNode draws its own settings whenever it starts.
type modeledNode interface {
	// Use tries a random call of the node's methods, and checks the result with a model. It reports
	// whether the node has answered at once, and calls changed after a change of its peers.
	Use(a *sim.Actor, changed func()) bool
}

// fullSwarmScenario returns the swarm that uses all that package pow offers.
func fullSwarmScenario() scenario {
	return scenario{Name: "TestFullSwarm", Seeds: 10, Setup: setup{Draw: drawSetup},
		Run: fullSwarm,
		Doc: "the seed draws the settings, the users' calls, the operator's changes and the " +
			"faults; a model checks each answer"}
}

func oneOf[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

func drawSetup(r *rand.Rand) setup {
	params := small()
	params.NoRetarget = oneOf(r, false, true)
	params.CoinbaseMaturity = oneOf(r, 0, 1, 3)
	params.MaxBlockBytes = oneOf(r, 1500, 20_000)
	return setup{
		Params: params, Nodes: oneOf(r, 1, 2, 3, 3, 3, 4, 4, 5), Degree: oneOf(r, 0, 0, 2),
		Apart: oneOf(r, false, false, false, true), Rate: oneOf(r, -1., 0), Miners: oneOf(r, 1, 2),
		Limits: pow.Limits{Headers: oneOf(r, 1, 2, 3, 4, 5, 500), Blocks: oneOf(r, 1, 2, 16),
			Txs: oneOf(r, 1, 3, 100), Poll: oneOf(r, 4*time.Second, 10*time.Second)},
	}
}

const (
	roundSpan = time.Minute // how long the calls, changes and faults of one round go on
	// mostMinWork is the highest Limits.MinWork of a node, in blocks of the first difficulty.
	mostMinWork = 30
)

func fullSwarm(n *network) {
	// The load under added faults follows, and expects nodes to adopt any chain with more work.
	defer func(limits pow.Limits) { n.setup.Limits = limits }(n.setup.Limits)
	n.drawLinks(nearDelays...)
	n.Start()
	n.generate(0, oneOf(n.rand, 0, 5, 30))
	for range n.Size("rounds", 3) {
		end := n.Now() + roundSpan
		var ended []func() bool
		for i := range n.N {
			ended = append(ended, n.Go(fmt.Sprint("client ", i),
				func(a *sim.Actor) { n.use(a, i, end) }))
		}
		n.Inject(fault.Swarm(n.Rand("swarm"), n.names, roundSpan, n.im.suite.Generators()...))
		if n.rand.IntN(2) == 0 { // for a deep reorganization while the calls go on
			n.Inject(fault.Schedule{{Kind: fault.KindIsolate, For: roundSpan * 3 / 4,
				Nodes: []string{oneOf(n.rand, n.names...)}}})
		}
		for range oneOf(n.rand, 0, 1, 4) {
			n.Sleep(sim.LogUniform(n.rand, time.Second, roundSpan/5))
			n.reconfigure(n.rand.IntN(n.N))
		}
		n.Sleep(end + longestStrike - n.Now())
		n.Heal()
		for i := range n.N {
			n.Ensure(n.await(n.spacing(), ended[i]), everyCallEnds,
				"The faults have ended, but a call to %s does not return.", n.names[i])
		}
		n.settle()
		if n.rand.IntN(4) > 0 { // a node begins anew, and catches up while little else happens
			n.drawMinWork()
			n.wipe(n.rand.IntN(n.N))
			n.settle()
		}
		n.expectQuiet()
	}
	if n.rand.IntN(2) == 0 {
		n.moveFarApart()
	}
	n.AtLeastInTen(countAnswers, 500)
	n.AtLeastInTen(countReorgs, 20)
}

// nearDelays are the usual delays of a message. Some peers are much nearer than others.
var nearDelays = []time.Duration{
	10 * time.Millisecond, 30 * time.Millisecond, 90 * time.Millisecond}

// drawLinks gives each pair of nodes one of the delays.
func (n *network) drawLinks(delays ...time.Duration) {
	for i, a := range n.names {
		for _, b := range n.names[:i] {
			n.setDelay(a, b, oneOf(n.rand, delays...))
		}
	}
}

// setDelay sets the delay of the messages between two machines, in both directions.
func (n *network) setDelay(a, b string, delay time.Duration) {
	link := labrpc.Conditions{Delay: labrpc.Constant(delay)}
	n.Net().SetLink(a, b, link)
	n.Net().SetLink(b, a, link)
}

// moveFarApart makes the links slow, up to a round trip that outlasts every timeout and backoff.
// New blocks must still reach all nodes, one of which has just started. Nobody mines meanwhile,
// because such links may carry fewer blocks than the miners find.
func (n *network) moveFarApart() {
	n.Mining(false, n.All()...)
	n.settle()
	delay := oneOf(n.rand, 3*time.Second, 15*time.Second, time.Minute)
	n.drawLinks(delay, delay/2)
	n.Mining(false, n.rand.IntN(n.N))
	n.linkAllToRing()
	n.generate(n.rand.IntN(n.N), oneOf(n.rand, 1, 3))
	n.agreeWithin(100 * delay)
	n.drawLinks(nearDelays...)
}

// use makes calls to node i until a time.
func (n *network) use(a *sim.Actor, i int, until time.Duration) {
	r := n.Rand(a.Name())
	changed := func() {
		if a.Now() < until && r.IntN(2) == 0 {
			strike(a, r, n.names[i])
		}
	}
	for ; a.Now() < until; a.Sleep(sim.LogUniform(r, time.Second/2, 5*time.Second)) {
		if node, ok := n.full(i).(modeledNode); ok && node.Use(a, changed) {
			n.Count(countAnswers)
		}
	}
}

// reconfigure restarts a node with other settings, and perhaps on an empty disk.
func (n *network) reconfigure(i int) {
	n.drawMinWork()
	n.setup.Limits.Pending = oneOf(n.rand, 0, 0, 500)
	if n.rand.IntN(3) == 0 {
		n.wipe(i)
	}
	n.Mining(n.setup.Rate == 0 && n.rand.IntN(2) == 0, i)
	strike(n.Self(), n.rand, n.names[i])
}

// drawMinWork chooses the minimum work of the nodes that start from now on.
func (n *network) drawMinWork() {
	blocks := oneOf[uint64](n.rand, 0, mostMinWork/2, mostMinWork, mostMinWork)
	n.setup.Limits.MinWork = consensus.Uint256{blocks * n.difficulty()}
}

// longestStrike bounds the time from a change to the end of the fault that is aimed at it.
const longestStrike = 20 * time.Second

// strike aims a fault at a node that has just been changed: at once, while the node catches up, or
// at its next reorganization.
func strike(a *sim.Actor, r *rand.Rand, node string) {
	f := oneOf(r,
		fault.Fault{Kind: fault.KindCrash, Mode: disk.Lose},
		fault.Fault{Kind: fault.KindCrashAtWrite, Mode: disk.Torn, N: 1 + r.IntN(6)},
		fault.Fault{Kind: fault.KindFailWrites, N: 1},
		fault.Fault{Kind: fault.KindPause},
		fault.Fault{Kind: fault.KindHold},
		fault.Fault{Kind: fault.KindIsolate})
	f.At = sim.LogUniform(r, time.Millisecond, time.Second)
	f.For = sim.LogUniform(r, time.Second/10, longestStrike)
	a.Aim(fault.Aim{Fault: f, Whom: node, On: oneOf(r, "", "", eventReorg),
		Until: longestStrike - time.Second})
}

// settle does what nodes need from their operator after the faults, and waits until they agree.
// Any other restart or block would hide a node that is stuck.
func (n *network) settle() {
	n.setup.Limits.Pending = 0
	for i := range n.N {
		_, answers := n.Status(i)
		if !answers || n.Node(i).(*Adapted).limits.Pending != 0 {
			n.Mining(n.mining[i], i)
		}
	}
	n.linkAllToRing()
	n.agreeWithin(n.settleBound())
}

// agreeWithin is Agree with more time, during which it decides ties.
func (n *network) agreeWithin(d time.Duration) {
	n.await(d, func() bool {
		if _, ok := n.agreed(n.All()); ok {
			return true
		}
		n.decide()
		return false
	})
	n.Agree()
}

func (n *network) linkAllToRing() {
	for i := range n.N {
		n.linkToRing(i)
	}
}

// linkToRing gives a node those of its two neighbors on the ring that it lacks.
func (n *network) linkToRing(i int) {
	for _, j := range []int{(i + 1) % n.N, (i + n.N - 1) % n.N} {
		peer := pow.Peer{Name: n.names[j], End: n.nodes[i].Process().Dial(n.names[j])}
		n.operate(i, func(node operable) error {
			err := node.AddPeer(peer)
			if errors.Is(err, pow.ErrPeerExists) {
				return nil
			}
			return err
		})
	}
}

// decide mines a block on the best chain if nodes need not adopt that chain: it ties with another,
// or it lacks the minimum work.
func (n *network) decide() {
	tips := make([]Block, n.N)
	best := 0
	for i := range tips {
		tips[i], _ = n.Tip(i)
		if tips[i].Work > tips[best].Work {
			best = i
		}
	}
	ties := func(b Block) bool { return b.Work == tips[best].Work && b != tips[best] }
	if slices.ContainsFunc(tips, ties) || tips[best].Work < mostMinWork*n.difficulty() {
		n.generate(best, 1)
	}
}

// expectQuiet checks that nodes which agree send only what their polls and new blocks explain.
func (n *network) expectQuiet() {
	const span = 30 * time.Second
	waiting := 0
	for i := range n.N {
		status, _ := n.Status(i)
		waiting = max(waiting, status.Pool)
	}
	blocks := n.Counter(countBlocks)
	// A download of headers from a slow peer may still be under way, in either phase of a presync.
	downloads := 2 * n.N * (1 + n.Height(0)/n.setup.Limits.Headers)
	var mu sync.Mutex
	sent := map[string]int{}
	n.OnMessage(func(e *labrpc.Event) {
		if e.Kind == labrpc.Sent {
			mu.Lock()
			defer mu.Unlock()
			sent[e.Method]++
		}
	})
	n.Sleep(span)
	polls := n.N * int(1+2*span/n.setup.Limits.Poll)
	causes := polls + 2*n.N*n.N*int(n.Counter(countBlocks)-blocks)
	mu.Lock()
	defer mu.Unlock()
	atMost := func(method string, limit int) {
		n.Ensure(sent[method] <= limit, networkFallsQuiet,
			"The nodes agree, but have sent %s %d times in %v; polls and blocks explain %d.",
			method, sent[method], span, limit)
	}
	atMost("Node.GetHeaders", 2*causes+downloads)
	atMost("Node.GetBlocks", causes-polls+n.N)
	atMost("Node.GetTxs", 2*causes*waiting) // a poll repeats the payments that wait
	atMost("Node.Announce", causes*(1+waiting))
}
