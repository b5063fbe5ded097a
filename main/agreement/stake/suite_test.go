package stake_test

import (
	"testing"

	"6.824/labrpc/labtest"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/stake/staketest"
)

var suite = staketest.Suite(staketest.Reference, labtest.Strict(), labtest.Tiered(),
	labtest.Seeds(3), labtest.Can(agreetest.AnyQuorum, agreetest.Named))

func TestAgreement(t *testing.T)       { suite.Test(t) }
func TestLostMessages(t *testing.T)    { suite.Test(t) }
func TestPartitions(t *testing.T)      { suite.Test(t) }
func TestCrashes(t *testing.T)         { suite.Test(t) }
func TestPauses(t *testing.T)          { suite.Test(t) }
func TestSwarm(t *testing.T)           { suite.Test(t) }
func TestRestarts(t *testing.T)        { suite.Test(t) }
func TestReturn(t *testing.T)          { suite.Test(t) }
func TestThirdLies(t *testing.T)       { suite.Test(t) }
func TestHeavyLies(t *testing.T)       { suite.Test(t) }
func TestHeavySilent(t *testing.T)     { suite.Test(t) }
func TestEvenPartition(t *testing.T)   { suite.Test(t) }
func TestMinorityReturns(t *testing.T) { suite.Test(t) }
func TestMajorityReturns(t *testing.T) { suite.Test(t) }
func TestNothingAtStake(t *testing.T)  { suite.Test(t) }
func TestSurround(t *testing.T)        { suite.Test(t) }
func TestForgery(t *testing.T)         { suite.Test(t) }
func TestLeaving(t *testing.T)         { suite.Test(t) }
func TestLongRange(t *testing.T)       { suite.Test(t) }
func TestGrinding(t *testing.T)        { suite.Test(t) }
func TestBouncing(t *testing.T)        { suite.Test(t) }
func TestCampaigns(t *testing.T)       { suite.Test(t) }

func TestOneWay(t *testing.T)         { suite.Test(t) }
func TestQuorumSwarm(t *testing.T)    { suite.Test(t) }
func TestOperatorSwarm(t *testing.T)  { suite.Test(t) }
func TestClientRestarts(t *testing.T) { suite.Test(t) }
func TestWithheldVotes(t *testing.T)  { suite.Test(t) }
func TestRenewal(t *testing.T)        { suite.Test(t) }
func TestDeposits(t *testing.T)       { suite.Test(t) }
func TestExodus(t *testing.T)         { suite.Test(t) }
func TestOnlyVotes(t *testing.T)      { suite.Test(t) }

func TestStalls(t *testing.T) { suite.Test(t) }
