// Package ledger, a part of pow, records who owns what: transactions, blocks of them, the set of
// unspent outputs that a chain of blocks leads to, and reorganizations from one chain to another.
// It is a plain state machine for one goroutine, without a clock or a network; only signatures are
// verified on all cores, within a call. Its storage is a [Disk]. This package is not a stable API.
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
//	mempool.go      the mempool
//	template.go     which transactions a miner puts into a block
//	reorgpool.go    updating the mempool when the tip moves
//	extra_evict.go  eviction by fee rate
//
// amount.go has money, and sums that cannot overflow. The other files, extra_*.go, are for
// storage, the canonical encoding, faster checks of signatures, and wallets' queries. Storage
// begins in extra_store.go, whose commits are atomic: a crash leaves the old tip or the new one.
package ledger
