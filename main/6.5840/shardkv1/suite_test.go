package shardkv_test

import (
	"testing"

	shardkv "6.5840/shardkv1"
	"6.5840/shardkv1/shardctrler"
	"6.5840/shardkv1/shardgrp"
	"6.5840/shardkv1/shardtest"
	tester "6.5840/tester1"
	"6.5840/versiontest"

	"6.824/labrpc/labtest"
)

var suite = shardtest.Suite(shardtest.Implementation[*shardctrler.ShardCtrler]{
	Start: func(p shardtest.Peer) []tester.IService {
		return shardgrp.StartServerShardGrp(p.Ends, p.GID, p.Me, p.Persister,
			p.MaxRaftState, func(c *shardgrp.Config) {
				p.Simulated(&c.Config)
				p.DrawLimits("TestBusyShards")(&c.Config) // which needs many puts in flight
				c.Observe = func(t shardgrp.Transition) {
					to := shardtest.Transition{GID: t.GID, Moves: t.Moves, Nums: t.Nums}
					for i, state := range t.States {
						to.States[i] = shardtest.State(state)
					}
					p.Process.Report("moved", to)
				}
			})
	},
	Ctrler: shardctrler.MakeShardCtrler,
	Clerk: func(clnt *tester.Clnt, sck *shardctrler.ShardCtrler) versiontest.Clerk {
		return shardkv.MakeClerk(clnt, sck)
	},
}, labtest.Can(labtest.Machines, shardtest.Frees, shardtest.Early,
	shardtest.Retires), labtest.Strict(), labtest.Tiered())

func TestInitQuery5A(t *testing.T)                          { suite.Test(t) }
func TestStaticOneShardGroup5A(t *testing.T)                { suite.Test(t) }
func TestJoinBasic5A(t *testing.T)                          { suite.Test(t) }
func TestDeleteBasic5A(t *testing.T)                        { suite.Test(t) }
func TestJoinLeaveBasic5A(t *testing.T)                     { suite.Test(t) }
func TestManyJoinLeaveReliable5A(t *testing.T)              { suite.Test(t) }
func TestManyJoinLeaveUnreliable5A(t *testing.T)            { suite.Test(t) }
func TestShutdown5A(t *testing.T)                           { suite.Test(t) }
func TestProgressShutdown5A(t *testing.T)                   { suite.Test(t) }
func TestProgressJoin5A(t *testing.T)                       { suite.Test(t) }
func TestOneConcurrentClerkReliable5A(t *testing.T)         { suite.Test(t) }
func TestManyConcurrentClerkReliable5A(t *testing.T)        { suite.Test(t) }
func TestOneConcurrentClerkUnreliable5A(t *testing.T)       { suite.Test(t) }
func TestManyConcurrentClerkUnreliable5A(t *testing.T)      { suite.Test(t) }
func TestJoinLeave5B(t *testing.T)                          { suite.Test(t) }
func TestRecoverCtrler5B(t *testing.T)                      { suite.Test(t) }
func TestConcurrentReliable5C(t *testing.T)                 { suite.Test(t) }
func TestAcquireLockConcurrentUnreliable5C(t *testing.T)    { suite.Test(t) }
func TestPartitionControllerJoin5C(t *testing.T)            { suite.Test(t) }
func TestPartitionRecoveryReliableNoClerk5C(t *testing.T)   { suite.Test(t) }
func TestPartitionRecoveryUnreliableNoClerk5C(t *testing.T) { suite.Test(t) }
func TestPartitionRecoveryReliableClerks5C(t *testing.T)    { suite.Test(t) }
func TestPartitionRecoveryUnreliableClerks5C(t *testing.T)  { suite.Test(t) }

func TestControllerAtEachStep(t *testing.T) { suite.Test(t) }
func TestControllerAtEachRead(t *testing.T) { suite.Test(t) }
func TestLateRequests(t *testing.T)         { suite.Test(t) }
func TestLostGoal(t *testing.T)             { suite.Test(t) }
func TestRestoredShards(t *testing.T)       { suite.Test(t) }
func TestOldMoves(t *testing.T)             { suite.Test(t) }
func TestRivals(t *testing.T)               { suite.Test(t) }
func TestGroupGone(t *testing.T)            { suite.Test(t) }
func TestBusyShards(t *testing.T)           { suite.Test(t) }
func TestRetriesMove(t *testing.T)          { suite.Test(t) }
func TestLastCommands(t *testing.T)         { suite.Test(t) }
func TestGroupsRestart(t *testing.T)        { suite.Test(t) }
func TestRestartFrozen(t *testing.T)        { suite.Test(t) }
func TestCopyLeft(t *testing.T)             { suite.Test(t) }
func TestNothingStays(t *testing.T)         { suite.Test(t) }
func TestEarly(t *testing.T)                { suite.Test(t) }
func TestReconfigurations(t *testing.T)     { suite.Test(t) }

func TestVersions(t *testing.T)       { suite.Test(t) }
func TestRace(t *testing.T)           { suite.Test(t) }
func TestUnansweredPuts(t *testing.T) { suite.Test(t) }
func TestLostMessages(t *testing.T)   { suite.Test(t) }
func TestOldRequests(t *testing.T)    { suite.Test(t) }
func TestAnyNetwork(t *testing.T)     { suite.Test(t) }

func TestStalls(t *testing.T)              { suite.Test(t) }
func TestStallsWithSnapshots(t *testing.T) { suite.Test(t) }

// Only with -race.

func TestDataRaces5A(t *testing.T) { suite.Test(t) }
func TestDataRaces5C(t *testing.T) { suite.Test(t) }
