package pow

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/loop"
	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

// Config describes a node. Params, Name and Rand must be set.
type Config struct {
	Params *consensus.Params
	Name   string      // must equal the Peer.Name under which other nodes know this node
	Peers  []Peer      // the initial peers; [Node.AddPeer] adds more
	Disk   ledger.Disk // nil: the node keeps everything in memory
	// Rand seeds the node's own random numbers: which peer it asks, what makes its coinbases
	// unique, and the passes by which it recognizes its peers. Only Make draws from it. Seed it
	// with something that other nodes can't guess.
	Rand *rand.Rand
	Host loop.Host        // lets a simulator pause the node or skew its clock; nil: loop.Real
	Sigs *ledger.SigCache // a cache of verified signatures; nil: the node makes its own

	HashRate float64    // in hashes per second of the node's clock; 0: it does not mine
	Payout   ledger.Key // the owner of its block rewards
	Pool     ledger.PoolConfig
	Limits   Limits
	Ahead    time.Duration // how far the node's date is ahead of the true date; negative: behind

	// Observe is called with everything that changes the node; nil: nobody watches. It is called
	// on the node's loop: it must not block or call the node.
	Observe func(Event)

	// OmitChain leaves the blocks out of the Started event, which saves reading all of them.
	OmitChain bool
	// CacheBytes bounds the blocks that stay in memory: see [ledger.Config].
	CacheBytes int

	// Logger is warned of a torn log, of other networks and of wrong clocks; nil: slog.Default.
	Logger *slog.Logger

	snapshotEvery int // see [ledger.Config]; only tests set it
}

func (cfg Config) check() error {
	if cfg.Params == nil || cfg.Rand == nil || cfg.Name == "" {
		return errors.New("pow: Config needs Params, Rand and Name")
	}
	if cfg.HashRate < 0 {
		return fmt.Errorf("pow: negative HashRate %v", cfg.HashRate)
	}
	if math.IsNaN(cfg.HashRate) || math.IsInf(cfg.HashRate, 0) {
		return fmt.Errorf("pow: HashRate %v is not finite", cfg.HashRate)
	}
	if l := cfg.Limits; min(l.Headers, l.Blocks, l.Txs) < 0 || min(l.RequestTime, l.Poll) < 0 {
		return fmt.Errorf("pow: negative size of a message or interval in Limits %+v", l)
	}
	return nil
}

// Peer is another node that this one talks to.
type Peer struct {
	Name string
	End  *labrpc.ClientEnd
}

// Limits bound the memory and time that other nodes can make a node spend. Zero values stand for
// the defaults, which the comments give. No limit is part of consensus.
type Limits struct {
	// A chain of headers is stored if its total work is at least MinWork (nMinimumChainWork in
	// Bitcoin Core; default 0), and at least the work that the active chain had GateDepth blocks
	// (144) below its tip. A peer may send up to Pending bytes of headers (16,000,000) to reach
	// that work. Meanwhile the node keeps only 32 bytes per message (headers presync).
	MinWork   consensus.Uint256
	GateDepth int
	Pending   int

	// The most items in one message. All nodes of a network must agree on them: see [NetworkID].
	Headers int // 500
	Blocks  int // 16
	Txs     int // 100

	// The sizes of queues.
	Wanted      int // announced transactions that wait for download, per peer; 1,000
	Orphans     int // transactions whose inputs are not known yet; 100
	OrphanBytes int // their total size; 1,000,000
	Mailbox     int // unhandled messages of one peer, or of all strangers together; 1,000

	// Announced is how many announcements of one peer, or of all strangers, are handled in ten
	// seconds; 200.
	Announced int

	// RequestTime is how long a request for blocks or transactions keeps the node from asking
	// another peer; 5 s. It need not cover the round trip: the node also syncs from slower peers.
	RequestTime time.Duration

	Poll time.Duration // the mean time between polls of a random peer; the block spacing
	Ban  time.Duration // how long a peer that has lied is ignored; an hour
}

func (l Limits) withDefaults(p *consensus.Params) Limits {
	l.GateDepth = cmp.Or(l.GateDepth, 144)
	l.Pending = cmp.Or(l.Pending, 16_000_000)
	l.Headers = cmp.Or(l.Headers, 500)
	l.Blocks = cmp.Or(l.Blocks, 16)
	l.Txs = cmp.Or(l.Txs, 100)
	l.Wanted = cmp.Or(l.Wanted, 1000)
	l.Orphans = cmp.Or(l.Orphans, 100)
	l.OrphanBytes = cmp.Or(l.OrphanBytes, 1_000_000)
	l.Mailbox = cmp.Or(l.Mailbox, 1000)
	l.Announced = cmp.Or(l.Announced, 200)
	l.RequestTime = cmp.Or(l.RequestTime, 5*time.Second)
	l.Poll = cmp.Or(l.Poll, time.Duration(p.Spacing())*time.Second)
	l.Ban = cmp.Or(l.Ban, time.Hour)
	return l
}
