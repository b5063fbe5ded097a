package consensus

import (
	"fmt"
	"maps"
	"math"
	"runtime"
	"slices"
	"time"
)

// The spec files say what each event must do to a node in any state, and what it must leave alone.
// The clusters of all tests, the random schedules and FuzzStep check every step against them.

// A step is one call of Step or Take, with the node before and after it.
type step struct {
	was, is *Node
	held    bool   // the node held appends before the call
	out     Output // what the call has added
	broken  string // the first rule that the call has broken

	goroutines int // before the call
}

func beginStep(n *Node) *step {
	was := *n
	was.out = new(*n.out)
	was.log.entries.list = slices.Clone(n.log.entries.list)
	if n.isCandidate() {
		was.candidate.votes = maps.Clone(n.candidate.votes)
	}
	was.ext.lead.reads.pending, was.lead.peers = slices.Clone(n.ext.lead.reads.pending),
		slices.Clone(n.lead.peers)
	for i, p := range was.lead.peers {
		was.lead.peers[i] = new(*p)
	}
	return &step{was: &was, is: n, held: heldAppends(n) > 0, goroutines: runtime.NumGoroutine()}
}

func (s *step) must(ok bool, rule string) {
	if !ok && s.broken == "" {
		s.broken = rule
	}
}

func (s *step) err(input any) error {
	s.must(runtime.NumGoroutine() <= s.goroutines || runtime.GOMAXPROCS(0) > 1,
		"a node has no goroutines")
	if s.broken == "" {
		return nil
	}
	if ev, ok := input.(Receive); ok {
		input = ev.Msg
	}
	return fmt.Errorf("broken rule: %s\ninput:  %T %+v\nbefore: %+v\nafter:  %+v",
		s.broken, input, input, s.was.Status(), s.is.Status())
}

// checkedStep is Step, and returns an error if the node breaks a rule.
func checkedStep(n *Node, now time.Duration, ev Event) error {
	s := beginStep(n)
	n.Step(now, ev)
	s.out = added(s.was.out, n.out)
	s.must(n.now == max(s.was.now, now), "the clock never goes back")
	switch ev := ev.(type) {
	case Tick:
		s.tick()
	case Receive:
		s.receive(ev)
	case Propose:
		s.propose()
	case Read:
		s.read(ev.ID)
	case Compact:
		s.compact(ev)
	case Transfer:
		s.startTransfer(ev.To)
	case ChangeMembers:
		s.changeMembers(ev)
	case Written:
		s.written(ev)
		s.must(s.was.Reserve(math.MaxInt).Room == 0 || n.log.lastIndex() == s.was.log.lastIndex(),
			"a write leaves the reserved indices free")
	case StepDown:
		s.must(s.was.role == Follower && s.unchanged() ||
			s.was.role != Follower && s.steppedDown(),
			"StepDown changes only a leader or a candidate")
	}
	s.anyRole()
	if n.role == Leader {
		s.leading(ev)
	}
	return s.err(ev)
}

// added returns the part of an output that an earlier version of it lacks.
func added(was, is *Output) Output {
	out := Output{
		Messages: is.Messages[len(was.Messages):], Replies: is.Replies[len(was.Replies):],
		Apply: is.Apply[len(was.Apply):], Proposed: is.Proposed[len(was.Proposed):],
		Reads: is.Reads[len(was.Reads):], Deferred: is.Deferred[len(was.Deferred):],
		MembersChanged: is.MembersChanged[len(was.MembersChanged):], Err: is.Err,
	}
	if is.Snapshot != was.Snapshot {
		out.Snapshot = is.Snapshot
	}
	if is.Transferred != was.Transferred {
		out.Transferred = is.Transferred
	}
	return out
}

func (s *step) receive(ev Receive) {
	if ev.From < 0 || ev.From > maxServer || ev.From == s.is.cfg.ID {
		s.must(s.unchanged() && len(s.out.Replies) == 0, "a message from no peer is ignored")
		return
	}
	var reply Message
	if len(s.out.Replies) == 1 && s.out.Replies[0].Ref == ev.Ref {
		reply = s.out.Replies[0].Msg
	}
	switch m := ev.Msg.(type) {
	case *RequestVoteArgs:
		s.voteRequest(ev.From, m, *reply.(*RequestVoteReply))
	case *RequestVoteReply:
		s.voteReply(ev.From, m)
	case *AppendEntriesArgs:
		s.appendRequest(ev.From, m, *reply.(*AppendEntriesReply))
	case *AppendEntriesReply:
		if was, is := s.replyToLeader(ev.From, m.Term, m.Seq); is != nil {
			s.appendReply(was, is, m)
		}
	case *InstallSnapshotArgs:
		if len(s.out.Deferred) == 0 {
			s.installRequest(ev.From, m, *reply.(*InstallSnapshotReply))
		}
	case *InstallSnapshotReply:
		if was, is := s.replyToLeader(ev.From, m.Term, m.Seq); is != nil {
			s.installReply(was, is, m)
		}
	case *TimeoutNowArgs:
		s.timeoutNow(m, *reply.(*TimeoutNowReply))
	case *TimeoutNowReply:
		s.seesTerm(m.Term)
	}
}

