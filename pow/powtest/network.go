package powtest

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"6.824/labgob/wal"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

var (
	nodeStartsAfterCrash = checks.Add(sim.Check{
		Name: "a node starts from whatever a crash leaves on its disk",
		Kind: contract.Safety,
	})
	implementationServesRPCs = checks.Add(sim.Check{
		Name: "the implementation serves RPCs",
		Kind: contract.Safety,
	})
)

// setup describes a network.
type setup struct {
	Nodes   int  // honest nodes; 0 means 4
	NoNodes bool // the network stays empty: see withoutNodes
	// Rate is the hash rate of all honest miners together. 0 makes blocks come at the intended
	// spacing; a negative rate means that nobody mines.
	Rate   float64
	Miners int // how many nodes mine, the first ones; 0 means all
	Degree int // peers per node, its neighbors on a ring; 0 means that all nodes know each other

	Exactly   bool // shrinking may not take nodes away
	Retargets bool // wired nodes change the difficulty: see [network.period]

	// The rest is for nodes with pow's protocol.
	Params *consensus.Params // nil means small()
	Limits pow.Limits
	Pool   ledger.PoolConfig
	Ahead  func(i int) time.Duration // how far node i's date is ahead
	Also   []string                  // names of puppets that are peers of all nodes
	Only   []string                  // puppets that are the only peers of node 0
	First  bool                      // puppets come first in the list of peers
	Apart  bool                      // nodes start without each other as peers

	CacheBytes int // if not 0, disks are Seekers, and nodes hold that much of their blocks

	Draw func(*rand.Rand) setup // if not nil, it replaces the whole setup
}

// small returns the parameters of a network whose blocks cost a few dozen hashes: the work is
// real, and costs the suite little.
func small() *consensus.Params {
	p := consensus.Lab()
	p.Name = "powtest"
	p.CoinbaseMaturity = 3
	p.MaxBlockBytes = 20_000
	return p.WithGenesis(consensus.LabEpoch-10, 0x2007ffff)
}

// network is a simulated world with a network of honest nodes, numbered from 0 and called "pow/0"
// and so on. Its methods are for the scenario itself.
type network struct {
	*sim.World
	N         int
	Params    *consensus.Params
	setup     setup
	im        implementation
	names     []string
	nodes     []*sim.Machine
	oracle    *oracle
	rand      *rand.Rand // the scenario's own random numbers
	sigs      *ledger.SigCache
	receipts  []receipt // one for each payment that the scenario has drafted
	strangers bool      // accounts that the receipts lack may own money, as attackers do
	isLoad    bool      // the load under added faults has begun

	forgedDifficulty uint64 // the highest difficulty of a block from forge.grow

	mu         sync.Mutex
	running    []Node   // nil if the node is down
	kill       []func() // stops a running node, and leaves its machine up
	mining     []bool
	salt       uint64   // makes forged blocks unique
	extraPeers []string // further peers of nodes that start from now on
	accounts   map[string]*pow.Wallet
	watched    watched
	audits     audits
	undone     map[Hash]bool // the blocks that have left the chain of some node
}

func newNetwork(w *sim.World, im implementation, s setup) *network {
	if s.NoNodes {
		return &network{World: w}
	}
	w.DeclareAct(sim.Act{Fields: []*regexp.Regexp{chainNames}})
	if s.Draw != nil {
		s = s.Draw(w.Rand("setup"))
	}
	if s.Nodes == 0 {
		s.Nodes = 4
	}
	if s.Params == nil {
		s.Params = small()
	}
	if s.Miners == 0 {
		s.Miners = s.Nodes
	}
	if !s.Exactly {
		s.Nodes = w.Size("nodes", s.Nodes)
	}
	s.Miners = min(s.Miners, s.Nodes)
	n := &network{
		World: w, N: s.Nodes, Params: s.Params, setup: s, im: im, rand: w.Rand("scenario"),
		sigs:    ledger.NewSigCache(10_000),
		running: make([]Node, s.Nodes), kill: make([]func(), s.Nodes),
		mining:   make([]bool, s.Nodes),
		accounts: map[string]*pow.Wallet{}, watched: newWatched(s.Nodes),
		undone: map[Hash]bool{},
	}
	n.oracle, n.audits = newOracle(n), n.newAudits()
	n.declareFigures()
	for i := range n.N {
		n.names = append(n.names, fmt.Sprintf("pow/%d", i))
		n.mining[i] = i < s.Miners && s.Rate >= 0
	}
	for i, name := range n.names {
		n.nodes = append(n.nodes,
			w.AddMachine(name, func(p *sim.Process) func() { return n.boot(i, p) }))
	}
	n.addRoles()
	if !n.can(Protocol) { // with pow's protocol, the oracle sees every new tip by itself
		w.Go("watcher", n.watch)
	}
	return n
}

// Start starts all nodes.
func (n *network) Start() {
	for i := range n.N {
		n.nodes[i].Start()
	}
}

// spacing returns the intended time between blocks.
func (n *network) spacing() time.Duration {
	return time.Duration(n.Params.Spacing()) * time.Second
}

// difficulty returns the expected number of hashes for the first block.
func (n *network) difficulty() uint64 { return difficultyOf(n.Params.Genesis.Bits) }

