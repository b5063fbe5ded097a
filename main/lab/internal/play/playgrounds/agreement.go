//go:build !part || part_agreement

package playgrounds

import (
	"cmp"
	"fmt"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/auth"
	"6.824/main/agreement/paxos"
	"6.824/main/agreement/paxos/paxostest"
	"6.824/main/agreement/pbft"
	"6.824/main/agreement/pbft/pbfttest"
	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
	"6.824/main/lab/internal/play"
)

// forged is the value that a traitor makes up.
const forged = "forged"

// with returns an implementation whose replicas may become traitors.
func (t *traitors) with(im agreetest.Implementation) agreetest.Implementation {
	start := im.Start
	im.Start = func(p agreetest.Peer) (stop func(), err error) {
		p.Config = t.connect(p.Config)
		return start(p)
	}
	return im
}

// serve returns the lab of a replicated service, in which most replicas may become traitors.
func (t *traitors) serve(player func(*sim.Actor, sim.Operation), most int,
	describe func(*play.Node), tell func(sim.Event) string) play.Lab {
	r := newRequests(t.g, player, asText)
	t.g.Go("opening", func(a *sim.Actor) {
		r.ask(a, clients[0], "write", map[string]any{"key": "x", "value": "a"})
		r.ask(a, clients[1], "read", map[string]any{"key": "x"})
	})
	return play.Lab{
		Do: func(actor *sim.Actor, a play.Action) {
			if a.Op != "tell" {
				r.do(actor, a)
			} else if t.refuse(a, most) == nil { // after the other actions of this instant
				t.tell(actor, a)
			}
		},
		Refuse: func(a play.Action) *play.Text {
			// A client has no disk, and its request would die with it.
			if fault.IsClient(a.Node) && (a.Op == "crash" || a.Op == "pause") {
				return play.Say("play.error.now", "op", a.Op)
			}
			return cmp.Or(r.refuse(a), t.refuse(a, most))
		},
		Node: func(n *play.Node) {
			r.describe(n)
			if !n.Client && n.State != "down" {
				describe(n)
			}
			t.describe(n)
		},
		Panels: func() []play.Panel { return []play.Panel{r.panel(), t.panel()} },
		Extra:  func() any { return extra{Lies: t.latestLies()} },
		Tell:   tell,
	}
}

// startPaxos starts three servers. The invariants of Paxos count everybody's votes, so the checks
// are those for liars: the loyal servers agree, and what clients see is linearizable.
func startPaxos(g *play.Playground) play.Lab {
	const servers = 3
	t := newTraitors(g, "paxos", "paxos", servers)
	t.lie = lieInPaxos
	sc := agreetest.Liars(func(int) int { return 0 }, func(report any) (int, string, bool) {
		l, ok := report.(paxos.Learned)
		return l.Slot, l.Value.Op.String(), ok
	})[0]
	sc.Breaks = false // with Breaks, the clients' history would go unchecked
	suite := agreetest.Protocol{Name: "paxos", Scenarios: []agreetest.Scenario{sc}}.
		Suite(t.with(paxostest.Reference))
	ballots := map[string]paxos.Ballot{}
	leads := map[string]bool{}
	g.OnEvent(func(e sim.Event) {
		switch r := e.State.(type) {
		case paxos.Started:
			ballots[e.Node], leads[e.Node] = r.Promised, false
		case paxos.Promised:
			ballots[e.Node], leads[e.Node] = r.Ballot, false
		case paxos.Leads:
			leads[e.Node] = true
		}
	})
	return t.serve(playerOf(g, suite, sc.Name, servers), 1, func(n *play.Node) {
		n.Role = "play.paxos.acceptor"
		if leads[n.ID] {
			n.Role, n.Tone = "play.paxos.proposer", "lead"
		}
		n.Lines = []*play.Text{play.Say("play.paxos.ballot", "ballot", ballots[n.ID])}
	}, paxostest.Suite(paxostest.Reference).Tell())
}

// lieInPaxos changes the value of a write that the traitor proposes, or passes on to the leader.
func lieInPaxos(_, _ step.ID, _ string, message any) (lie any, changed string) {
	switch m := message.(type) {
	case *paxos.Accept:
		other := *m
		return &other, forgeValue(&other.Value)
	case *service.Request:
		other := *m
		return &other, forgeValue(&other)
	}
	return nil, ""
}

// forgeValue changes the value of a write. It returns what has changed, "" if nothing has.
func forgeValue(q *service.Request) (changed string) {
	if q.Noop() || q.Op.Read || q.Op.Value == forged {
		return ""
	}
	changed = fmt.Sprintf("the value is %q, not %q", forged, q.Op.Value)
	q.Op.Value = forged
	return changed
}

// startPBFT starts four replicas, which tolerate one traitor. The user may play two.
func startPBFT(g *play.Playground) play.Lab {
	const replicas = 4
	t := newTraitors(g, "pbft", "pbft", replicas)
	t.lie = func(from, to step.ID, says string, message any) (lie any, changed string) {
		lie, changed = lieInPBFT(says, message)
		if changed != "" {
			pbfttest.Forge(replicas, from, to, lie)
		}
		return lie, changed
	}
	suite := pbfttest.Suite(t.with(pbfttest.Reference))
	views := map[string]uint64{}
	suspects := map[string]bool{}
	g.OnEvent(func(e sim.Event) {
		switch r := e.State.(type) {
		case pbft.Suspected:
			views[e.Node], suspects[e.Node] = r.View, true
		case pbft.Entered:
			views[e.Node], suspects[e.Node] = r.NewView.View, false
		}
	})
	return t.serve(playerOf(g, suite, "TestAgreement", replicas), 2, func(n *play.Node) {
		n.Role = "play.pbft.backup"
		switch {
		case suspects[n.ID]:
			n.Role, n.Tone = "play.pbft.suspects", "busy"
		case n.ID == t.replicas[views[n.ID]%replicas]:
			n.Role, n.Tone = "play.pbft.primary", "lead"
		}
		n.Lines = []*play.Text{play.Say("play.pbft.view", "view", views[n.ID])}
	}, suite.Tell())
}

// lieInPBFT orders a write with another value, which its client has not signed, or orders and
// votes for the null request, which needs no signature.
func lieInPBFT(says string, message any) (lie any, changed string) {
	const nothing = "the request is the null request"
	null := func(o pbft.Order) pbft.Order {
		o.Digest = auth.DigestOf(&service.Request{})
		return o
	}
	if says == forged {
		m, ok := message.(*pbft.PrePrepare)
		if !ok {
			return nil, ""
		}
		other := *m
		changed = forgeValue(&other.Request)
		other.Digest = auth.DigestOf(&other.Request)
		return &other, changed
	}
	switch m := message.(type) {
	case *pbft.PrePrepare:
		return &pbft.PrePrepare{Order: null(m.Order)}, nothing
	case *pbft.Prepare:
		return &pbft.Prepare{Order: null(m.Order)}, nothing
	case *pbft.Commit:
		return &pbft.Commit{Order: null(m.Order)}, nothing
	}
	return nil, ""
}
