package pow_test

import (
	"cmp"
	"io"
	"maps"
	"slices"
	"sync"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/pow"
	"6.824/pow/ledger"
	"6.824/pow/powtest"
)

// referenceSuite returns the suite for the reference. In each run, the seed draws the limits of
// the nodes, and at the end the nodes' counters are compared with what they count. Only this suite
// has TestFullSwarm.
func referenceSuite() *labtest.Suite {
	s := suiteOf(pow.Make)
	for i, sc := range s.Scenarios {
		s.Scenarios[i].Run = func(w *sim.World) {
			r := newRun(w)
			if sc.Name == "TestFullSwarm" { // each node draws all its settings
				r.modeledSuite().Scenarios[i].Run(w)
			} else {
				r.limits = drawLimits(w, sc.Name)
				suiteOf(r.makeNode).Scenarios[i].Run(w)
			}
			r.checkCounters()
		}
	}
	return s
}

func suiteOf[N powtest.FullNode](make func(pow.Config) (N, error)) *labtest.Suite {
	return powtest.Suite(powtest.Adapt(make), labtest.Strict(), labtest.Tiered(),
		labtest.Can(powtest.Mishaps, powtest.Operation, "modeled"))
}

// limits are those of all nodes in one run. A zero field keeps the default. A scenario's few
// blocks and payments never reach a default limit, so the code that enforces it would never meet a
// fault.
type limits struct {
	// Fields of pow.Limits.
	Headers, Blocks, Txs int `json:",omitempty"`
	GateDepth            int `json:",omitempty"`
	Wanted               int `json:",omitempty"`
	Orphans, OrphanBytes int `json:",omitempty"`
	Mailbox              int `json:",omitempty"`

	PoolBytes  int `json:",omitempty"` // ledger.PoolConfig.MaxBytes
	CacheBytes int `json:",omitempty"`
	Signatures int `json:",omitempty"` // the size of each node's own ledger.SigCache
}

// drawLimits returns the limits of a run. Seed 1 keeps the defaults, since the manual shows its
// runs.
func drawLimits(w *sim.World, scenario string) limits {
	if w.Seed() == 1 || !w.Varies() {
		return limits{}
	}
	r := w.Rand("limits of " + scenario)
	oneOf := func(values ...int) int { return values[r.IntN(len(values))] }
	if oneOf(0, 1, 1, 1) == 0 {
		return limits{}
	}
	l := limits{
		Headers:     oneOf(0, 0, 2, 5),
		Blocks:      oneOf(0, 0, 1, 2),
		Txs:         oneOf(0, 0, 1, 3),
		GateDepth:   oneOf(0, 0, 1, 4),
		Wanted:      oneOf(0, 0, 2, 10),
		Orphans:     oneOf(0, 0, 1, 3),
		OrphanBytes: oneOf(0, 0, 1, 500),
		Mailbox:     oneOf(0, 0, 2, 8),
		PoolBytes:   oneOf(0, 0, 2000, 8000),
		CacheBytes:  oneOf(0, 1, 2000),
		Signatures:  oneOf(0, 0, 0, 2),
	}
	if !slices.Contains(withoutPuppets, scenario) {
		l.Headers, l.Txs = 0, 0
	}
	if slices.Contains(fillQueues, scenario) {
		l.Wanted, l.PoolBytes = 0, 0
	}
	if slices.Contains(keepOrphans, scenario) {
		l.Orphans, l.OrphanBytes = 0, 0
	}
	switch scenario {
	case "TestRush": // It polls 400 payments, and each poll would read all blocks.
		l.CacheBytes = 0
	case "TestSlowDrip": // A slow peer delays each window of 8×Blocks, and the bound is fixed.
		l.Blocks = 0
	}
	return l
}

var (
	// Only these scenarios draw the sizes of messages. All nodes of a network must agree on them,
	// and the suite's puppets use the sizes that their scenario has set.
	withoutPuppets = []string{"TestConverge", "TestRetarget", "TestPartition", "TestWorkNotLength",
		"TestLateJoiner", "TestRing", "TestLossy", "TestTies", "TestPayments", "TestDoubleSpend",
		"TestReturn", "TestLostReward", "TestReplay", "TestCrash", "TestPowerFailure",
		"TestCrashInReorg", "TestDisks", "TestSwarm", "TestMishaps", "TestPeersChange",
		"TestBlocksOnDisk", "TestFastMiners"}
	// These send dozens of payments at once, and need all of them to arrive.
	fillQueues = []string{"TestRush", "TestNoRoom", "TestTxFlood", "TestOrphanShare"}
	// These need a node to keep several orphans.
	keepOrphans = []string{"TestOrphanPayments", "TestOrphanShare", "TestBadTxs"}
)

