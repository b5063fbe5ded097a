package raft

import (
	"cmp"
	"context"
	"io"
	"sync/atomic"

	"6.824/labgob/wal"
	"6.824/raft/consensus"
	"6.824/raft/internal/journal"
)

// This file keeps snapshots out of the event loop and out of memory, if the storage allows it. It
// is the driver's half of consensus/extra_ondisk.go, and none of it is in the papers.

// A Spooler is a [Storage] that writes snapshots independently of the state. A peer on a Spooler
// keeps no snapshot in memory, and its event loop never writes or reads a snapshot.
type Spooler interface {
	// Spool begins a snapshot. It and the spool's Write and Sync may run at the same time as any
	// other method, and must not delay them. There may be several spools. A crash drops them.
	Spool() (Spool, error)
}

// A Spool is a snapshot that may become the present one. It ends with Promote or Discard.
type Spool interface {
	io.Writer
	// Sync returns once all that was written is durable. Nothing is written afterwards.
	Sync() error
	// Promote is [Storage].Replace with this snapshot, which was synced. The time that it takes
	// must not depend on the snapshot's size.
	Promote(state []byte) error
	// Discard drops the snapshot. It does not wait for the disk.
	Discard()
}

// A spoolWriter writes a snapshot to a Spool, and computes the snapshot's checksum.
type spoolWriter struct {
	spool Spool
	sum   journal.Checksum
	err   error // the first error of the disk

	// The spool must be promoted or discarded exactly once. The first goroutine to call claim must
	// do that. Normally this is the driver; it is the writing goroutine if that stops waiting.
	claimed atomic.Bool
}

func (s *spoolWriter) Write(b []byte) (n int, err error) {
	if s.err != nil {
		return 0, s.err
	}
	n, s.err = s.spool.Write(b)
	s.sum.Add(b[:n])
	return n, s.err
}

// claim reports whether the caller is the first to claim the spool.
func (s *spoolWriter) claim() bool { return !s.claimed.Swap(true) }

// spool makes the snapshot that write produces durable, and then offers it to the node with the
// event that saved returns. It waits for the disk, so the driver must not call it. If the disk
// fails, the peer stops.
func (rf *Raft) spool(write func(io.Writer) error, saved func(size int) consensus.Event) error {
	spool, err := rf.spooler.Spool()
	if err != nil {
		rf.fail(diskError(err))
		return rf.unavailable()
	}
	s := &spoolWriter{spool: spool}
	defer func() {
		if s.claim() {
			spool.Discard()
		}
	}()
	err = write(s)
	if err == nil && s.err == nil {
		s.err = spool.Sync()
	}
	if s.err != nil {
		rf.fail(diskError(s.err))
		return rf.unavailable()
	}
	if err = cmp.Or(err, rf.checkSnapshotSize(s.sum.Size())); err != nil {
		return err
	}
	_, err = rf.submit(context.Background(), spoolOffer{saved(s.sum.Size()), s})
	return err
}

// A spoolOffer is the event of a snapshot that is durable, and may become the present one.
type spoolOffer struct {
	event    consensus.Event // CompactSaved for the service's snapshot, Saved for a leader's
	snapshot *spoolWriter
}

// spools is the driver's side of a Spooler. Two goroutines serve InstallSnapshot. At a follower,
// one saves a received snapshot. At a leader, the other loads the snapshot that a follower needs.
type spools struct {
	d               *driver
	saving, loading bool
	deferred        event // the latest InstallSnapshot request whose reply waits for the save
}

// offer steps the node with an offer. If the node takes the snapshot, the next write promotes the
// spool.
func (sp *spools) offer(offer spoolOffer, w *waiter) {
	d := sp.d
	d.snapshots = append(d.snapshots, w)
	s := offer.snapshot
	if claimed := s.claim(); !claimed {
		return
	}
	before := d.node.Status().SnapshotIndex
	d.node.Step(d.now, offer.event)
	if d.node.Status().SnapshotIndex != before {
		d.journal.UseSpool(s.spool, s.sum)
	} else {
		s.spool.Discard()
	}
}

// saveEnded is the event of the end of Raft.save, whether or not the node has taken the snapshot.
type saveEnded struct{}

// loadEnded is the event of the end of Raft.load.
type loadEnded struct {
	snapshot consensus.Snapshot
	err      error
}

// start starts the save and the load that out asks for, unless they run already. It must be called
// after a write that replaces the snapshot on the disk.
func (sp *spools) start(out *consensus.Output) {
	d := sp.d
	sp.deferRequests(out.Deferred)
	if out.Save != nil && !sp.saving {
		go d.rf.save(out.Save)
		sp.saving = true
	}
	if out.Load != nil && !sp.loading {
		go d.rf.load(*out.Load, d.journal.Base())
		sp.loading = true
	}
}

// save spools a snapshot that was received from the leader.
func (rf *Raft) save(in *consensus.Incoming) {
	// After an error, either the peer has stopped or the node asks for the save again.
	_ = rf.spool(func(w io.Writer) error {
		_, err := in.WriteTo(w)
		return err
	}, func(int) consensus.Event { return in.Saved() })
	rf.notify(saveEnded{})
}

// deferRequests keeps the handlers of InstallSnapshot requests waiting until the snapshot is
// saved. Only the latest request waits. The leader has sent it in place of the one that waited
// before, so that earlier request returns with this batch, without a reply.
func (sp *spools) deferRequests(requests []consensus.Receive) {
	for _, r := range requests {
		request := &sp.d.requests[r.Ref-1]
		earlier := cmp.Or(sp.deferred.waiter, &waiter{wake: make(chan bool, 1)})
		sp.deferred, request.waiter = *request, earlier
	}
}

// saveEnded handles the deferred request again, as if it had only just arrived.
func (sp *spools) saveEnded() {
	request := sp.deferred
	sp.saving, sp.deferred = false, event{}
	if request.waiter != nil {
		if handled := sp.d.extra.step(request); !handled {
			sp.d.step(request)
		}
	}
}

// load reads the data of s from the disk, and checks them against base.
func (rf *Raft) load(s consensus.Snapshot, base journal.Base) {
	disk := rf.spooler.(Storage)
	s.Data = disk.Snapshot()
	err := cmp.Or(wal.CheckRead(disk, "the snapshot", s.Data, 0), base.Check(s.Data))
	rf.notify(loadEnded{s, err})
}

// loadEnded passes a loaded snapshot to the node. A failed check is harmless if the snapshot has
// been replaced meanwhile: load has then read the new one, and the node will ask again.
func (sp *spools) loadEnded(ev loadEnded) {
	d := sp.d
	sp.loading = false
	switch {
	case ev.err == nil:
		d.node.Step(d.now, consensus.Loaded{Snapshot: ev.snapshot})
	case ev.snapshot.Index == d.journal.Base().Index:
		d.rf.fail(diskError(ev.err))
	}
}
