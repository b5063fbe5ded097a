package pow

import (
	"errors"
	"fmt"

	"6.824/pow/internal/ratelimit"
)

// SetSnapshotEvery sets the number of blocks between the snapshots of a node's coins.
func (c *Config) SetSnapshotEvery(blocks int) { c.snapshotEvery = blocks }

// Miscounted compares the counters of a node that is at rest with what they count, and returns the
// differences. openCalls is the number of the node's calls that the network has not ended yet.
func (n *Node) Miscounted(openCalls int) error {
	var errs []error
	compare := func(what string, counter, want int) {
		if counter != want {
			errs = append(errs, fmt.Errorf("it counts %d %s instead of %d", counter, what, want))
		}
	}
	// A dead node has no counters that matter.
	_ = n.onLoop(func() error {
		n.compareRequests(compare, openCalls)
		n.compareTxs(compare)
		n.compareBudget(compare, "strangers", n.strangers)
		for _, p := range n.peers {
			n.compareBudget(compare, p.Name, p.budget)
		}
		return nil
	})
	return errors.Join(errs...)
}

// A comparison takes a counter, and the number of the things that it counts.
type comparison func(what string, counter, want int)

func (n *Node) compareRequests(compare comparison, openCalls int) {
	calls, blocks := 0, 0
	for _, p := range n.peers {
		open := int(p.openCalls.Load())
		compare("open calls to "+p.Name, open, max(open, 0))
		calls += open
		if req := p.inFlight[blocksRequest]; req != nil && req.claims {
			blocks += len(req.hashes)
		}
	}
	// The network also counts the calls to peers that were removed.
	compare("open calls", calls, min(calls, openCalls))
	compare("blocks in flight", len(n.blocksInFlight), blocks)
}

func (n *Node) compareTxs(compare comparison) {
	ids, _ := n.pool.IDsFrom(0, n.pool.Len())
	bytes := 0
	for _, id := range ids {
		bytes += n.pool.Get(id).Size()
	}
	compare("bytes in the mempool", n.pool.Bytes(), bytes)
	counter, want := n.orphans.CountBytes()
	compare("bytes of orphans", counter, want)

	entries := map[*peer]int{}
	for _, a := range n.inventory {
		entries[a.current]++
		for _, p := range a.fallbacks {
			entries[p]++
		}
	}
	for _, p := range n.peers {
		compare("announced ids of "+p.Name, p.inventoryEntries, entries[p])
	}
}

func (n *Node) compareBudget(compare comparison, sender string, b *ratelimit.Budget) {
	waiting := 0
	for _, e := range n.backlog {
		if e.sender == b {
			waiting++
		}
	}
	queued := n.cfg.Limits.Mailbox - freePlaces(b.TryEnqueue, b.Dequeue)
	compare("waiting messages of "+sender, queued, waiting)
	replies := ratelimit.MaxReplies - freePlaces(b.TryBeginReply, b.EndReply)
	compare("replies in preparation for "+sender, replies, 0)
}
