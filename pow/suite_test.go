package pow_test

import (
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest"
	"6.824/pow/powtest"
)

var suite = referenceSuite()

// The suite of a ledger with no abilities lists every scenario, if only to skip it.
func TestReferenceRunsEveryScenario(t *testing.T) {
	source, err := os.ReadFile("suite_test.go")
	require.NoError(t, err)
	for _, want := range powtest.Suite(powtest.Implementation[powtest.Node]{}).Scenarios {
		i := slices.IndexFunc(suite.Scenarios,
			func(sc labtest.Scenario) bool { return sc.Name == want.Name })
		require.GreaterOrEqual(t, i, 0, "the reference's suite lacks %s", want.Name)
		require.Empty(t, suite.Scenarios[i].Skip, want.Name)
		require.Regexp(t, `func `+want.Name+`\(t \*testing.T\) +{ suite.Test\(t\) }`,
			string(source))
	}
}

// Four miners agree on one chain (§5).
// The body is in powtest/convergence.go: func converge.
func TestConverge(t *testing.T) { suite.Test(t) }

// The hash rate falls to a quarter and rises again: after some periods, blocks come at the
// intended rate. Nodes with the lab's wire format then lose their disks, and mine on chains
// that hit the limits of the difficulty (§4).
// The body is in powtest/convergence.go: func retarget.
func TestRetarget(t *testing.T) { suite.Test(t) }

// Two halves mine apart; when the partition heals, the chain with more work wins (§5).
// The body is in powtest/convergence.go: func partition.
func TestPartition(t *testing.T) { suite.Test(t) }

// One miner has found more blocks than three others, but with less work: the others' chain wins
// (§5).
// The body is in powtest/convergence.go: func workNotLength.
func TestWorkNotLength(t *testing.T) { suite.Test(t) }

// A new node, and one that was down, catch up from any one peer. Nodes with the lab's wire format
// or pow's protocol also do so on an empty disk, while nobody mines (§5, step 6).
// The body is in powtest/convergence.go: func lateJoiner.
func TestLateJoiner(t *testing.T) { suite.Test(t) }

// Blocks travel around a ring of ten nodes that know two others each. Nodes with the lab's wire
// format must then fall silent after Kill (§5).
// The body is in powtest/convergence.go: func ring.
func TestRing(t *testing.T) { suite.Test(t) }

// The network loses, duplicates, delays and reorders messages (§5).
// The body is in powtest/convergence.go: func lossy.
func TestLossy(t *testing.T) { suite.Test(t) }

// Several blocks are found at once: each node stays with the one it saw first until the next block
// decides (§5).
// The body is in powtest/convergence.go: func ties.
func TestTies(t *testing.T) { suite.Test(t) }

// Genesis, 1-A, then three blocks at height 2: each node stays with the one it saw first, and the
// next block makes one of them the chain of all (§5).
// The body is in powtest/forks.go: func fork.
func TestFork(t *testing.T) { suite.Test(t) }

// One node mines alone, and the reward halves (§3, §4, §6).
// The body is in powtest/counterparts.go: func counterpart.
func TestMine(t *testing.T) { suite.Test(t) }

// A stranger sends blocks whose hashes are a little too large (§4).
// The body is in powtest/counterparts.go: func counterpart.
func TestNoWork(t *testing.T) { suite.Test(t) }

// A peer sends other transactions than a header stands for (§3, §4).
// The body is in powtest/counterparts.go: func counterpart.
func TestChangedBlock(t *testing.T) { suite.Test(t) }

// A miner takes one coin too many, or takes the reward twice (§6).
// The body is in powtest/counterparts.go: func counterpart.
func TestGreedyMiner(t *testing.T) { suite.Test(t) }

// A valid fork comes later, and wins only when it has more work (§5).
// The body is in powtest/counterparts.go: func counterpart.
func TestFresherChain(t *testing.T) { suite.Test(t) }

// A thousand names without hash rate vouch for a chain that has lost (§4).
// The body is in powtest/counterparts.go: func counterpart.
func TestThousandNames(t *testing.T) { suite.Test(t) }

