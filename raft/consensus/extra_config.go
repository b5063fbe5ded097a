package consensus

import (
	"fmt"
	"time"
)

// Options are the settings of the extensions. A field that is zero selects its default.
type Options struct {
	// CommitDelay is how long a leader waits for an append that can carry a new commit index
	// before it sends an empty one.
	CommitDelay time.Duration

	// These bound the in-flight window of each peer. The window also adapts to the link, such that
	// a heartbeat rarely queues for longer than a heartbeat interval: see internal/flow.
	MaxInflight int // messages
	// MaxInflightBytes also bounds the out-of-order messages that a follower buffers, and the
	// entries that a leader appends while its disk is busy.
	MaxInflightBytes int
	MaxBatchBytes    int // per append; larger entries are split
	SnapshotChunk    int // snapshot bytes per message
	SnapshotRate     int // snapshot bytes per second to one peer; more would delay clients

	// MaxTransferBytes is the maximum size of an entry. The driver must not pass in larger ones.
	// It bounds what a faulty leader can make a follower buffer.
	MaxTransferBytes int
	// MaxSnapshotBytes is the same for a snapshot. The default is MaxTransferBytes.
	MaxSnapshotBytes int

	// MaxBacklogBytes is the size of the committed entries that the service has not applied, at
	// which a follower asks its leader for a pause: see extra_backlog.go.
	MaxBacklogBytes int

	// SnapshotsOnDisk says that the driver saves each snapshot before the node takes it, and reads
	// it again on request. See extra_ondisk.go.
	SnapshotsOnDisk bool

	// TailBytes bounds the compacted entries that a leader keeps in memory for followers that are
	// up and still need them. If the snapshot is larger than TailBytes, its size is the bound. A
	// follower that can't catch up within that never will: the log outgrows its link.
	TailBytes int

	// LeaseDrift turns on reads by lease, and is the largest error in the rate of any
	// clock: 0.01 for one percent. All servers must have the same. See extra_lease.go.
	LeaseDrift float64
}

// The defaults of the options.
const (
	DefaultCommitDelay      = 5 * time.Millisecond
	DefaultMaxInflight      = 16
	DefaultMaxInflightBytes = 8 << 20
	DefaultMaxBatchBytes    = 1 << 20
	DefaultSnapshotChunk    = 1 << 20
	DefaultSnapshotRate     = 64 << 20
	DefaultMaxTransferBytes = 1 << 30
	DefaultMaxBacklogBytes  = 16 << 20
	DefaultTailBytes        = 1 << 20
)

// complete fills in the defaults and validates c.
func (c *Config) complete() error {
	if c.ID < 0 || c.ID > maxServer {
		return fmt.Errorf("consensus: invalid ID %d", c.ID)
	}
	if len(c.Members.Voters)+len(c.Members.Learners) > 0 {
		if err := c.Members.Check(); err != nil {
			return fmt.Errorf("consensus: invalid members: %w", err)
		}
	}
	c.Members = c.Members.Sorted()
	if c.Rand == nil {
		return fmt.Errorf("consensus: Rand is nil")
	}
	setDefault(&c.ElectionTimeout, DefaultElectionTimeout)
	setDefault(&c.Heartbeat, DefaultHeartbeat)
	setDefault(&c.CommitDelay, DefaultCommitDelay)
	setDefault(&c.MaxInflight, DefaultMaxInflight)
	setDefault(&c.MaxInflightBytes, DefaultMaxInflightBytes)
	setDefault(&c.MaxBatchBytes, DefaultMaxBatchBytes)
	setDefault(&c.SnapshotChunk, DefaultSnapshotChunk)
	setDefault(&c.SnapshotRate, DefaultSnapshotRate)
	setDefault(&c.MaxTransferBytes, DefaultMaxTransferBytes)
	setDefault(&c.MaxSnapshotBytes, c.MaxTransferBytes)
	setDefault(&c.MaxBacklogBytes, DefaultMaxBacklogBytes)
	setDefault(&c.TailBytes, DefaultTailBytes)
	if c.LeaseDrift < 0 || c.LeaseDrift >= 0.5 {
		return fmt.Errorf("consensus: LeaseDrift %v is not between 0 and 0.5", c.LeaseDrift)
	}
	if c.Heartbeat >= c.ElectionTimeout {
		return fmt.Errorf("consensus: Heartbeat %v must be less than ElectionTimeout %v",
			c.Heartbeat, c.ElectionTimeout)
	}
	return nil
}

// snapshotLimit returns the name of the setting that limits snapshots.
func (c *Config) snapshotLimit() string {
	if c.MaxSnapshotBytes == c.MaxTransferBytes {
		return "MaxTransferBytes"
	}
	return "MaxSnapshotBytes"
}

func setDefault[T int | time.Duration](v *T, d T) {
	if *v <= 0 {
		*v = d
	}
}

// validate returns an error if no Raft can have written r.
func (r Restored) validate(cfg *Config) error {
	if r.Term < 0 || r.VotedFor < -1 || r.VotedFor > maxServer {
		return fmt.Errorf("consensus: restored term %d, vote for %d", r.Term, r.VotedFor)
	}
	if r.Members != nil {
		if _, err := decodeConfiguration(r.Members); err != nil {
			return fmt.Errorf("%w in the restored snapshot", err)
		}
	}
	if r.SnapshotIndex < 0 || r.SnapshotTerm < 0 ||
		(r.SnapshotIndex == 0) != (r.SnapshotTerm == 0) {
		return fmt.Errorf("consensus: restored snapshot has index %d and term %d", r.SnapshotIndex,
			r.SnapshotTerm)
	}
	if len(r.Snapshot) > cfg.MaxSnapshotBytes {
		return fmt.Errorf("consensus: restored snapshot has %d bytes, more than %s %d",
			len(r.Snapshot), cfg.snapshotLimit(), cfg.MaxSnapshotBytes)
	}
	term := r.SnapshotTerm
	for i, e := range r.Entries {
		if e.Term < term || e.Term < 1 || e.Term > r.Term {
			return fmt.Errorf("consensus: restored entry %d has term %d, but follows term %d "+
				"and the current term is %d", r.SnapshotIndex+1+i, e.Term, term, r.Term)
		}
		term = e.Term
	}
	if term > r.Term {
		return fmt.Errorf("consensus: restored snapshot has term %d, but the current term is %d",
			term, r.Term)
	}
	return nil
}
