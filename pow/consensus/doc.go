// Package consensus, a part of pow, implements Bitcoin's consensus arithmetic, bit for bit:
// headers, proof of work, difficulty, timestamps, block rewards, and Merkle roots. It has no
// clock, disk, network or floating point, and never panics on input. The current time is a
// parameter, in Unix seconds. This package is not a stable API.
//
// Read it in this order:
//
//	hash.go      double SHA-256, and its confusing byte order
//	header.go    the 80 bytes that are hashed
//	uint256.go   the numbers: targets and work
//	compact.go   targets in four bytes (nBits), with Bitcoin Core's corner cases
//	work.go      the expected number of hashes behind a block
//	retarget.go  how difficulty follows the hash rate
//	timerule.go  the rules for timestamps
//	check.go     all these rules for one header
//	subsidy.go   the money schedule
//	merkle.go    the tree over the transactions, and its known flaw
//	params.go    the constants of a network: main net's, and small ones for the labs
//	testnets.go  Bitcoin's test networks
//	rule.go      errors for broken rules
//
// Comments name their sources: the whitepaper ("Bitcoin: A Peer-to-Peer Electronic Cash System",
// Nakamoto 2008), BIPs by number, CVEs, and Bitcoin Core by function.
package consensus
