package stake

import (
	"fmt"
	"math"
	"time"

	"6.824/main/agreement/auth"
	"6.824/main/agreement/chain"
	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
)

// core is a validator as a pure step function. Its time is that since the chain began.
type core struct {
	Config
	tree
	pool
	ledger  *chain.Ledger
	changes map[step.ID]Change

	lotteries map[int]Lottery // its own, by round
	replayErr error

	slot     int           // the latest one that has begun
	deadline time.Duration // when the next slot begins, or it is time to vote
	proposed int           // the slot of its latest block
	last     Link          // its latest vote
	resumed  int           // the slot of the block after which it has last asked for more
}

// New returns a validator that has written these records.
func New(cfg Config, written []Record) step.Core[Record] {
	cfg.Genesis = withDefaults(cfg.Genesis)
	genesis := &Block{}
	root := &node{Block: genesis, id: genesis.Digest(), state: state{validators: cfg.Genesis}}
	root.state.finalized.Block, root.state.justified.Block = root.id, root.id
	root.state.link.Target.Block = root.id
	c := &core{
		Config: cfg, tree: newTree(root, cfg.Trusted),
		pool:    pool{map[step.ID][]Vote{}, map[step.ID]Evidence{}},
		ledger:  chain.NewLedger(cfg.ID, len(cfg.Genesis), cfg.Keys),
		changes: map[step.ID]Change{}, lotteries: map[int]Lottery{0: cfg.Lottery},
	}
	c.UpgradeSlot = math.MaxInt // stored blocks have passed the rules of their time
	c.replay(written)
	c.UpgradeSlot = cfg.UpgradeSlot
	return c
}

// replay restores the tree and the latest vote.
func (c *core) replay(written []Record) {
	var done step.Output[Record] // it has all happened before
	for _, r := range written {
		if r.Block != nil {
			id := r.Block.Digest()
			c.slot = max(c.slot, r.Block.Slot)
			if c.accept(r.Block, id, &done); c.nodes[id] == nil && c.replayErr == nil {
				c.replayErr = fmt.Errorf("%w: the stored block of slot %d is invalid with this "+
					"genesis and these keys", step.ErrIdentity, r.Block.Slot)
			}
		}
		if r.Vote != nil {
			c.last = r.Vote.Link
		}
	}
}

// Deadline implements [step.Core].
func (c *core) Deadline() time.Duration { return c.deadline }

// Step implements [step.Core].
func (c *core) Step(now time.Duration, e step.Event, out *step.Output[Record]) {
	c.tick(now, out)
	if q, ok := e.Message.(*service.Request); ok {
		c.ledger.Request(*q, out)
	}
	if e.From < 0 || int(e.From) >= len(c.Genesis) {
		return // not a validator
	}
	switch m := e.Message.(type) {
	case *chain.Relay:
		c.ledger.Add(m.Request)
	case *Change:
		c.change(*m, out)
	case *Proposal:
		c.receive(m.Block, e.From, out)
	case *Ballot:
		c.ballot(m.Vote, out)
		c.followVote(m.Vote.Link, e.From, out)
	case *Fetch:
		c.serve(m, e.From, out)
	case *Blocks:
		c.fetched(m, e.From, out)
	}
}

// tick does what it is time for: the leader proposes at the beginning of a slot, and all vote in
// the middle of an epoch's first slot, when they should have its checkpoint.
func (c *core) tick(now time.Duration, out *step.Output[Record]) {
	if now < c.deadline {
		return
	}
	if slot := int(now / c.SlotTime); slot > c.slot {
		c.slot = slot
		c.propose(out)
	}
	start := time.Duration(c.slot) * c.SlotTime
	if half := start + c.SlotTime/2; c.slot%SlotsPerEpoch == 0 && now < half {
		c.deadline = half
		return
	}
	c.deadline = start + c.SlotTime
	c.vote(out)
	if c.slot%SlotsPerEpoch == 0 {
		c.announce(out)
	}
}

// now returns the state in which the head's chain is in the present epoch.
func (c *core) now() state { return c.head.state.enter(Epoch(c.slot), c.head.id) }

// propose makes a block if the validator leads the present slot.
func (c *core) propose(out *step.Output[Record]) {
	s := c.now()
	if s.leader(c.slot) != c.ID || c.slot <= max(c.proposed, c.head.Slot) {
		return
	}
	reveal, renewal := c.draw(&s.validators[c.ID])
	b := &Block{Slot: c.slot, Parent: c.head.id, Proposer: c.ID, Reveal: reveal, Renewal: renewal,
		Uncles: c.uncles(c.slot), Requests: c.ledger.Next(c.head.requests(c.final))}
	for id := range s.validators {
		id := step.ID(id)
		if v, ok := c.find(id, s.link); ok && c.slot%SlotsPerEpoch > 0 && !s.voted.Has(id) {
			b.Votes = append(b.Votes, v)
		}
		if e, ok := c.guilty[id]; ok && s.validators[id].punishable(s.finals) {
			b.Evidence = append(b.Evidence, e)
		}
	}
	b.Changes = c.admit(s.validators, b.Evidence)
	id := b.Digest()
	b.Signature = c.Keys.Sign(id)
	c.accept(b, id, out)
	out.SendOthers(len(s.validators), c.ID, &Proposal{c.ID, b})
}

// vote votes for the present epoch's link, unless that could be slashable. The vote is on disk
// before anybody sees it, so that a crash can't make the validator vote again.
func (c *core) vote(out *step.Output[Record]) {
	s := c.now()
	v := &s.validators[c.ID]
	counts := v.forward(s.targetDynasty) || v.rear(s.targetDynasty)
	joins := v.Start > s.targetDynasty && c.changes[c.ID].Deposit > 0 // it shows that it is up
	if !allowed(c.last, s.link) || !counts && !joins {
		return
	}
	c.last = s.link
	vote := Vote{c.ID, s.link, c.Keys.Sign(auth.DigestOf(s.link))}
	out.Write(Record{Vote: &vote})
	out.Report(Voted{vote})
	out.Broadcast(len(s.validators), &Ballot{c.ID, vote})
}

// ballot takes a vote, unless its epoch has not begun.
func (c *core) ballot(v Vote, out *step.Output[Record]) {
	source, target := v.Link.Source.Epoch, v.Link.Target.Epoch
	if 0 <= source && source < target && target <= Epoch(c.slot+1) && c.genuine(v) && c.record(v) {
		out.Report(Guilty{c.guilty[v.Validator]})
	}
}

// genuine reports whether a vote is genuine. A vote comes on its own and in the blocks of many
// branches, but needs to be verified only once.
func (c *core) genuine(v Vote) bool {
	return int(v.Validator) < len(c.Genesis) &&
		(c.seen(v) || c.Keys.Verify(v.Validator, auth.DigestOf(v.Link), v.Signature))
}

// moved reports a new head, and executes what it has finalized.
func (c *core) moved(out *step.Output[Record]) {
	out.Report(Head{c.head.id, c.justified()})
	path := c.finalize()
	if len(path) == 0 {
		return
	}
	final := Finalized{Checkpoint: c.head.state.finalized, Height: c.final.state.height}
	for _, n := range path {
		c.ledger.Execute(n.Requests, out)
		final.Blocks = append(final.Blocks, n.id)
	}
	out.Report(final)
}