// difficultyOf returns the expected number of hashes for a block with the given compact target.
func difficultyOf(bits uint32) uint64 {
	target, _, _ := consensus.DecodeCompact(bits)
	return consensus.Work(target)[0]
}

// rate returns the hash rate of one miner.
func (n *network) rate() float64 {
	total := n.setup.Rate
	if total == 0 {
		total = float64(n.difficulty()) / float64(n.Params.Spacing())
	}
	return total / float64(n.setup.Miners)
}

// peersOf returns the names of a node's peers.
func (n *network) peersOf(i int) (names []string) {
	eclipsed := len(n.setup.Only) > 0
	for j, name := range n.names {
		d := (j - i + n.N) % n.N
		near := n.setup.Degree == 0 || min(d, n.N-d) <= (n.setup.Degree+1)/2
		if j != i && near && !n.setup.Apart && !(eclipsed && (i == 0 || j == 0)) {
			names = append(names, name)
		}
	}
	if eclipsed && i == 0 {
		names = append(names, n.setup.Only...)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, peer := range slices.Concat(n.setup.Also, n.extraPeers) {
		if peer != n.names[i] {
			names = append(names, peer)
		}
	}
	if n.setup.First {
		slices.Reverse(names)
	}
	return names
}

// boot starts an incarnation of a node.
func (n *network) boot(i int, p *sim.Process) (stop func()) {
	served := false
	peer := Peer{
		Name: p.Name(), Disk: p.Open(), Rand: p.Rand("pow"), Process: p,
		Difficulty: n.difficulty(), Spacing: n.spacing(), Period: n.period(),
		net: n, served: &served,
	}
	for _, name := range n.peersOf(i) {
		peer.Peers = append(peer.Peers, Neighbor{name, p.Dial(name)})
	}
	n.mu.Lock()
	if n.mining[i] {
		peer.HashRate, n.audits.miners[p.Name()] = n.rate(), true
	}
	n.mu.Unlock()
	made, err := n.im.make(peer)
	switch {
	case errors.Is(err, disk.ErrDisk), errors.Is(err, wal.ErrHung) && n.hangWasInjected(p.Name()):
		n.Count(countFailedStarts)
		n.nodes[i].Crash(disk.Keep) // until the disk works and somebody starts it again
		return nil
	case errors.Is(err, disk.ErrCrashed), errors.Is(err, disk.ErrFenced):
		return nil // it has crashed while it started
	case errors.Is(err, ledger.ErrCorrupt) && n.Counter(countRottenDisks) > 0:
		n.Count(countRefusedDisks)
		type Node struct{ stopped } // gives the RPC service its name
		p.Serve(&Node{})
		return nil
	case err != nil:
		n.FailCheck(nodeStartsAfterCrash, "%s does not start: %v", p.Name(), err)
		return nil
	case !served:
		n.FailCheck(implementationServesRPCs,
			"Implementation.Make has not called Peer.Serve, so nobody can reach %s", p.Name())
	}
	var killed atomic.Bool
	stop = func() {
		n.mu.Lock()
		if n.running[i] == made {
			n.running[i] = nil
		}
		n.mu.Unlock()
		if !killed.Swap(true) {
			made.Kill()
		}
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if p.Alive() { // otherwise its successor may have started meanwhile
		n.running[i], n.kill[i] = made, stop
	}
	return stop
}

// hangWasInjected reports whether any fault of this run makes the disk of a node hang.
func (n *network) hangWasInjected(name string) bool {
	return slices.ContainsFunc(n.Injected(), func(f fault.Fault) bool {
		return f.Kind == fault.KindHangDisk && fault.Among(f.Nodes, name)
	})
}

// Node returns what runs on a machine, nil if that is down.
func (n *network) Node(i int) Node {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.nodes[i].Up() {
		return nil
	}
	return n.running[i]
}

// Mining restarts nodes, which from then on mine or don't.
func (n *network) Mining(yes bool, nodes ...int) {
	n.mu.Lock()
	for _, i := range nodes {
		n.mining[i] = yes
	}
	n.mu.Unlock()
	purpose := contract.Say("is restarted to stop its miner")
	if yes {
		purpose = contract.Say("is restarted to start its miner")
	}
	for _, i := range nodes {
		if n.nodes[i].Up() {
			n.remark(n.names[i], purpose)
			n.nodes[i].Reboot()
		} else {
			n.nodes[i].Start()
		}
	}
}

// wipe crashes nodes and empties their disks. It waits until their messages have arrived.
func (n *network) wipe(nodes ...int) {
	for _, i := range nodes {
		n.nodes[i].Crash(disk.Keep)
		n.nodes[i].Disk().Restore(disk.Image{})
		delete(n.oracle.follow, n.names[i])
	}
	n.Sleep(transit)
}

// All lists the numbers of all honest nodes.
func (n *network) All() []int {
	all := make([]int, n.N)
	for i := range all {
		all[i] = i
	}
	return all
}

// stopped stands in for a node that has refused its disk, until the fault ends and restarts it.
type stopped struct{}

func (stopped) Announce(*pow.AnnounceArgs)                        {}
func (stopped) GetHeaders(*pow.GetHeadersArgs, *pow.HeadersReply) {}
func (stopped) GetBlocks(*pow.GetBlocksArgs, *pow.BlocksReply)    {}
func (stopped) GetTxs(*pow.GetTxsArgs, *pow.TxsReply)             {}
