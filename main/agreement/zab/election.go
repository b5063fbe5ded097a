package zab

import (
	"cmp"
	"time"

	"6.824/main/agreement/quorum"
	"6.824/main/agreement/step"
)

// The paper leaves leader election to an oracle: any will do that in the end chooses one replica
// that is up and connected. Here, each replica tells all others where its history ends and whom it
// hears. It leads if it is the best of a quorum whose links to it work both ways, and the others
// follow when it says so. (ZooKeeper's fast leader election also passes on what others have said,
// and needs numbered rounds to get rid of old votes.)
//
// The choice matters for more than liveness, since the leader's history becomes everybody's: if it
// isn't the best of a quorum, the leader finds out in phase 1 and gives up.

// election is what a replica knows while it looks for a leader.
type election struct {
	heard   []heard // by ID
	yielded int     // for how many ticks it could have led, but has let better replicas go first
}

type heard struct {
	*Notification
	at time.Duration
}

// look makes the replica stop leading or following, and look for a leader.
func (p *peer) look() {
	p.channel, p.leading = nil, nil
	p.election = &election{heard: make([]heard, p.replicas)}
	p.notify()
}

// notify tells all others about this replica's history.
func (p *peer) notify() {
	n := p.notification()
	for id := range step.ID(p.replicas) {
		if id != p.id && p.looking(id) == nil {
			n.Unheard |= 1 << id
		}
	}
	p.out.SendOthers(p.replicas, p.id, n)
	// If it were not random, two replicas could miss each other's leadership again and again.
	p.next = p.now + interval/2 + time.Duration(p.rand.Int64N(int64(interval/2)))
}

func (p *peer) notification() *Notification {
	return &Notification{From: p.id, Leading: p.leading != nil, Standing: p.standing()}
}

// looking returns a replica's latest notification, or nil if that is not recent.
func (p *peer) looking(id step.ID) *Notification {
	if h := p.election.heard[id]; p.now-h.at < 2*interval {
		return h.Notification
	}
	return nil
}

// notified handles another replica's notification.
func (p *peer) notified(n *Notification) {
	switch {
	case n.From < 0 || int(n.From) >= p.replicas || n.From == p.id:
	case p.leading != nil && !n.Leading:
		// During discovery, a more recent history would make the leader give up.
		if p.leading.phase >= promised || n.Standing.Compare(p.standing()) <= 0 {
			p.out.Send(n.From, p.notification())
		}
	case p.election != nil && n.Leading:
		p.follow(n.From)
	case p.election != nil:
		p.election.heard[n.From] = heard{n, p.now}
	}
}

// elect makes the replica lead if a quorum could follow it. Better replicas go first, but only for
// a while: they may be deaf, or lack a quorum.
func (p *peer) elect() {
	const headStart = 4 // ticks for each better replica
	var voters quorum.Set
	better := 0
	for id := range step.ID(p.replicas) {
		switch n := p.looking(id); {
		case n == nil:
		case n.better(p.notification()):
			better++
		case n.Unheard&(1<<p.id) == 0:
			voters.Add(id)
		}
	}
	switch {
	case voters.Len()+1 < p.quorum():
		p.notify()
	case p.election.yielded < better*headStart:
		p.election.yielded++
		p.notify()
	default:
		p.lead()
		for id := range voters.All() {
			p.out.Send(id, p.notification())
		}
	}
}

// better reports whether n's sender would be a better leader than o's.
func (n *Notification) better(o *Notification) bool {
	return cmp.Or(n.Standing.Compare(o.Standing), cmp.Compare(o.From, n.From)) > 0
}

// Standing says how recent a replica's history is.
type Standing struct {
	CurrentEpoch uint64
	Last         Zxid
}

func (p *peer) standing() Standing { return Standing{p.currentEpoch, p.last()} }

// Compare returns -1, 0 or 1 if s is less, as or more recent than o. What counts first is whose
// leader was the latest: an old leader's last proposals may be many, and yet not committed.
func (s Standing) Compare(o Standing) int {
	return cmp.Or(cmp.Compare(s.CurrentEpoch, o.CurrentEpoch), s.Last.Compare(o.Last))
}
