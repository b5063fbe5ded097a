package ctrltest

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

var (
	groupKeepsItsServers = checks.Add(sim.Check{
		Name: "a group has the servers that it joined with",
		Kind: contract.Safety,
	})
	shardsHaveValidOwners = checks.Add(sim.Check{
		Name: "each shard belongs to a group of its configuration, or to 0 if there is none",
		Kind: contract.Safety,
	})
	configHasJoinedGroups = checks.Add(sim.Check{
		Name: "a configuration has the groups that joined and have not left",
		Kind: contract.Safety,
	})
	shardsAreBalanced = checks.Add(sim.Check{
		Name: "no group has over one shard more than another",
		Kind: contract.Safety,
	})
)

// A reporter reports a failed check: it is World.FailAndExit or World.FailBeyond.
type reporter func(check sim.Check, format string, args ...any)

// audit checks a configuration that a client has received: it must be valid, the same as whenever
// it was received before, and follow from the previous one, if some client has received that, too.
// The course's tests look only at some configurations, so all of this is beyond the course.
func (c *Controller) audit(config Config) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if before, known := c.seen[config.Num]; known {
		if !equal(before, config) {
			c.about(changed(config, before), false)(rsmtest.CheckConfigurationsNeverChange,
				"%sQuery(%d) first returned %v, and now returns %v.", difference(config, before),
				config.Num, brief(before), brief(config))
		}
		return
	}
	c.seen[config.Num] = config
	// The course leaves open whose the shards are when the last group has left.
	if len(config.Groups) > 0 || config.Num == 0 || !c.suite.Foreign || c.suite.Has(Unassigns) {
		checkValid(c.FailBeyond, config)
	}
	if previous, ok := c.seen[config.Num-1]; ok {
		c.follows(previous, config)
	}
	if next, ok := c.seen[config.Num+1]; ok {
		c.follows(config, next)
	}
}

// checkValid checks that a configuration makes sense by itself.
func checkValid(violate reporter, config Config) {
	for _, gid := range config.GIDs() {
		if !slices.Equal(config.Groups[gid], serversOf(gid)) {
			violate(groupKeepsItsServers, "%v", config)
		}
	}
	for shard, gid := range config.Shards {
		ok := config.Groups[gid] != nil
		if len(config.Groups) == 0 {
			ok = gid == 0
		}
		if !ok && gid == 0 {
			violate(shardsHaveValidOwners, "shard %d has no group in %v", shard, brief(config))
		} else if !ok {
			violate(shardsHaveValidOwners,
				"shard %d belongs to group %d, which is not among the groups of %v", shard, gid,
				brief(config))
		}
	}
}

// checkGroups checks that a configuration has these groups, and divides the shards evenly among
// them.
func checkGroups(violate reporter, config Config, gids []int) {
	gids = slices.Sorted(slices.Values(gids))
	if !slices.Equal(config.GIDs(), gids) {
		violate(configHasJoinedGroups,
			"the groups should be %v, and are %v in %v", gids, config.GIDs(), brief(config))
	}
	if len(gids) > 0 { // the course leaves open whose the shards are otherwise
		checkValid(violate, config)
		checkBalanced(violate, config)
	}
}

// counts returns the number of shards of each group.
func counts(config Config) map[int]int {
	n := map[int]int{}
	for _, gid := range config.Shards {
		n[gid]++
	}
	return n
}

func checkBalanced(violate reporter, config Config) {
	n := counts(config)
	gids := config.GIDs()
	if len(gids) == 0 {
		return
	}
	byShards := func(a, b int) int { return n[a] - n[b] }
	least := slices.MinFunc(gids, byShards)
	most := slices.MaxFunc(gids, byShards)
	if n[most]-n[least] > 1 {
		violate(shardsAreBalanced,
			"group %d has %d shards and group %d has %d in %v", most, n[most], least, n[least],
			brief(config))
	}
}

// minimal checks that after is balanced, and that as few shards as possible have moved since
// before. In a balanced configuration each group has either the smaller share of the shards or one
// more. So each group can keep up to the smaller share, and those groups that get the larger share
// can keep one more shard each.
func (c *Controller) minimal(before, after Config) {
	checkBalanced(c.about(shardsField, false), after)
	if len(after.Groups) == 0 {
		return
	}
	n := counts(before)
	share := len(after.Shards) / len(after.Groups)
	larger := len(after.Shards) % len(after.Groups)
	possible := 0
	for gid := range after.Groups {
		possible += min(n[gid], share)
		if n[gid] > share && larger > 0 {
			possible = possible + 1
			larger = larger - 1
		}
	}
	stayed := 0
	for shard, gid := range after.Shards {
		if gid == before.Shards[shard] {
			stayed++
		}
	}
	if stayed != possible {
		c.about(shardsField, false)(asFewShardsAsPossibleMove,
			"Only %d shards stayed with their groups, but %d could have.\nBefore: %v\nAfter:  "+
				"%v", stayed, possible, brief(before), brief(after))
	}
	c.Count(countRebalanced)
}

// follows checks that one request can have turned before into after.
func (c *Controller) follows(before, after Config) {
	if setOf(before.GIDs()) != setOf(after.GIDs()) {
		c.minimal(before, after)
		return
	}
	moved := 0
	for shard := range after.Shards {
		if before.Shards[shard] != after.Shards[shard] {
			moved++
		}
	}
	if moved > 1 {
		c.about(shardsField, false)(moveMovesOneShard,
			"No group has joined or left, but %d shards have moved.\nBefore: %v\nAfter:  %v",
			moved, brief(before), brief(after))
	}
}
