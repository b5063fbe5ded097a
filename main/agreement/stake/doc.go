// Package stake, for study, is proof of stake in its two halves: a chain whose blocks are made by
// a lottery among the owners of a currency, and votes that make it final (Buterin, Griffith,
// "Casper the Friendly Finality Gadget", 2017). This package is not a stable API.
//
// # The idea
//
// Time is divided into slots. Each has a leader, drawn with a chance that is its share of the
// stake, who adds a block to the longest chain. That chain is available: it grows as long as
// anybody is there, and on a network that delivers in time its blocks stay as long as more than
// half of the stake is honest. But it promises nothing for sure, and two halves of a network make
// two chains.
//
// So at the beginning of each epoch, which is a few slots, the validators vote for a link from the
// latest justified checkpoint to the new one. Two thirds of the stake justify the new checkpoint,
// and a link from a justified checkpoint to the very next one finalizes the former. That holds
// whatever the network does, as long as less than a third of the stake lies; without two thirds,
// finality waits. If more than a third lies, two branches can become final, but then the votes
// themselves prove who has lied, and cost them their deposits: accountable safety.
//
// Proof of stake is often said to tolerate "up to half" of dishonest stake. That is true of the
// first half only. The suite shows both bounds, each with one fault too many.
//
// # The files
//
//   - block.go: blocks, checkpoints, links and votes (§2, Table 1)
//   - state.go: what a chain says about itself: who has voted, what is justified and final (§2)
//   - tree.go: the block tree and the fork choice rule (§2.2), and the trusted checkpoint that
//     stops long-range revisions (§4.1)
//   - uncles.go: how a chain learns that another branch has justified one of its checkpoints
//   - slashing.go: the two commandments, and the pool of evidence (§2, Fig. 2)
//   - validators.go, change.go: how validators join and leave: dynasties (§3)
//   - lottery.go: who leads a slot, and why nobody can steer that
//   - core.go: what a validator does, and when
//   - sync.go: how it gets blocks that it has missed
//   - replica.go: the validator on the network
//
// # What is left out
//
// Payments: what a participant owns is fixed by the genesis. A pending change can't be withdrawn.
//
// Rewards, penalties for silence and the inactivity leak (§4.2), which would let half a network go
// on alone and pay with safety for it. A leader that makes two blocks in a slot is not slashed:
// votes are. A leader can still skip its slot to keep its number out of the draw. Old blocks are
// kept forever. Votes only count for the present epoch's link, so votes that were kept back are
// worthless: that is what stops the "bouncing attack" on later versions of the protocol.
package stake
