package paxos_test

import (
	"testing"

	"6.824/labrpc/labtest"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/paxos/paxostest"
)

var suite = paxostest.Suite(paxostest.Reference, labtest.Strict(), labtest.Tiered(),
	labtest.Seeds(4), labtest.Can(agreetest.AnyQuorum, agreetest.Named))

func TestAgreement(t *testing.T)      { suite.Test(t) }
func TestLostMessages(t *testing.T)   { suite.Test(t) }
func TestPartitions(t *testing.T)     { suite.Test(t) }
func TestCrashes(t *testing.T)        { suite.Test(t) }
func TestPauses(t *testing.T)         { suite.Test(t) }
func TestSwarm(t *testing.T)          { suite.Test(t) }
func TestDuel(t *testing.T)           { suite.Test(t) }
func TestRivals(t *testing.T)         { suite.Test(t) }
func TestDeposed(t *testing.T)        { suite.Test(t) }
func TestPowerFailures(t *testing.T)  { suite.Test(t) }
func TestLaggard(t *testing.T)        { suite.Test(t) }
func TestHalf(t *testing.T)           { suite.Test(t) }
func TestAmnesia(t *testing.T)        { suite.Test(t) }
func TestOneLiarTooMany(t *testing.T) { suite.Test(t) }

func TestOneWay(t *testing.T)         { suite.Test(t) }
func TestQuorumSwarm(t *testing.T)    { suite.Test(t) }
func TestOperatorSwarm(t *testing.T)  { suite.Test(t) }
func TestClientRestarts(t *testing.T) { suite.Test(t) }
func TestLongOutage(t *testing.T)     { suite.Test(t) }
func TestOldBackup(t *testing.T)      { suite.Test(t) }
func TestOutsiders(t *testing.T)      { suite.Test(t) }

func TestStalls(t *testing.T) { suite.Test(t) }
