package ledgerplay

import (
	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/mining"
)

// maxNonceAttempts bounds a search for a nonce. Manual mining takes no virtual time, so the user
// can make the difficulty adjustment raise the difficulty without limit.
const maxNonceAttempts = 20_000

// findNonce sets header.Nonce to the lowest nonce that meets the target, and returns the number of
// nonces tried. If none of the first maxNonceAttempts nonces meets the target, the header is
// unchanged.
func findNonce(header *consensus.Header) uint64 {
	search := mining.NewSearch(*header, decodeTarget(header.Bits))
	nonce, attempts, found := search.Run(0, maxNonceAttempts)
	if found {
		header.Nonce = nonce
	}
	return attempts
}

// meetsTarget reports whether header has a valid proof of work.
func (n *network) meetsTarget(header *consensus.Header) bool {
	return n.params.CheckWork(header, header.Hash()) == nil
}

// decodeTarget expands a well-formed target from Bitcoin's compact encoding.
func decodeTarget(bits uint32) consensus.Uint256 {
	target, _, _ := consensus.DecodeCompact(bits)
	return target
}

// blockWork returns the expected number of hashes for one block with the given compact target.
// Work in the playground always fits in 64 bits, so only word 0, the least significant, is used.
func blockWork(bits uint32) uint64 { return consensus.Work(decodeTarget(bits))[0] }

// chainWork returns the cumulative work of the chain that ends at tip. Like [blockWork], it uses
// only the least significant word.
func chainWork(tip *headers.Entry) uint64 { return tip.Work[0] }
