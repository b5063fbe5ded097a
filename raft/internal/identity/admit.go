package identity

import (
	"fmt"
	"slices"

	"6.824/raft/consensus"
)

// If a header disagrees with this server's record, either side may be the wrong one, and a stray
// message must not stop a healthy server. So a server normally just refuses the message. It stops
// in two cases: the mistake is evidently its own, or it has not had a leader yet and so many
// voters disagree with it that the others are no majority. checkLongerList adds the cases in
// which going on would mean two clusters.

// An envelope is what admitHeader needs to know of a message.
type envelope struct {
	from       int
	header     string
	isReply    bool
	leaderTerm int // the term in which the sender claims to lead, or notLeading
}

const notLeading = -1

// AdmitRequest reports whether the node may see a request, and updates the record from its header.
// After this and each other Admit method, the caller must check Err.
func (c *Checker) AdmitRequest(from int, msg consensus.Message) bool {
	return c.admit(envelope{from: from, header: *HeaderOf(msg), leaderTerm: notLeading}, msg)
}

// AdmitReply is AdmitRequest for a reply.
func (c *Checker) AdmitReply(from int, msg consensus.Message) bool {
	e := envelope{from: from, header: *HeaderOf(msg), isReply: true, leaderTerm: notLeading}
	return c.admit(e, msg)
}

// AdmitRead is AdmitRequest for a read that a follower has forwarded.
func (c *Checker) AdmitRead(from int, header string) bool {
	return c.admitHeader(envelope{from: from, header: header, leaderTerm: notLeading})
}

// AdmitRefusal checks the header with which another server has refused a request of this server.
// The header may show that the mistake is on this side.
func (c *Checker) AdmitRefusal(from int, header string) {
	c.admitHeader(envelope{from: from, header: header, isReply: true, leaderTerm: notLeading})
}

func (c *Checker) admit(e envelope, msg consensus.Message) bool {
	if e.header == "" { // not from a peer: a program has called the handler itself
		return true
	}
	size, limit := 0, c.config.MaxTransferBytes // of a split entry or a snapshot, so far
	switch m := msg.(type) {
	case *consensus.AppendEntriesArgs:
		e.leaderTerm = m.Term
		if m.Entries.Count == 1 && (m.More || m.Offset > 0) {
			size = m.Offset + len(m.Entries.First().Data)
		}
	case *consensus.InstallSnapshotArgs:
		e.leaderTerm = m.Term
		size, limit = m.Offset+len(m.Data), c.config.MaxSnapshotBytes
	}
	if admitted := c.admitHeader(e); !admitted {
		return c.isRemovedServersPreVote(e.from, msg)
	}
	if size > limit && e.leaderTerm >= c.node.Status().Term {
		c.err = fmt.Errorf("%w: leader %d sends an entry or snapshot of at least %d bytes, but "+
			"MaxTransferBytes or MaxSnapshotBytes is %d here", ErrSettings, e.from, size, limit)
		return false
	}
	switch m := msg.(type) {
	case *consensus.RequestVoteArgs:
		return c.now >= c.abstainUntil
	case *consensus.RequestVoteReply:
		return c.now >= c.abstainUntil && c.admitVote(e.from, m)
	}
	return true
}

// isRemovedServersPreVote reports whether msg is the pre-vote of a server that was removed before
// it learned the cluster's ID. The node should see such a request, because its reply tells the
// sender of the removal. The sender could also belong to another new cluster. So its log must be
// shorter than the commit index in the reply, which then can't commit anything at the sender.
func (c *Checker) isRemovedServersPreVote(from int, msg consensus.Message) bool {
	m, ok := msg.(*consensus.RequestVoteArgs)
	if !ok || !m.PreVote || m.LastLogIndex >= c.node.Status().CommitIndex ||
		c.isVoter(from) || slices.Contains(c.members.Learners, from) {
		return false
	}
	h, ok := decodeHeader(m.Header)
	return ok && !c.sameCluster(&h) && c.checkAddress(&h, from) == nil && c.checkCluster(&h) == nil
}

