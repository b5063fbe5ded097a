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
	keySuffix   string  // with which a third of the keys end
	concurrency int     // how many users there are
	leaseDrift  float64 // which all servers must share
	fewSessions bool    // the servers may have a small MaxSessions
	limits      []int   // the servers' values of MaxTransferBytes, if they have any
}

// The sizes of large values.
const (
	smallPad = 2500                 // above the lower of setup.limits, and below the higher
	largePad = 50 << 10             // its shard moves in several pieces
	hugePad  = store.MaxValue/2 + 1 // two such values don't fit into the result of a scan
)

func drawSetup(r *rand.Rand) setup {
	s := setup{rows: OneOf(r, "d", "de", "den"), concurrency: OneOf(r, 1, 2, 3, 4, 5),
		leaseDrift: OneOf(r, 0, 0, 0.01), fewSessions: r.IntN(3) == 0}
	s.wide = r.IntN(2) == 0 && len(s.rows) < 3 // more keys would take too long to check
	if r.IntN(6) == 0 {                        // enough users for an overload
		s.rows, s.concurrency, s.wide = "defghij", 14, false
	}
	size := OneOf(r, 20, 20, smallPad, largePad)
	switch {
	case r.IntN(4) == 0:
		// The limits are less than 4 KiB apart, so that followers accept all that a leader does.
		size = smallPad
		s.limits = []int{smallPad - 1000, smallPad + 1000}[:OneOf(r, 1, 2, 2)]
	case r.IntN(24) == 0:
		size, s.rows, s.concurrency = hugePad, "d", 1
	}
	s.keySuffix = "a"
	if size == largePad { // other runs may have messages that are too small for such keys
		s.keySuffix = longMark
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
	MaxRaftState     int                     `json:",omitempty"`
	LogRatio         float64                 `json:",omitempty"`
	MaxSessions      int                     `json:",omitempty"`
	MaxInFlight      int                     `json:",omitempty"`
	ForwardReads     bool                    `json:",omitempty"`
	MaxBacklogBytes  int                     `json:",omitempty"`
	MaxTransferBytes [machinesPerService]int `json:",omitzero"`
	SnapshotChunk    int                     `json:",omitempty"`
	SnapshotRate     int                     `json:",omitempty"`
	Upgraded         bool                    `json:",omitempty"` // see rsm.Versioned
}

func (s *setup) drawSettings(r *rand.Rand) Settings {
	c := Settings{MaxRaftState: OneOf(r, -1, 1, 500, 2000, 8000), LogRatio: OneOf(r, 0, 0.5, 3),
		MaxInFlight: OneOf(r, 0, 0, 0, 3, 100), ForwardReads: r.IntN(3) > 0,
		MaxBacklogBytes: OneOf(r, 0, 0, 0, 100),
		SnapshotRate:    OneOf(r, 0, 0, 100*len(s.pad)+20000)}
	if s.fewSessions {
		c.MaxSessions = OneOf(r, 0, 1, 2, 4)
	}
	for i := range c.MaxTransferBytes {
		if s.limits != nil {
			c.MaxTransferBytes[i] = OneOf(r, s.limits...)
		}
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
	c.Raft.MaxTransferBytes = s.MaxTransferBytes[c.Me]
	c.Raft.MaxSnapshotBytes = 1 << 30 // or MaxTransferBytes would prevent snapshots
	c.Raft.SnapshotChunk = s.SnapshotChunk
	c.Raft.SnapshotRate = s.SnapshotRate
}
