package fault

import "6.824/labrpc"

// Observe counts the messages that active faults really affected, as "hit:KIND". Those of a link
// fault also count as "hit:drop", "hit:duplicate", "hit:reorder", "hit:delay" or "hit:queue". A
// message that several faults could have affected counts for each of them.
func (a *Active) Observe(e *labrpc.Event) {
	if !a.some.Load() {
		return
	}
	switch e.Kind {
	case labrpc.Sent, labrpc.Replied, labrpc.Dropped, labrpc.ReplyDropped, labrpc.Duplicated,
		labrpc.Held:
	default:
		return
	}
	from, to := e.From, e.To
	if e.Reply {
		from, to = to, from
	}
	var hits []string // counted after the lock is released
	a.mu.Lock()
	shielded := healed(a.quorum(), from, to)
	for _, f := range a.faults {
		if f.Kind == KindMisroute && e.Kind == labrpc.Sent && to == f.Nodes[0] &&
			Among(f.From, from) {
			hits = append(hits, f.Kind) // or it was meant for that machine: events don't tell
		}
		if (f.Kind == KindUnreliable && e.Why == "unreliable") ||
			(f.Kind == KindLongReordering && e.Why == "long reordering") {
			hits = append(hits, f.Kind)
		}
		if f.effect == nil || shielded {
			continue
		}
		var c labrpc.Conditions
		f.effect(from, to, &c)
		did := doneBy(&c, e)
		if len(did) == 0 {
			continue
		}
		hits = append(hits, f.Kind)
		if f.Kind == KindLink {
			hits = append(hits, did...)
		}
	}
	a.mu.Unlock()
	for _, hit := range hits {
		a.stage.Count(HitCounter(hit))
	}
}

// doneBy lists what conditions c can have done to the message of an event.
func doneBy(c *labrpc.Conditions, e *labrpc.Event) (did []string) {
	note := func(what string, yes bool) {
		if yes {
			did = append(did, what)
		}
	}
	switch e.Kind {
	case labrpc.Dropped, labrpc.ReplyDropped:
		drop := c.DropRequest
		if e.Reply {
			drop = c.DropReply
		}
		note("cut", e.Why == "cut" && c.Cut)
		note("drop", e.Why == "drop" && drop > 0)
		note("queue", e.Why == "queue full" && c.Queue > 0)
	case labrpc.Duplicated:
		note("duplicate", c.Duplicate > 0)
	case labrpc.Held:
		note("hold", c.Hold)
	case labrpc.Sent, labrpc.Replied:
		// These events come once the link's effect on the message is known.
		if e.Due.IsZero() {
			break // it does not arrive
		}
		note("reorder", e.Why == "reorder" && c.Reorder > 0)
		note("delay", !c.Delay.IsZero() || c.Bandwidth > 0)
	}
	return did
}
