package consensus

import (
	"bytes"
	"io"

	"6.824/raft/consensus/internal/flow"
)

// With Options.SnapshotsOnDisk, a node holds a snapshot only while it transfers one, and never has
// its driver wait for one to be written. None of this is in the papers.
//
// A follower that has received all chunks asks the driver to save them, and meanwhile goes on as
// if the last chunk were delayed. A leader asks the driver to load its snapshot when a peer needs
// it, and meanwhile sends that peer only heartbeats.

// Incoming is a snapshot that a follower has received, but not installed. It is immutable.
type Incoming struct {
	index, term int
	members     []byte
	parts       [][]byte
}

// WriteTo writes the snapshot's data.
func (in *Incoming) WriteTo(w io.Writer) (written int64, err error) {
	for _, p := range in.parts {
		n, err := w.Write(p)
		if written += int64(n); err != nil {
			return written, err
		}
	}
	return written, nil
}

// Saved returns the event that reports that the snapshot is durable. It copies the data.
func (in *Incoming) Saved() Saved { return Saved{in, bytes.Join(in.parts, nil)} }

// Saved answers [Output].Save. If the node still needs the snapshot, its next output has it.
type Saved struct {
	in   *Incoming
	data []byte
}

// Loaded answers [Output].Load with the same snapshot, and its data.
type Loaded struct{ Snapshot }

// CompactSaved is [Compact] for a snapshot of Size bytes that is durable.
type CompactSaved struct{ Index, Size int }

func (Saved) event()        {}
func (Loaded) event()       {}
func (CompactSaved) event() {}

// spoolChunk buffers a chunk, and asks the driver to save the snapshot once it is complete.
func (n *Node) spoolChunk(m *InstallSnapshotArgs, chunk flow.Fragment, r *InstallSnapshotReply) {
	in, index, term := &n.ext.inbound, m.LastIncludedIndex, m.LastIncludedTerm
	if in.saving == nil || index > in.saving.index {
		in.saving = nil
		r.Held, r.Offset = in.receiver.HoldChunk(n.now, index, term, chunk)
		if parts, done := in.receiver.TakeParts(); done {
			in.saving = &Incoming{index, term, m.Members, parts}
		}
	}
	if n.isSaving(index) {
		n.out.Save = in.saving
	}
}

// isSaving reports whether the driver is saving the snapshot that ends at index. Replies to its
// chunks wait for that.
func (n *Node) isSaving(index int) bool {
	saving := n.ext.inbound.saving
	return saving != nil && saving.index == index
}

// saved installs a snapshot, unless the term has changed or the log has caught up meanwhile.
func (n *Node) saved(ev Saved) {
	in := ev.in
	if in == nil || in != n.ext.inbound.saving {
		return
	}
	n.ext.inbound.saving = nil
	if n.role == Follower && in.index > n.commitIndex {
		n.install(in.index, in.term, ev.data)
		n.adoptMembers(in.members)
	}
}

// requestLoad asks the driver for the snapshot that a peer needs. It does not ask for a peer that
// seems to be down, since the snapshot would stay in memory until that peer returns.
func (n *Node) requestLoad(p *progress) {
	if p.link.sender.Responsive(n.now) {
		n.out.Load = n.snapshot()
	}
}

// loaded starts to send a loaded snapshot to the peers that need one. A newer snapshot may exist
// by now, but loading again each time could go on forever.
func (n *Node) loaded(ev Loaded) {
	for _, p := range n.lead.peers {
		l := &p.link
		newer := ev.Index > p.matchIndex && (l.snapshot == nil || ev.Index > l.snapshot.Index)
		if newer && p.needsSnapshot(n.tailStart()) && l.sender.Responsive(n.now) {
			p.startSnapshot(&ev.Snapshot)
		}
	}
}
