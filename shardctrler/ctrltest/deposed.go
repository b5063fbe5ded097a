package ctrltest

import (
	"slices"
	"sync/atomic"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// deposedLeader cuts the leader off from the other servers, but not from its clients, until they
// have another leader. In the meantime one client can reach the old leader only, and goes on
// asking it for a change. That leader must not answer: it can't know whether its log or its
// configurations are still valid. When it is back in touch, other requests have taken the place of
// the client's in the log.
//
// A server may keep its clients waiting until it learns of a new term. So the client that changes
// the configuration can't reach the old leader, and the client that reads, which can reach it, may
// wait for its answer until the network has healed.
func deposedLeader(c *Controller) {
	const rounds = 3
	c.AtLeast(countDeposedLeaders, rounds)
	stuck := c.Clerk(0)
	reader := c.Clerk(1)
	writer := c.Clerk(2)
	var gids []int
	join := func(ck Clerk[Config]) {
		gid := len(gids) + 1
		gids = append(gids, gid)
		ck.Join(groups(gid))
	}
	join(writer)
	for range rounds {
		stuck.Query(-1) // now both clients know the leader
		reader.Query(-1)
		old, _, ok := c.LeaderNow()
		if !ok {
			continue
		}
		c.Inject(fault.Schedule{{Kind: fault.KindPartition,
			Groups: [][]string{{c.Servers[old], clientName(0)},
				append(c.Names(c.Others(old)...), clientName(2))}}})
		gid := 1000 + len(gids)
		c.Go(clientName(0), func(*Controller) { stuck.Join(groups(gid)) })
		for range 10 { // more requests than the old leader has accepted from its client
			join(writer)
		}
		c.Count(countDeposedLeaders)
		c.Go(clientName(1), func(c *Controller) {
			seen := reader.Query(-1)
			c.Ensure(seen.Groups[len(gids)] != nil, querySeesEarlierChanges,
				"The Join of group %d has returned, but a later Query by a client of the old "+
					"leader returns %v.", len(gids), brief(seen))
		})
		c.Sleep(300 * time.Millisecond)
		c.Heal()
		c.Wait()
		join(writer) // so a report can tell a lost join from an old answer: see joins
		after := writer.Query(-1)
		c.Ensure(after.Groups[gid] != nil, answeredIsCarriedOut,
			"The Join of group %d has returned, but that group is missing from %v.", gid,
			brief(after))
		writer.Leave([]int{gid})
		c.Sleep(500 * time.Millisecond)
	}
	c.expect(writer, gids...)
}

// replacedCommands has a request lose its place in a deposed leader's log to one that is nearly
// the same. All clients make equal series of joins, so theirs differ only in the client. And a
// copy of the client's own previous join differs only in its number. In the end, requests lose
// their leader, and no others come.
func replacedCommands(c *Controller) {
	const rounds, clients = 4, 9
	c.AtLeastInTen(countDeposedLeaders, 10)
	c.AtLeastInTen(countAbandonedRequests, 5)
	var clerks []Clerk[Config]
	for n := range clients {
		clerks = append(clerks, c.Clerk(n))
	}
	verifier := c.Clerk(clients)
	var recorded atomic.Int32 // the client whose requests are recorded, or -1
	previous := rsmtest.EarlierOf(c.World, 1,
		func(m *labrpc.Message) bool { return m.From == clientName(int(recorded.Load())) })
	var gids []int
	last := 0 // gid
	join := func(numbers ...int) *sim.Workload {
		joining := sim.NewWorkload(c.World)
		for _, n := range numbers {
			last++
			gids = append(gids, last)
			group := groups(last)
			joining.Go(clientName(n), func(*sim.Actor) { clerks[n].Join(group) })
		}
		return joining
	}
	for range rounds {
		order := c.rand.Perm(clients)
		stuck, rest := order[0], order[1:]
		recorded.Store(int32(stuck))
		c.await(join(order...))
		recorded.Store(-1)

		old, term, _ := c.LeaderNow()
		others := c.Names(c.Others(old)...)
		majority := slices.Clone(others)
		for _, n := range rest {
			majority = append(majority, clientName(n))
		}
		c.Inject(fault.Schedule{{Kind: fault.KindPartition,
			Groups: [][]string{{c.Servers[old], clientName(stuck)}, majority}}})
		waiting := join(stuck)
		if c.Eventually(5*time.Second, func() bool { _, t, _ := c.LeaderNow(); return t > term }) {
			c.Count(countDeposedLeaders)
		}
		for range c.rand.IntN(2) * clients {
			previous.Repeat(others)
			c.Sleep(time.Millisecond)
		}
		replacing := join(rest...)
		c.Eventually(time.Second/2, replacing.Ended) // or they end after the healing
		c.Heal()
		c.await(replacing)
		c.await(waiting)
		last++ // so a report can tell a lost join from an old answer: see joins
		gids = append(gids, last)
		verifier.Join(groups(last))
		c.expect(verifier, gids...)
		verifier.Leave(gids)
		gids = nil
	}

	// Now nothing takes the places of the requests that wait at the old leader.
	c.await(join(c.rand.Perm(clients)...))
	old, term, _ := c.LeaderNow()
	alone := c.Names(old)
	for n := range clients {
		alone = append(alone, clientName(n))
	}
	c.Inject(fault.Schedule{{Kind: fault.KindPartition,
		Groups: [][]string{alone, c.Names(c.Others(old)...)}}})
	waiting := join(c.rand.Perm(clients)...)
	if c.Eventually(5*time.Second, func() bool { _, t, _ := c.LeaderNow(); return t > term }) {
		c.Count(countAbandonedRequests)
	}
	c.Heal()
	c.await(waiting)
	c.expect(verifier, gids...)
}