// apply gives the limits to a node, except for those that the scenario has set.
func (l limits) apply(cfg *pow.Config) {
	c := &cfg.Limits
	c.Headers = cmp.Or(c.Headers, l.Headers)
	c.Blocks = cmp.Or(c.Blocks, l.Blocks)
	c.Txs = cmp.Or(c.Txs, l.Txs)
	c.GateDepth = cmp.Or(c.GateDepth, l.GateDepth)
	c.Wanted = cmp.Or(c.Wanted, l.Wanted)
	c.Orphans = cmp.Or(c.Orphans, l.Orphans)
	c.OrphanBytes = cmp.Or(c.OrphanBytes, l.OrphanBytes)
	c.Mailbox = cmp.Or(c.Mailbox, l.Mailbox)
	cfg.Pool.MaxBytes = cmp.Or(cfg.Pool.MaxBytes, l.PoolBytes)
	if cfg.CacheBytes == 0 && l.CacheBytes != 0 {
		cfg.CacheBytes = l.CacheBytes
		cfg.Disk = seekingVolume{cfg.Disk.(*disk.Volume)}
	}
	if l.Signatures != 0 {
		cfg.Sigs = ledger.NewSigCache(l.Signatures)
	}
}

// seekingVolume is a ledger.Seeker, without which a node keeps all blocks in memory.
type seekingVolume struct{ *disk.Volume }

func (v seekingVolume) ReadAt(file string, b []byte, offset int64) error {
	all, _ := v.Read(file)
	if int(offset)+len(b) > len(all) {
		return io.ErrUnexpectedEOF
	}
	copy(b, all[offset:])
	return nil
}

// run makes the nodes of one run, and watches their calls.
type run struct {
	world  *sim.World
	limits limits

	// Only for [modeledNode.Use].
	wallets []*pow.Wallet
	drafts  []*ledger.Tx // payments that were submitted to any node

	mu    sync.Mutex
	nodes map[string]*pow.Node // by machine: the latest that has started
	// By machine: the calls of that node that have not ended, and when each was made.
	open map[string]map[call]time.Duration
	// By machine: when each reply with headers was asked for, since it last got a message.
	replies map[string]map[reply][]time.Duration
}

// call identifies a call among those of one machine.
type call struct {
	to     string
	number uint64
}

// reply identifies the sender and the contents of a reply.
type reply struct {
	from string
	sum  uint64
}

func newRun(w *sim.World) *run {
	r := &run{world: w, nodes: map[string]*pow.Node{},
		open:    map[string]map[call]time.Duration{},
		replies: map[string]map[reply][]time.Duration{}}
	w.OnMessage(r.see)
	return r
}

func (r *run) makeNode(cfg pow.Config) (*pow.Node, error) {
	p := cfg.Host.(*sim.Process)
	if r.limits != (limits{}) {
		p.Show("limits", r.limits)
	}
	r.limits.apply(&cfg)
	r.mu.Lock()
	r.open[p.Name()] = map[call]time.Duration{}
	delete(r.replies, p.Name()) // a node that starts asks each peer
	r.mu.Unlock()
	node, err := pow.Make(cfg)
	r.mu.Lock()
	defer r.mu.Unlock()
	if err == nil && p.Alive() {
		r.nodes[p.Name()] = node
	}
	return node, err
}

func (r *run) see(e *labrpc.Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	open := r.open[e.From]
	asked, wasOpen := open[call{e.To, e.N}]
	switch {
	case e.Kind == labrpc.Sent && !e.OneWay && open != nil:
		open[call{e.To, e.N}] = r.world.Now()
	case e.Kind == labrpc.Returned, e.Kind == labrpc.Failed:
		delete(open, call{e.To, e.N})
	case e.Kind == labrpc.Delivered:
		delete(r.replies, e.To)
	}
	if e.Kind == labrpc.Returned && e.Method == "Node.GetHeaders" && wasOpen {
		r.checkRepeats(e, asked)
	}
}

// checkRepeats fails the run if a node downloads the same headers again and again. Only a message
// to the node, a poll or a handshake is a reason to ask again, and the last two are seconds apart.
// It goes by the times of the requests, since held replies arrive all at once.
func (r *run) checkRepeats(e *labrpc.Event, asked time.Duration) {
	const most, span = 6, 3 * time.Second
	if r.replies[e.From] == nil {
		r.replies[e.From] = map[reply][]time.Duration{}
	}
	same := reply{e.To, e.Sum}
	times := append(r.replies[e.From][same], asked)
	slices.Sort(times)
	r.replies[e.From][same] = times
	if len(times) > most && times[len(times)-1]-times[len(times)-1-most] < span {
		r.world.Violate("a node does not ask for the same headers for ever", "",
			"%s has got the same headers from %s %d times within %v", e.From, e.To, most+1, span)
	}
}

// checkCounters fails the run if a node miscounts its calls, messages or bytes. A node may be busy
// at one instant, but a wrong counter stays wrong. So a difference must show three times.
func (r *run) checkCounters() {
	if r.world.DetectsRaces() { // the nodes are never at rest
		return
	}
	r.mu.Lock()
	names := slices.Sorted(maps.Keys(r.nodes))
	r.mu.Unlock()
	for _, name := range names {
		err := r.miscounted(name)
		for try := 1; err != nil && try < 3; try++ {
			r.world.Sleep(time.Second)
			err = r.miscounted(name)
		}
		if err != nil {
			r.world.Errorf("%s is at rest, but %v", name, err)
		}
	}
}

// miscounted returns what a node miscounts, or nil if the node does not answer.
func (r *run) miscounted(name string) error {
	r.mu.Lock()
	node, open := r.nodes[name], len(r.open[name])
	r.mu.Unlock()
	var err error
	if answered := r.world.Self().Ask(func() { err = node.Miscounted(open) }); !answered[0] {
		return nil
	}
	return err
}
