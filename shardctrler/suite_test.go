package shardctrler_test

import (
	"testing"

	"6.824/labrpc/labtest"
	"6.824/raft/rafttest"
	"6.824/raft/rsm"
	"6.824/shardctrler"
	"6.824/shardctrler/ctrltest"
)

var suite = ctrltest.Suite(reference(func(*rsm.Config) {}), abilities, labtest.Strict(),
	labtest.Tiered())

var abilities = labtest.Can(ctrltest.Refuses, labtest.Machines, rafttest.Operators)

func reference(change func(*rsm.Config)) ctrltest.Implementation[shardctrler.Config] {
	return ctrltest.Implementation[shardctrler.Config]{
		Server: func(p ctrltest.Peer) ctrltest.Server {
			sc := shardctrler.StartServer(p.Ends, p.Me, p.Persister, p.Simulated,
				p.CheckCapture, change)
			p.Serve(sc, sc.Raft())
			return sc
		},
		Clerk: func(d ctrltest.Dialer) ctrltest.Clerk[shardctrler.Config] {
			return shardctrler.MakeClerk(d.Ends)
		},
		Client: func(d ctrltest.Dialer) ctrltest.Client { return shardctrler.NewClient(d.Ends) },
	}
}

// TestWithSnapshots repeats the suite with frequent snapshots, since its logs are too short for
// the default. It does not pass on its own t, and so lab does not list the scenarios once more.
func TestWithSnapshots(t *testing.T) {
	t.Run("1kB", func(sub *testing.T) {
		ctrltest.Run(sub, reference(func(c *rsm.Config) { c.MaxRaftState = 1 << 10 }), abilities,
			labtest.Seeds(1), labtest.OnlyQuick("TestRestart", "TestLinearizable"))
	})
}

func TestNoScenarioIsSkipped(t *testing.T) {
	for _, sc := range suite.Scenarios {
		if sc.Skip != "" {
			t.Errorf("%s: %s", sc.Name, sc.Skip)
		}
	}
}

func TestBasic(t *testing.T)          { suite.Test(t) }
func TestMulti(t *testing.T)          { suite.Test(t) }
func TestMinimalAgain(t *testing.T)   { suite.Test(t) }
func TestManyAtOnce(t *testing.T)     { suite.Test(t) }
func TestRandomRequests(t *testing.T) { suite.Test(t) }
func TestMoveHolds(t *testing.T)      { suite.Test(t) }
func TestRefusals(t *testing.T)       { suite.Test(t) }
func TestRetriesOnce(t *testing.T)    { suite.Test(t) }
func TestDuplicates(t *testing.T)     { suite.Test(t) }
func TestDeposedLeader(t *testing.T)  { suite.Test(t) }
func TestFewSessions(t *testing.T)    { suite.Test(t) }
func TestForgotten(t *testing.T)      { suite.Test(t) }
func TestLateRequests(t *testing.T)   { suite.Test(t) }
func TestLeaderCrash(t *testing.T)    { suite.Test(t) }
func TestRestart(t *testing.T)        { suite.Test(t) }
func TestOperatorSwarm(t *testing.T)  { suite.Test(t) }
func TestLinearizable(t *testing.T)   { suite.Test(t) }

func TestReplacedCommands(t *testing.T) { suite.Test(t) }

func TestStalls(t *testing.T) { suite.Test(t) }

// Only with -race.

func TestDataRaces(t *testing.T) { suite.Test(t) }