// A miner does the work, but for a difficulty of his own choice (§4).
// The body is in powtest/counterparts.go: func counterpart.
func TestFalseDifficulty(t *testing.T) { suite.Test(t) }

// A stranger lets the difficulty fall, and mines many cheap blocks (§4, §5).
// The body is in powtest/counterparts.go: func counterpart.
func TestLongerChain(t *testing.T) { suite.Test(t) }

// A peer pays with another's money (§2).
// The body is in powtest/counterparts.go: func counterpart.
func TestForgedSignature(t *testing.T) { suite.Test(t) }

// A peer pays more than he owns, or less than 0 (§2).
// The body is in powtest/counterparts.go: func counterpart.
func TestOverdraft(t *testing.T) { suite.Test(t) }

// A block spends a coin twice, or one that is spent or is on another branch (§2, §5).
// The body is in powtest/counterparts.go: func counterpart.
func TestSpentTwice(t *testing.T) { suite.Test(t) }

// An attacker's fork undoes a payment exactly if it has more work (§11).
// The body is in powtest/counterparts.go: func counterpart.
func TestAttacker(t *testing.T) { suite.Test(t) }

// Blocks with real work that break each rule once: all honest nodes refuse them by that rule, and
// ban their sender (§5, step 5).
// The body is in powtest/badblocks.go: func eachRuleOnce.
func TestBadBlocks(t *testing.T) { suite.Test(t) }

// A body with its last transactions repeated is refused, and the honest body of the same header is
// still accepted (CVE-2012-2459).
// The body is in powtest/badblocks.go: func mutatedBody.
func TestMutated(t *testing.T) { suite.Test(t) }

// A block from the future is refused, and nobody is blamed; when its time has come, it is accepted
// (§3).
// The body is in powtest/dates.go: func timeTooNew.
func TestTimeTooNew(t *testing.T) { suite.Test(t) }

// A period that begins long before the last one ended is refused (BIP 94).
// The body is in powtest/dates.go: func timeWarp.
func TestTimeWarp(t *testing.T) { suite.Test(t) }

// A chain with more work on top of an invalid block is refused as a whole, and the old tip stays
// (§5).
// The body is in powtest/badblocks.go: func badBelow.
func TestBadBelow(t *testing.T) { suite.Test(t) }

// Nodes agree though their dates are seconds apart and their clocks run fast and slow (§3).
// The body is in powtest/dates.go: func wrongDates.
func TestWrongDates(t *testing.T) { suite.Test(t) }

// Payments are made at all nodes, and each of them confirms once. Nodes with the lab's wire format
// then lose their disks, and one is given a known chain to check Draft, Submit, Confirmations
// and Balance (§2, §5).
// The body is in powtest/payments.go: func payEachOther.
func TestPayments(t *testing.T) { suite.Test(t) }

// Two payments of the same money are submitted to different nodes at once: exactly one confirms,
// everywhere (§2).
// The body is in powtest/payments.go: func doubleSpend.
func TestDoubleSpend(t *testing.T) { suite.Test(t) }

// A payment that only the losing side of a partition has confirmed is not lost; of two that
// conflict, one confirms (§5).
// The body is in powtest/payments.go: func returnAfterReorg.
func TestReturn(t *testing.T) { suite.Test(t) }

// A payment spends a reward that a reorganization takes back: mining goes on without it (§5).
// The body is in powtest/payments.go: func lostReward.
func TestLostReward(t *testing.T) { suite.Test(t) }

// A confirmed payment is submitted again and again, and happens once (§2).
// The body is in powtest/payments.go: func replay.
func TestReplay(t *testing.T) { suite.Test(t) }

// Payments that spend one another arrive in reverse order.
// The body is in powtest/pools.go: func orphanPayments.
func TestOrphanPayments(t *testing.T) { suite.Test(t) }

// Forty payments a second: all nodes hear of each of them, and of the blocks (§5, steps 1 and 4).
// The body is in powtest/pools.go: func rush.
func TestRush(t *testing.T) { suite.Test(t) }

