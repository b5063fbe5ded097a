package labrpc

import (
	"cmp"
	"slices"
	"strings"
)

// InFlight returns the messages that are on their way, as events Sent or Replied, and Held for
// those that wait at the end of a link. They are sorted by link, call and copy. Only a callback of
// [Network.At] in a simulation may call it.
func (n *Network) InFlight() (all []Event) {
	for _, x := range n.flights() {
		kind := Sent
		if x.due == 0 {
			kind = Held
		} else if x.message.isReply {
			kind = Replied
		}
		all = append(all, n.event(kind, x.message, x.due, ""))
	}
	slices.SortStableFunc(all, func(a, b Event) int {
		return cmp.Or(strings.Compare(a.From, b.From), strings.Compare(a.To, b.To),
			cmp.Compare(a.N, b.N), cmp.Compare(a.Copy, b.Copy))
	})
	return all
}

// Intercept applies a verdict to a message of [Network.InFlight], and reports whether it is still
// on its way. Only a callback of [Network.At] in a simulation may call it.
func (n *Network) Intercept(e Event, v Verdict) bool {
	all := n.flights()
	i := slices.IndexFunc(all, func(x entry) bool {
		m, l := x.message, x.message.call.route.link
		return l.from == e.From && l.to == e.To && m.call.number == e.N && m.copy == e.Copy &&
			m.isReply == e.Reply
	})
	if i < 0 {
		return false
	}
	m, c, p := all[i].message, all[i].message.call, n.policy.Load()
	due := max(all[i].due, n.driver.now()).add(v.Delay)
	for range v.Duplicates {
		twin := *m
		twin.copy = c.copies
		c.copies++
		c.addLive(1)
		n.note(Duplicated, &twin, due, "")
		n.driver.arriveAt(due, &twin)
	}
	switch {
	case v.Drop:
		n.withdraw(m)
		n.drop(m, c.timeout(p.maxTimeout()), "hook")
	case v.Delay > 0:
		n.withdraw(m)
		n.driver.arriveAt(due, m)
	}
	return true
}

// scheduled returns the events of a simulation. Other networks don't show theirs.
func (n *Network) scheduled() *heap {
	if g, ok := n.driver.(*engine); ok {
		return &g.heap
	}
	return new(heap)
}

// flights returns the arrivals that are scheduled, and the held messages as arrivals at time 0.
func (n *Network) flights() (all []entry) {
	for _, x := range n.scheduled().entries {
		if x.message != nil {
			all = append(all, x)
		}
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, l := range n.links {
		l.mu.Lock()
		for _, m := range l.held {
			all = append(all, entry{message: m})
		}
		l.mu.Unlock()
	}
	return all
}

// withdraw takes a message off its way.
func (n *Network) withdraw(m *message) {
	l := m.link()
	l.mu.Lock()
	l.held = slices.DeleteFunc(l.held, func(x *message) bool { return x == m })
	l.mu.Unlock()
	h := n.scheduled()
	h.entries = slices.DeleteFunc(h.entries, func(x entry) bool { return x.message == m })
	slices.SortFunc(h.entries, func(a, b entry) int { // a sorted list is a heap
		if a.before(&b) {
			return -1
		}
		return 1
	})
}
