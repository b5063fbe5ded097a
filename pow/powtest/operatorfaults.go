package powtest

import (
	"errors"
	"slices"
	"time"

	"6.824/labgob/wal"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

var (
	wrongOrBrokenDiskStopsNode = checks.Add(sim.Check{
		Name:     "a wrong or broken disk stops a node",
		Kind:     contract.Safety,
		Scripted: true,
	})
	hopelessPaymentIsRefused = checks.Add(sim.Check{
		Name:     "a payment that can't confirm is refused",
		Kind:     contract.Safety,
		Scripted: true,
	})
)

// operatorFaults lists the scenarios with broken disks and operators' mistakes.
func operatorFaults() []scenario {
	two := setup{Nodes: 2}
	all := []scenario{
		{Name: "TestOtherNetwork", Setup: two, Run: otherNetwork,
			Doc: "for a while, a peer's address leads to a node of another network"},
		{Name: "TestOtherRules", Setup: two, Run: otherRules,
			Doc: "a node is started on a disk that was written under other rules"},
		{Name: "TestPeerLosesChain", Run: peerLosesChain,
			Setup: setup{Nodes: 1, Rate: -1, Also: []string{"peer"}},
			Doc:   "a peer shows a chain, loses its disk, and then has a shorter chain"},
		{Name: "TestHungDisk", Setup: two, Run: hungDisk,
			Doc: "a node's disk hangs: it stops with an error"},
		{Name: "TestHugePayment", Setup: two, Run: hugePayment,
			Doc: "a payment that fits into no block is refused"},
		{Name: "TestMishaps", Seeds: 6, Setup: setup{Nodes: 5}, Run: operatorSwarm,
			Doc: "a random mix of late messages, wrong addresses, and hung, rotten, wiped and " +
				"swapped disks; then only three nodes are healed"},
	}
	for i := range all {
		all[i].Needs, all[i].Seeds = []labtest.Ability{Mishaps}, max(all[i].Seeds, 2)
	}
	return all
}

// startOutsider starts a miner without peers, on a disk image. The oracle does not follow it.
func (n *network) startOutsider(name string, params *consensus.Params, im disk.Image) (err error) {
	m := n.AddMachine(name, func(p *sim.Process) func() {
		var node Node
		node, err = n.im.make(Peer{Name: name, Disk: p.Open(), Rand: p.Rand("pow"), Process: p,
			HashRate: 4 * n.rate(), net: n, served: new(bool), outside: params})
		if err != nil {
			return nil
		}
		return node.Kill
	})
	m.Disk().Restore(im)
	m.Start()
	return err
}

func otherNetwork(n *network) {
	other := small().WithGenesis(consensus.LabEpoch-20, n.Params.Genesis.Bits)
	if n.Seed()%2 == 0 {
		other = small()
		other.InitialSubsidy++
	}
	if err := n.startOutsider("outsider", other, disk.Image{}); err != nil {
		n.FailCheck(scenarioOwnLedgerOpens, "%v", err)
	}
	n.Inject(fault.Schedule{{Kind: fault.KindMisroute, From: n.names[:1], To: n.names[1:],
		Nodes: []string{"outsider"}}})
	n.Sleep(time.Minute)
	n.Start()
	n.Sleep(time.Minute)
	n.Heal()
	n.Agree()
	n.AtLeast(countRefused, 1)
}

func otherRules(n *network) {
	n.Start()
	n.Grow(0, 2)
	other := small()
	other.HalvingInterval++
	if n.startOutsider("outsider", other, n.nodes[0].Disk().Image()) == nil {
		n.FailCheck(wrongOrBrokenDiskStopsNode,
			"a node starts on the disk of a network with another halving interval")
	}
}

func peerLosesChain(n *network) {
	peer := n.newPuppet("peer")
	n.Start()
	f := n.newForge(0)
	genesis := f.chain.Tip()
	lost := f.grow(genesis, 6)
	shorter := f.grow(genesis, 3)
	n.Sleep(time.Minute)
	peer.serve(lost...)
	peer.mu.Lock()
	clear(peer.bodies)
	peer.mu.Unlock()
	peer.announce(lost[len(lost)-1])
	n.Sleep(time.Second)
	peer.serve(shorter...)
	if !n.await(n.settleBound(), func() bool { return n.Height(0) == len(shorter) }) {
		n.FailCheck(catchesUpFromOnePeer,
			"%s still waits for the chain that its peer has lost", n.names[0])
	}
	n.AtLeast(requestBlocks.counter(), 2)
}

func hungDisk(n *network) {
	n.Start()
	n.Inject(fault.Schedule{{Kind: fault.KindHangDisk, Nodes: n.names[:1]}})
	if !n.await(n.settleBound(), func() bool { return n.Counter(countStoppedNodes) > 0 }) {
		n.FailCheck(wrongOrBrokenDiskStopsNode,
			"the disk of %s has hung for %v, and it reports nothing", n.names[0], n.settleBound())
	}
	n.nodes[0].Crash(disk.Lose)
	n.Heal()
	n.Start()
	n.Agree()
}

func hugePayment(n *network) {
	n.Start()
	var t *ledger.Tx
	for t == nil {
		n.Grow(0, 1)
		t, _ = n.draft(0, "shop", int64(n.Params.MaxBlockBytes)).(*ledger.Tx)
	}
	for t.Size() <= n.Params.MaxBlockBytes-consensus.HeaderSize {
		t.Outputs[0].Value--
		t.Outputs = append(t.Outputs, ledger.Output{Value: 1, Owner: t.Outputs[0].Owner})
	}
	if err := errors.Join(n.wallet(0).Sign(t), n.SubmitTx(0, t)); !errors.Is(err,
		ledger.ErrPoolSize) {
		n.FailCheck(hopelessPaymentIsRefused,
			"Submit returns %v for a payment of %d bytes, although a block holds at most %d.",
			err, t.Size(), n.Params.MaxBlockBytes)
	}
}

func operatorSwarm(n *network) {
	n.AtLeastInTen(trace.KindCrash, 5)
	n.Permit(func(f fault.Fault, _ string) bool {
		if f.Kind == fault.KindRot {
			n.Count(countRottenDisks)
		}
		return true
	})
	n.OnEvent(func(e sim.Event) { // another disk may have less on it; a rotten one must be refused
		if e.Kind == trace.KindDisk && n.Machine(e.Node).Mistake() != fault.KindRot {
			delete(n.oracle.follow, e.Node)
		}
	})
	n.Start()
	const span = 2 * time.Minute
	r := n.Rand("swarm")
	s := fault.Swarm(r, n.names, span/10,
		"stragglers", "zeroed-tails", "hung-disks", "bit-rot", "lost-disks", "mix-ups")
	for i := range s { // nodes write only when there is a block
		s[i].At, s[i].For = 10*s[i].At, min(10*s[i].For, 30*time.Second)
	}
	// Any list of peers is a right one.
	n.Inject(slices.DeleteFunc(s,
		func(f fault.Fault) bool { return f.Kind == fault.KindWrongPeers }))
	n.Sleep(span)
	healthy := n.All()[:n.N/2+1]
	n.Inject(fault.OnlyQuorum(r, n.names, n.names[:len(healthy)]))
	n.Sleep(n.pollEvery()) // until their faults have ended
	for _, i := range healthy {
		if n.gaveUpOnHungDisk(i) {
			n.Mining(true, i)
		}
	}
	n.Grow(0, 3)
	n.Agree(healthy...)
	n.Heal()
	n.Mining(true, n.All()...) // restarts those that have given up on their disks
	n.Agree()
}

// gaveUpOnHungDisk reports whether a node whose disk was made to hang has stopped for that reason,
// or has failed to start. Such a node waits for an operator, even if its disk recovers.
func (n *network) gaveUpOnHungDisk(i int) bool {
	machine := n.nodes[i]
	gaveUp := !machine.Up() || errors.Is(n.oracle.failure(machine.Process()), wal.ErrHung)
	return gaveUp && n.hangWasInjected(machine.Name())
}