// A payment arrives while the pools are full, and again when they are not (§5).
// The body is in powtest/pools.go: func noRoom.
func TestNoRoom(t *testing.T) { suite.Test(t) }

// Nodes crash at any time and lose what they had not synced (§5).
// The body is in powtest/crashes.go: func crash.
func TestCrash(t *testing.T) { suite.Test(t) }

// The power fails at all nodes at once: each finds its chain on its own disk (§5).
// The body is in powtest/crashes.go: func powerFailure.
func TestPowerFailure(t *testing.T) { suite.Test(t) }

// A node crashes in every single write of a reorganization and finds the old tip or the new one.
// The body is in powtest/crashes.go: func crashInReorg.
func TestCrashInReorg(t *testing.T) { suite.Test(t) }

// Disks are slow, fail, and tear what is written; then the power fails.
// The body is in powtest/crashes.go: func disks.
func TestDisks(t *testing.T) { suite.Test(t) }

// A random mix of all faults of the kit, with payments (§5).
// The body is in powtest/crashes.go: func swarm.
func TestSwarm(t *testing.T) { suite.Test(t) }

// A peer is banned for forged, negative and overflowing payments, but not for one that is only
// late (§2).
// The body is in powtest/badpeers.go: func badTxs.
func TestBadTxs(t *testing.T) { suite.Test(t) }

// A peer announces everything first and never answers (§5).
// The body is in powtest/badpeers.go: func stall.
func TestStall(t *testing.T) { suite.Test(t) }

// A header with real work has no body: nobody waits for it, and the chain overtakes it (§5).
// The body is in powtest/badpeers.go: func noBody.
func TestNoBody(t *testing.T) { suite.Test(t) }

// A peer answers every locator with the same full batch of headers: nobody goes in circles.
// The body is in powtest/floods.go: func locatorLoop.
func TestLocatorLoop(t *testing.T) { suite.Test(t) }

// A thousand headers without a known parent: none is stored.
// The body is in powtest/floods.go: func orphanFlood.
func TestOrphanFlood(t *testing.T) { suite.Test(t) }

// Long chains of cheap headers: they are neither stored nor requested for ever.
// The body is in powtest/floods.go: func lowWorkFlood.
func TestLowWorkFlood(t *testing.T) { suite.Test(t) }

// Payments without fees fill the pool up to its limit, and one with a fee still gets through.
// The body is in powtest/floods.go: func txFlood.
func TestTxFlood(t *testing.T) { suite.Test(t) }

// Lies and floods in the names of honest nodes do these no harm.
// The body is in powtest/badpeers.go: func framing.
func TestFraming(t *testing.T) { suite.Test(t) }

// Malformed and huge requests are answered with nothing.
// The body is in powtest/badpeers.go: func hugeMessages.
func TestHugeMessages(t *testing.T) { suite.Test(t) }

// A peer announces payments that nobody has.
// The body is in powtest/floods.go: func falseInventory.
func TestFalseInventory(t *testing.T) { suite.Test(t) }

// Two thousand names without hash power, on a chain of their own, change nothing (§4: one CPU, one
// vote).
// The body is in powtest/badpeers.go: func sybilsTest.
func TestSybils(t *testing.T) { suite.Test(t) }

// A peer has only the first part of the chain so far, and is not banned (§5).
// The body is in powtest/syncing.go: func syncingPeer.
func TestSyncingPeer(t *testing.T) { suite.Test(t) }

// Two halves meet again whose chains differ by many messages of headers (§5).
// The body is in powtest/syncing.go: func longHalves.
func TestLongHalves(t *testing.T) { suite.Test(t) }

// A peer sends one block at a time, whatever is requested: nodes keep asking (§5, step 6).
// The body is in powtest/syncing.go: func partAnswers.
func TestPartAnswers(t *testing.T) { suite.Test(t) }

// An attacker floods a node in its peer's name: the peer is heard as before (§5).
// The body is in powtest/strangers.go: func silence.
func TestSilence(t *testing.T) { suite.Test(t) }

// A flood of payments with unknown inputs crowds out only itself (§5).
// The body is in powtest/strangers.go: func orphanShare.
func TestOrphanShare(t *testing.T) { suite.Test(t) }

