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
			p.DrawLimits(withDefaultLimits...))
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

// withDefaultLimits has the scenarios for which the seed draws no limits.
var withDefaultLimits = []string{
	"TestLargeValues", "TestLargeSnapshots", // they bound the time for megabytes
	"TestReplacedCommands", "TestSkippedCommands", // several commands must wait at one leader
}

func TestNoScenarioIsSkipped(t *testing.T) {
	for _, sc := range suite.Scenarios {
		if sc.Skip != "" {
			t.Errorf("%s: %s", sc.Name, sc.Skip)
		}
	}
}

// One client (§8).
// The body is in kvtest/course.go: func runMix.
func TestBasic3A(t *testing.T) { suite.Test(t) }

// Many appends, one after the other, take at most 33 ms each on average (§8).
// The body is in kvtest/course.go: func speed.
func TestSpeed3A(t *testing.T) { suite.Test(t) }

// Many clients (§8).
// The body is in kvtest/course.go: func runMix.
func TestConcurrent3A(t *testing.T) { suite.Test(t) }

// Many clients, lost messages (§8).
// The body is in kvtest/course.go: func runMix.
func TestUnreliable3A(t *testing.T) { suite.Test(t) }

// Many clients append to one key over a network that loses messages: each append happens once, in
// order (§8).
// The body is in kvtest/course.go: func unreliableOneKey.
func TestUnreliableOneKey3A(t *testing.T) { suite.Test(t) }

// A majority goes on, and a minority completes nothing until the partition ends (§5.2, §8).
// The body is in kvtest/course.go: func onePartition.
func TestOnePartition3A(t *testing.T) { suite.Test(t) }

// Changing partitions, one client (§8).
// The body is in kvtest/course.go: func runMix.
func TestManyPartitionsOneClient3A(t *testing.T) { suite.Test(t) }

// Changing partitions, many clients (§8).
// The body is in kvtest/course.go: func runMix.
func TestManyPartitionsManyClients3A(t *testing.T) { suite.Test(t) }

// All servers restart, one client (§8).
// The body is in kvtest/course.go: func runMix.
func TestPersistOneClient3A(t *testing.T) { suite.Test(t) }

// All servers restart, many clients (§8).
// The body is in kvtest/course.go: func runMix.
func TestPersistConcurrent3A(t *testing.T) { suite.Test(t) }

// All servers restart, lost messages, many clients (§8).
// The body is in kvtest/course.go: func runMix.
func TestPersistConcurrentUnreliable3A(t *testing.T) { suite.Test(t) }

// All servers restart, changing partitions, many clients (§8).
// The body is in kvtest/course.go: func runMix.
func TestPersistPartition3A(t *testing.T) { suite.Test(t) }

// All servers restart, lost messages, changing partitions, many clients (§8).
// The body is in kvtest/course.go: func runMix.
func TestPersistPartitionUnreliable3A(t *testing.T) { suite.Test(t) }

// All servers restart, lost messages, changing partitions, seven servers, 15 clients that share
// keys (§8).
// The body is in kvtest/course.go: func runMix.
func TestPersistPartitionUnreliableLinearizable3A(t *testing.T) { suite.Test(t) }

// A server that was cut off gets a snapshot, since the log is gone, and then serves as well as the
// others (§7).
// The body is in kvtest/course.go: func snapshotRPC.
func TestSnapshotRPC3B(t *testing.T) { suite.Test(t) }

// After 800 small operations the snapshot has at most 500 bytes, and the Raft state at most 8
// times maxraftstate (§7).
// The body is in kvtest/course.go: func snapshotSize.
func TestSnapshotSize3B(t *testing.T) { suite.Test(t) }

// With snapshots, many appends, one after the other, take at most 33 ms each on average (§8).
// The body is in kvtest/course.go: func speed.
func TestSpeed3B(t *testing.T) { suite.Test(t) }

// All servers restart from snapshots, one client (§8).
// The body is in kvtest/course.go: func runMix.
func TestSnapshotRecover3B(t *testing.T) { suite.Test(t) }

// All servers restart from snapshots, 20 clients (§8).
// The body is in kvtest/course.go: func runMix.
func TestSnapshotRecoverManyClients3B(t *testing.T) { suite.Test(t) }

// Snapshots, lost messages, many clients (§8).
// The body is in kvtest/course.go: func runMix.
func TestSnapshotUnreliable3B(t *testing.T) { suite.Test(t) }

// All servers restart from snapshots, lost messages, many clients (§8).
// The body is in kvtest/course.go: func runMix.
func TestSnapshotUnreliableRecover3B(t *testing.T) { suite.Test(t) }

// All servers restart from snapshots, lost messages, changing partitions, many clients (§8).
// The body is in kvtest/course.go: func runMix.
func TestSnapshotUnreliableRecoverConcurrentPartition3B(t *testing.T) { suite.Test(t) }

// All servers restart from snapshots, lost messages, changing partitions, seven servers, 15
// clients that share keys (§8).
// The body is in kvtest/course.go: func runMix.
func TestSnapshotUnreliableRecoverConcurrentPartitionLinearizable3B(t *testing.T) { suite.Test(t) }

