package streamlettest

import (
	"fmt"

	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/quorum"
	"6.824/main/agreement/streamlet"
)

// restored is the event that tells the monitor what a player has found on its disk. A player can
// crash between writing that a block is notarized and reporting it, and later finalize that block.
type restored struct {
	Records []streamlet.Record `json:"-"` // too many for a trace
}

func (r restored) String() string { return fmt.Sprintf("records: %d", len(r.Records)) }

// reportRestored reports the records from which a player starts.
func reportRestored(p agreetest.Peer, written []streamlet.Record) {
	if p.Observe != nil && len(written) > 0 {
		p.Observe(restored{written})
	}
}

// restores takes the blocks that a player has stored with the votes of two thirds.
func (m *monitor) restores(r restored) {
	for _, record := range r.Records {
		var voters quorum.Set
		for _, v := range record.Votes {
			voters.Add(v.Voter)
		}
		if b := record.Block; b != nil && m.areTwoThirds(voters) {
			m.add(streamlet.Notarized{Epoch: b.Epoch, Block: b.Digest(), Parent: b.Parent})
		}
	}
}
