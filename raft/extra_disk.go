package raft

import (
	"time"

	"6.824/raft/consensus"
)

// A slowDisk makes the writes of a peer whose Persister is not in memory. A leader need not wait
// for its own entries: their write goes on in the background, and the driver handles further events
// meanwhile (dissertation §10.2.1). The driver waits for all other writes, under a watchdog.
type slowDisk struct {
	d        *driver
	writing  *backgroundWrite // nil if there is none
	watchdog watchdog
}

// A backgroundWrite is a write of a leader's entries that the driver does not wait for. It is also
// the event that reports the end of that write.
type backgroundWrite struct {
	written consensus.Written // for the node, once the write is durable
	done    chan struct{}     // closed when the write is durable or has failed
	due     time.Time         // from then on, the write counts as hung

	// For checkBackgroundWrite, while the write hangs.
	checked   time.Time // the time of the last check
	mustApply int       // the service must have been sent this index by the next check
}

// write makes the journal's prepared write, of size bytes. If it leaves the rest to the background,
// it also takes out.Written, and passes that to the node when the write is durable.
func (s *slowDisk) write(out *consensus.Output, size int) error {
	d := s.d
	limit := d.rf.config.DiskTimeout + timeToMove(size)
	s.watchdog.start(d, limit)
	defer s.watchdog.stop(d)
	if err := d.journal.Begin(); err != nil {
		return diskError(err)
	}
	if !out.Parallel || !s.mayBeSlow() {
		return diskError(d.journal.End())
	}
	s.writing = &backgroundWrite{
		written: out.Written, done: make(chan struct{}), due: time.Now().Add(limit),
	}
	out.Written = consensus.Written{}
	go s.endInBackground(s.writing)
	return nil
}

// slowWrite is how long the last write must have taken to make another goroutine worthwhile.
const slowWrite = 50 * time.Microsecond

// mayBeSlow reports whether the next write may take long. On the real machine, any disk may stall,
// even if it has always been fast, and a leader that waited for it would be deposed. In a
// simulation, writes take no time unless the test has made the disk slow.
func (s *slowDisk) mayBeSlow() bool {
	return s.d.journal.LastWriteTime() > slowWrite || !s.d.rf.isSimulated()
}

// endInBackground waits until w is durable, and then adds it to the mailbox.
func (s *slowDisk) endInBackground(w *backgroundWrite) {
	defer close(w.done)
	if err := s.d.journal.End(); err != nil {
		s.d.rf.fail(diskError(err))
		return
	}
	s.keepRunRepeatable()
	s.d.rf.notify(w)
}

// backgroundWriteEnded tells the node that w is durable, unless the driver has waited for w since.
func (s *slowDisk) backgroundWriteEnded(w *backgroundWrite) {
	if s.writing == w {
		s.writing = nil
		s.d.node.Step(s.d.now, w.written)
	}
}

// awaitBackgroundWrite waits for the background write, if there is one. It does not step the node:
// the Written event of the next write covers the entries of this write, too.
func (s *slowDisk) awaitBackgroundWrite() error {
	if w := s.writing; w != nil {
		s.watchdog.start(s.d, max(time.Until(w.due), time.Nanosecond))
		<-w.done
		s.watchdog.stop(s.d)
		s.writing = nil
	}
	if s.d.rf.stopping() {
		return errStopped
	}
	return nil
}

// checkBackgroundWrite decides what to do about a background write that has taken longer than
// DiskTimeout. The leader goes on as long as its followers commit entries without it, and the
// service receives them. If that stops, or if commands are held back, the driver waits for the
// write. The watchdog then suspends the peer at once, so that another server can lead.
func (s *slowDisk) checkBackgroundWrite(commandsAreHeldBack bool) error {
	w, rf := s.writing, s.d.rf
	if w == nil || time.Now().Before(w.due) {
		return nil
	}
	select {
	case <-w.done: // the disk is fine: the whole machine was paused
		return nil
	default:
	}
	if limit := rf.config.DiskTimeout; time.Since(w.checked) >= limit {
		if rf.applier.sent() < max(w.written.LastIndex, w.mustApply) {
			return s.awaitBackgroundWrite()
		}
		w.checked, w.mustApply = time.Now(), s.d.node.Status().LastIndex
		rf.logger.Warn("raft: the leader's disk hangs", "for", limit+time.Since(w.due))
	}
	if commandsAreHeldBack {
		return s.awaitBackgroundWrite()
	}
	return nil
}

// syncRecovered makes the state that the peer has read at its start durable. That is due before the
// first request or reply leaves. Usually a write has done it already. But a follower acknowledges
// entries that it already has without a write, and its crashed predecessor may not have synced
// them.
func (s *slowDisk) syncRecovered() error {
	if !s.d.journal.NeedsSync() {
		return nil
	}
	s.watchdog.start(s.d, s.d.rf.config.DiskTimeout)
	defer s.watchdog.stop(s.d)
	return diskError(s.d.journal.Sync())
}

// saveIdentity stores the disk's identity, as the peer's last write. It returns the disk's error,
// and does nothing if the peer has stopped.
func (s *slowDisk) saveIdentity(record []byte) error {
	if err := s.awaitBackgroundWrite(); err != nil {
		return nil
	}
	s.watchdog.start(s.d, s.d.rf.config.DiskTimeout)
	defer s.watchdog.stop(s.d)
	return s.d.journal.SaveIdentity(record)
}
