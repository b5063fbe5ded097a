// Package ledger, a part of pow, records who owns what: transactions, blocks of them, the set of
// unspent outputs that a chain of blocks leads to, and reorganizations from one chain to another.
// It is a plain state machine for one goroutine, without a clock or a network; only signatures are
// verified on all cores, within a call. Its storage is a [Disk].
//
// The design is Bitcoin's (whitepaper, sections 2, 5 and 6), with two simplifications: an output
// is locked to an Ed25519 key instead of a script, and a coinbase has a form of its own instead of
// an input that points nowhere.
//
// The paper's rules, in the order in which to read them:
//
//	tx.go          transactions (§2, §9)
//	block.go       blocks (§3)
//	chain.go       adding a block to the chain (§5, step 5)
//	reorg.go       moving the tip to the chain with the most work (§5)
//	check.go       the rules of a block that need no chain
//	connect.go     the rules against double spending: applying a block to the unspent outputs
//	undo.go        taking a block back, in a reorganization
//	utxo.go        the unspent outputs
//	sign.go        what is signed, and which signatures are valid
//	rules.go       the errors for broken rules
//
// The transactions that wait for a block (§5, steps 1 and 2):
//
//	mempool.go     the mempool
//	template.go    which transactions a miner puts into a block
//	reorgpool.go   updating the mempool when the tip moves
//	evict.go       eviction by fee rate
//
// Storage:
//
//	store.go       atomic commits: a crash leaves the old tip or the new one
//	record.go      the records that commits consist of
//	version.go     the first record of a file, with its version and network
//	load.go        restoring the chain at the start
//	bodies.go      which blocks stay in memory
//	seek.go        reading the other blocks from the disk
//
// The rest:
//
//	amount.go      money, and sums that cannot overflow
//	wire.go        the canonical encoding
//	signatures.go  verifying signatures on all cores
//	sigcache.go    verifying each signature only once
//	query.go       queries for wallets
package ledger