// Requests of clients arrive twice, the second time long after other requests (§8; Ongaro's
// dissertation, §6.3).
// The body is in kvtest/clients.go: func duplicatedRequests.
func TestDuplicatedRequests(t *testing.T) { suite.Test(t) }

// Answers are lost, so clients ask again, even after all servers have restarted from snapshots
// (§8; Ongaro's dissertation, §6.3).
// The body is in kvtest/clients.go: func lostReplies.
func TestLostReplies(t *testing.T) { suite.Test(t) }

// Leaders crash after they have executed an operation and before they answer: the next leader
// knows about it (§8; Ongaro's dissertation, §6.3).
// The body is in kvtest/clients.go: func retryAtNewLeader.
func TestRetryAtNewLeader(t *testing.T) { suite.Test(t) }

// Clients that wait at a deposed leader are told, and continue with the new one (§8).
// The body is in kvtest/clients.go: func leaderChangeIsNoticed.
func TestLeaderChangeIsNoticed(t *testing.T) { suite.Test(t) }

// A leader that steps down answers all waiting clients at once, even if it can't reach any server
// (§8).
// The body is in kvtest/clients.go: func deposedLeaderAnswers.
func TestDeposedLeaderAnswers(t *testing.T) { suite.Test(t) }

// Clients crash during operations, which happen once or not at all (§8; Ongaro's dissertation,
// §6.3).
// The body is in kvtest/clients.go: func clientsCrash.
func TestClientsCrash(t *testing.T) { suite.Test(t) }

// Many clients come and go: servers drop old sessions, and still no operation happens twice
// (Ongaro's dissertation, §6.3).
// The body is in kvtest/clients.go: func sessionsExpire.
func TestSessionsExpire(t *testing.T) { suite.Test(t) }

// The answers to executed operations are lost, and the clients ask again: at the same leader, at
// the next one, after restarts, and at a server that got a snapshot (§8; Ongaro's dissertation,
// §6.3).
// The body is in kvtest/retries.go: func unansweredRequests.
func TestUnansweredRequests(t *testing.T) { suite.Test(t) }

// Copies of a client's earlier requests arrive while it goes on: they have no effect (§8; Ongaro's
// dissertation, §6.3).
// The body is in kvtest/retries.go: func oldRequests.
func TestOldRequests(t *testing.T) { suite.Test(t) }

// A leader loses commands because others take their places in the log: it does not tell its
// clients that they were executed (§5.3, §8).
// The body is in kvtest/retries.go: func lostCommands.
func TestReplacedCommands(t *testing.T) { suite.Test(t) }

// A leader loses commands because it gets a snapshot that covers their places: its clients do not
// wait for ever (§7, §8).
// The body is in kvtest/retries.go: func lostCommands.
func TestSkippedCommands(t *testing.T) { suite.Test(t) }

// Commands are committed long after their clients have sent them: each is executed once (§5.3,
// §8).
// The body is in kvtest/retries.go: func delayedCommit.
func TestDelayedCommit(t *testing.T) { suite.Test(t) }

// Three clients share two sessions, and requests arrive twice and late: no write happens twice
// (Ongaro's dissertation, §6.3).
// The body is in kvtest/late.go: func fewSessions.
func TestFewSessions(t *testing.T) { suite.Test(t) }

// A request arrives twice, and in between the servers drop its client's session: the write happens
// once (Ongaro's dissertation, §6.3).
// The body is in kvtest/late.go: func forgotten.
func TestForgotten(t *testing.T) { suite.Test(t) }

// A client gives up a write and makes another: when the first one arrives, it is not executed
// (Ongaro's dissertation, §6.3).
// The body is in kvtest/late.go: func lateWrites.
func TestLateWrites(t *testing.T) { suite.Test(t) }

// Requests are up to a minute late: a lock never has two holders, and does not get stuck (Ongaro's
// dissertation, §6.3).
// The body is in kvtest/late.go: func lateLocks.
func TestLateLocks(t *testing.T) { suite.Test(t) }

// A client puts and gets a value of 4 MB over thin links: it is sent once.
// The body is in kvtest/late.go: func largeValues.
func TestLargeValues(t *testing.T) { suite.Test(t) }

// A leader that is cut off from the others, but not from clients, answers no reads after the
// others have gone on (§8; Ongaro's dissertation, §6.4).
// The body is in kvtest/reads.go: func readAtDeposedLeader.
func TestReadAtDeposedLeader(t *testing.T) { suite.Test(t) }

// A leader that was paused checks that it still leads before it answers the reads that have
// arrived (§8; Ongaro's dissertation, §6.4).
// The body is in kvtest/reads.go: func readAtPausedLeader.
func TestReadAtPausedLeader(t *testing.T) { suite.Test(t) }

// A new leader finds out what is committed before it answers reads (§8; Ongaro's dissertation,
// §6.4).
// The body is in kvtest/reads.go: func readAtNewLeader.
func TestReadAtNewLeader(t *testing.T) { suite.Test(t) }

