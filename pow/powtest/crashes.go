package powtest

import (
	"fmt"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/trace"
)

// crashes lists what must hold when nodes die and disks misbehave.
func crashes() []scenario {
	stored := []labtest.Ability{Persistence}
	return []scenario{
		{Name: "TestCrash", Paper: "§5", Run: crash,
			Doc: "nodes crash at any time and lose what they had not synced"},
		{Name: "TestPowerFailure", Paper: "§5", Needs: stored, Run: powerFailure,
			Doc: "the power fails at all nodes at once: each finds its chain on its own disk"},
		{Name: "TestCrashInReorg", Seeds: 4, Needs: stored, Run: crashInReorg,
			Doc: "a node crashes in every single write of a reorganization and finds the old " +
				"tip or the new one"},
		{Name: "TestDisks", Needs: append(stored, labtest.Machines), Run: disks,
			Setup: setup{Retargets: true},
			Doc:   "disks are slow, fail, and tear what is written; then the power fails"},
	}
}

func crash(n *network) {
	n.Start()
	n.Inject(fault.Churn(n.Rand("churn"), n.names, 5*time.Minute))
	n.Sleep(5 * time.Minute)
	n.Heal()
	n.Grow(0, 5)
	n.Agree()
	n.AtLeast(trace.KindCrash, 3)
}

func powerFailure(n *network) {
	n.Start()
	for _, mode := range []disk.CrashMode{disk.Lose, disk.Torn, disk.Keep} {
		n.Grow(0, 3)
		n.halves() // so that disks hold more than one chain
		n.growApart(5)
		n.Net().Heal()
		n.failPower(mode)
	}
	n.Grow(0, 3)
	n.Agree()
	n.AtLeast(countChainsFound, int64(3*n.N))
}

// failPower crashes all nodes once they agree, and checks that each finds its chain on its disk,
// except perhaps for the last three blocks.
func (n *network) failPower(mode disk.CrashMode) {
	n.Agree()
	before := n.Chain(0)
	for _, node := range n.nodes {
		node.Crash(mode)
	}
	n.isolate() // so that nobody can fetch what it has lost
	n.Start()
	for i := range n.N {
		chain := n.Chain(i)
		last := len(before) - 1 - 3
		if len(chain) <= last || chain[last] != before[last] {
			n.FailAndExit(nodeKeepsChainOnDisk,
				"all nodes had agreed on %d blocks; after a crash %s is at height %d, and has "+
					"lost or replaced block %d", len(before)-1, n.names[i], len(chain)-1, last)
		}
		n.Count(countChainsFound)
	}
	n.Net().Heal()
}

func crashInReorg(n *network) {
	n.Start()
	n.Grow(0, 5)
	for k := 1; k <= 8; k++ {
		n.Agree()
		n.Net().Partition([]any{n.names[0]}, []any{n.names[1], n.names[2], n.names[3]})
		at := n.Height(1)
		for n.Height(0) < at+2 || n.Height(1) < at+3 {
			n.Sleep(n.pollEvery())
		}
		own, _ := n.Tip(0)
		others, _ := n.Tip(1)
		if own.Work < others.Work {
			n.Count(countBehind)
		}
		n.Mining(false, 0) // so that all writes belong to the reorganization
		had := n.Chain(0)
		n.nodes[0].Disk().CrashAtWrite(k,
			[]disk.CrashMode{disk.Lose, disk.Torn, disk.Keep}[k%3])
		before := n.Counter(trace.KindCrash)
		n.Net().Heal()
		n.Sleep(20 * time.Second)
		if n.Counter(trace.KindCrash) > before {
			n.Count(countCrashedInReorg)
		}
		n.nodes[0].Disk().CrashAtWrite(0, disk.Keep)
		n.Mining(true, 0)
		// No message has reached it yet. Only these two contracts say what it must have kept.
		if now := n.Chain(0); (n.can(wireFormat) || n.can(Protocol)) && len(now) > 0 &&
			len(had) > 3 {
			n.Ensure(now[len(now)-1].Work >= had[len(had)-1-3].Work, nodeKeepsChainOnDisk,
				"%s had %d blocks; after a crash while it changed chains it has %d", n.names[0],
				len(had)-1, len(now)-1)
		}
	}
	n.Grow(0, 3)
	n.Agree()
	if n.can(Protocol) {
		n.AtLeast(countCrashedInReorg, 4)
	} else { // the number of writes in a reorganization is the implementation's business
		n.AtLeast(countCrashedInReorg, 1)
	}
	n.AtLeast(countBehind, 4)
}

