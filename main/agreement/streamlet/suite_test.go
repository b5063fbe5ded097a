package streamlet_test

import (
	"testing"

	"6.824/labrpc/labtest"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/streamlet/streamlettest"
)

var suite = streamlettest.Suite(streamlettest.Reference, labtest.Strict(), labtest.Tiered(),
	labtest.Seeds(3), labtest.Can(agreetest.AnyQuorum, agreetest.Named))

func TestAgreement(t *testing.T)      { suite.Test(t) }
func TestLostMessages(t *testing.T)   { suite.Test(t) }
func TestPartitions(t *testing.T)     { suite.Test(t) }
func TestCrashes(t *testing.T)        { suite.Test(t) }
func TestPauses(t *testing.T)         { suite.Test(t) }
func TestSwarm(t *testing.T)          { suite.Test(t) }
func TestRestarts(t *testing.T)       { suite.Test(t) }
func TestReturn(t *testing.T)         { suite.Test(t) }
func TestThirdLies(t *testing.T)      { suite.Test(t) }
func TestFewLie(t *testing.T)         { suite.Test(t) }
func TestEvenPartition(t *testing.T)  { suite.Test(t) }
func TestCampaigns(t *testing.T)      { suite.Test(t) }
func TestOneLiarTooMany(t *testing.T) { suite.Test(t) }

func TestOneWay(t *testing.T)         { suite.Test(t) }
func TestQuorumSwarm(t *testing.T)    { suite.Test(t) }
func TestOperatorSwarm(t *testing.T)  { suite.Test(t) }
func TestClientRestarts(t *testing.T) { suite.Test(t) }
func TestClientsVote(t *testing.T)    { suite.Test(t) }

func TestStalls(t *testing.T) { suite.Test(t) }
