// Package blockfile, for tools, reads Bitcoin's blocks from the files of Bitcoin Core (blk*.dat),
// and checks all that needs neither scripts nor the coins of other blocks: headers, Merkle roots,
// witness commitments (BIP 141) and the heights in coinbases (BIP 34). It runs no scripts and
// verifies no signatures: it shows that a chain has cost its work, not that its payments are
// valid.
//
//	file.go      the format of a file: magic, length, padding, obfuscation
//	block.go     the format of a block
//	check.go     the rules of a body
//	chains.go    connecting blocks that come in any order
//	gaps.go      the blocks that are missing
package blockfile
