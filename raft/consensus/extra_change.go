package consensus

import (
	"errors"
	"slices"
	"time"
)

// ChangeMembers asks the leader to replace the members of the cluster (§6). The leader
//
//  1. waits until an entry of its own term is committed, and with it all changes of earlier
//     leaders (Ongaro, "bug in single-server membership changes", 2015);
//  2. adds new voters as learners, until they have caught up (dissertation §4.2.1);
//  3. confirms that the new voters and a majority of the resulting voters answer and have the log:
//     a configuration takes effect at once, so without a quorum it could not even be taken back;
//  4. appends the new configuration or, if it differs by more than one voter, first a joint one:
//     if only one voter differs, any old majority and any new one have a server in common
//     (dissertation §4.1);
//  5. once the joint configuration is committed, appends the new one, even under another leader.
//
// The change is done when the new configuration is committed.
type ChangeMembers struct {
	ID uint64
	Members
}

// CancelChange takes back the ChangeMembers with this ID, unless the voters are the new ones
// already. The leader removes the learners that it has added, and answers with [ErrCanceled].
type CancelChange struct{ ID uint64 }

func (ChangeMembers) event() {}
func (CancelChange) event()  {}

// MembersChanged answers a ChangeMembers.
type MembersChanged struct {
	ID  uint64
	Err error
}

// Why members were not changed.
var (
	ErrNotLeader    = errors.New("not the leader")
	ErrChanging     = errors.New("another change of the members is in progress")
	ErrTransferring = errors.New("leadership is being transferred")
	ErrBehind       = errors.New("a new voter does not catch up")
	ErrNoQuorum     = errors.New("no majority of the resulting voters answers")
	ErrCanceled     = errors.New("the change was canceled")
)

// memberChange is a change of the members that the leader was asked for.
type memberChange struct {
	active  bool
	id      uint64
	askedAt time.Duration
	before  Members // the members when the change was asked for
	to      Members // the members that the leader works towards; before, once it has given up
	err     error   // why the leader has given up; nil if it has not

	// New voters catch up in rounds. Each round replicates the log as it was when the round began.
	// A round that takes less than an election timeout is the last: the new voters then lack so
	// few entries that they will not delay commits (dissertation §4.2.1).
	rounds int           // so far
	target int           // the last index of the present round; 0 if none has begun
	began  time.Duration // when the present round began

	// confirm is the round of appends (see readQueue) that the resulting voters must
	// answer in step 3. It is 0 until the new voters have caught up.
	confirm int
}

const (
	// maxRounds is how many rounds a new voter may take. If the log still grows faster than it is
	// replicated, more would not help.
	maxRounds = 10
	// silentTimeouts is for how many election timeouts a new voter may be silent.
	silentTimeouts = 20
	// quorumTimeouts is the same for the voters that stay. No change fails from silence earlier.
	quorumTimeouts = 3
)

func (n *Node) changeMembers(ev ChangeMembers) {
	var err error
	switch {
	case n.role != Leader:
		err = ErrNotLeader
	case n.ext.lead.change.active && n.ext.lead.change.err == nil || n.members().Old != nil:
		err = ErrChanging
	case n.Transferring():
		err = ErrTransferring
	default:
		err = ev.Check()
	}
	if err != nil {
		n.out.MembersChanged = append(n.out.MembersChanged, MembersChanged{ev.ID, err})
		return
	}
	before := n.members().Members
	if c := n.ext.lead.change; c.active { // this change replaces one that is being undone
		before = c.before
		n.endChange(c.err)
	}
	n.ext.lead.change = memberChange{
		active: true, id: ev.ID, askedAt: n.now, before: before, to: ev.Sorted(),
	}
}

func (n *Node) cancelChange(id uint64) {
	c := &n.ext.lead.change
	if c.active && c.id == id && !slices.Equal(n.members().Voters, c.to.Voters) {
		n.undoChange(ErrCanceled)
	}
}

// undoChange gives up a change, and removes the learners that it has added.
func (n *Node) undoChange(err error) {
	c := &n.ext.lead.change
	c.err, c.to = err, c.before
	n.advanceChange()
}

// changingMembers reports whether a leader has a change to complete.
func (n *Node) changingMembers() bool {
	current := n.ext.members.configs.latest()
	return n.ext.lead.change.active || current.Old != nil || current.index > n.commitIndex
}

// advanceChange takes the next step of a change, if that step is due. It also completes a change
// that an earlier leader has left unfinished, so that removed servers can learn of their removal.
func (n *Node) advanceChange() {
	if !n.changingMembers() {
		return
	}
	l, current := &n.ext.lead, n.ext.members.configs.latest()
	switch {
	case n.log.term(n.commitIndex) != n.currentTerm: // step 1 of ChangeMembers
		if n.log.lastIndex() < n.lead.termStart && !n.Transferring() {
			n.appendOwn(Entry{Term: n.currentTerm, NoOp: true})
		}
	case current.index > n.commitIndex: // wait: only one configuration may be uncommitted
	case current.Old == nil && current.Equal(l.change.to):
		n.endChange(l.change.err)
	case n.Transferring(): // wait: a new entry could make the target lose its election
	case current.Old != nil: // step 5
		n.appendMembers(Configuration{Members: current.Members})
	default:
		n.appendNextMembers(current.Configuration)
	}
}

