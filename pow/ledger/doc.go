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
//	lookup.go      what a node looks up in its chain
//	amount.go      money, and sums that cannot overflow
//
// The transactions that wait for a block (§5, steps 1 and 2):
//
//	mempool.go     the mempool
//	template.go    the block that a miner works on
//	reorgpool.go   updating the mempool when the tip moves
//
// The files extra_*.go have what the paper leaves out. The rules above reach them by these names:
//
//	archive           keeps blocks in memory or on the disk, and commits a move of the tip
//	                  atomically: a crash leaves the old tip or the new one
//	checkSignatures   verifies signatures on all cores, and caches the results; so does
//	                  checkBlockSignatures, for a whole block
//	checkPolicy       refuses valid transactions that would cost a mempool too much
//	evictionOrder     says which transaction leaves a full mempool
//	pick              chooses the transactions that pay the most
//
// The others decode blocks and transactions, and answer the queries of wallets.
package ledger
