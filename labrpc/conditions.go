package labrpc

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// Conditions describe what happens to messages that travel on a link from→to: requests from calls
// by from, and replies from its handlers. The zero Conditions are a perfect link. Probabilities
// range from 0 to 1. They apply when a message is sent; Cut applies then and when it arrives, Hold
// when it arrives.
type Conditions struct {
	DropRequest float64 `json:"dropRequest,omitzero"` // probability that a request is lost
	DropReply   float64 `json:"dropReply,omitzero"`   // probability that a reply is lost
	Duplicate   float64 `json:"duplicate,omitzero"`   // probability that a message arrives twice
	Delay       Dist    `json:"delay,omitzero"`       // latency, drawn for each copy of a message
	Reorder     float64 `json:"reorder,omitzero"`     // probability that a message is held back
	ReorderBy   Dist    `json:"reorderBy,omitzero"`   // for how long, on top of Delay
	Cut         bool    `json:"cut,omitzero"`         // all messages are lost
	// Hold makes arriving messages wait until it is cleared. Then they are delivered in order.
	Hold bool `json:"hold,omitzero"`
	// Bandwidth is in bytes of payload per second; 0 means unlimited.
	Bandwidth int `json:"bandwidth,omitzero"`
	// Queue is the number of messages that can wait for bandwidth. Others are lost. 0 means
	// unlimited.
	Queue int `json:"queue,omitzero"`
}

// Checkpoint returns a function that gives the network back its present hooks, partition and
// default conditions.
func (n *Network) Checkpoint() (restore func()) {
	was := n.policy.Load()
	return func() {
		n.setPolicy(func(p *policy) {
			p.hooks = slices.Clip(was.hooks)
			p.group, p.groups = was.group, was.groups
		})
		n.SetDefault(*was.defaults)
	}
}

// SetDefault sets the conditions of all links without conditions of their own; see
// [Network.SetLink].
func (n *Network) SetDefault(c Conditions) {
	n.setPolicy(func(p *policy) { p.defaults, p.ideal = &c, c == Conditions{} })
	n.tellOfLink("*", "*", c)
	n.release(n.allLinks()...)
}

// SetLink sets the conditions of the link from→to, in this direction only. Names are those passed
// to [Network.Dial] and [Network.AddServer]. The ends of [Network.MakeEnd] are called "end#0",
// "end#1" and so on, in the order of their creation.
func (n *Network) SetLink(from, to any, c Conditions) {
	l := n.link(fmt.Sprint(from), fmt.Sprint(to))
	n.setPolicy(func(p *policy) { p.links++ })
	if l.own.Swap(&c) != nil {
		n.setPolicy(func(p *policy) { p.links-- })
	}
	n.tellOfLink(l.from, l.to, c)
	n.release(l)
}

// ClearLink makes the default conditions apply to the link from→to again.
func (n *Network) ClearLink(from, to any) {
	l := n.link(fmt.Sprint(from), fmt.Sprint(to))
	if l.own.Swap(nil) != nil {
		n.setPolicy(func(p *policy) { p.links-- })
	}
	n.tellOfLink(l.from, l.to, Conditions{})
	n.release(l)
}

// Conditions returns the present conditions of the link from→to. Cut is also set if a
// [Network.Partition] separates the two, or a [Layer] cuts the link for all methods.
func (n *Network) Conditions(from, to any) Conditions {
	p, f, t := n.policy.Load(), fmt.Sprint(from), fmt.Sprint(to)
	c := *p.defaults
	n.mu.Lock()
	l := n.links[linkName{f, t}]
	n.mu.Unlock()
	if l != nil {
		c = *l.conditions(p)
	}
	cuts := func(l *Layer) bool { return l.Cut && l.Selects(f, t, "") }
	c.Cut = c.Cut || p.separated(f, t) || slices.ContainsFunc(p.layers, cuts)
	return c
}

// Partition cuts all links between different groups, in both directions, until [Network.Heal] or
// the next Partition. Names in no group keep all their links. Other conditions still apply.
func (n *Network) Partition(groups ...[]any) {
	group := map[string]int{}
	var members [][]string
	for i, names := range groups {
		var texts []string
		for _, name := range names {
			text := fmt.Sprint(name)
			group[text] = i
			texts = append(texts, text)
		}
		if len(texts) > 0 {
			members = append(members, texts)
		}
	}
	n.setPolicy(func(p *policy) { p.group, p.groups = group, members })
}

// Heal ends a partition.
func (n *Network) Heal() { n.setPolicy(func(p *policy) { p.group, p.groups = nil, nil }) }