// admitHeader reports whether a header passes all checks. If so, it updates the record.
func (c *Checker) admitHeader(e envelope) bool {
	if e.header != "" && e.header == c.peer(e.from).admitted {
		return true
	}
	h, ok := decodeHeader(e.header)
	if !ok {
		c.warn(fmt.Errorf("malformed header from server %d", e.from))
		return false
	}
	if err := c.checkAddress(&h, e.from); err != nil {
		c.warn(err)
		return false
	}
	if err := c.checkLongerList(&h, e.isReply); err != nil {
		c.err = err
		return false
	}
	err := c.checkCluster(&h)
	if err == nil && c.record.cluster.final && !c.sameCluster(&h) {
		// The sender has none of this cluster's committed entries, so it must not lead, and its
		// requests are refused. Its replies count: it may be a member that has not heard from a
		// leader yet.
		return e.isReply
	}
	if err == nil {
		err = c.checkDisk(&h, e.isReply)
	}
	if err == nil {
		err = c.checkSettings(&h)
	}
	if err != nil {
		if e.isReply && !c.hadLeader {
			c.countObjection(e.from, err)
		}
		c.warn(err)
		return false
	}
	c.updateRecord(&h, e.leaderTerm)
	if p := c.peer(e.from); c.sameCluster(&h) {
		p.admitted, p.objectsUntil = e.header, 0
	}
	return true
}

func (c *Checker) sameCluster(h *header) bool {
	return h.cluster.number == c.record.cluster.number && h.cluster.number != 0
}

// checkLongerList returns an error if this server must stop, because an operator has tried to add
// servers to a cluster by a longer list of peers. The new servers take themselves for founders. If
// they are a majority of that list, and that is enough, they found a second cluster.
func (c *Checker) checkLongerList(h *header, isReply bool) error {
	if h.nameSum != c.nameSum || !h.cluster.final || c.sameCluster(h) {
		return nil
	}
	const advice = "a longer list of peers adds no members: start a new server with Join on an " +
		"empty disk, and call Change"
	founders := c.initialSizeInUse() // 0 after a change of members: a longer list is then right
	if !c.record.cluster.final {
		// Only a reply shows that the sender is in this server's own list.
		me := c.record.server
		isNewcomer := 0 < h.initialSize && h.initialSize <= me && me < founders
		if isReply && isNewcomer {
			return fmt.Errorf("%w: server %d already belongs to a cluster of %d, but this one "+
				"was started to found a cluster of %d; %s", ErrSettings, h.from, h.initialSize,
				founders, advice)
		}
		return nil
	}
	// The newcomers could not reach this server in time. Its own list shows that they are no
	// strangers, and that clients will use both clusters.
	fromNewcomer := 0 < founders && founders <= h.from
	if fromNewcomer && h.initialSize == c.config.Peers {
		return fmt.Errorf("%w: server %d has founded a second cluster from the list of %d peers, "+
			"without this server's data; %s", ErrSettings, h.from, c.config.Peers, advice)
	}
	return nil
}

// Each check below returns an error if the message must be refused. If the mistake is evidently
// this server's, the check also sets c.err, which stops the server.

// checkAddress checks that a message is for this server, and from the expected sender.
func (c *Checker) checkAddress(h *header, from int) error {
	me := c.record.server
	if h.from != from {
		return fmt.Errorf("%w: server %d answers at the address of server %d", ErrIdentity,
			h.from, from)
	}
	if h.to == me {
		return nil
	}
	err := fmt.Errorf("%w: server %d was called at the address of server %d, by server %d",
		ErrIdentity, me, h.to, h.from)
	// If the caller has this server's own ID, the server has called itself or two servers share
	// the ID. That is harmless only after a change of the members, when a new server may have
	// taken over the address of the server that it replaces.
	if h.from == me && h.nameSum == c.nameSum && h.cluster.number == c.record.cluster.number &&
		h.initialSize > 0 {
		c.err = fmt.Errorf("%w; its ID or its list of peers is wrong", err)
	}
	return err
}

// checkCluster checks for proof that the sender belongs to another cluster.
func (c *Checker) checkCluster(h *header) error {
	switch {
	case c.sameCluster(h):
	case h.nameSum != c.nameSum:
		return fmt.Errorf("%w: the cluster of server %d is not named %q", ErrIdentity, h.from,
			c.record.name)
	case h.cluster.final && c.record.cluster.final:
		return c.otherClusterError(h)
	}
	return nil
}

