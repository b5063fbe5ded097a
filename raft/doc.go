// Package raft implements the Raft consensus algorithm with the API of the MIT 6.824 labs. A
// cluster of peers agrees on one sequence of commands, as long as a majority of them can
// communicate, whatever happens to the other peers and to messages.
//
//	rf := raft.Make(peers, me, persister, applyCh)  // start a peer from its persisted state
//	server.AddService(labrpc.MakeService(rf))       // let the other peers call it
//	index, term, isLeader := rf.Start(command)      // start agreement on a command
//	msg := <-applyCh                                // receive committed commands
//
// "Raft extended" is "In Search of an Understandable Consensus Algorithm (Extended Version)" by
// Ongaro and Ousterhout; "dissertation" is Ongaro's "Consensus: Bridging Theory and Practice".
//
// # Guarantees
//
//   - All services receive the same commands in the same order, without gaps. A snapshot replaces
//     the commands that were compacted.
//   - A command that one service has received, all services will receive, even after crashes.
//   - A command that Start has accepted may be lost if the leader fails. It is committed once
//     applyCh delivers it at the index that Start returned. If another command arrives at that
//     index, it is lost.
//   - After a restart, a service receives the snapshot, if there is one, and then all later
//     commands again.
//   - Safety, including that of ReadIndex, does not depend on timing. Only progress does. The
//     exception is [Config].LeaseDrift, which is off unless you set it.
//   - Start usually returns at once, but may wait for a disk write, and under overload. Apart from
//     that, only Snapshot, ReadIndex, TransferLeadership and Change wait for the disk or the
//     network. All methods return when the peer is killed, or its disk hangs: see [ErrDiskHung].
//     The exception is a Snapshot that is writing to a [Spooler].
//   - Wrong addresses, disks and settings are refused, as far as they can be detected: see
//     main/docs/reference/operating.md.
//
// # Structure
//
// Package consensus has the algorithm, as a pure step function that follows Figure 2 of Raft
// extended. This package connects it to goroutines, time, disks and the network:
//
//	raft.go       the course's API: Make, Start, Kill
//	mailbox.go    the events, and the callers that wait for their results
//	loop.go       the driver: step, write, send, apply
//	rpc.go        requests to and from other peers
//	apply.go      delivery on applyCh
//	snapshot.go   the course's API: Snapshot
//	persister.go  the course's Persister
//	storage.go    what a Persister stores its data on
//	recover.go    how Make continues from the disk
//
// Package internal/journal has the records on the disk. The files extra_*.go go beyond the course,
// and so does internal/identity, which refuses wrong addresses, disks and settings. extra_driver.go
// lists the extensions of the driver, and where each takes part in its four steps.
//
// A leader sends its own entries while it writes them, and does not count itself before they are
// durable: with a slow disk and fast followers, commands are committed without it.
//
// # Section by section
//
// Where the papers are in package consensus, and a scenario of package rafttest to watch it in.
// First Raft extended:
//
//	§5.2     leader election           election.go           TestReElection2A
//	§5.3     log replication           follower.go           TestBackup2B
//	§5.4.2   entries of earlier terms  leader.go             TestFigure8Exactly
//	§6       changes of the members    extra_change.go       TestReplaceAll
//	§7       log compaction            snapshot.go           TestSnapshotInstall2D
//	§8       clients                   package rsm           package rsmtest
//
// Then the dissertation:
//
//	§3.10    leadership transfer       extra_transfer.go     TestTransferUnderLoad
//	§4.2.1   new servers catch up      extra_change.go       TestSlowNewcomer
//	§4.2.3   removed servers           extra_removal.go      TestRemovedServer
//	§5.1.1   concurrent snapshots      package raft          TestLargeSnapshots
//	§6.2     leaders without a quorum  extra_checkquorum.go  TestLeaderWithoutMajority
//	§6.4     reads, at followers too   extra_read.go         TestReadsUnderLeaderChange
//	§6.4.1   reads by lease            extra_lease.go        TestLeaseReads
//	§9.6     pre-votes                 prevote.go            TestBridge
//	§10.2    pipelined appends         extra_link.go         TestWideArea
//	§10.2.1  the leader's disk         write.go              TestLeaderCrashesWriting
//
// # Overload
//
// By default, [Raft.Start] keeps the course's contract: a leader accepts every command, and the
// service may read applyCh as late as it likes. Its backlog, the entries that it has not received,
// then has no bound. A service that wants one sets [Config].MaxBacklogBytes, or uses only
// [Raft.Offer] and [Raft.Next]. In any case, too many commands cause no election:
//
//   - A leader holds commands back while 8 MiB wait for its disk, or half of the bound.
//   - With a bound, a leader appends commands only while its backlog is below that. The other
//     commands wait, or get [ErrBusy].
//   - With a bound, a follower whose service lacks as many committed bytes asks the leader
//     for a pause. It still accepts what is in flight, up to 8 MiB. If the others go on, it later
//     gets a snapshot.
//   - During a long write, such as that of one huge command, a timer sends the heartbeats.
//
// # Batches
//
// Commands are handled in batches. Start and [Raft.Offer] copy one into the intake, where it gets
// its index and its only encoding ([consensus.Entries]). The log, the messages, the records on the
// disk and the queue of the service then pass on whole batches of these bytes. A service that takes
// them with [Raft.NextRaw], as package rsm does, needs no channel and no allocation either.
//
// # Determinism
//
// In a testing/synctest bubble, on a simulated network, a peer's history depends only on its seed
// ([Config.Rand]) and on the messages it receives. A peer has one mailbox, and its loop waits for
// nothing else. Ticks are due by the clock, whatever wakes the loop, and a service's response to
// an ApplyMsg is always part of a later batch. For a service to be deterministic as well, only the
// goroutine that reads applyCh may call Snapshot, and no two goroutines may call Start in the same
// instant.
//
// # Durability
//
// The state is a sequence of checksummed records. Each batch appends one, so the cost of a write
// depends on the size of the change, and not on that of the log. The state is rewritten when the
// log is compacted, atomically with the snapshot, and when half of it has become garbage. On a
// [Spooler], the snapshot is on the disk by then: it was written beside the records. An incomplete
// record or zeros at the end are a torn write: it is dropped, with a warning. Any other damage is a
// [CorruptError]. If a write fails, the peer stops as if it had crashed, and [Raft.Err] returns the
// reason. Package raftfiles is a [Storage] and a Spooler in real files.
//
// # Running it under faults
//
// From the root of the repository, with more seeds, or with one seed and more faults:
//
//	go test ./raft -v -run TestBackup2B -lab.seeds=20
//	go test ./raft -v -run TestBackup2B -lab.seed=7 -lab.inject=drop=30%,crash=1s
package raft
