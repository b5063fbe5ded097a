package powtest

import (
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/pow"
)

// deepestReorg names the figure of the most blocks that a node has abandoned at once.
const deepestReorg = "deepest reorg"

// An arrival is a block's joining the chain of a node.
type arrival struct {
	block Hash
	node  string
}

// declareFigures sets up the figures of a run with added faults. An operation is a block's way
// from the first chain that has it into that of another node. It is timed only if the nodes report
// their moves, since the suite looks at other nodes just once a second.
func (n *network) declareFigures() {
	if !n.HasAddedFaults() {
		return
	}
	n.DeclareFigure("undone blocks", func() (int, bool) {
		n.mu.Lock()
		defer n.mu.Unlock()
		return len(n.undone), true
	})

	n.RaisePeak(deepestReorg, 0)

	appeared := map[Hash]time.Duration{}
	arrived := map[arrival]bool{}
	n.OnEvent(func(e sim.Event) {
		m, ok := e.State.(move)
		if !ok || m.Kind != string(pow.Moved) {
			return
		}
		n.mu.Lock()
		defer n.mu.Unlock()
		for _, block := range m.Disconnected {
			n.undone[block] = true
		}
		n.RaisePeak(deepestReorg, len(m.Disconnected))
		for _, block := range m.Connected {
			began, isKnown := appeared[block]
			if !isKnown {
				appeared[block] = e.At
			} else if !arrived[arrival{block, e.Node}] {
				answered := n.TimeOperation("blocks received", began)
				answered()
			}
			arrived[arrival{block, e.Node}] = true
		}
	})
}
