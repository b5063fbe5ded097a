package kvraft_test

import (
	"testing"

	kvraft "6.5840/kvraft1"
	"6.5840/kvraft1/kvrafttest"
	tester "6.5840/tester1"
	"6.824/labrpc/labtest"
)

var suite = kvrafttest.Suite(kvrafttest.Implementation{
	Start: func(p kvrafttest.Peer) []tester.IService {
		return kvraft.StartKVServer(p.Ends, tester.GRP0, p.Me, p.Persister, p.MaxRaftState,
			p.Simulated, p.DrawLimits())
	},
	Clerk: kvraft.MakeClerk,
}, labtest.Strict(), labtest.Tiered(), labtest.Can(labtest.Machines))

func TestBasic4B(t *testing.T)                                                    { suite.Test(t) }
func TestSpeed4B(t *testing.T)                                                    { suite.Test(t) }
func TestConcurrent4B(t *testing.T)                                               { suite.Test(t) }
func TestUnreliable4B(t *testing.T)                                               { suite.Test(t) }
func TestOnePartition4B(t *testing.T)                                             { suite.Test(t) }
func TestManyPartitionsOneClient4B(t *testing.T)                                  { suite.Test(t) }
func TestManyPartitionsManyClients4B(t *testing.T)                                { suite.Test(t) }
func TestPersistOneClient4B(t *testing.T)                                         { suite.Test(t) }
func TestPersistConcurrent4B(t *testing.T)                                        { suite.Test(t) }
func TestPersistConcurrentUnreliable4B(t *testing.T)                              { suite.Test(t) }
func TestPersistPartition4B(t *testing.T)                                         { suite.Test(t) }
func TestPersistPartitionUnreliable4B(t *testing.T)                               { suite.Test(t) }
func TestPersistPartitionUnreliableLinearizable4B(t *testing.T)                   { suite.Test(t) }
func TestSnapshotRPC4C(t *testing.T)                                              { suite.Test(t) }
func TestSnapshotSize4C(t *testing.T)                                             { suite.Test(t) }
func TestSpeed4C(t *testing.T)                                                    { suite.Test(t) }
func TestSnapshotRecover4C(t *testing.T)                                          { suite.Test(t) }
func TestSnapshotRecoverManyClients4C(t *testing.T)                               { suite.Test(t) }
func TestSnapshotUnreliable4C(t *testing.T)                                       { suite.Test(t) }
func TestSnapshotUnreliableRecover4C(t *testing.T)                                { suite.Test(t) }
func TestSnapshotUnreliableRecoverConcurrentPartition4C(t *testing.T)             { suite.Test(t) }
func TestSnapshotUnreliableRecoverConcurrentPartitionLinearizable4C(t *testing.T) { suite.Test(t) }

func TestLastCommands(t *testing.T)        { suite.Test(t) }
func TestReadAtDeposedLeader(t *testing.T) { suite.Test(t) }
func TestCrashBeforeAnswer(t *testing.T)   { suite.Test(t) }
func TestPowerFailures(t *testing.T)       { suite.Test(t) }
func TestSwarm(t *testing.T)               { suite.Test(t) }

func TestVersions(t *testing.T)       { suite.Test(t) }
func TestRace(t *testing.T)           { suite.Test(t) }
func TestUnansweredPuts(t *testing.T) { suite.Test(t) }
func TestLostMessages(t *testing.T)   { suite.Test(t) }
func TestOldRequests(t *testing.T)    { suite.Test(t) }
func TestAnyNetwork(t *testing.T)     { suite.Test(t) }

func TestStalls(t *testing.T)              { suite.Test(t) }
func TestStallsWithSnapshots(t *testing.T) { suite.Test(t) }

// Only with -race.

func TestDataRaces4B(t *testing.T) { suite.Test(t) }
func TestDataRaces4C(t *testing.T) { suite.Test(t) }