func disks(n *network) {
	n.Start()
	n.Inject(fault.DiskFaults(n.Rand("disks"), n.names, 5*time.Minute))
	n.Sleep(5 * time.Minute)
	n.Heal()
	n.Grow(0, 5)
	n.Agree()
	// One write fails. The node may go on or stop, but must not lose what it saves afterwards.
	n.Inject(fault.Schedule{{Kind: fault.KindFailWrites, Nodes: n.names[1:2], N: 1}})
	n.Grow(0, 6)
	if n.Chain(1) == nil {
		n.Mining(true, 1)
	}
	n.failPower(disk.Lose)
	n.Agree()
	n.AtLeast(fault.HitCounter(fault.KindFailWrites), 1)
	if n.can(Protocol) {
		n.AtLeastOverall(countStoppedNodes, 2)
	}
}

// swarms lists the scenario that does everything at once.
func swarms() []scenario {
	return []scenario{{
		Name: "TestSwarm", Paper: "§5", Seeds: 6, Setup: setup{Nodes: 5, Retargets: true},
		Doc: "a random mix of all faults of the kit, with payments", Run: swarm,
	}}
}

// How long payments are made in the swarm, and in the load under added faults.
const swarmSpan, loadSpan = 5 * time.Minute, 2 * time.Minute

// payAtRandom makes payments for a while, and returns those that a node has accepted.
func (n *network) payAtRandom(to string, span time.Duration) (sent []Payment) {
	for end := n.Now() + span; n.Now() < end; {
		i := n.rand.IntN(n.N)
		// A second draft to the same shop might be the first payment again, if that was lost.
		if p := n.draft(i, fmt.Sprint(to, len(n.receipts)), 3); p != nil && n.submit(i, p) {
			sent = append(sent, p)
			n.Count(countPayments)
		}
		n.Sleep(time.Duration(n.rand.Int64N(int64(20 * time.Second))))
	}
	return sent
}

// goOn is the load under added faults: nodes mine and pay.
func (n *network) goOn() (finish func()) {
	n.setup.Rate, n.setup.Miners = max(0, n.setup.Rate), n.N
	n.setup.Apart, n.setup.Only = false, nil
	n.strangers, n.receipts = true, nil // a script may forge payments, or draft one twice
	n.isLoad = true
	n.Mining(true, n.All()...)
	moves := n.Counter(countMoved)
	n.payAtRandom("new shop ", loadSpan)
	if n.N == 1 { // a lone node sends no messages, which otherwise measure the work
		n.Add(contract.Work, n.Counter(countMoved)-moves)
	}
	return func() {
		for _, i := range n.All() {
			if n.gaveUpOnHungDisk(i) {
				n.Mining(true, i) // restarts it, as an operator would
			}
		}
		// A forged chain takes no time, so its difficulty may be far above the miners' hash rate.
		slowdown := max(1, n.forgedDifficulty/n.difficulty())
		n.growAt(0, 3, time.Duration(slowdown)*n.spacing())
		n.Agree()
		if n.can(Payments) {
			n.checkMoney()
		}
	}
}

func swarm(n *network) {
	n.Start()
	n.Inject(fault.Swarm(n.Rand("swarm"), n.names, swarmSpan, n.im.suite.Generators()...))
	sent := n.payAtRandom("shop ", swarmSpan)
	n.Heal()
	n.Grow(0, 10)
	n.Agree()
	n.CommonPrefix(10)
	n.AtLeastInTen(countReorgs, 10)
	n.AtLeastInTen(trace.KindCrash, 5)
	if !n.can(Payments) {
		return
	}
	// A payment may be lost with the only node that knew of it, but none happens twice.
	n.checkMoney()
	for _, p := range sent {
		if n.depth(0, p) > 0 {
			n.Count(countConfirmed)
		}
	}
	n.AtLeastInTen(countConfirmed, 20)
}
