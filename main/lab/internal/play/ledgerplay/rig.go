package ledgerplay

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/main/lab/internal/play"
	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

// rig is the user's computer. It mines as fast as a node does. The user may have several
// identities, which are only keys: they take turns on the one computer. Their rewards are counted
// on the best chain.
type rig struct {
	net        *network
	identities int
	keys       map[int]ledger.Key
	tried      map[int]int             // nonces, by the number of identities at the time
	foundWith  map[consensus.Hash]int  // of anybody's block: how many identities there were
	found      map[consensus.Hash]bool // the rig's blocks
}

func newRig(n *network) *rig {
	return &rig{net: n, keys: map[int]ledger.Key{}, tried: map[int]int{},
		foundWith: map[consensus.Hash]int{}, found: map[consensus.Hash]bool{}}
}

// saw notes a new block. The initial blocks and the workbench's blocks are not counted, since
// nobody competed for them.
func (r *rig) saw(e *headers.Entry, b *ledger.Block) {
	if r.net.minerOf(b) != you {
		r.foundWith[e.Hash] = r.identities
	}
}

// mine tries one nonce after the other on the best tip that the user's machine has heard of.
func (r *rig) mine(a *sim.Actor) {
	n := r.net
	for turn := 0; ; turn++ {
		a.Sleep(time.Duration(float64(time.Second)/hashRate) / time.Duration(n.speedup()))
		if !n.works(you) {
			continue
		}
		r.tried[r.identities]++
		b := ledger.NewBlock(n.params, n.tree.Next(n.peer.heard, n.date()),
			r.key(turn%r.identities), nil, 0, binary.AppendVarint([]byte("rig"), n.Seed()))
		b.Header.Nonce = uint32(turn)
		if n.params.CheckWork(&b.Header, b.Hash()) == nil {
			r.found[b.Hash()] = true
			n.peer.publish(n.chain(n.learn(b)))
		}
	}
}

// key returns the key of an identity.
func (r *rig) key(identity int) ledger.Key {
	if _, ok := r.keys[identity]; !ok {
		r.keys[identity] = r.net.wallet(fmt.Sprintf("%s#%d", you, identity)).Key()
	}
	return r.keys[identity]
}

// panel compares the user's share of the identities with that of the blocks.
func (r *rig) panel() play.Panel {
	all := map[int]int{}
	won := map[int]int{}
	for e := r.net.best(); e.Height > 0; e = e.Parent() {
		identities := r.foundWith[e.Hash]
		all[identities]++
		if r.found[e.Hash] {
			won[identities]++
		}
	}
	p := play.Table("play.ledger.sybil", "identities", "names", "tried", "blocks", "share")
	used := append(slices.Collect(maps.Keys(r.tried)), r.identities)
	slices.Sort(used)
	for _, k := range slices.Compact(used) {
		p.Rows = append(p.Rows, play.Literals(k, percent(k, k+nodes), r.tried[k],
			fmt.Sprintf("%d / %d", won[k], all[k]), percent(won[k], all[k])))
	}
	return p
}

func percent(part, whole int) string {
	if whole == 0 {
		return "–"
	}
	return fmt.Sprintf("%.1f %%", 100*float64(part)/float64(whole))
}
