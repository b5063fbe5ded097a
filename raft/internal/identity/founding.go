package identity

import (
	"slices"
	"time"

	"6.824/raft/consensus"
)

// Servers that have lost their disks look like servers at their first start. If a majority could
// found a cluster, as in the paper, they would replace the real one with an empty one. So a server
// that has never had a leader stands for election only if all first servers are empty.
//
// A server says so by granting the pre-vote, since it denies a candidate with an empty log if it
// has any entry. It stores nothing for that, and so is an ordinary follower that lags behind if it
// crashes next. All grants must be for one round, because an older one may no longer be true.

// founding is what a Checker remembers until its server has had a leader.
type founding struct {
	grants    map[int]grant // the latest, by server
	awaited   []int         // the servers that the log has named last
	checkedAt time.Duration // when awaited was last brought up to date
}

// A grant is a pre-vote that another server has granted.
type grant struct {
	round int
	at    time.Duration
}

// needsAll reports whether a majority's pre-votes are not enough for this server. A disk of an
// early release has entries, but no cluster ID.
func (c *Checker) needsAll() bool {
	return !c.config.MajorityFounds && !c.HasCluster() && c.node.Status().LastIndex == 0
}

// admitVote reports whether the node may count a reply. The node repeats its request to the
// servers whose grants it has not seen.
func (c *Checker) admitVote(from int, m *consensus.RequestVoteReply) bool {
	if !m.PreVote || !m.VoteGranted || !c.needsAll() {
		return true
	}
	c.founding.grants[from] = grant{m.Round, c.now}
	return len(c.othersWithout(func(g grant) bool { return g.round == m.Round })) == 0
}

// othersWithout returns the other first servers that have made no grant which counts.
func (c *Checker) othersWithout(counts func(grant) bool) (servers []int) {
	for id := range c.record.initialSize {
		g, granted := c.founding.grants[id]
		if id != c.record.server && !(granted && counts(g)) {
			servers = append(servers, id)
		}
	}
	return servers
}

// logAwaited logs the servers that have granted nothing for a while, whenever they change.
func (c *Checker) logAwaited() {
	f := &c.founding
	twoRounds := 4 * c.config.ElectionTimeout
	if c.now < f.checkedAt+twoRounds || !c.needsAll() {
		return
	}
	awaited := c.othersWithout(func(g grant) bool { return g.at >= f.checkedAt })
	if len(awaited) > 0 && !slices.Equal(awaited, f.awaited) {
		var names []string
		for _, id := range awaited {
			names = append(names, c.config.NameOf(id))
		}
		c.config.Logger.Warn("raft: this server is empty, and founds a cluster only once all "+
			"first servers have said that they are empty too; if it had data, bring back its disk",
			"waiting_for", names)
	}
	f.awaited, f.checkedAt = awaited, c.now
}
