package main

import (
	"time"

	"6.824/raft"
)

// This file has the programs that use Raft as the course's labs do.

// startUnderLock has handlers that call Start with the lock that the applier takes too.
func startUnderLock(w *world) error { return putConcurrently(w, habits{}) }

// snapshotInApplier also calls Snapshot with that lock, as often as the course's tester does.
func snapshotInApplier(w *world) error { return putConcurrently(w, habits{snapshotInterval: 10}) }

// slowDisks puts to servers whose disks take 5 ms for a sync and write 50 MB in a second.
func slowDisks(w *world) error {
	return putConcurrently(w, habits{newPersister: func(int) *raft.Persister {
		return raft.NewPersister(&disk{syncTime: 5 * time.Millisecond, byteTime: 20})
	}})
}

func putConcurrently(w *world, h habits) error {
	servers, err := startRaft(w, h)
	if err != nil {
		return err
	}
	startApplying(servers...)
	return w.eachClient(func(string) error {
		return w.eachRound(func() error { return servers[leader].put(w.value) })
	})
}

// startInLoop starts all commands, and only then waits until every server has applied them.
func startInLoop(w *world) error { return startThenWait(w, habits{}) }

// slowReader does the same with appliers that take 10 ms for a command.
func slowReader(w *world) error {
	return startThenWait(w, habits{applyTime: 10 * time.Millisecond})
}

func startThenWait(w *world, h habits) error {
	servers, err := startRaft(w, h)
	if err != nil {
		return err
	}
	startApplying(servers...)
	last, err := servers[leader].startAll(w)
	if err != nil {
		return err
	}
	awaitApplied(last, servers...)
	return nil
}

// lateReader reads no applyCh until it has started all commands.
func lateReader(w *world) error {
	servers, err := startRaft(w, habits{})
	if err != nil {
		return err
	}
	last, err := servers[leader].startAll(w)
	if err != nil {
		return err
	}
	startApplying(servers...)
	awaitApplied(last, servers...)
	return nil
}

// lateFollowers reads one applyCh after the other, beginning with the leader's.
func lateFollowers(w *world) error {
	servers, err := startRaft(w, habits{})
	if err != nil {
		return err
	}
	startApplying(servers[leader])
	last, err := servers[leader].startAll(w)
	if err != nil {
		return err
	}
	awaitApplied(last, servers[leader])
	for me, s := range servers {
		if me != leader {
			startApplying(s)
			awaitApplied(last, s)
		}
	}
	return nil
}

// catchUp commits all commands while a follower is cut off, and then waits for that follower.
func catchUp(w *world) error {
	servers, err := startRaft(w, habits{})
	if err != nil {
		return err
	}
	startApplying(servers...)
	names := serverNames("raft")
	w.net.Partition([]any{names[0]}, []any{names[1], names[2]})
	last, err := servers[leader].startAll(w)
	if err != nil {
		return err
	}
	awaitApplied(last, servers[leader])
	w.net.Heal()
	awaitApplied(last, servers...)
	return nil
}

// hungDisk starts a command every 10 ms while the leader's disk hangs. These may be refused or
// lost, since the leader may step down. Then a client must get one more command committed.
func hungDisk(w *world) error {
	disks := make([]disk, replicas)
	servers, err := startRaft(w, habits{newPersister: func(me int) *raft.Persister {
		return raft.NewPersister(&disks[me])
	}})
	if err != nil {
		return err
	}
	startApplying(servers...)
	disks[leader].hung.Store(true)
	for range w.operations() {
		servers[leader].rf.Start(w.value)
		time.Sleep(10 * time.Millisecond)
	}
	for {
		for _, s := range servers {
			index, _, isLeader := s.rf.Start("last")
			if isLeader {
				awaitApplied(index, servers[0], servers[2])
				return nil
			}
		}
		time.Sleep(10 * time.Millisecond)
	}
}
