package pow_test

import (
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest"
	"6.824/pow"
	"6.824/pow/powtest"
)

var suite = powtest.Suite(powtest.Adapt(pow.Make), labtest.Strict(), labtest.Tiered(),
	labtest.Can(powtest.Mishaps, powtest.Operation))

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

func TestConverge(t *testing.T)      { suite.Test(t) }
func TestRetarget(t *testing.T)      { suite.Test(t) }
func TestPartition(t *testing.T)     { suite.Test(t) }
func TestWorkNotLength(t *testing.T) { suite.Test(t) }
func TestLateJoiner(t *testing.T)    { suite.Test(t) }
func TestRing(t *testing.T)          { suite.Test(t) }
func TestLossy(t *testing.T)         { suite.Test(t) }
func TestTies(t *testing.T)          { suite.Test(t) }
func TestFork(t *testing.T)          { suite.Test(t) }

func TestMine(t *testing.T)            { suite.Test(t) }
func TestNoWork(t *testing.T)          { suite.Test(t) }
func TestChangedBlock(t *testing.T)    { suite.Test(t) }
func TestGreedyMiner(t *testing.T)     { suite.Test(t) }
func TestFresherChain(t *testing.T)    { suite.Test(t) }
func TestThousandNames(t *testing.T)   { suite.Test(t) }
func TestFalseDifficulty(t *testing.T) { suite.Test(t) }
func TestLongerChain(t *testing.T)     { suite.Test(t) }
func TestForgedSignature(t *testing.T) { suite.Test(t) }
func TestOverdraft(t *testing.T)       { suite.Test(t) }
func TestSpentTwice(t *testing.T)      { suite.Test(t) }
func TestAttacker(t *testing.T)        { suite.Test(t) }

func TestBadBlocks(t *testing.T)  { suite.Test(t) }
func TestMutated(t *testing.T)    { suite.Test(t) }
func TestTimeTooNew(t *testing.T) { suite.Test(t) }
func TestTimeWarp(t *testing.T)   { suite.Test(t) }
func TestBadBelow(t *testing.T)   { suite.Test(t) }
func TestWrongDates(t *testing.T) { suite.Test(t) }

func TestPayments(t *testing.T)       { suite.Test(t) }
func TestDoubleSpend(t *testing.T)    { suite.Test(t) }
func TestReturn(t *testing.T)         { suite.Test(t) }
func TestLostReward(t *testing.T)     { suite.Test(t) }
func TestReplay(t *testing.T)         { suite.Test(t) }
func TestOrphanPayments(t *testing.T) { suite.Test(t) }
func TestRush(t *testing.T)           { suite.Test(t) }
func TestNoRoom(t *testing.T)         { suite.Test(t) }

func TestCrash(t *testing.T)        { suite.Test(t) }
func TestPowerFailure(t *testing.T) { suite.Test(t) }
func TestCrashInReorg(t *testing.T) { suite.Test(t) }
func TestDisks(t *testing.T)        { suite.Test(t) }

func TestSwarm(t *testing.T) { suite.Test(t) }

func TestBadTxs(t *testing.T)         { suite.Test(t) }
func TestStall(t *testing.T)          { suite.Test(t) }
func TestNoBody(t *testing.T)         { suite.Test(t) }
func TestLocatorLoop(t *testing.T)    { suite.Test(t) }
func TestOrphanFlood(t *testing.T)    { suite.Test(t) }
func TestLowWorkFlood(t *testing.T)   { suite.Test(t) }
func TestTxFlood(t *testing.T)        { suite.Test(t) }
func TestFraming(t *testing.T)        { suite.Test(t) }
func TestHugeMessages(t *testing.T)   { suite.Test(t) }
func TestFalseInventory(t *testing.T) { suite.Test(t) }
func TestSybils(t *testing.T)         { suite.Test(t) }

func TestSyncingPeer(t *testing.T)  { suite.Test(t) }
func TestLongHalves(t *testing.T)   { suite.Test(t) }
func TestPartAnswers(t *testing.T)  { suite.Test(t) }
func TestSilence(t *testing.T)      { suite.Test(t) }
func TestOrphanShare(t *testing.T)  { suite.Test(t) }
func TestWrongBodies(t *testing.T)  { suite.Test(t) }
func TestThinLink(t *testing.T)     { suite.Test(t) }
func TestLostHeaders(t *testing.T)  { suite.Test(t) }
func TestBait(t *testing.T)         { suite.Test(t) }
func TestFalseOffer(t *testing.T)   { suite.Test(t) }
func TestFalseWitness(t *testing.T) { suite.Test(t) }
func TestSlowDrip(t *testing.T)     { suite.Test(t) }
func TestHeldBack(t *testing.T)     { suite.Test(t) }

func TestDeepReorg(t *testing.T) { suite.Test(t) }
func TestLessWork(t *testing.T)  { suite.Test(t) }
func TestTieStays(t *testing.T)  { suite.Test(t) }
func TestWithheld(t *testing.T)  { suite.Test(t) }
func TestDoublePay(t *testing.T) { suite.Test(t) }
func TestEclipse(t *testing.T)   { suite.Test(t) }
func TestStaleRate(t *testing.T) { suite.Test(t) }

func TestRace(t *testing.T)              { suite.Test(t) }
func TestNakamotoTable(t *testing.T)     { suite.Test(t) }
func TestSelfishMining(t *testing.T)     { suite.Test(t) }
func TestForksAgainstDelay(t *testing.T) { suite.Test(t) }
func TestBackbone(t *testing.T)          { suite.Test(t) }

func TestArithmetic(t *testing.T) { suite.Test(t) }
func TestHalving(t *testing.T)    { suite.Test(t) }

func TestStalls(t *testing.T) { suite.Test(t) }

func TestOtherNetwork(t *testing.T)   { suite.Test(t) }
func TestOtherRules(t *testing.T)     { suite.Test(t) }
func TestPeerLosesChain(t *testing.T) { suite.Test(t) }
func TestHungDisk(t *testing.T)       { suite.Test(t) }
func TestHugePayment(t *testing.T)    { suite.Test(t) }
func TestMishaps(t *testing.T)        { suite.Test(t) }

func TestPeersChange(t *testing.T)     { suite.Test(t) }
func TestBanOutlastsPeer(t *testing.T) { suite.Test(t) }
func TestBlocksOnDisk(t *testing.T)    { suite.Test(t) }
func TestFastMiners(t *testing.T)      { suite.Test(t) }

// Only with -race.

func TestDataRaces(t *testing.T) { suite.Test(t) }
