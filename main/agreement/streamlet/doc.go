// Package streamlet, for study, is Streamlet, perhaps the simplest protocol that is still a
// blockchain (Chan, Shi, "Streamlet: Textbook Streamlined Blockchains", 2020): compare it with
// package stake. This package is not a stable API.
//
// # The idea
//
// Time is divided into epochs, each with a leader. The whole protocol is four rules (§3):
//
//   - The leader proposes a block that extends the longest notarized chain that it has seen.
//   - Everybody votes for the first proposal of an epoch's leader, if it extends one of the
//     longest notarized chains that they have seen.
//   - A block with the votes of two thirds of the players is notarized.
//   - Three adjacent notarized blocks of consecutive epochs make the second of them final, with
//     everything before it.
//
// There are no view changes and no other phases, and everybody echoes every message. That is paid
// for with messages, of the order of n³ for a block, and with a liveness that needs five good
// epochs in a row.
//
// # The files
//
//   - block.go: blocks, votes, messages (§2)
//   - core.go: the four rules (§3)
//   - sync.go: how a player that has missed something catches up
//   - replica.go: the player on the network
//
// # What is left out
//
// The paper's versions for synchronous networks and for crash faults. Old blocks are kept forever.
// All players count the same: votes by stake are the business of package stake.
package streamlet
