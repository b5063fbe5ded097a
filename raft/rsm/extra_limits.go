package rsm

import (
	"cmp"
	"log/slog"
	"math"
	"math/rand/v2"
	"strings"

	"6.824/raft"
	"6.824/raft/consensus"
	"6.824/raft/internal/sizelimit"
	"6.824/raft/rsm/internal/admit"
)

// This file derives the limits of a server and of its Raft from a Config.

const (
	defaultMaxInFlight      = 1 << 14
	defaultMaxInFlightBytes = 64 << 20
)

func (c *Config) setDefaults() {
	if c.MaxInFlight <= 0 {
		c.MaxInFlight = defaultMaxInFlight
	}
	if c.MaxInFlightBytes == 0 {
		c.MaxInFlightBytes = defaultMaxInFlightBytes
	}
	if c.Rand == nil {
		c.Rand = rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64()))
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	if c.Raft.Host == nil {
		c.Raft.Host = c.Host
	}
	if c.Raft.Logger == nil {
		c.Raft.Logger = c.Logger
	}
	if c.Raft.MaxBacklogBytes <= 0 {
		c.Raft.MaxBacklogBytes = min(c.quarterOfLog(), consensus.DefaultMaxBacklogBytes)
	}
}

func (c *Config) limits() admit.Limits {
	return admit.Limits{Calls: c.MaxInFlight, Bytes: c.MaxInFlightBytes,
		Backlog: c.Raft.MaxBacklogBytes}
}

// maxCommand returns the limit on the size of a command.
func (c *Config) maxCommand() int {
	return cmp.Or(max(c.Raft.MaxTransferBytes, 0), consensus.DefaultMaxTransferBytes)
}

// configureRaft applies the caller's configuration.
func (s *Server[Op, Result]) configureRaft(c *raft.Config) {
	*c = s.config.Raft
	c.Cluster = strings.TrimSpace(s.config.Service + " " + c.Cluster)
	c.Recover = s.formats.recover
	c.MaxOfferedBytes = math.MaxInt // admission has its own bound
	// checkSize applies the limit to commands. If it is also the limit of snapshots, those may
	// exceed it by the names of their fields.
	if c.MaxTransferBytes <= 0 && c.MaxSnapshotBytes <= 0 {
		c.MaxSnapshotBytes = math.MaxInt
	}
	c.MaxTransferBytes = sizelimit.WithNames(s.config.maxCommand())
}

// With each snapshot, raft writes the entries that are not applied yet to the disk again. Unless
// they are few, a snapshot waits until it replaces backlogRatio times as many bytes. A higher ratio
// would save more writes under overload, but would let the log grow further beyond MaxRaftState.
const (
	backlogRatio = 2
	smallBacklog = 16 << 10 // bytes
)

// quarterOfLog returns a quarter of the size that the log may reach under load: the course's eight
// times MaxRaftState, but at least 8 MiB, so that a smaller MaxRaftState costs no throughput.
//
// One quarter is for the applied entries that wait for a snapshot, and one for the backlog. A
// follower needs the other two: it gets more entries before it learns that the last ones are
// committed, and before its request for a pause arrives.
func (c *Config) quarterOfLog() int {
	if c.MaxRaftState <= 0 || c.MaxRaftState > math.MaxInt/2 {
		return math.MaxInt
	}
	return 2 * max(c.MaxRaftState, 1<<20)
}

// postponesSnapshot reports whether a snapshot that is due has to wait: for a smaller backlog, or
// for the end of data of version 1, as extra_old.go explains.
//
// The backlog changes only in a turn of raft, which nextMessage has waited for.
func (s *Server[Op, Result]) postponesSnapshot() bool {
	return s.formats.inV1 || s.config.waitsForBacklog(s.logGrowth, s.rf.Backlog())
}

// waitsForBacklog reports whether a snapshot would write too many bytes again, for a log that has
// grown by growth bytes. Only a bound of the service's own allows a backlog beyond its quarter.
func (c *Config) waitsForBacklog(growth, backlog int) bool {
	backlog = min(backlog, c.Raft.MaxBacklogBytes)
	mayGrow := growth < c.quarterOfLog() || backlog > c.quarterOfLog()
	return mayGrow && backlog > smallBacklog && backlog > growth/backlogRatio
}