// Liars send wrong bodies for a header, in every possible way: its own body is still accepted (§7;
// CVE-2012-2459, CVE-2017-12842).
// The body is in powtest/wrongbodies.go: func wrongBodies.
func TestWrongBodies(t *testing.T) { suite.Test(t) }

// A full block takes longer than a call's timeout to cross its link, and arrives (§5).
// The body is in powtest/syncing.go: func thinLink.
func TestThinLink(t *testing.T) { suite.Test(t) }

// A round trip takes up to four minutes: a chain and a payment still arrive, and a far liar holds
// up no near peer (§5).
// The body is in powtest/syncing.go: func farPeers.
func TestFarPeers(t *testing.T) { suite.Test(t) }

// A chain needs many messages of headers to show its work, and some get lost (§5).
// The body is in powtest/syncing.go: func lostHeaders.
func TestLostHeaders(t *testing.T) { suite.Test(t) }

// A peer shows a chain with enough work, then sends another: neither is stored (headers
// pre-synchronization of Bitcoin Core 24.0).
// The body is in powtest/syncing.go: func bait.
func TestBait(t *testing.T) { suite.Test(t) }

// A liar is the first to offer a payment and never sends it: nodes ask the next peer (§5).
// The body is in powtest/strangers.go: func falseOffer.
func TestFalseOffer(t *testing.T) { suite.Test(t) }

// An attacker claims that a node has a block, so that nobody sends it: it gets the block (§5, step
// 4).
// The body is in powtest/strangers.go: func falseWitness.
func TestFalseWitness(t *testing.T) { suite.Test(t) }

// A peer sends one block at a time, and late: it holds up nobody (§5, step 6).
// The body is in powtest/syncing.go: func slowDrip.
func TestSlowDrip(t *testing.T) { suite.Test(t) }

// A liar is the first to announce each block, and never sends it (§5, step 4).
// The body is in powtest/strangers.go: func heldBack.
func TestHeldBack(t *testing.T) { suite.Test(t) }

// A majority shows a chain with more work that forks off twenty blocks down, deeper than blocks
// are prefetched: all nodes adopt it, and payments return to the pools (§11).
// The body is in powtest/attacks.go: func deepReorg.
func TestDeepReorg(t *testing.T) { suite.Test(t) }

// A chain of more blocks but less work is not the longest (§5).
// The body is in powtest/attacks.go: func lessWork.
func TestLessWork(t *testing.T) { suite.Test(t) }

// A block that is as good as the tip, but arrives later, moves nobody (§5: nodes work on the first
// one they received).
// The body is in powtest/attacks.go: func tieStays.
func TestTieStays(t *testing.T) { suite.Test(t) }

// A miner with a third of the hash power withholds its blocks and shows them to overtake what
// others have found: all nodes still agree (Eyal and Sirer, "Majority is not Enough", §3).
// The body is in powtest/attacks.go: func withheld.
func TestWithheld(t *testing.T) { suite.Test(t) }

// A majority's chain overtakes a payment with six confirmations and spends its coin elsewhere: one
// of the two confirms, everywhere (§11).
// The body is in powtest/attacks.go: func doublePay.
func TestDoublePay(t *testing.T) { suite.Test(t) }

// A node whose peers all lie believes them; one honest peer frees it (Heilman et al., "Eclipse
// Attacks on Bitcoin's Peer-to-Peer Network").
// The body is in powtest/attacks.go: func eclipse.
func TestEclipse(t *testing.T) { suite.Test(t) }

// The share of stale blocks among real nodes follows from the network's delay (Decker and
// Wattenhofer, "Information Propagation in the Bitcoin Network").
// The body is in powtest/attacks.go: func staleRate.
func TestStaleRate(t *testing.T) { suite.Test(t) }

// A double spend races against z confirmations: the exact probabilities, with ties lost and with
// ties won (§11; Rosenfeld, "Analysis of Hashrate-Based Double-Spending").
// The body is in powtest/race.go: func race.
func TestRace(t *testing.T) { suite.Test(t) }

