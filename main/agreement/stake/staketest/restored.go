package staketest

import (
	"fmt"
	"time"

	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/internal/chaintest"
	"6.824/main/agreement/stake"
	"6.824/main/agreement/step"
)

// restored is the event that tells the monitor which blocks a validator has found on its disk. A
// validator can crash between writing a block and reporting it, and later build on that block. The
// checks that follow a chain backwards would then find a gap in it.
type restored struct {
	config  stake.Config
	records []stake.Record
}

func (r restored) String() string { return fmt.Sprintf("records: %d", len(r.records)) }

// reportRestored reports the records from which a validator starts.
func reportRestored(p agreetest.Peer, cfg stake.Config, written []stake.Record) {
	if p.Observe != nil && len(written) > 0 {
		cfg.Keys = chaintest.KeysOf(cfg.ID) // the monitor's use of them must not be counted
		p.Observe(restored{cfg, written})
	}
}

// restores takes the blocks that nobody has reported. If one of them has justified a checkpoint,
// that report is lost too. A validator of the reference gets the block again and repeats the
// report, and the monitor counts its votes like those of any other.
func (m *monitor) restores(r restored, who string) {
	for i, record := range r.records {
		b := record.Block
		if b == nil || m.blocks[b.Digest()] != nil {
			continue
		}
		m.blocks[b.Digest()] = b
		for _, v := range b.Votes {
			m.signed(v)
		}
		// A slot early, the validator takes the block, and does not yet propose a rival.
		now := time.Duration(b.Slot-1) * r.config.SlotTime
		proposal := step.Event{From: b.Proposer, Message: &stake.Proposal{Block: b}}
		var out step.Output[stake.Record]
		stake.New(r.config, r.records[:i]).Step(now, proposal, &out)
		for _, event := range out.Events {
			if j, ok := event.(stake.Justified); ok && j.Block == b.Digest() {
				m.justifies(j, who)
			}
		}
	}
}
