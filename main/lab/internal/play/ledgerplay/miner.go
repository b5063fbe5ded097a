package ledgerplay

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/main/lab/internal/play"
	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

// A userMiner is the user's computer, which mines as fast as one full node.
//
// It demonstrates that a Sybil attack is useless against proof of work. The user may create many
// identities, but these are only keys that share the hash power of one computer, so the user's
// share of the blocks stays the same.
type userMiner struct {
	net           *network
	numIdentities int
	keys          map[int]ledger.Key // caches the key of each identity

	attempts          map[int]int             // maps numIdentities to nonces tried with it
	identitiesAtBlock map[consensus.Hash]int  // value of numIdentities when each block was found
	isOwnBlock        map[consensus.Hash]bool // the set of blocks that this miner found
}

// identitySeparator separates the machine from the identity in a wallet name such as "pow/you#7".
const identitySeparator = "#"

func newUserMiner(net *network) *userMiner {
	return &userMiner{
		net:               net,
		keys:              map[int]ledger.Key{},
		attempts:          map[int]int{},
		identitiesAtBlock: map[consensus.Hash]int{},
		isOwnBlock:        map[consensus.Hash]bool{},
	}
}

// run tries one nonce after another on the best tip that the user's machine knows, and publishes
// each block that it finds. It runs until the simulation ends.
func (m *userMiner) run(actor *sim.Actor) {
	const baseInterval = time.Duration(float64(time.Second) / baseHashRate)
	net := m.net
	for attempt := 0; ; attempt++ {
		actor.Sleep(baseInterval / time.Duration(net.hashRateFactor()))
		if !net.IsRunning(userNode) {
			continue
		}
		m.attempts[m.numIdentities]++

		position := net.tree.Next(net.peer.bestTip, net.unixTime())
		owner := m.keyOf(attempt % m.numIdentities)
		salt := binary.AppendVarint([]byte("rig"), net.Seed()) // makes hashes depend on the seed
		block := ledger.NewBlock(net.params, position, owner, nil, noFees, salt)
		block.Header.Nonce = uint32(attempt)
		if net.meetsTarget(&block.Header) {
			m.isOwnBlock[block.Hash()] = true
			tip := net.addBlock(block)
			net.peer.publish(net.chainTo(tip))
		}
	}
}

// keyOf returns the key of the identity with the given number.
func (m *userMiner) keyOf(identity int) ledger.Key {
	key, ok := m.keys[identity]
	if !ok {
		key = m.net.wallet(userNode + identitySeparator + strconv.Itoa(identity)).Key()
		m.keys[identity] = key
	}
	return key
}

// recordBlock adds a new public block to the statistics. It skips blocks that the user created
// manually, because they were not mined in competition with the nodes. Their reward goes to the
// wallet named userNode, without an identity number.
func (m *userMiner) recordBlock(entry *headers.Entry, block *ledger.Block) {
	if m.net.recipientOf(block.Txs[0]) != userNode {
		m.identitiesAtBlock[entry.Hash] = m.numIdentities
	}
}

// panel compares the user's share of all identities with the user's share of the blocks on the
// best chain. It has one row for each number of identities that the user has tried.
func (m *userMiner) panel() play.Panel {
	allBlocks := map[int]int{}
	ownBlocks := map[int]int{}
	for entry := m.net.bestTip(); entry.Height > 0; entry = entry.Parent() {
		identities := m.identitiesAtBlock[entry.Hash]
		allBlocks[identities]++
		if m.isOwnBlock[entry.Hash] {
			ownBlocks[identities]++
		}
	}

	identityCounts := append(slices.Collect(maps.Keys(m.attempts)), m.numIdentities)
	slices.Sort(identityCounts)
	panel := play.NewTable("play.ledger.sybil", "identities", "names", "tried", "blocks", "share")
	for _, identities := range slices.Compact(identityCounts) {
		panel.Rows = append(panel.Rows, play.LiteralCells(
			identities,
			formatPercent(identities, identities+numNodes),
			m.attempts[identities],
			fmt.Sprintf("%d / %d", ownBlocks[identities], allBlocks[identities]),
			formatPercent(ownBlocks[identities], allBlocks[identities]),
		))
	}
	return panel
}

// formatPercent formats part/whole as a percentage, or as a dash if whole is 0.
func formatPercent(part, whole int) string {
	if whole == 0 {
		return "–"
	}
	return fmt.Sprintf("%.1f %%", 100*float64(part)/float64(whole))
}
