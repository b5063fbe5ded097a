package raft

import (
	"errors"
	"io"
	"log"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft/consensus"
)

// A leader that counted its own copy could commit an entry that only a minority has.
func TestLeaderDoesNotCountAFailedWrite(t *testing.T) {
	disk := &brokenStorage{left: 100}
	withHand(t, disk, func(h *byHand) {
		h.lead()
		disk.left = 0
		h.do(consensus.Propose{})
		require.ErrorIs(t, h.rf.Err(), errBroken)
		require.Equal(t, 1, h.node.Status().Unwritten)
	})
}

func TestNoEventFollowsAHungWriteThatFails(t *testing.T) {
	withHand(t, &memory{}, func(h *byHand) {
		h.lead()
		w := &backgroundWrite{done: make(chan struct{}), mustApply: 1} // which began long ago
		h.extra.disk.writing = w
		time.AfterFunc(time.Second, func() { h.rf.fail(errBroken); close(w.done) })
		later := response{from: 1, reply: &consensus.TimeoutNowReply{Term: 2}}
		require.Error(t, h.handleBatch([]event{{input: later}}))
		require.Equal(t, 1, h.node.Status().Term)
	})
}

func TestPeerStopsIfItsDiskHasLostAnAcknowledgedEntry(t *testing.T) {
	withHand(t, &memory{}, func(h *byHand) {
		request := h.do(consensus.Receive{From: 1, Msg: &consensus.AppendEntriesArgs{
			Term: 1, LeaderID: 1, PrevLogIndex: 1, PrevLogTerm: 1, Acked: true}})
		require.ErrorIs(t, h.rf.Err(), ErrLostState)
		require.False(t, request[0].answered())
	})
}

func TestPeerDoesNotStartOnACorruptDisk(t *testing.T) {
	ps := MakePersister()
	ps.Save([]byte("this is no state that a peer has written"), []byte("snapshot"))
	rf := Make(make([]*labrpc.ClientEnd, 3), 0, ps, make(chan ApplyMsg), new(logbook).use)
	defer rf.Kill()
	var corrupt *CorruptError
	require.ErrorAs(t, rf.Err(), &corrupt)
	require.ErrorIs(t, rf.Err(), corrupt.Err)
}

func TestSnapshotThatCannotBeEncodedIsNotSynced(t *testing.T) {
	withSpooler(t, func(h *byHand, disk *slowSpooler) {
		disk.next.Store("Sync")
		failed := errors.New("no encoding")
		require.ErrorIs(t, h.rf.spool(func(io.Writer) error { return failed }, nil), failed)
		require.NoError(t, h.rf.Err())
	})
}

// The course's Save has no result.
func TestFailedSaveIsLogged(t *testing.T) {
	var book logbook
	defer log.SetOutput(log.Writer())
	log.SetOutput(&book)
	NewPersister(&brokenStorage{}).Save([]byte("state"), nil)
	require.Equal(t, 1, book.count(errBroken.Error()))
}
