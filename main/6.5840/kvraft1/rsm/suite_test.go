package rsm_test

import (
	"testing"

	"6.5840/kvraft1/rsm"
	"6.5840/kvraft1/rsm/rsmtest"
	"6.824/labrpc/labtest"
)

var suite = rsmtest.Suite(rsmtest.Implementation{
	Make: func(p rsmtest.Peer, sm rsmtest.StateMachine) rsmtest.RSM {
		return rsm.MakeRSM(p.Ends, p.Me, p.Persister, p.MaxRaftState, sm, p.Simulated,
			p.DrawLimits(withDefaultLimits...))
	},
}, labtest.Strict(), labtest.Tiered(), labtest.Can(labtest.Machines, rsmtest.Stops))

// withDefaultLimits has the scenarios in which many requests must wait at one leader.
var withDefaultLimits = []string{
	"TestLeaderPartition4A", "TestReplacedRequests", "TestSkippedRequests", "TestLateCommit",
}

func TestBasic4A(t *testing.T)           { suite.Test(t) }
func TestConcurrent4A(t *testing.T)      { suite.Test(t) }
func TestLeaderFailure4A(t *testing.T)   { suite.Test(t) }
func TestLeaderPartition4A(t *testing.T) { suite.Test(t) }
func TestRestartReplay4A(t *testing.T)   { suite.Test(t) }
func TestShutdown4A(t *testing.T)        { suite.Test(t) }
func TestRestartSubmit4A(t *testing.T)   { suite.Test(t) }
func TestSnapshot4C(t *testing.T)        { suite.Test(t) }

func TestReplacedRequests(t *testing.T)   { suite.Test(t) }
func TestSkippedRequests(t *testing.T)    { suite.Test(t) }
func TestKilledWhileWaiting(t *testing.T) { suite.Test(t) }
func TestLateCommit(t *testing.T)         { suite.Test(t) }
func TestRestoredState(t *testing.T)      { suite.Test(t) }
func TestLargeRequests(t *testing.T)      { suite.Test(t) }
func TestSwarm(t *testing.T)              { suite.Test(t) }

func TestStalls(t *testing.T)              { suite.Test(t) }
func TestStallsWithSnapshots(t *testing.T) { suite.Test(t) }

// Only with -race.

func TestDataRaces4A(t *testing.T) { suite.Test(t) }
func TestDataRaces4C(t *testing.T) { suite.Test(t) }
