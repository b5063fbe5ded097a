package raft

import (
	"cmp"
	"log/slog"
	"math"
	"math/rand/v2"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/loop"
	"6.824/raft/consensus"
)

// Config is what [Make] can be told beyond the course's arguments. The zero value of every field
// selects its default.
type Config struct {
	// Cluster names the cluster, and must be the same for all servers. The disk keeps the name,
	// and Make refuses a disk with another. Clusters without names are told apart as well, but
	// only after their first commit, and only by asking other servers. See [Identity].
	Cluster string

	// ElectionTimeout is the minimum time without a leader after which a peer stands for election.
	// Each timeout is drawn from [ElectionTimeout, 2*ElectionTimeout). All peers should have the
	// same. The default is 300 ms, which suits networks that deliver within some 30 ms and still
	// replaces a dead leader within a second.
	ElectionTimeout time.Duration
	// Heartbeat is the heartbeat interval of an idle leader. It must be less than ElectionTimeout.
	// The default is 100 ms.
	Heartbeat time.Duration
	// SnapshotChunk is the maximum number of snapshot bytes in one message. Slow links get smaller
	// chunks. The default is 1 MiB.
	SnapshotChunk int
	// SnapshotRate is the maximum number of snapshot bytes per second that a leader sends to one
	// peer, so that both have time for clients. If the log outgrows the snapshot meanwhile, the
	// next snapshot is sent faster. The default is 64 MiB.
	SnapshotRate int
	// MaxTransferBytes is the maximum size of an encoded command, with the names of its fields.
	// Start refuses larger ones. It bounds what a faulty leader can make this peer buffer. All
	// peers should have the same limit: a peer that is sent a larger command stops with
	// [ErrSettings]. The default is 1 GiB.
	MaxTransferBytes int
	// MaxSnapshotBytes is the same for a snapshot. Once the service's state is larger, the log is
	// no longer compacted. The default is MaxTransferBytes if that is set, and otherwise no limit.
	MaxSnapshotBytes int
	// MaxBacklogBytes bounds the entries that the service has not applied yet: see section
	// Overload in the package's documentation. It also bounds what is committed in one round trip,
	// but not the size of a command. With a bound, [Raft.Start] may wait, and may refuse a command.
	// By default, only [Raft.Offer] and [Raft.Next] keep to a bound, of 16 MiB. A call of Start
	// then takes the commands that were offered before it into the log, beyond that bound.
	MaxBacklogBytes int
	// MaxOfferedBytes bounds the commands of [Raft.Offer] that wait for room in the backlog. The
	// default is 64 MiB.
	MaxOfferedBytes int
	// DiskTimeout is how long a write may take before the disk counts as hung: see [ErrDiskHung].
	// A write gets another second for each MiB. The default is ten election timeouts, and at least
	// 3 s.
	DiskTimeout time.Duration

	// LeaseDrift makes [Raft.ReadIndex] faster while clocks can be trusted: a leader that a quorum
	// has answered within an election timeout returns at once (dissertation §6.4.1). The value is
	// the largest error in the rate of any server's clock, 0.01 for one percent. LeaseDrift and
	// ElectionTimeout must be the same for all servers, or they refuse each other. If a clock is
	// worse, or stands still while its machine is suspended, reads may be stale. The default, 0,
	// trusts no clock.
	LeaseDrift float64

	// ForwardReads makes [Raft.ReadIndex] work at followers: they ask the leader for the index.
	// All peers must be registered as labrpc services by the name Raft, as usual.
	ForwardReads bool

	// Join makes the peer a server that joins a running cluster: it waits until a leader adds it.
	// See [Raft.Change]. Join matters only at the first start; later, the stored state decides.
	Join bool
	// Dial returns the end for calls to a server that is not among the peers that Make was given,
	// or nil if there is none. The peer keeps the first end that it gets for each server.
	Dial func(id int) *labrpc.ClientEnd

	// Recover is called by Make with what is on the disk, unless that is empty, before anything
	// is written. It returns the snapshot to continue with: the stored one, or the same state in
	// another format. If it returns an error, the peer fails with it and leaves the disk as it is.
	Recover func(Stored) (snapshot []byte, err error)

	// Rand is the source of the election timeouts. The peer must be its only user. The default is
	// seeded at random.
	Rand *rand.Rand
	// Host is the machine that the peer runs on: its timers follow the host's clock, and it passes
	// the host's gate before it handles events. The default is the real machine.
	Host Host

	// Observe is called with every [Transition] of the peer. It runs on the peer's event loop, so
	// it must not block, and may call no methods of the peer but GetState, Status, Err and Kill.
	Observe func(Transition)
	// ObserveRole is called whenever the peer enters another term, and when it gains or loses
	// leadership, also when a leader fails or its disk hangs. It is called, too, when the peer no
	// longer knows a leader, and when [Status].Removed changes. The rules of Observe apply. A
	// service uses it to tell its clients at once that a command may never be committed.
	ObserveRole func(term int, leads bool)
	// Logger receives fatal errors at the error level, and elections and snapshots at the debug
	// level. The default is slog.Default().
	Logger *slog.Logger
}

// A Host is the machine that a peer runs on, as far as a simulator can control it.
type Host = loop.Host

// bounded reports whether the service has asked for a bound on its backlog.
func (c *Config) bounded() bool { return c.MaxBacklogBytes > 0 }

func newConfig(change []func(*Config)) Config {
	var c Config
	for _, f := range change {
		f(&c)
	}
	if c.Rand == nil {
		c.Rand = rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64()))
	}
	if c.MaxSnapshotBytes <= 0 {
		c.MaxSnapshotBytes = cmp.Or(max(c.MaxTransferBytes, 0), math.MaxInt)
	}
	if c.MaxTransferBytes <= 0 {
		c.MaxTransferBytes = consensus.DefaultMaxTransferBytes
	}
	if c.MaxOfferedBytes <= 0 {
		c.MaxOfferedBytes = 64 << 20
	}
	if c.ElectionTimeout <= 0 {
		c.ElectionTimeout = consensus.DefaultElectionTimeout
	}
	if c.Heartbeat <= 0 {
		c.Heartbeat = consensus.DefaultHeartbeat
	}
	if c.DiskTimeout <= 0 {
		c.DiskTimeout = 10 * max(c.ElectionTimeout, consensus.DefaultElectionTimeout)
	}
	if c.Host == nil {
		c.Host = loop.Real
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	return c
}
