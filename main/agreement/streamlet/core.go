package streamlet

import (
	"fmt"
	"slices"
	"time"

	"6.824/main/agreement/auth"
	"6.824/main/agreement/chain"
	"6.824/main/agreement/quorum"
	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
)

// What a player reports.
type (
	// Voted is a vote that it casts.
	Voted struct {
		Epoch, Length int // of the block
		Block         auth.Digest
	}
	// Notarized is a block that has enough votes, and whose chain has, too.
	Notarized struct {
		Epoch, Length int
		Block, Parent auth.Digest
		Voters        quorum.Set
	}
	// Finalized is the latest final block, with all that are final because of it, oldest first.
	Finalized struct {
		Epoch, Length int
		Blocks        []auth.Digest
	}
)

// core is a player as a pure step function. Its time is that since the chain began.
type core struct {
	Config
	ledger   *chain.Ledger
	nodes    map[auth.Digest]*node
	early    map[step.ID]Vote // each player's latest for a block that is unknown
	longest  *node            // the first notarized chain of its length
	final    *node
	epoch    int
	proposal *node // the first of this epoch
	resumed  int   // the length of the chain after which it has last asked for more
	voted    int   // the epoch of its latest vote

	replayErr error
}

// New returns a player that has written these records.
func New(cfg Config, written []Record) step.Core[Record] {
	genesis := &Block{}
	root := &node{Block: genesis, id: genesis.Digest(), notarized: true}
	c := &core{Config: cfg, ledger: chain.NewLedger(cfg.ID, cfg.Players, cfg.Keys),
		nodes: map[auth.Digest]*node{root.id: root}, early: map[step.ID]Vote{},
		longest: root, final: root}
	var done step.Output[Record] // it has all happened before
	for _, r := range written {
		c.learn(r, &done)
		if r.Block != nil && c.nodes[r.Block.Digest()] == nil && c.replayErr == nil {
			c.replayErr = fmt.Errorf("%w: the stored block of epoch %d is invalid with these "+
				"players and keys", step.ErrIdentity, r.Block.Epoch)
		}
	}
	return c
}

// Deadline implements [step.Core].
func (c *core) Deadline() time.Duration { return time.Duration(c.epoch+1) * c.EpochTime }

// Step implements [step.Core].
func (c *core) Step(now time.Duration, e step.Event, out *step.Output[Record]) {
	if epoch := int(now / c.EpochTime); epoch > c.epoch {
		c.epoch, c.proposal = epoch, nil
		c.propose(out)
	}
	if q, ok := e.Message.(*service.Request); ok {
		c.ledger.Request(*q, out)
	} else if 0 <= e.From && int(e.From) < c.Players {
		c.receive(e, out)
	}
	c.vote(out)
}

// receive takes a message from another player.
func (c *core) receive(e step.Event, out *step.Output[Record]) {
	switch m := e.Message.(type) {
	case *chain.Relay:
		c.ledger.Add(m.Request)
	case *Proposal:
		c.proposed(m.Block, e.From, out)
	case *Ballot:
		c.count(m.Vote, out)
	case *Fetch:
		c.serve(m, e.From, out)
	case *Blocks:
		c.fetched(m, e.From, out)
	}
}

// propose extends the longest notarized chain if the player leads the epoch. After a restart it
// signs no second block, since that signature would pass for a second vote.
func (c *core) propose(out *step.Output[Record]) {
	if Leader(c.epoch, c.Players) != c.ID || c.epoch <= c.voted {
		return
	}
	b := &Block{Parent: c.longest.id, Epoch: c.epoch, Requests: c.ledger.Next(c.requests())}
	b.Signature = c.Keys.Sign(b.Digest())
	c.proposed(b, c.ID, out) // its echo reaches the others
	c.vote(out)              // before a longer chain can prevent it: the vote records the block
}

// proposed takes the first block of this epoch's leader, and echoes it.
func (c *core) proposed(b *Block, from step.ID, out *step.Output[Record]) {
	if b == nil || b.Epoch != c.epoch || c.proposal != nil {
		return
	}
	n := c.add(b)
	if n == nil || !n.parent.notarized {
		c.resumed = 0
		out.Send(from, &Fetch{c.ID, []auth.Digest{c.longest.id, c.final.id}})
	}
	if n == nil {
		return
	}
	c.proposal = n
	c.echo(&Proposal{c.ID, b}, out)
	for id := range step.ID(c.Players) {
		if v := c.early[id]; v.Block == n.id {
			c.count(v, out)
		}
	}
}

// vote votes for the epoch's proposal as soon as it extends one of the longest notarized chains.
func (c *core) vote(out *step.Output[Record]) {
	n := c.proposal
	if n == nil || n.Epoch <= c.voted || !n.parent.notarized ||
		n.parent.length < c.longest.length {
		return
	}
	c.voted = n.Epoch
	v := Vote{c.ID, n.id, c.Keys.Sign(n.id)}
	out.Write(Record{n.Block, []Vote{v}})
	out.Report(Voted{n.Epoch, n.length, n.id})
	out.Send(c.ID, &Ballot{c.ID, v})
}

// count takes a vote, and echoes it.
func (c *core) count(v Vote, out *step.Output[Record]) {
	if int(v.Voter) >= c.Players {
		return // clients have keys too
	}
	n := c.nodes[v.Block]
	if n != nil && n.voters.Has(v.Voter) || !c.Keys.Verify(v.Voter, v.Block, v.Signature) {
		return
	}
	if n == nil {
		c.early[v.Voter] = v
		return
	}
	if v.Voter == c.ID { // before a crash, perhaps
		c.voted = max(c.voted, n.Epoch)
	}
	n.voters.Add(v.Voter)
	n.votes = append(n.votes, v)
	c.echo(&Ballot{c.ID, v}, out)
	c.notarize(n, out)
}

// notarize checks whether a block, and then those that follow it, are notarized now.
func (c *core) notarize(n *node, out *step.Output[Record]) {
	if n.notarized || !n.parent.notarized || 3*n.voters.Len() < 2*c.Players {
		return
	}
	n.notarized = true
	out.Write(Record{n.Block, slices.Clone(n.votes)})
	out.Report(Notarized{n.Epoch, n.length, n.id, n.Parent, n.voters})
	if n.length > c.longest.length {
		c.longest = n
	}
	if p := n.parent; p.parent != nil && n.Epoch == p.Epoch+1 && p.Epoch == p.parent.Epoch+1 {
		c.finalize(p, out)
	}
	for _, child := range n.children {
		c.notarize(child, out)
	}
}

// finalize makes a block and everything before it final, and executes that.
func (c *core) finalize(n *node, out *step.Output[Record]) {
	var path []*node
	for b := n; b.length > c.final.length; b = b.parent {
		path = append(path, b)
	}
	if len(path) == 0 || path[len(path)-1].parent != c.final {
		return // it is final already, or too many players lie: what is final stays
	}
	c.final = n
	event := Finalized{Epoch: n.Epoch, Length: n.length}
	for _, b := range slices.Backward(path) {
		c.ledger.Execute(b.Requests, out)
		event.Blocks = append(event.Blocks, b.id)
	}
	out.Report(event)
}

// echo passes on what is new, so that what one honest player has seen all have, soon after.
func (c *core) echo(message any, out *step.Output[Record]) {
	out.SendOthers(c.Players, c.ID, message)
}
