package staketest

import (
	"fmt"

	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/stake"
)

// restored is the event that tells the monitor which blocks a validator has found on its disk. A
// validator can crash between writing a block and reporting it, and later build on that block. The
// checks that follow a chain backwards would then find a gap in it.
type restored struct {
	Blocks []*stake.Block `json:"-"` // too many for a trace
}

func (r restored) String() string { return fmt.Sprintf("blocks: %d", len(r.Blocks)) }

// reportRestored reports the blocks among the records from which a validator starts.
func reportRestored(p agreetest.Peer, written []stake.Record) {
	var event restored
	for _, record := range written {
		if record.Block != nil {
			event.Blocks = append(event.Blocks, record.Block)
		}
	}
	if p.Observe != nil && len(event.Blocks) > 0 {
		p.Observe(event)
	}
}

// restores takes the blocks that nobody has reported. If one of them has justified a checkpoint,
// that report is lost too. The monitor can't count the votes without it, so it accepts their link.
func (m *monitor) restores(r restored) {
	for _, b := range r.Blocks {
		id := b.Digest()
		if m.blocks[id] != nil {
			continue
		}
		m.blocks[id] = b
		for _, v := range b.Votes {
			m.signed(v)
			m.unsure = append(m.unsure, v.Link)
		}
	}
}
