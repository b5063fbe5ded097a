package ledgerplay

import "6.824/pow/consensus"

// Proof-of-work targets, in Bitcoin's compact encoding. Both are easy enough for the user to find
// a nonce manually.
const (
	defaultBits           = 0x2007ffff
	defaultHashesPerBlock = 32.0 // expected number of attempts with defaultBits

	// The target of the introductory setup. A hash meets it if its hex form starts with 00, which
	// the user can check at a glance.
	introBits           = 0x20010000
	introHashesPerBlock = 256
)

const (
	// blockSeconds is the intended time between blocks.
	blockSeconds = 10

	// baseHashRate is the number of hashes per second that each miner computes. The full nodes and
	// the user's computer together find one block in blockSeconds.
	baseHashRate = defaultHashesPerBlock / blockSeconds / (numNodes + 1)
)

// isIntro reports whether this is the setup of the introductory scene. It has a fixed target, and
// its initial chain contains payments.
func (n *network) isIntro() bool { return n.Setup.ID == "zeros" }

// isMiningEnabled reports whether the nodes and the user's computer mine automatically. In the
// challenge "most-work" they do not, because the user competes against a chain of fixed length.
func (n *network) isMiningEnabled() bool { return n.Setup.ID != "most-work" }

// hashRateFactor returns the factor by which baseHashRate is multiplied, so that a harder target
// still yields one block every blockSeconds.
func (n *network) hashRateFactor() int {
	if n.isIntro() {
		return introHashesPerBlock / defaultHashesPerBlock
	}
	return 1
}

// consensusParams returns the consensus rules for the setup.
func (n *network) consensusParams() *consensus.Params {
	params := consensus.Lab()
	params.Name = "playground"
	params.CoinbaseMaturity = 3

	bits := uint32(defaultBits)
	params.RetargetInterval = 10 // short, so that the user sees the difficulty change
	if n.isIntro() {
		bits = introBits
		params.RetargetInterval = 2016 // as in Bitcoin; no run reaches this height
	}
	params.TargetTimespan = int64(params.RetargetInterval) * blockSeconds

	// Choose the genesis block's timestamp so that the initial chain ends just before the run
	// starts.
	const genesisTime = consensus.LabEpoch - (initialHeight+1)*blockSeconds
	return params.WithGenesis(genesisTime, bits)
}