// appendNextMembers appends the next configuration on the way to the wanted members, once it is
// safe to do so: steps 2 to 4 of ChangeMembers.
func (n *Node) appendNextMembers(current *Configuration) {
	c := &n.ext.lead.change
	unknown := slices.DeleteFunc(slices.Clone(c.to.Voters), func(id int) bool {
		return slices.Contains(current.Voters, id) || slices.Contains(current.Learners, id)
	})
	if len(unknown) > 0 {
		learners := Members{current.Voters, slices.Concat(current.Learners, unknown)}
		n.appendMembers(Configuration{Members: learners.Sorted()})
		return
	}
	switch done, err := n.prepareVoters(current); {
	case err != nil:
		n.undoChange(err)
		return
	case !done:
		return
	}
	next := Configuration{Members: c.to}
	if countDifferent(current.Voters, c.to.Voters) > 1 {
		next.Old = current.Voters
	}
	n.appendMembers(next)
}

// prepareVoters advances steps 2 and 3, and reports whether the wanted voters can take over. An
// error says why they never will.
func (n *Node) prepareVoters(current *Configuration) (done bool, err error) {
	c := &n.ext.lead.change
	if slices.Equal(current.Voters, c.to.Voters) {
		return true, nil
	}
	if err := n.checkSilence(current); err != nil {
		return false, err
	}
	if c.confirm == 0 {
		if done, err := n.catchUp(current); !done {
			return false, err
		}
		c.confirm = n.ext.lead.reads.nextRound()
	}
	confirmed := 0
	for _, id := range c.to.Voters {
		if id == n.cfg.ID || n.hasConfirmed(n.lead.peer(id)) {
			confirmed++
		} else if !current.votes(id) {
			return false, nil
		}
	}
	return confirmed >= majority(c.to.Voters), nil
}

// hasConfirmed reports whether a resulting voter has done what step 3 asks for.
func (n *Node) hasConfirmed(p *progress) bool {
	c := &n.ext.lead.change
	return p.link.round >= c.confirm && p.matchIndex >= c.target && !n.silent(p.id, 1)
}

// checkSilence returns an error if a new voter, or too many of those that stay, have been silent
// for too long.
func (n *Node) checkSilence(current *Configuration) error {
	c := &n.ext.lead.change
	if !n.ext.isTick { // replies may be waiting, which the driver passes in before its tick
		return nil
	}
	if n.now <= c.askedAt+quorumTimeouts*n.cfg.ElectionTimeout {
		return nil // they may have been started just now
	}
	up := len(c.to.Voters)
	for _, id := range c.to.Voters {
		if !current.votes(id) && n.silent(id, silentTimeouts) {
			return ErrBehind
		}
		if current.votes(id) && n.silent(id, quorumTimeouts) {
			up--
		}
	}
	if up < majority(c.to.Voters) {
		return ErrNoQuorum
	}
	return nil
}

// silent reports whether a member has not answered for so many election timeouts.
func (n *Node) silent(id, timeouts int) bool {
	if id == n.cfg.ID {
		return false
	}
	silence := n.now - n.lead.peer(id).link.sender.HeardAt()
	return silence > time.Duration(timeouts)*n.cfg.ElectionTimeout
}

// catchUp begins the next round of catching up if one is due, and reports whether the new voters
// have almost the whole log.
func (n *Node) catchUp(current *Configuration) (done bool, err error) {
	c := &n.ext.lead.change
	if c.target == 0 {
		c.rounds, c.target, c.began = c.rounds+1, n.log.lastIndex(), n.now
	}
	for _, id := range c.to.Voters {
		if id != n.cfg.ID && !current.votes(id) && n.lead.peer(id).matchIndex < c.target {
			return false, nil
		}
	}
	if n.now-c.began <= n.cfg.ElectionTimeout || c.target == n.log.lastIndex() {
		return true, nil
	}
	c.target = 0
	if c.rounds == maxRounds {
		return false, ErrBehind
	}
	return n.catchUp(current)
}

// countDifferent returns how many servers are in only one of two sets.
func countDifferent(a, b []int) (count int) {
	for _, id := range a {
		if !slices.Contains(b, id) {
			count++
		}
	}
	for _, id := range b {
		if !slices.Contains(a, id) {
			count++
		}
	}
	return count
}

// appendMembers appends a configuration, which takes effect at once.
func (n *Node) appendMembers(c Configuration) {
	index := n.appendOwn(Entry{Term: n.currentTerm, NoOp: true, Data: c.encode()})
	n.readMembers(n.ext.members.configs, index)
	n.syncPeers()
}

// endChange reports the result of the change in progress, if there is one.
func (n *Node) endChange(err error) {
	if n.ext.lead.change.active {
		done := MembersChanged{n.ext.lead.change.id, err}
		n.out.MembersChanged = append(n.out.MembersChanged, done)
		n.ext.lead.change = memberChange{}
	}
}

// leaveOnceReplaced makes a leader step down once a configuration in which it has no vote is
// committed. Until then it leads a cluster that it does not belong to, and does not count itself
// (§6). A further change that it was asked for in the meantime fails.
func (n *Node) leaveOnceReplaced() {
	current := n.ext.members.configs.latest()
	if current.index <= n.commitIndex && !current.votes(n.cfg.ID) {
		n.becomeFollower(nobody)
	}
}
