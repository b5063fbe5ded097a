package labrpc

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// A link is one direction of the connection between two names. It numbers the calls made on it.
type link struct {
	linkName
	key   uint64 // determines the fates of its calls
	back  *link  // the other direction, for the replies
	own   atomic.Pointer[Conditions]
	calls atomic.Uint64

	mu     sync.Mutex
	held   []*message // waiting for Hold to be cleared
	freeAt instant    // with limited bandwidth: when the last message will have been sent
	starts []instant  // when the queued messages will start, ascending
}

type linkName struct{ from, to string }

func (a linkName) compare(b linkName) int {
	return cmp.Or(strings.Compare(a.from, b.from), strings.Compare(a.to, b.to))
}

// link returns the link from→to. It creates both directions if necessary.
func (n *Network) link(from, to string) *link {
	n.mu.Lock()
	defer n.mu.Unlock()
	name, back := linkName{from, to}, linkName{to, from}
	if l := n.links[name]; l != nil {
		return l
	}
	l := n.newLink(from, to)
	n.links[name], n.links[back] = l, l.back
	return l
}

// newLink returns a new link with its other direction. A link to itself is its own other
// direction.
func (n *Network) newLink(from, to string) *link {
	seed := n.options.Seed
	l := &link{linkName: linkName{from, to}, key: keyOf(seed, from, to)}
	l.back = l
	if from != to {
		l.back = &link{linkName: linkName{to, from}, key: keyOf(seed, to, from), back: l}
	}
	return l
}

func (l *link) conditions(p *policy) *Conditions {
	if c := l.own.Load(); c != nil {
		return c
	}
	return p.defaults
}

// isCut reports whether m is lost because its link, which has the conditions c, is cut.
func (m *message) isCut(p *policy, c *Conditions) bool {
	l := m.link()
	return c.Cut || p.separated(l.from, l.to) || m.isCutByLayer(p)
}

// hold makes m wait on the link, which was on hold a moment ago. It reports false, and does not
// keep m, if the link has been released since.
func (l *link) hold(n *Network, m *message) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.keeps(m, n.policy.Load()) {
		return false // release may have emptied l.held already, and would never deliver m
	}
	l.held = append(l.held, m)
	return true
}

// release delivers the messages that are held on these links, and need not wait any longer.
func (n *Network) release(links ...*link) {
	for _, l := range links {
		var free []*message
		l.mu.Lock()
		l.held = slices.DeleteFunc(l.held, func(m *message) bool {
			if l.keeps(m, n.policy.Load()) {
				return false
			}
			free = append(free, m)
			return true
		})
		l.mu.Unlock()
		if len(free) > 0 {
			n.driver.resume(free)
		}
	}
}

// enqueue queues a message of size bytes on a link with limited bandwidth. It returns the time at
// which the message has been sent, or false if the queue is full.
func (l *link) enqueue(c *Conditions, now instant, size int) (left instant, ok bool) {
	if c.Bandwidth <= 0 {
		return now, true
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for len(l.starts) > 0 && l.starts[0] <= now {
		l.starts = l.starts[1:]
	}
	if c.Queue > 0 && len(l.starts) >= c.Queue {
		return 0, false
	}
	start := max(now, l.freeAt)
	if start > now {
		l.starts = append(l.starts, start)
	}
	l.freeAt = start.add(toDuration(float64(size) / float64(c.Bandwidth) * float64(time.Second)))
	return l.freeAt, true
}
