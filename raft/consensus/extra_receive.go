package consensus

// beforeReceive returns the message for the rules, or nil if they must not see it. In that case it
// has answered a request itself.
func (n *Node) beforeReceive(ev Receive) Message {
	if ev.From < 0 || ev.From > maxServer || ev.From == n.cfg.ID {
		return nil
	}
	switch m := ev.Msg.(type) {
	case *RequestVoteArgs:
		if m.Term < 1 || n.upholdsLease() && (m.PreVote || !m.Transfer) {
			denial := &RequestVoteReply{Term: n.currentTerm, PreVote: m.PreVote, Round: m.Round}
			n.reply(ev.Ref, n.afterReceive(ev, denial))
			return nil
		}
	case *AppendEntriesArgs:
		if n.forgedAppend(m) {
			n.reply(ev.Ref, &AppendEntriesReply{Term: n.currentTerm, PrevLogIndex: m.PrevLogIndex})
			return nil
		}
		return n.withoutPart(m)
	case *AppendEntriesReply:
		if !n.expectsReply(ev.From, m.Term, m.Seq) || n.forgedReply(m) ||
			n.lostEntries(ev.From, m) {
			return nil
		}
	case *InstallSnapshotArgs:
		if n.forgedSnapshot(m) {
			n.reply(ev.Ref, &InstallSnapshotReply{Term: n.currentTerm})
			return nil
		}
	case *InstallSnapshotReply:
		if !n.expectsReply(ev.From, m.Term, m.Seq) || n.forgedInstallation(m) {
			return nil
		}
	case *TimeoutNowArgs:
		n.reply(ev.Ref, n.handleTimeoutNow(m))
		return nil
	case *TimeoutNowReply:
		n.observeTerm(m.Term)
		return nil
	}
	return ev.Msg
}

// expectsReply reports whether a reply to a leader counts. The later term of a removed server does
// not, since that must not depose the leader (§6, last paragraph).
func (n *Node) expectsReply(from, term, seq int) bool {
	if term > n.currentTerm {
		return n.members().has(from)
	}
	p := n.lead.peer(from)
	return p != nil && seq > p.link.staleSeq
}

// afterReceive lets the extensions follow a message that the rules have handled. It completes the
// reply to a request, and returns nil if that reply must wait.
func (n *Node) afterReceive(ev Receive, reply Message) Message {
	switch m := ev.Msg.(type) {
	case *RequestVoteArgs:
		reply.(*RequestVoteReply).Removal = n.removalOf(ev.From, m.LastLogTerm)
		n.settleAddition(ev.From, m)
	case *RequestVoteReply:
		n.learnRemoval(m)
	case *AppendEntriesArgs:
		if m.Term == n.currentTerm {
			n.afterAppendEntries(ev.From, m, reply.(*AppendEntriesReply))
		}
	case *AppendEntriesReply:
		if n.leadsIn(m.Term) {
			n.afterAppendReply(n.lead.peer(ev.From), m)
		}
	case *InstallSnapshotArgs:
		if m.Term == n.currentTerm {
			return n.afterInstallSnapshot(ev, m, reply.(*InstallSnapshotReply))
		}
	case *InstallSnapshotReply:
		if n.leadsIn(m.Term) {
			n.afterInstallReply(n.lead.peer(ev.From), m)
		}
	}
	return reply
}

// sawLeader follows heardFromLeader.
func (n *Node) sawLeader() {
	n.followTerm()
	n.endTransfer(n.leader)
	n.ext.members.notice = indexedConfig{}
}

func (n *Node) afterAppendEntries(from int, m *AppendEntriesArgs, reply *AppendEntriesReply) {
	n.sawLeader()
	n.checkLostEntry(m, reply)
	n.reorder(from, m, reply)
	reply.Round, reply.Seq, reply.Full = m.Round, m.Seq, n.ext.backlog.full
}

func (n *Node) afterAppendReply(p *progress, m *AppendEntriesReply) {
	request := p.link.answered(n.now, m.Seq)
	n.followProgress(p, m.Success)
	p.link.appendDelivered(request, m)
	n.acknowledgeRound(p, m.Round)
	n.recordFull(p, m.Full)
}

func (n *Node) afterInstallSnapshot(ev Receive, m *InstallSnapshotArgs,
	reply *InstallSnapshotReply) Message {
	n.sawLeader()
	if n.hasInstalled() {
		n.adoptMembers(m.Members)
	}
	if !reply.Installed && n.isSaving(m.LastIncludedIndex) {
		n.out.Deferred = append(n.out.Deferred, ev)
		return nil
	}
	reply.Seq = m.Seq
	return reply
}

func (n *Node) afterInstallReply(p *progress, m *InstallSnapshotReply) {
	request := p.link.answered(n.now, m.Seq)
	if m.Installed {
		n.followProgress(p, true)
	} else {
		p.link.chunkDelivered(request, m)
	}
}