// A leader that answers a read does not rely on acknowledgments that followers sent before the
// read (§8; Ongaro's dissertation, §6.4).
// The body is in kvtest/reads.go: func readWithLateAcks.
func TestReadWithLateAcks(t *testing.T) { suite.Test(t) }

// A deposed leader's read is replaced by an earlier read of the same key: its client does not get
// that read's value (§5.3, §8).
// The body is in kvtest/reads.go: func replacedReads.
func TestReplacedReads(t *testing.T) { suite.Test(t) }

// A follower answers reads with the latest values, and with none while it reaches nobody but a
// deposed leader (§8; Ongaro's dissertation, §6.4).
// The body is in kvtest/followers.go: func readAtFollower.
func TestReadAtFollower(t *testing.T) { suite.Test(t) }

// A leader that is cut off from the others answers reads until its lease ends, though clocks are
// as wrong as they may be (Ongaro's dissertation, §6.4.1).
// The body is in kvtest/followers.go: func readByLease.
func TestReadByLease(t *testing.T) { suite.Test(t) }

// Servers crash in the middle of their k-th write, for each small k (§7, §8).
// The body is in kvtest/crashes.go: func crashAtEveryWrite.
func TestCrashAtEveryWrite(t *testing.T) { suite.Test(t) }

// All servers crash at once, again and again, under load (§5.1, §8).
// The body is in kvtest/crashes.go: func powerFailures.
func TestPowerFailures(t *testing.T) { suite.Test(t) }

// A server that was away gets a snapshot under load, and then a majority needs it (§7, Figure 13).
// The body is in kvtest/crashes.go: func farBehindFollower.
func TestFarBehindFollower(t *testing.T) { suite.Test(t) }

// Keys that were deleted while a server was away do not come back when it gets a snapshot (§7,
// Figure 13).
// The body is in kvtest/crashes.go: func snapshotReplaces.
func TestSnapshotReplaces(t *testing.T) { suite.Test(t) }

// Ten clients share one key while leaders crash (§8).
// The body is in kvtest/scale.go: func hotKey.
func TestHotKey(t *testing.T) { suite.Test(t) }

// A hundred clients go on while the leader crashes (§8).
// The body is in kvtest/scale.go: func hundredClients.
func TestHundredClients(t *testing.T) { suite.Test(t) }

// Thousands of keys survive a snapshot, a restart, and the way to a server that was away (§7).
// The body is in kvtest/scale.go: func thousandsOfKeys.
func TestThousandsOfKeys(t *testing.T) { suite.Test(t) }

// Keys and values may contain any bytes, none, and many.
// The body is in kvtest/scale.go: func anyBytes.
func TestAnyBytes(t *testing.T) { suite.Test(t) }

// Disks need a second for a snapshot, and meanwhile clients hardly wait (§7; Ongaro's
// dissertation, §5.1.1).
// The body is in kvtest/scale.go: func largeSnapshots.
func TestLargeSnapshots(t *testing.T) { suite.Test(t) }

// Clients count with conditional puts while leaders crash: no increment is lost or counted twice
// (§8).
// The body is in kvtest/rich.go: func counters.
func TestCounters(t *testing.T) { suite.Test(t) }

// A lock made of conditional puts never has two holders, although leaders crash (§8).
// The body is in kvtest/rich.go: func locks.
func TestLocks(t *testing.T) { suite.Test(t) }

// A scan returns all keys in order, as they were at one instant (§8).
// The body is in kvtest/rich.go: func scans.
func TestScans(t *testing.T) { suite.Test(t) }

// An operation returns when its context ends, whatever the servers do.
// The body is in kvtest/rich.go: func deadlines.
func TestDeadlines(t *testing.T) { suite.Test(t) }

// All servers are replaced one after the other, under load and faults; nothing is lost, and
// clients find the new ones (§6).
// The body is in kvtest/members.go: func replacedServers.
func TestReplacedServers(t *testing.T) { suite.Test(t) }

// A random mix of an operator's mistakes and bad disks; then only a quorum heals (§5–§8).
// The body is in kvtest/operator.go: func operatorSwarm.
func TestOperatorSwarm(t *testing.T) { suite.Test(t) }

// A random mix of all faults, changing clients, stragglers and old requests, with three, five or
// seven servers, with snapshots or without (§5, §7, §8).
// The body is in kvtest/swarm.go: func swarm.
func TestSwarm(t *testing.T) { suite.Test(t) }

// Goroutines stall while leaders are deposed and servers restart (§8).
// The body is in kvtest/stalls.go: func stalled.
func TestStalls(t *testing.T) { suite.Test(t) }

// Goroutines stall while leaders are deposed and servers restart from snapshots (§7, §8).
// The body is in kvtest/stalls.go: func stalled.
func TestStallsWithSnapshots(t *testing.T) { suite.Test(t) }

// Only with -race.

// Goroutines run freely while leaders are deposed and servers restart.
// The body is in kvtest/stalls.go: func stalled.
func TestDataRaces3A(t *testing.T) { suite.Test(t) }

// Goroutines run freely while leaders are deposed and servers restart from snapshots.
// The body is in kvtest/stalls.go: func stalled.
func TestDataRaces3B(t *testing.T) { suite.Test(t) }
