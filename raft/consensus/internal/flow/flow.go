// Package flow carries a leader's log and snapshots to a follower over a link that may be slow,
// and may lose or reorder messages. The Raft papers leave this to "retry indefinitely".
//
// A leader has a [Sender] for each follower, which decides what to send next, how much, and when:
//
//	inflight.go    loss detection (RFC 8985)
//	roundtrip.go   round-trip times and timeouts (RFC 6298)
//	pace.go        congestion control
//
// A follower has a [Receiver], which holds what can't be used yet:
//
//	reorder.go     appends that arrive before their predecessors
//	reassembly.go  fragments of large entries and of snapshots
//
// Neither changes a log, a term or a commit index. To Raft they look like a network that delays
// and repeats messages.
package flow

import (
	"math"
	"time"
)

// Config has the settings of the same names in package consensus. All are required.
type Config struct {
	Heartbeat        time.Duration
	ElectionTimeout  time.Duration
	MaxInflight      int
	MaxInflightBytes int
	MaxTransferBytes int
	MaxSnapshotBytes int
	SnapshotRate     int
}

// EntryOverhead approximates the size of an encoded entry without its data, while the entry is
// still in parts.
const EntryOverhead = 8

const never = time.Duration(math.MaxInt64)
