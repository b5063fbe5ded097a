package pbft_test

import (
	"fmt"
	"testing"

	"6.824/labrpc/labtest"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/pbft/pbfttest"
)

// suite tests the reference.
var suite = pbfttest.Suite(pbfttest.Reference, labtest.Strict(), labtest.Tiered(),
	labtest.Can(agreetest.AnyQuorum, agreetest.Named))

func TestAgreement(t *testing.T)        { suite.Test(t) }
func TestLostMessages(t *testing.T)     { suite.Test(t) }
func TestPartitions(t *testing.T)       { suite.Test(t) }
func TestCrashes(t *testing.T)          { suite.Test(t) }
func TestPauses(t *testing.T)           { suite.Test(t) }
func TestSwarm(t *testing.T)            { suite.Test(t) }
func TestLiars(t *testing.T)            { suite.Test(t) }
func TestEquivocation(t *testing.T)     { suite.Test(t) }
func TestTooManyLiars(t *testing.T)     { suite.Test(t) }
func TestForgedHistory(t *testing.T)    { suite.Test(t) }
func TestForgedNewView(t *testing.T)    { suite.Test(t) }
func TestSlowNetwork(t *testing.T)      { suite.Test(t) }
func TestStarvation(t *testing.T)       { suite.Test(t) }
func TestDictator(t *testing.T)         { suite.Test(t) }
func TestRivals(t *testing.T)           { suite.Test(t) }
func TestPowerFailures(t *testing.T)    { suite.Test(t) }
func TestLaggard(t *testing.T)          { suite.Test(t) }
func TestExclusion(t *testing.T)        { suite.Test(t) }
func TestFastReads(t *testing.T)        { suite.Test(t) }
func TestFastReadsBlocked(t *testing.T) { suite.Test(t) }

func TestCampaigns(t *testing.T)      { suite.Test(t) }
func TestOneLiarTooMany(t *testing.T) { suite.Test(t) }

func TestOneWay(t *testing.T)             { suite.Test(t) }
func TestQuorumSwarm(t *testing.T)        { suite.Test(t) }
func TestOperatorSwarm(t *testing.T)      { suite.Test(t) }
func TestClientRestarts(t *testing.T)     { suite.Test(t) }
func TestLoneSuspect(t *testing.T)        { suite.Test(t) }
func TestUnprovenCheckpoint(t *testing.T) { suite.Test(t) }

func TestStalls(t *testing.T) { suite.Test(t) }

func BenchmarkDecisions(b *testing.B) {
	for _, n := range []int{4, 7} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			agreetest.Bench(b, "pbft", pbfttest.Reference, n, 4)
		})
	}
}
