package kvraft_test

import (
	"testing"

	"6.824/kvraft"
	"6.824/kvraft/kvtest"
	"6.824/labrpc/labtest"
	"6.824/raft/rafttest"
)

// suite tests the reference implementation, which has all abilities.
var suite = kvtest.Suite(kvtest.Implementation{
	Server: func(p kvtest.Peer) kvtest.Server {
		kv := kvraft.StartKVServer(p.Ends, p.Me, p.Persister, p.MaxRaftState, p.Simulated,
			p.CheckCapture)
		p.Serve(kv, kv.Raft())
		return kv
	},
	Clerk: func(d kvtest.Dialer) kvtest.Clerk { return kvraft.MakeClerk(d.Ends) },
	Client: func(d kvtest.Dialer) kvtest.Client {
		c := kvraft.NewClient(d.Ends)
		c.Follow(d.DialID)
		return c
	},
}, labtest.Strict(), labtest.Tiered(), labtest.Can(rafttest.Operators),
	labtest.Can(kvtest.Expiry, kvtest.Ordered, kvtest.Large, kvtest.Prompt, kvtest.Members,
		kvtest.FollowerReads, kvtest.Leases, kvtest.Background, labtest.Machines))

func TestNoScenarioIsSkipped(t *testing.T) {
	for _, sc := range suite.Scenarios {
		if sc.Skip != "" {
			t.Errorf("%s: %s", sc.Name, sc.Skip)
		}
	}
}

func TestBasic3A(t *testing.T)                                                    { suite.Test(t) }
func TestSpeed3A(t *testing.T)                                                    { suite.Test(t) }
func TestConcurrent3A(t *testing.T)                                               { suite.Test(t) }
func TestUnreliable3A(t *testing.T)                                               { suite.Test(t) }
func TestUnreliableOneKey3A(t *testing.T)                                         { suite.Test(t) }
func TestOnePartition3A(t *testing.T)                                             { suite.Test(t) }
func TestManyPartitionsOneClient3A(t *testing.T)                                  { suite.Test(t) }
func TestManyPartitionsManyClients3A(t *testing.T)                                { suite.Test(t) }
func TestPersistOneClient3A(t *testing.T)                                         { suite.Test(t) }
func TestPersistConcurrent3A(t *testing.T)                                        { suite.Test(t) }
func TestPersistConcurrentUnreliable3A(t *testing.T)                              { suite.Test(t) }
func TestPersistPartition3A(t *testing.T)                                         { suite.Test(t) }
func TestPersistPartitionUnreliable3A(t *testing.T)                               { suite.Test(t) }
func TestPersistPartitionUnreliableLinearizable3A(t *testing.T)                   { suite.Test(t) }
func TestSnapshotRPC3B(t *testing.T)                                              { suite.Test(t) }
func TestSnapshotSize3B(t *testing.T)                                             { suite.Test(t) }
func TestSpeed3B(t *testing.T)                                                    { suite.Test(t) }
func TestSnapshotRecover3B(t *testing.T)                                          { suite.Test(t) }
func TestSnapshotRecoverManyClients3B(t *testing.T)                               { suite.Test(t) }
func TestSnapshotUnreliable3B(t *testing.T)                                       { suite.Test(t) }
func TestSnapshotUnreliableRecover3B(t *testing.T)                                { suite.Test(t) }
func TestSnapshotUnreliableRecoverConcurrentPartition3B(t *testing.T)             { suite.Test(t) }
func TestSnapshotUnreliableRecoverConcurrentPartitionLinearizable3B(t *testing.T) { suite.Test(t) }

func TestDuplicatedRequests(t *testing.T)    { suite.Test(t) }
func TestLostReplies(t *testing.T)           { suite.Test(t) }
func TestRetryAtNewLeader(t *testing.T)      { suite.Test(t) }
func TestLeaderChangeIsNoticed(t *testing.T) { suite.Test(t) }
func TestDeposedLeaderAnswers(t *testing.T)  { suite.Test(t) }
func TestClientsCrash(t *testing.T)          { suite.Test(t) }
func TestSessionsExpire(t *testing.T)        { suite.Test(t) }

func TestUnansweredRequests(t *testing.T) { suite.Test(t) }
func TestOldRequests(t *testing.T)        { suite.Test(t) }
func TestReplacedCommands(t *testing.T)   { suite.Test(t) }
func TestSkippedCommands(t *testing.T)    { suite.Test(t) }
func TestDelayedCommit(t *testing.T)      { suite.Test(t) }

func TestFewSessions(t *testing.T) { suite.Test(t) }
func TestForgotten(t *testing.T)   { suite.Test(t) }
func TestLateWrites(t *testing.T)  { suite.Test(t) }
func TestLateLocks(t *testing.T)   { suite.Test(t) }
func TestLargeValues(t *testing.T) { suite.Test(t) }

func TestReadAtDeposedLeader(t *testing.T) { suite.Test(t) }
func TestReadAtPausedLeader(t *testing.T)  { suite.Test(t) }
func TestReadAtNewLeader(t *testing.T)     { suite.Test(t) }
func TestReadWithLateAcks(t *testing.T)    { suite.Test(t) }
func TestReplacedReads(t *testing.T)       { suite.Test(t) }
func TestReadAtFollower(t *testing.T)      { suite.Test(t) }
func TestReadByLease(t *testing.T)         { suite.Test(t) }

func TestCrashAtEveryWrite(t *testing.T) { suite.Test(t) }
func TestPowerFailures(t *testing.T)     { suite.Test(t) }
func TestFarBehindFollower(t *testing.T) { suite.Test(t) }
func TestSnapshotReplaces(t *testing.T)  { suite.Test(t) }

func TestHotKey(t *testing.T)          { suite.Test(t) }
func TestHundredClients(t *testing.T)  { suite.Test(t) }
func TestThousandsOfKeys(t *testing.T) { suite.Test(t) }
func TestAnyBytes(t *testing.T)        { suite.Test(t) }
func TestLargeSnapshots(t *testing.T)  { suite.Test(t) }

func TestCounters(t *testing.T)  { suite.Test(t) }
func TestLocks(t *testing.T)     { suite.Test(t) }
func TestScans(t *testing.T)     { suite.Test(t) }
func TestDeadlines(t *testing.T) { suite.Test(t) }

func TestReplacedServers(t *testing.T) { suite.Test(t) }

func TestOperatorSwarm(t *testing.T) { suite.Test(t) }
func TestSwarm(t *testing.T)         { suite.Test(t) }

func TestStalls(t *testing.T)              { suite.Test(t) }
func TestStallsWithSnapshots(t *testing.T) { suite.Test(t) }

// Only with -race.

func TestDataRaces3A(t *testing.T) { suite.Test(t) }
func TestDataRaces3B(t *testing.T) { suite.Test(t) }
