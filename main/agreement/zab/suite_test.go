package zab_test

import (
	"testing"

	"6.824/labrpc/labtest"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/zab/zabtest"
)

var suite = zabtest.Suite(zabtest.Reference, labtest.Strict(), labtest.Tiered(),
	labtest.Seeds(8), labtest.Can(agreetest.AnyQuorum, agreetest.Named))

func TestAgreement(t *testing.T)       { suite.Test(t) }
func TestLostMessages(t *testing.T)    { suite.Test(t) }
func TestPartitions(t *testing.T)      { suite.Test(t) }
func TestCrashes(t *testing.T)         { suite.Test(t) }
func TestPauses(t *testing.T)          { suite.Test(t) }
func TestSwarm(t *testing.T)           { suite.Test(t) }
func TestSynchronization(t *testing.T) { suite.Test(t) }
func TestRivals(t *testing.T)          { suite.Test(t) }
func TestRejoin(t *testing.T)          { suite.Test(t) }
func TestQuorum(t *testing.T)          { suite.Test(t) }
func TestOneLiarTooMany(t *testing.T)  { suite.Test(t) }
func TestForgetfulDisk(t *testing.T)   { suite.Test(t) }

func TestOneWay(t *testing.T)         { suite.Test(t) }
func TestQuorumSwarm(t *testing.T)    { suite.Test(t) }
func TestOperatorSwarm(t *testing.T)  { suite.Test(t) }
func TestClientRestarts(t *testing.T) { suite.Test(t) }
func TestHalfLinks(t *testing.T)      { suite.Test(t) }

func TestStalls(t *testing.T) { suite.Test(t) }
