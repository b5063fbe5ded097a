package consensus

import (
	"bytes"
	"io"

	"6.824/raft/consensus/internal/flow"
)

// With Config.SnapshotsOnDisk, a node holds a snapshot only while it transfers one, and never has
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

// spoolChunk buffers a chunk, and asks the driver to save the snapshot once it is complete. It
// reports whether the reply must wait for that save.
func (n *Node) spoolChunk(m *InstallSnapshotArgs, reply *InstallSnapshotReply) (waits bool) {
	index, term := m.LastIncludedIndex, m.LastIncludedTerm
	if n.incoming == nil || index > n.incoming.index {
		n.incoming = nil
		chunk := flow.Fragment{Offset: m.Offset, Data: m.Data, Last: m.Done}
		reply.Held, reply.Offset = n.receiver.HoldChunk(n.now, index, term, chunk)
		if parts, done := n.receiver.TakeParts(); done {
			n.incoming = &Incoming{index, term, m.Members, parts}
		}
	}
	waits = n.incoming != nil && index == n.incoming.index
	if waits {
		n.out.Save = n.incoming
	}
	return waits
}

// saved installs a snapshot, unless the term has changed or the log has caught up meanwhile.
func (n *Node) saved(ev Saved) {
	in := ev.in
	if in == nil || in != n.incoming {
		return
	}
	n.incoming = nil
	if n.role == Follower && in.index > n.commitIndex {
		n.install(in.index, in.term, ev.data, in.members)
	}
}

// requestLoad asks the driver for the snapshot that a peer needs. It does not ask for a peer that
// seems to be down, since the snapshot would stay in memory until that peer returns.
func (n *Node) requestLoad(p *progress) {
	if p.sender.Responsive(n.now) {
		n.out.Load = n.snapshot()
	}
}

// loaded starts to send a loaded snapshot to the peers that need one. A newer snapshot may exist
// by now, but loading again each time could go on forever.
func (n *Node) loaded(ev Loaded) {
	for _, p := range n.lead.peers {
		newer := ev.Index > p.matchIndex && (p.snapshot == nil || ev.Index > p.snapshot.Index)
		if p.id != n.cfg.ID && newer && p.needsSnapshot(n.log.base) &&
			p.sender.Responsive(n.now) {
			p.startSnapshot(&ev.Snapshot)
		}
	}
}
