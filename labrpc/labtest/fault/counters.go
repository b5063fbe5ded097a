package fault

import "6.824/labrpc"

// A hit is a message, write or process that a fault has actually affected. Scenarios count hits to
// make sure that their faults have tested something.

// BegunCounter returns the name of the counter that is incremented when an injected fault of the
// given kind begins.
func BegunCounter(kind string) string { return "fault:" + kind }

// HitCounter returns the name of the counter that is incremented for each message, write or
// process affected by an injected fault of the given kind.
func HitCounter(kind string) string { return "hit:" + kind }

// OwnCounter returns the name of the counter that is incremented when a scenario crashes or pauses
// a machine directly, without injecting a fault.
func OwnCounter(kind string) string { return "own:" + kind }

// countHit counts a hit of f on a machine. If the stage has a Hit method, counting is left to that
// method, so that the stage can ignore faults such as the skew of a clock that is never read.
func (a *Active) countHit(f *Fault, node string) {
	if world, ok := a.stage.(interface{ Hit(kind, node string) }); ok {
		world.Hit(f.Kind, node)
	} else {
		a.stage.Count(HitCounter(f.Kind))
	}
}

// countHitIfUp is like countHit, but ignores a machine that is down.
func (a *Active) countHitIfUp(f *Fault, node string) {
	if a.stage.Up(node) {
		a.countHit(f, node)
	}
}

// Observe takes an event of the network, and increments "hit:KIND" for each active fault that may
// have affected the message. For a fault of [KindLink] it also counts the effect, as in
// "hit:drop", "hit:duplicate", "hit:reorder", "hit:delay" or "hit:queue".
func (a *Active) Observe(e *labrpc.Event) {
	if !a.hasFaults.Load() {
		return
	}
	switch e.Kind {
	case labrpc.Sent, labrpc.Replied, labrpc.Dropped, labrpc.ReplyDropped, labrpc.Duplicated,
		labrpc.Held:
		var room [8]string // on the stack
		for _, hit := range a.appendHits(room[:0], e) {
			a.stage.Count(HitCounter(hit))
		}
	}
}

// appendHits appends the kinds of faults, and the effects, that [Active.Observe] counts for e.
func (a *Active) appendHits(hits []string, e *labrpc.Event) []string {
	from, to := e.From, e.To
	if e.Reply { // From and To name the caller and the server, even in a reply.
		from, to = to, from
	}

	a.mu.Lock()
	defer a.mu.Unlock()
	// A fault of [KindQuorum] exempts some links from other faults.
	shielded := isShielded(a.quorumLocked(), from, to)
	for _, f := range a.faults {
		if isHitByModeOrRoute(f.Fault, e) {
			hits = append(hits, f.Kind)
		}
		if f.spec.applyToLink == nil || shielded {
			continue
		}

		a.caused = labrpc.Conditions{}
		f.spec.applyToLink(f.Fault, from, to, &a.caused)
		withEffects := appendEffects(hits, &a.caused, e)
		if len(withEffects) == len(hits) {
			continue
		}
		if f.Kind == KindLink {
			hits = withEffects
		}
		hits = append(hits, f.Kind)
	}
	return hits
}

// isHitByModeOrRoute reports whether f has affected the message of e through a network-wide mode
// or a wrong route, rather than through the conditions of a link. e.Why is the network's reason
// for dropping or delaying the message.
func isHitByModeOrRoute(f *Fault, e *labrpc.Event) bool {
	switch f.Kind {
	case KindUnreliable:
		return e.Why == "unreliable"
	case KindLongReordering:
		return e.Why == "long reordering"
	case KindMisroute:
		// f.Nodes[0] is the machine that receives the misrouted requests. The event lacks the
		// dialed address, so requests that were meant for that machine are counted too.
		return e.Kind == labrpc.Sent && e.To == f.Nodes[0] && Among(f.From, e.From)
	}
	return false
}

// appendEffects appends the effects that the conditions c may have had on the message of e.
func appendEffects(effects []string, c *labrpc.Conditions, e *labrpc.Event) []string {
	addIf := func(applies bool, effect string) {
		if applies {
			effects = append(effects, effect)
		}
	}
	switch e.Kind {
	case labrpc.Dropped, labrpc.ReplyDropped:
		dropRate := c.DropRequest
		if e.Reply {
			dropRate = c.DropReply
		}
		addIf(e.Why == "cut" && c.Cut, "cut")
		addIf(e.Why == "drop" && dropRate > 0, "drop")
		addIf(e.Why == "queue full" && c.Queue > 0, "queue")
	case labrpc.Duplicated:
		addIf(c.Duplicate > 0, "duplicate")
	case labrpc.Held:
		addIf(c.Hold, "hold")
	case labrpc.Sent, labrpc.Replied:
		// The network publishes these events after it has decided when the message arrives.
		willArrive := !e.Due.IsZero()
		if willArrive {
			addIf(e.Why == "reorder" && c.Reorder > 0, "reorder")
			addIf(!c.Delay.IsZero() || c.Bandwidth > 0, "delay")
		}
	}
	return effects
}
