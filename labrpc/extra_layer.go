package labrpc

import "slices"

// A Layer makes some links worse than their own [Conditions], and than the layers before it. The
// simulator has one layer for each fault of the network.
//
// Probabilities combine like those of independent events, delays add up, and the smallest
// bandwidth counts. All layers share a message's fate. So one more layer only ever takes more
// messages, and a layer that takes none leaves the history as it was.
type Layer struct {
	Conditions
	// Selects reports whether the layer applies to a message of a method on the link from→to. It
	// must always give the same answer, and may be called concurrently.
	Selects func(from, to, method string) bool
	// Replaces is the one delay of a link to which the layer's Delay is not added, if it has one.
	Replaces Dist
	// Hit, if not nil, is called for each message that the layer has affected. The effect is
	// "cut", "hold", "drop", "duplicate", "queue", "reorder" or "delay". Hit must not block.
	Hit func(effect string)
}

// SetLayers replaces the layers of the network.
func (n *Network) SetLayers(layers ...*Layer) {
	layers = slices.Clone(layers)
	n.setPolicy(func(p *policy) { p.layers = layers })
	n.release(n.allLinks()...)
}

// hit reports an effect of the layer, which may be nil.
func (l *Layer) hit(effect string) {
	if l != nil && l.Hit != nil {
		l.Hit(effect)
	}
}

// passes reports whether a layer applies to m.
func (m *message) passes(l *Layer) bool {
	way := m.link()
	return l.Selects(way.from, way.to, m.call.method)
}

// isCutByLayer reports whether m is lost at a layer's cut, and tells the first such layer.
func (m *message) isCutByLayer(p *policy) bool {
	for _, l := range p.layers {
		if l.Cut && m.passes(l) {
			l.hit("cut")
			return true
		}
	}
	return false
}

// isHeldBy reports whether a layer makes m wait.
func (m *message) isHeldBy(l *Layer) bool { return l.Hold && m.passes(l) }

// keeps reports whether m must wait at the end of l, because that or a layer is on hold.
func (l *link) keeps(m *message, p *policy) bool {
	return l.conditions(p).Hold || slices.ContainsFunc(p.layers, m.isHeldBy)
}

// noteHeld tells the layers for which m waits.
func (m *message) noteHeld(p *policy) {
	for _, l := range p.layers {
		if m.isHeldBy(l) {
			l.hit("hold")
		}
	}
}

// takenBy asks a question about m again, after the link's own conditions have answered it with no.
// The probability grows with each layer, and the result is the first at which the answer is yes,
// or nil.
func (m *message) takenBy(p *policy, own *Conditions, q question,
	probabilityOf func(*Conditions) float64) *Layer {
	sum := probabilityOf(own)
	for _, l := range p.layers {
		more := probabilityOf(&l.Conditions)
		if more == 0 || !m.passes(l) {
			continue
		}
		sum += more - float64(sum*more) // the conversion rounds alike on all architectures
		if m.call.fate.unit(q, m.copy) < sum {
			return l
		}
	}
	return nil
}

func (c *Conditions) requestLoss() float64 { return c.DropRequest }
func (c *Conditions) replyLoss() float64   { return c.DropReply }
func (c *Conditions) duplication() float64 { return c.Duplicate }
func (c *Conditions) reordering() float64  { return c.Reorder }

// isDuplicatedByLayer reports whether a layer adds a copy of m.
func (m *message) isDuplicatedByLayer(p *policy, own *Conditions) bool {
	q := m.ask(askDuplicateRequest, askDuplicateReply)
	l := m.takenBy(p, own, q, (*Conditions).duplication)
	l.hit("duplicate")
	return l != nil
}

// isDroppedByLayer reports whether a layer loses this copy of a message.
func (m *message) isDroppedByLayer(p *policy, own *Conditions) bool {
	loss := (*Conditions).requestLoss
	if m.isReply {
		loss = (*Conditions).replyLoss
	}
	l := m.takenBy(p, own, m.ask(askDropRequest, askDropReply), loss)
	l.hit("drop")
	return l != nil
}

// enqueue lets m wait for the smallest bandwidth on its way: see [link.enqueue].
func (m *message) enqueue(p *policy, narrowest *Conditions, now instant) (left instant, ok bool) {
	var cause *Layer
	for _, l := range p.layers {
		isNarrower := narrowest.Bandwidth <= 0 || l.Bandwidth < narrowest.Bandwidth
		if l.Bandwidth > 0 && isNarrower && m.passes(l) {
			narrowest, cause = &l.Conditions, l
		}
	}
	left, ok = m.link().enqueue(narrowest, now, len(m.payload))
	if !ok {
		cause.hit("queue")
	} else if cause != nil && cause.Delay.IsZero() { // otherwise planLayers reports the delay
		cause.hit("delay")
	}
	return left, ok
}

// planLayers adds the delays of the layers to the trip of m, which has those of its link.
func (m *message) planLayers(p *policy, own *Conditions, t *trip) {
	hasOwnDelay := true
	for _, l := range p.layers {
		if l.Delay.IsZero() || !m.passes(l) {
			continue
		}
		if hasOwnDelay && l.Replaces == own.Delay {
			t.due -= instant(m.sample(askDelayRequest, askDelayReply, own.Delay))
			hasOwnDelay = false
		}
		t.due = t.due.add(m.sample(askDelayRequest, askDelayReply, l.Delay))
		l.hit("delay")
	}
	if t.note != "" { // the link has reordered it
		return
	}
	l := m.takenBy(p, own, m.ask(askReorderRequest, askReorderReply), (*Conditions).reordering)
	if l != nil {
		t.due = t.due.add(m.sample(askReorderRequestBy, askReorderReplyBy, l.ReorderBy))
		t.note = "reorder"
		l.hit("reorder")
	}
}