func (c *Checker) otherClusterError(h *header) error {
	return fmt.Errorf("%w: server %d belongs to cluster %016x, and this disk to cluster %016x",
		ErrIdentity, h.from, h.cluster.number, c.record.cluster.number)
}

// checkDisk checks that this server's disk has reached the watermark that the sender has for it.
func (c *Checker) checkDisk(h *header, isReply bool) error {
	had, s, cluster := h.watermarks.of(c.record.server), c.node.Status(), c.record.cluster
	if had.term <= s.Term && had.index <= s.LastIndex && (had.index == 0 || cluster.final) {
		return nil
	}
	if c.HasCluster() && !c.sameCluster(h) {
		return c.otherClusterError(h)
	}
	err := fmt.Errorf("%w: it has term %d and %d entries, but server %d knows that it had "+
		"term %d and %d committed entries of cluster %016x; %s", ErrLostState, s.Term,
		s.LastIndex, h.from, had.term, had.index, h.cluster.number, lostAdvice)
	nobodyToAsk := len(c.members.Voters) <= 1
	if c.sameCluster(h) || isReply || nobodyToAsk {
		c.err = err
	} else if c.abstainUntil == 0 {
		// This server may belong to a new cluster, and the request may be a stray or late one from
		// another cluster. The replies to this server's next pre-vote will show which is true.
		c.abstainUntil = c.now + 3*c.config.ElectionTimeout
	}
	return err
}

// checkSettings checks that the sender's settings are safe to use together with this server's.
func (c *Checker) checkSettings(h *header) error {
	if h.lease != c.lease {
		return fmt.Errorf("%w: server %d has %v, and this one %v", ErrSettings, h.from, h.lease,
			c.lease)
	}
	mine, theirs := c.initialSizeInUse(), h.initialSize
	if len(c.members.Voters) == 0 && !c.HasCluster() && c.record.server < theirs {
		// The initial members are in no log entry, so this server would never learn them. It could
		// vote, but never lead.
		c.err = fmt.Errorf("%w: this server was started with Join, but server %d has it among "+
			"the %d first members", ErrSettings, h.from, theirs)
		return c.err
	}
	if mine == theirs || mine == 0 || theirs == 0 {
		return nil
	}
	err := fmt.Errorf("%w: server %d was first started with %d peers, and this one with %d",
		ErrSettings, h.from, theirs, mine)
	// If the longer list has room for a majority of each list, the two majorities could elect a
	// leader each. Refusing the message would not prevent that, so the server stops.
	if !c.record.cluster.final && (mine/2+1)+(theirs/2+1) <= theirs {
		c.err = err
	}
	return err
}

// countObjection records that a server's reply has shown a mismatch. It stops this server if the
// voters without an objection are no majority.
func (c *Checker) countObjection(from int, err error) {
	*c.peer(from) = peer{objectsUntil: c.now + c.config.ElectionTimeout}
	objections := 0
	for _, id := range c.members.Voters {
		if c.now < c.peer(id).objectsUntil {
			objections++
		}
	}
	if voters := len(c.members.Voters); c.err == nil && 2*objections >= voters {
		c.err = fmt.Errorf("%w (%d of %d voters disagree with this one)", err, objections, voters)
	}
}

// updateRecord takes the cluster's ID and the watermarks from an admitted header.
func (c *Checker) updateRecord(h *header, leaderTerm int) {
	r := &c.record
	if !r.cluster.final && (c.sameCluster(h) || leaderTerm >= c.node.Status().Term) {
		c.setCluster(h.cluster)
	}
	// Answering this message may support a lease. A longer promise from before the restart is kept
	// until it has expired.
	expired := r.leasePromise > c.lease.timeout && c.now >= r.leasePromise
	if r.leasePromise < c.lease.timeout || expired {
		r.leasePromise, c.mustSave = c.lease.timeout, true
	}
	if h.cluster.final && !c.sameCluster(h) {
		return
	}
	for _, w := range h.watermarks {
		if w.server != r.server && c.isVoter(w.server) {
			c.raise(w)
		}
	}
}

func (c *Checker) warn(err error) {
	if c.err == nil && c.now >= c.warnDue {
		c.warnDue = c.now + warnInterval
		c.config.Logger.Warn("raft: refused a message", "err", err)
	}
}