// The paper's table is its Poisson approximation (§11).
// The body is in powtest/race.go: func nakamotoTable.
func TestNakamotoTable(t *testing.T) { suite.Test(t) }

// A selfish miner with 40% of the hash power earns 48% to 57% of the blocks, depending on the
// share γ of the others who see its block first in a tie (Eyal and Sirer, "Majority is not
// Enough", equation 8).
// The body is in powtest/selfish.go: func selfishMining.
func TestSelfishMining(t *testing.T) { suite.Test(t) }

// The share of stale blocks of many miners follows from delay (Decker and Wattenhofer).
// The body is in powtest/theory.go: func forksAgainstDelay.
func TestForksAgainstDelay(t *testing.T) { suite.Test(t) }

// Common prefix, chain quality and chain growth hold against less than half of the hash power, and
// fail against more (Garay, Kiayias and Leonardos, "The Bitcoin Backbone Protocol").
// The body is in powtest/theory.go: func backbone.
func TestBackbone(t *testing.T) { suite.Test(t) }

// Genesis, targets, work, retargets and supply of the main network, bit for bit (Bitcoin Core's
// tests).
// The body is in powtest/arithmetic.go: func vectors.
func TestArithmetic(t *testing.T) { suite.Test(t) }

// The reward halves every seven blocks until it is zero (§6).
// The body is in powtest/arithmetic.go: func halvings.
func TestHalving(t *testing.T) { suite.Test(t) }

// Goroutines stall while blocks and payments arrive in quick succession (§5).
// The body is in powtest/stalls.go: func stalled.
func TestStalls(t *testing.T) { suite.Test(t) }

// For a while, a peer's address leads to a node of another network.
// The body is in powtest/operatorfaults.go: func otherNetwork.
func TestOtherNetwork(t *testing.T) { suite.Test(t) }

// A node is started on a disk that was written under other rules.
// The body is in powtest/operatorfaults.go: func otherRules.
func TestOtherRules(t *testing.T) { suite.Test(t) }

// A peer shows a chain, loses its disk, and then has a shorter chain.
// The body is in powtest/operatorfaults.go: func peerLosesChain.
func TestPeerLosesChain(t *testing.T) { suite.Test(t) }

// A node's disk hangs: it stops with an error.
// The body is in powtest/operatorfaults.go: func hungDisk.
func TestHungDisk(t *testing.T) { suite.Test(t) }

// A payment that fits into no block is refused.
// The body is in powtest/operatorfaults.go: func hugePayment.
func TestHugePayment(t *testing.T) { suite.Test(t) }

// A random mix of late messages, wrong addresses, and hung, rotten, wiped and swapped disks; then
// only three nodes are healed.
// The body is in powtest/operatorfaults.go: func operatorSwarm.
func TestMishaps(t *testing.T) { suite.Test(t) }

// Running nodes become peers, part, and become peers again; a removed peer's late answer is
// ignored.
// The body is in powtest/operation.go: func peersChange.
func TestPeersChange(t *testing.T) { suite.Test(t) }

// A liar is removed and added again: it is still banned.
// The body is in powtest/operation.go: func banOutlastsPeer.
func TestBanOutlastsPeer(t *testing.T) { suite.Test(t) }

// Nodes hold only a few blocks in memory, and yet reorganize, restart and serve.
// The body is in powtest/operation.go: func blocksOnDisk.
func TestBlocksOnDisk(t *testing.T) { suite.Test(t) }

// Miners search outside their event loops, and still keep to their rate.
// The body is in powtest/operation.go: func fastMiners.
func TestFastMiners(t *testing.T) { suite.Test(t) }

// The seed draws the settings, the users' calls, the operator's changes and the faults; a model
// checks each answer.
// The body is in powtest/fullswarm.go: func fullSwarm.
func TestFullSwarm(t *testing.T) { suite.Test(t) }

// Only with -race.

// Goroutines run freely while blocks and payments arrive and nodes restart.
// The body is in powtest/stalls.go: func stalled.
func TestDataRaces(t *testing.T) { suite.Test(t) }