// anyRole has the rules for all events and roles.
func (s *step) anyRole() {
	was, is := s.was, s.is
	leads := is.role == Leader
	s.must(leads == (is.leader == is.cfg.ID) && leads == (is.lead.termStart > 0) &&
		leads == (is.ext.lead.term > 0),
		"exactly a leader takes itself for the leader, and has a leader's state")
	s.must(is.Uncommitted() == is.log.slice(is.commitIndex+1, is.log.lastIndex()).Size(),
		"the backlog counts the uncommitted entries")
	s.must(!is.isCandidate() || is.leader == nobody, "a candidate knows no leader")
	s.must(is.hardChanged || is.currentTerm == was.currentTerm && is.votedFor == was.votedFor,
		"a new term or vote is written")
	s.must(was.role != Leader || leads || s.timerReset(), "a deposed leader waits for a timeout")
	s.must(is.Status().Removed == isRemoved(is), "Removed means that the removal is committed")
	s.must(is.ext.members.wasMember == (was.ext.members.wasMember ||
		slices.ContainsFunc(is.ext.members.configs,
			func(c indexedConfig) bool { return c.has(is.cfg.ID) })),
		"a member remembers that it was")
	if s.timerReset() && is.members() == was.members() {
		least := is.now + is.cfg.ElectionTimeout
		if !is.members().votes(is.cfg.ID) {
			least += is.cfg.ElectionTimeout
		}
		s.must(least <= is.electionDue && is.electionDue < least+is.cfg.ElectionTimeout,
			"a voter's timeout is in [T, 2T), and any other server's in [2T, 3T)")
	}
	if is.currentTerm > was.currentTerm && (is.leader == nobody || leads) {
		s.must(is.follower.matched == 0 && is.follower.leaderCommit == 0 &&
			is.ext.inbound.saving == nil &&
			heldAppends(is)+heldChunks(is) == 0, "what a leader has sent ends with its term")
	}
	if t := was.ext.transfer; t.to != nobody && is.ext.transfer.to == nobody {
		s.must(s.out.Transferred != nil && is.ext.transfer.due == never &&
			*s.out.Transferred == TransferDone{t.to, is.leader == t.to && is.role == Follower &&
				s.timerReset() && is.follower.heardAt == is.now},
			"a transfer succeeds if its target leads")
	}
	if len(s.out.Apply) > 0 || is.out.Changed > 0 || s.out.Snapshot != nil {
		s.configurationsOfLog()
	}
	if is.currentTerm > was.currentTerm || !leads {
		s.must(len(s.out.Reads) >= len(was.ext.lead.reads.pending), "reads end with the leadership")
		s.must(!was.ext.lead.change.active || len(s.out.MembersChanged) > 0,
			"a change ends with the leadership")
	}
}

func (s *step) configurationsOfLog() {
	s.must(slices.EqualFunc(s.is.voters, s.is.members().sets(), slices.Equal),
		"the voters are those of the latest configuration")
	l, want := &s.is.log, s.is.ext.members.configs[1:]
	s.must(s.is.ext.members.configs[0].index <= l.snapshotIndex,
		"the first configuration is the snapshot's")
	for i, e := range l.list() {
		if !e.NoOp {
			continue
		}
		if _, err := decodeConfiguration(e.Data); err == nil {
			s.must(len(want) > 0 && want[0].index == l.snapshotIndex+1+i,
				"each configuration in the log is known")
			want = want[min(1, len(want)):]
		}
	}
	s.must(len(want) == 0, "each known configuration is in the log")
}

// seesTerm is the rule for a message that can only tell of a later term.
func (s *step) seesTerm(term int) {
	if term > s.was.currentTerm {
		s.must(s.is.role == Follower && s.is.currentTerm == term && s.is.leader == nobody &&
			s.is.votedFor == nobody, "a later term begins without a leader and a vote")
	} else {
		s.must(s.unchanged(), "a message without news changes nothing")
	}
}

func (s *step) unchanged() bool {
	return s.is.Status() == s.was.Status() && !s.timerReset() && len(s.out.Messages) == 0 &&
		s.is.follower.heardAt == s.was.follower.heardAt && s.is.hardChanged == s.was.hardChanged
}

// matchIndex is that of a peer, or the leader's own.
func matchIndex(n *Node, id int) int {
	if id == n.cfg.ID {
		return n.lead.durable
	}
	return n.lead.peer(id).matchIndex
}

// sentTerm is Term for a leader, which may still send the entries of its tail.
func sentTerm(n *Node, index int) int { return n.logAfter(index).term(index) }

func (s *step) timerReset() bool { return s.is.electionDue != s.was.electionDue }

func (s *step) steppedDown() bool {
	return s.is.role == Follower && s.is.leader == nobody &&
		s.is.currentTerm == s.was.currentTerm && s.is.votedFor == s.was.votedFor
}

// agree reports whether a majority of the voters says yes, and in joint consensus of the old ones.
func agree(c *Configuration, yes func(id int) bool) bool {
	most := func(ids []int) bool {
		count := 0
		for _, id := range ids {
			if yes(id) {
				count++
			}
		}
		return 2*count > len(ids)
	}
	return most(c.Voters) && (c.Old == nil || most(c.Old))
}

// inForce returns the last committed configuration, and all later ones.
func inForce(n *Node) configurations {
	cs := n.ext.members.configs
	for len(cs) > 1 && cs[1].index <= n.commitIndex {
		cs = cs[1:]
	}
	return cs
}

func mayBeMember(n *Node, id int) bool {
	return slices.ContainsFunc(inForce(n), func(c indexedConfig) bool { return c.has(id) })
}

func isRemoved(n *Node) bool {
	return n.ext.members.notice.index > 0 || n.ext.members.wasMember && !mayBeMember(n, n.cfg.ID)
}
