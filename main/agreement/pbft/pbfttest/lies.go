package pbfttest

import (
	"6.824/main/agreement/auth"
	"6.824/main/agreement/pbft"
	"6.824/main/agreement/quorum"
	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
)

// equivocate tells half of the correct replicas another story than the rest: that all requests are
// null requests. If there is one liar too many, both halves believe theirs.
func equivocate(l *liar, to step.ID, message any) []any {
	correct := l.Replicas - quorum.ByzantineFaults(l.Replicas) - 1
	if int(to) < l.Replicas-correct/2 {
		return []any{message}
	}
	return []any{nullify(message)}
}

// exclude tells the last f replicas and all clients nothing.
func exclude(l *liar, to step.ID, message any) []any {
	if int(to) >= l.Replicas-quorum.ByzantineFaults(l.Replicas) {
		return nil
	}
	return []any{message}
}

// dictate orders what no client has asked for: null requests, and some that it has made up.
func dictate(_ *liar, _ step.ID, message any) []any {
	m, ok := message.(*pbft.PrePrepare)
	if ok && m.Seq%2 == 0 {
		return []any{invent(m)}
	}
	return []any{nullify(message)}
}

// rewrite claims in view changes that null requests have just prepared, whatever really has. It
// begins no view itself, so that there is one in which nobody can have seen anything else prepare.
func rewrite(_ *liar, _ step.ID, message any) []any {
	switch m := message.(type) {
	case *pbft.NewView:
		return nil
	case *pbft.ViewChange:
		forged := *m
		forged.Claims = nil
		for _, c := range m.Claims {
			forged.Claims = append(forged.Claims,
				pbft.Claim{Prepared: true, PreparedIn: m.View - 1,
					Order: pbft.Order{View: m.View - 1, Seq: c.Seq, Digest: null}})
		}
		return []any{&forged}
	}
	return []any{message}
}

// unproven leaves the proof of its checkpoint out of its view changes.
func unproven(_ *liar, _ step.ID, message any) []any {
	if m, ok := message.(*pbft.ViewChange); ok {
		forged := *m
		forged.Stable.Proof = nil
		return []any{&forged}
	}
	return []any{message}
}

// usurp begins a view with null requests instead of those that V demands.
func usurp(_ *liar, _ step.ID, message any) []any {
	if m, ok := message.(*pbft.NewView); ok {
		forged := *m
		forged.O = nil
		for _, p := range m.O {
			forged.O = append(forged.O, *nullify(&p).(*pbft.PrePrepare))
		}
		return []any{&forged}
	}
	return []any{message}
}

// babble lies at random: it says nothing, contradicts itself, or changes a little of what it says.
func babble(l *liar, to step.ID, message any) []any {
	truths := 7
	switch message.(type) {
	case *pbft.Checkpoint, *pbft.State, *pbft.ViewChange, *pbft.NewView: // which are rare
		truths = 0
	}
	switch l.rand.IntN(5 + truths) {
	case 0:
		return nil
	case 1:
		return []any{message, nullify(message), message}
	case 2:
		return rewrite(l, to, message)
	case 3:
		return usurp(l, to, message)
	case 4:
		return []any{distort(l, message)}
	}
	return []any{message}
}

// null is the digest of the null request.
var null = auth.DigestOf(&service.Request{})

// nullify returns the message with the null request instead of the one that it is about.
func nullify(message any) any {
	switch m := message.(type) {
	case *pbft.PrePrepare:
		return &pbft.PrePrepare{Order: pbft.Order{View: m.View, Seq: m.Seq, Digest: null}}
	case *pbft.Prepare:
		return &pbft.Prepare{Order: pbft.Order{View: m.View, Seq: m.Seq, Digest: null}}
	case *pbft.Commit:
		return &pbft.Commit{Order: pbft.Order{View: m.View, Seq: m.Seq, Digest: null}}
	}
	return message
}

// invent returns an order for another request of the same client.
func invent(m *pbft.PrePrepare) any {
	forged := *m
	forged.Request.Op = service.Op{Key: m.Request.Op.Key, Value: "lie"}
	forged.Digest = auth.DigestOf(&forged.Request)
	return &forged
}

// distort returns the message with something else in one place.
func distort(l *liar, message any) any {
	off := uint64(l.rand.IntN(3)) - 1
	switch m := message.(type) {
	case *pbft.PrePrepare:
		if off == 0 {
			return invent(m)
		}
		forged := *m
		forged.Seq += off
		return &forged
	case *pbft.Prepare:
		forged := *m
		forged.View += off
		return &forged
	case *pbft.Commit:
		forged := *m
		forged.Seq += off
		return &forged
	case *pbft.Checkpoint:
		return &pbft.Checkpoint{Seq: m.Seq, Digest: null}
	case *pbft.ViewChange: // the digests are right, the requests are not
		forged := *m
		forged.Claims = nil
		for _, c := range m.Claims {
			c.Request = service.Request{}
			forged.Claims = append(forged.Claims, c)
		}
		return &forged
	case *pbft.Status:
		return &pbft.Status{View: m.View + off, Active: !m.Active}
	case *pbft.State:
		forged := *m
		forged.Snapshot.State.Values = nil
		forged.Stable.Digest = auth.DigestOf(&forged.Snapshot)
		return &forged
	case *service.Reply:
		return &service.Reply{N: m.N, Value: "lie", Leader: m.Leader + 1}
	}
	return message
}
