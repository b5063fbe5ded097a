package swarm

import (
	"math/rand/v2"
	"strconv"
	"strings"

	"6.824/kvraft/store"
	"6.824/raft/rsm"
)

// setup has the choices that hold for a whole run.
type setup struct {
	model
	rows        string  // the first letters of the keys
	concurrency int     // how many users there are
	leaseDrift  float64 // which all servers must share
	limited     bool    // the servers have a small MaxTransferBytes
	fewSessions bool    // they may have a small MaxSessions
}

// The sizes of large values. The first lies between the two limits of Settings.MaxTransferBytes,
// the second needs several pieces when its shard moves, and two of the third exceed a scan.
const (
	smallPad = 2500
	largePad = 20 << 10
	hugePad  = store.MaxValue/2 + 1
)

func drawSetup(r *rand.Rand) setup {
	s := setup{rows: OneOf(r, "d", "de", "den"), concurrency: OneOf(r, 1, 2, 3, 4, 5),
		leaseDrift: OneOf(r, 0, 0, 0.01), limited: r.IntN(4) == 0, fewSessions: r.IntN(3) == 0}
	s.wide = r.IntN(2) == 0
	if r.IntN(6) == 0 { // enough users for an overload
		s.rows, s.concurrency, s.wide = "defghij", 14, false
	}
	size := OneOf(r, 20, smallPad, largePad)
	switch {
	case s.limited:
		size = OneOf(r, smallPad, smallPad, largePad)
	case r.IntN(24) == 0:
		size, s.rows, s.concurrency = hugePad, "d", 1
	}
	var pad strings.Builder
	for pad.Len() < size { // no two parts are alike
		pad.WriteString("#" + strconv.Itoa(pad.Len()))
	}
	s.pad = pad.String()
	return s
}

// Settings are the options that an operator may change with a restart. The seed also draws those
// of rsmtest.Peer.DrawLimits, which apply where these are zero.
type Settings struct {
	MaxRaftState     int     `json:",omitempty"`
	LogRatio         float64 `json:",omitempty"`
	MaxSessions      int     `json:",omitempty"`
	MaxInFlight      int     `json:",omitempty"`
	ForwardReads     bool    `json:",omitempty"`
	MaxBacklogBytes  int     `json:",omitempty"`
	MaxTransferBytes int     `json:",omitempty"`
	SnapshotChunk    int     `json:",omitempty"`
	SnapshotRate     int     `json:",omitempty"`
	Upgraded         bool    `json:",omitempty"` // the machine has a later version: see rsm.Versioned
}

func (s *setup) drawSettings(r *rand.Rand) Settings {
	c := Settings{MaxRaftState: OneOf(r, -1, 1, 500, 2000, 8000), LogRatio: OneOf(r, 0, 0.5, 3),
		MaxInFlight: OneOf(r, 0, 0, 0, 3, 100), ForwardReads: r.IntN(3) > 0,
		MaxBacklogBytes: OneOf(r, 0, 0, 0, 100), SnapshotRate: OneOf(r, 0, 0, 100*len(s.pad)+20000)}
	if s.fewSessions {
		c.MaxSessions = OneOf(r, 0, 1, 2, 4)
	}
	if s.limited { // a server accepts a command of a leader whose limit is at most 4 KiB higher
		c.MaxTransferBytes = OneOf(r, smallPad-1000, smallPad+1000)
	}
	if len(s.pad) >= smallPad { // tiny chunks and frequent snapshots would take too long
		c.SnapshotChunk = len(s.pad)
		c.LogRatio = max(c.LogRatio, 0.5)
	}
	return c
}

func (s Settings) apply(c *rsm.Config) {
	c.MaxRaftState = s.MaxRaftState
	c.LogRatio = s.LogRatio
	c.MaxSessions = s.MaxSessions
	c.MaxInFlight = s.MaxInFlight
	c.Raft.ForwardReads = s.ForwardReads
	c.Raft.MaxBacklogBytes = s.MaxBacklogBytes
	c.Raft.MaxTransferBytes = s.MaxTransferBytes
	c.Raft.MaxSnapshotBytes = 1 << 30 // or MaxTransferBytes would prevent snapshots
	c.Raft.SnapshotChunk = s.SnapshotChunk
	c.Raft.SnapshotRate = s.SnapshotRate
}
