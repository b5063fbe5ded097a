package pow

import (
	"cmp"
	"fmt"
	"log/slog"
	"time"

	"6.824/labrpc/loop"
	"6.824/pow/consensus"
	"6.824/pow/internal/peerauth"
	"6.824/pow/internal/ratelimit"
	"6.824/pow/internal/tasks"
	"6.824/pow/internal/timers"
	"6.824/pow/ledger"
)

// This file puts a node together: the paper's node, its disk, and the extensions around them.

// extensions is the state of a node beyond the paper's. Only the loop uses it, unless a type says
// otherwise.
type extensions struct {
	network NetworkID     // never changes
	tasks   *tasks.Runner // long computations
	backlog []unsolicited // messages that wait for a later turn (extra_loop.go)

	callers       // who has sent a message (extra_callers.go)
	txRelay       // transactions that are announced, orphaned or rejected (extra_txrelay.go)
	clockWarnings // about blocks that are dated too far ahead (extra_clock.go)

	blocksInFlight map[consensus.Hash]bool  // blocks that requests have claimed (extra_blocks.go)
	rememberedBans map[string]time.Duration // when bans of removed peers end (extra_bans.go)
	peerTimers     *timers.Queue[*peer]
}

// peerExtensions is the state of a peer beyond the paper's. All times are on the clock of Node.now.
type peerExtensions struct {
	// timer has the loop call onPeerTimer. Code that gives the peer a deadline, or queues
	// something to announce to it or to request from it, must set the timer.
	timer *timers.Timer[*peer]

	requests    // timeouts and backoff (extra_requests.go)
	blockWindow // how many blocks to request, and when (extra_blocks.go)
	headerSync  // the minimum work of its chain (extra_presync.go)
	txQueues    // transactions to announce and to request (extra_txrelay.go)
	handshake   // how its messages are recognized (extra_callers.go)

	budget         *ratelimit.Budget
	bannedUntil    time.Duration
	onOtherNetwork bool // the last reply had another NetworkID
	clockWarning   clockWarning
}

// Make starts a node from the state on its disk. It serves its peers once the caller has
// registered it: server.AddService(labrpc.MakeService(node)). The error is the config's or the
// disk's.
func Make(cfg Config) (*Node, error) {
	if err := cfg.check(); err != nil {
		return nil, err
	}
	cfg = withDefaults(cfg)
	cfg.Rand = peerauth.NewRand(cfg.Rand)
	chain, err := ledger.Open(ledger.Config{Params: cfg.Params, Disk: cfg.Disk, Sigs: cfg.Sigs,
		SnapshotEvery: cfg.snapshotEvery, CacheBytes: cfg.CacheBytes, Logger: cfg.Logger})
	if err != nil {
		return nil, fmt.Errorf("pow: %w", err)
	}
	n := extend(newNode(cfg, chain))
	for _, p := range cfg.Peers {
		n.addPeer(p)
	}
	if err := n.start(); err != nil {
		return nil, fmt.Errorf("pow: %w", err)
	}
	return n, nil
}

// extend gives a new node its extensions.
func extend(n *Node) *Node {
	limits := n.cfg.Limits
	n.extensions = extensions{
		network: networkOf(n.cfg.Params, limits), tasks: tasks.New(n.post),
		callers: newCallers(limits), txRelay: newTxRelay(limits),
		blocksInFlight: map[consensus.Hash]bool{}, rememberedBans: map[string]time.Duration{},
		peerTimers: timers.NewQueue[*peer](),
	}
	return n
}

func withDefaults(cfg Config) Config {
	cfg.Logger = cmp.Or(cfg.Logger, slog.Default())
	if cfg.Host == nil {
		cfg.Host = loop.Real
	}
	if cfg.Observe == nil {
		cfg.Observe, cfg.OmitChain = func(Event) {}, true
	}
	if cfg.Sigs == nil {
		cfg.Sigs = ledger.NewSigCache(20_000)
	}
	cfg.Limits = cfg.Limits.withDefaults(cfg.Params)
	return cfg
}
