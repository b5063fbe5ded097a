// Package tinyledger solves the lab of "lab new pow", as a good student does in a weekend.
//
// It has accounts instead of coins, keeps the balances after each block beside it, sends blocks
// whole, and handles everything on one loop. It speaks the format of package wire, and believes no
// block unchecked.
//
// The steps in the comments are those of §5 of Nakamoto's paper. Read the files in this order:
//
//	block.go    what makes a block valid: work, difficulty, reward, signatures and balances
//	node.go     mining, accepting blocks, and choosing the chain with the most work
//	gossip.go   broadcasting blocks and payments, and catching up
//	store.go    blocks on the disk
//	wallet.go   the methods for users: paying, and asking for balances
//
// The folder mutants has typical mistakes, a line each, as patches to this package. The suite
// finds every one of them.
package tinyledger
