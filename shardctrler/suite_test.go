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
				p.DrawLimits(), change)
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
			labtest.Seeds(1), labtest.OnlyQuick("TestRestart"))
	})
}

func TestNoScenarioIsSkipped(t *testing.T) {
	for _, sc := range suite.Scenarios {
		if sc.Skip != "" {
			t.Errorf("%s: %s", sc.Name, sc.Skip)
		}
	}
}

// Groups join and leave, one by one and all at once; past configurations; moves.
// The body is in ctrltest/course.go: func basic.
func TestBasic(t *testing.T) { suite.Test(t) }

// Several groups join or leave in one request, and the next leader agrees.
// The body is in ctrltest/course.go: func multi.
func TestMulti(t *testing.T) { suite.Test(t) }

// A third group joins and the first leaves: no shard moves between the others.
// The body is in ctrltest/course.go: func minimalAgain.
func TestMinimalAgain(t *testing.T) { suite.Test(t) }

// More groups than there are shards join at once, most leave at once, and all servers agree.
// The body is in ctrltest/scenarios.go: func manyAtOnce.
func TestManyAtOnce(t *testing.T) { suite.Test(t) }

// After each of many random requests, shards are balanced, and few have moved.
// The body is in ctrltest/scenarios.go: func randomRequests.
func TestRandomRequests(t *testing.T) { suite.Test(t) }

// A move holds until the next join or leave, and past configurations never change.
// The body is in ctrltest/scenarios.go: func moveHolds.
func TestMoveHolds(t *testing.T) { suite.Test(t) }

// Invalid requests make no configuration and break nothing.
// The body is in ctrltest/scenarios.go: func refusals.
func TestRefusals(t *testing.T) { suite.Test(t) }

// Replies are lost, and still each request makes one configuration.
// The body is in ctrltest/load.go: func retriesOnce.
func TestRetriesOnce(t *testing.T) { suite.Test(t) }

// Requests arrive twice, at once or after later ones, and each makes one configuration.
// The body is in ctrltest/load.go: func duplicates.
func TestDuplicates(t *testing.T) { suite.Test(t) }

// A leader that was replaced without noticing answers no request.
// The body is in ctrltest/deposed.go: func deposedLeader.
func TestDeposedLeader(t *testing.T) { suite.Test(t) }

// Three clients share two sessions, and requests arrive late and twice: each makes at most one
// configuration.
// The body is in ctrltest/sessions.go: func fewSessions.
func TestFewSessions(t *testing.T) { suite.Test(t) }

// A request arrives twice, and in between its client's session is dropped.
// The body is in ctrltest/sessions.go: func forgotten.
func TestForgotten(t *testing.T) { suite.Test(t) }

// A request that arrives after its client's next one makes no configuration.
// The body is in ctrltest/sessions.go: func lateRequests.
func TestLateRequests(t *testing.T) { suite.Test(t) }

// The leader crashes again and again while groups come and go.
// The body is in ctrltest/load.go: func leaderCrash.
func TestLeaderCrash(t *testing.T) { suite.Test(t) }

// All servers crash, and come back with every configuration.
// The body is in ctrltest/scenarios.go: func restart.
func TestRestart(t *testing.T) { suite.Test(t) }

// Random mistakes of an operator and bad disks; then only a quorum heals.
// The body is in ctrltest/operator.go: func operatorSwarm.
func TestOperatorSwarm(t *testing.T) { suite.Test(t) }

// Clients join, leave, move and query under a random mix of faults, stragglers and old requests.
// The body is in ctrltest/swarm.go: func linearizable.
func TestLinearizable(t *testing.T) { suite.Test(t) }

// A deposed leader's request is replaced by one that is nearly the same: its client is not told
// that it was executed; nor does it wait for ever if nothing replaces the request.
// The body is in ctrltest/deposed.go: func replacedCommands.
func TestReplacedCommands(t *testing.T) { suite.Test(t) }

// Goroutines stall while leaders are deposed and servers restart.
// The body is in ctrltest/stalls.go: func stalled.
func TestStalls(t *testing.T) { suite.Test(t) }

// Only with -race.

// Goroutines run freely while leaders are deposed and servers restart.
// The body is in ctrltest/stalls.go: func stalledThenEmptied.
func TestDataRaces(t *testing.T) { suite.Test(t) }