// Reliable turns the course's unreliable network off (true) or on (false). On an unreliable
// network, requests take 0–26 ms, and requests and replies are lost with probability 1/10 each.
// Such losses fail the call at once.
func (n *Network) Reliable(yes bool) { n.setPolicy(func(p *policy) { p.unreliable = !yes }) }

// IsReliable reports whether the course's unreliable network is off.
func (n *Network) IsReliable() bool { return !n.policy.Load().unreliable }

// LongReordering turns the course's long reordering on or off: it delays 2/3 of the replies by
// 200–2,200 ms.
func (n *Network) LongReordering(yes bool) {
	n.setPolicy(func(p *policy) { p.longReordering = yes })
}

// LongDelays turns the course's long delays on or off: lost calls fail after up to 7 s instead of
// up to 100 ms.
func (n *Network) LongDelays(yes bool) { n.setPolicy(func(p *policy) { p.longDelays = yes }) }

// IsLongDelays reports whether the course's long delays are on.
func (n *Network) IsLongDelays() bool { return n.policy.Load().longDelays }

// planCourse adds the effects of the course's switches to the trip of m.
func (m *message) planCourse(p *policy, now instant, t *trip) {
	const ms = time.Millisecond
	f := m.call.fate
	if p.unreliable {
		if !m.isReply {
			t.due = t.due.add(time.Duration(f.bits(askCourseDelay, m.copy)%27) * ms)
		}
		if m.chance(askCourseDropRequest, askCourseDropReply, 0.1) {
			t.lost, t.timeout = "unreliable", time.Duration(t.due-now) // no further delay
			return
		}
	}
	if p.longReordering && m.isReply && f.bits(askCourseReorder, m.copy)%900 < 600 {
		bound := 1 + f.bits(askCourseReorderBound, m.copy)%2000
		t.due = t.due.add(time.Duration(200+f.bits(askCourseReorderBy, m.copy)%bound) * ms)
		t.note = "long reordering"
	}
}

// shortTimeout is the longest time that a call takes to fail after its last message was lost,
// unless LongDelays is on.
const shortTimeout = 100 * time.Millisecond

// maxTimeout returns the longest time that a call takes to fail after its last message was lost.
func (p *policy) maxTimeout() time.Duration {
	if p.longDelays {
		return 7 * time.Second
	}
	return shortTimeout
}

// A policy holds all settings of a network. It is copied on write, so that each message sees one
// consistent state at the cost of one atomic load.
type policy struct {
	defaults       *Conditions
	ideal          bool // the defaults are the zero Conditions
	links          int  // number of links with conditions of their own
	unreliable     bool
	longReordering bool
	longDelays     bool
	group          map[string]int // the groups of a partition, by name
	groups         [][]string     // the members of each group that has any
	layers         []*Layer
	hooks          []*hook
	observer       func(Event)
}

func (n *Network) setPolicy(change func(*policy)) {
	n.mu.Lock()
	was := n.policy.Load()
	p := *was
	change(&p)
	n.policy.Store(&p)
	n.mu.Unlock()
	n.tellOfPolicy(was, &p)
}

// tellOfPolicy tells the watcher, if there is one, how the policy has changed.
func (n *Network) tellOfPolicy(was, now *policy) {
	if n.watcher == nil {
		return
	}
	if !slices.EqualFunc(was.groups, now.groups, slices.Equal) {
		n.watcher.Partitioned(now.groups)
	}
	if was.unreliable != now.unreliable || was.longReordering != now.longReordering {
		n.watcher.ModesSet(now.unreliable, now.longReordering)
	}
	for _, h := range was.hooks {
		if !slices.Contains(now.hooks, h) {
			n.watcher.Unhooked(h)
		}
	}
}

// tellOfLink tells the watcher, if there is one, of a link's new conditions.
func (n *Network) tellOfLink(from, to string, c Conditions) {
	if n.watcher != nil {
		n.watcher.LinkSet(from, to, c)
	}
}

// separated reports whether a partition separates the two.
func (p *policy) separated(from, to string) bool {
	if p.group == nil {
		return false
	}
	f, ok := p.group[from]
	t, also := p.group[to]
	return ok && also && f != t
}

// allLinks returns all links in no particular order.
func (n *Network) allLinks() []*link {
	n.mu.Lock()
	defer n.mu.Unlock()
	ls := make([]*link, 0, len(n.links))
	for l := range maps.Values(n.links) {
		ls = append(ls, l)
	}
	return ls
}
