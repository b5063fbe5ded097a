package ctrltest

import (
	"fmt"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
	"6.824/shardctrler"
)

// The scenarios in this file make the requests of the course's tests, with the same gids: whether
// a controller moves too many shards often depends on their order.

var (
	moveMakesConfiguration = checks.Add(sim.Check{
		Name: "a move makes a configuration",
		Kind: contract.Safety,
	})
	shardIsWhereItWasMovedTo = checks.Add(sim.Check{
		Name: "a shard is where it was moved to",
		Kind: contract.Safety,
	})
)

// glance is expect at a point where the course's test does not look.
func (c *Controller) glance(ck Clerk[Config], gids ...int) Config {
	config := ck.Query(-1)
	checkGroups(c.FailBeyond, config, gids)
	return config
}

func basic(c *Controller) {
	c.AtLeast(countRebalanced, 2)
	ck := c.Clerk(0)
	history := []Config{c.expect(ck)}
	if history[0].Num != 0 {
		c.FailBeyond(firstConfigIsZero, "%v", history[0])
	}
	ck.Join(groups(1))
	history = append(history, c.expect(ck, 1))
	ck.Join(groups(2))
	history = append(history, c.expect(ck, 1, 2))
	ck.Leave([]int{1})
	history = append(history, c.expect(ck, 2))
	ck.Leave([]int{2})
	history = append(history, c.glance(ck))
	for i := range servers {
		c.Crash(i)
		for _, was := range history {
			if is := ck.Query(was.Num); !equal(is, was) {
				c.about(changed(is, was), true)(rsmtest.CheckConfigurationsNeverChange,
					"%sQuery(%d) returned %v, but without ctrler/%d it returns %v.",
					difference(is, was), was.Num, brief(was), i, brief(is))
			}
		}
		c.Start(i)
	}

	c.moveAll(ck, 503, 504)

	stay := c.together(100, 10, func(own Clerk[Config], gid int) {
		own.Join(groups(gid + 1000))
		own.Join(groups(gid))
		own.Leave([]int{gid + 1000})
	})
	c.expect(ck, stay...)

	// The course means to check here that few shards move, but looks at gids that have not joined.
	for i, gid := range visitors {
		ck.Join(groups(gid))
		c.glance(ck, slices.Concat(stay, visitors[:i+1])...)
	}
	for i, gid := range visitors {
		ck.Leave([]int{gid})
		c.glance(ck, slices.Concat(stay, visitors[i+1:])...)
	}
}

// visitors are the groups that join and leave when every shard has a group of its own.
var visitors = []int{11, 12, 13, 14, 15}

// moveAll lets two groups join, moves the lower half of the shards to one and the upper half to
// the other, and lets both leave.
func (c *Controller) moveAll(ck Clerk[Config], lower, upper int) {
	ck.Join(groups(lower))
	ck.Join(groups(upper))
	c.glance(ck, lower, upper)
	var want [shardctrler.NShards]int
	for shard := range want {
		want[shard] = lower
		if shard >= len(want)/2 {
			want[shard] = upper
		}
		before := ck.Query(-1)
		ck.Move(shard, want[shard])
		after := ck.Query(-1)
		c.Ensure(before.Shards[shard] == want[shard] || after.Num > before.Num,
			moveMakesConfiguration,
			"Move(%d, %d) has returned, but %v is still the latest", shard, want[shard],
			brief(after))
	}
	moved := ck.Query(-1)
	for shard, gid := range moved.Shards {
		c.Ensure(gid == want[shard], shardIsWhereItWasMovedTo,
			"Move(%d, %d) has returned, but shard %d is at group %d in %v", shard, want[shard],
			shard, gid, brief(moved))
	}
	ck.Leave([]int{lower})
	ck.Leave([]int{upper})
}

// together runs ten clients at once, each with a gid of its own, and returns these gids.
func (c *Controller) together(first, step int, f func(own Clerk[Config], gid int)) (gids []int) {
	for i := range 10 {
		own := c.Clerk(1 + i)
		gid := first + i*step
		gids = append(gids, gid)
		c.Go(fmt.Sprint("client ", i), func(*Controller) { f(own, gid) })
	}
	c.Wait()
	return gids
}

func multi(c *Controller) {
	c.AtLeast(countRebalanced, 5)
	ck := c.Clerk(0)
	c.expect(ck)
	ck.Join(groups(1, 2))
	c.expect(ck, 1, 2)
	ck.Join(groups(3))
	c.expect(ck, 1, 2, 3)
	ck.Leave([]int{1, 3})
	c.expect(ck, 2)
	ck.Leave([]int{2})

	stay := c.together(1000, 1, func(own Clerk[Config], gid int) {
		own.Join(groups(gid, gid+1000, gid+2000))
		own.Leave([]int{gid + 1000, gid + 2000})
	})
	c.expect(ck, stay...)

	// As in basic, the course's check of how many shards move can't fail.
	ck.Join(groups(visitors...))
	c.glance(ck, slices.Concat(stay, visitors)...)
	ck.Leave(slices.Clone(visitors))
	want := c.glance(ck, stay...)

	violate := c.FailAndExit
	if c.suite.Before(2021) { // the test ended here
		violate = c.FailBeyond
	}
	leader, _, _ := c.LeaderNow() // any server will do if the Raft can't be asked
	c.Crash(leader)
	if is := ck.Query(-1); !equal(is, want) {
		violate(serversAgreeOnConfigs,
			"%sWithout ctrler/%d, Query(-1) returns %v, but with all servers it returned %v.",
			difference(is, want), leader, brief(is), brief(want))
	}
}

func minimalAgain(c *Controller) {
	c.AtLeast(countRebalanced, 2)
	ck := c.Clerk(0)
	ck.Join(groups(1))
	ck.Join(groups(2))
	two := c.glance(ck, 1, 2)
	ck.Join(groups(3))
	three := c.glance(ck, 1, 2, 3)
	c.onlyMoves(two, three, 3)
	ck.Leave([]int{1})
	c.onlyMoves(three, c.glance(ck, 2, 3), 1)
}

// onlyMoves checks that shards have moved only to or from a group, and no more than one of three
// groups may have.
func (c *Controller) onlyMoves(before, after Config, gid int) {
	moved := 0
	violate := c.about(shardsField, true)
	for shard, from := range before.Shards {
		if to := after.Shards[shard]; to != from {
			moved++
			if from != gid && to != gid {
				violate(asFewShardsAsPossibleMove,
					"Shard %d has moved between two groups that neither joined nor "+
						"left.\nBefore: %v\nAfter:  %v", shard, brief(before), brief(after))
			}
		}
	}
	if moved > len(before.Shards)/3+1 {
		violate(asFewShardsAsPossibleMove,
			"%d shards have moved, which is more than necessary.\nBefore: %v\nAfter:  %v", moved,
			brief(before), brief(after))
	}
}
