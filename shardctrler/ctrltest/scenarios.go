package ctrltest

import (
	"maps"
	"slices"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rafttest"
	"6.824/raft/rsm/rsmtest"
)

var (
	latestConfigIsDefault = checks.Add(sim.Check{
		Name: "-1 and numbers that are too large mean the latest configuration",
		Kind: contract.Safety,
	})
	invalidRequestHasNoEffect = checks.Add(sim.Check{
		Name: "an invalid request makes no configuration",
		Kind: contract.Safety,
	})
)

// scenarios returns the whole suite.
func scenarios() []scenario {
	const lateLimit = 10 * time.Minute // for scenarios in which requests arrive late
	return []scenario{
		{
			Name: "TestBasic", Course: true, Run: basic,
			Doc: "groups join and leave, one by one and all at once; past configurations; moves",
		}, {
			Name: "TestMulti", Course: true, Run: multi,
			Doc: "several groups join or leave in one request, and the next leader agrees",
		}, {
			Name: "TestMinimalAgain", Course: true, Run: minimalAgain,
			Doc: "a third group joins and the first leaves: no shard moves between the others",
		}, {
			Name: "TestManyAtOnce", Run: manyAtOnce,
			Doc: "more groups than there are shards join at once, most leave at once, " +
				"and all servers agree",
		}, {
			Name: "TestRandomRequests", Run: randomRequests,
			Doc: "after each of many random requests, shards are balanced, and few have moved",
		}, {
			Name: "TestMoveHolds", ForeignSeeds: 3, Run: moveHolds,
			Doc: "a move holds until the next join or leave, and past configurations never change",
		}, {
			Name: "TestRefusals", Needs: []labtest.Ability{Refuses}, Run: refusals,
			Doc: "invalid requests make no configuration and break nothing",
		}, {
			Name: "TestRetriesOnce", ForeignSeeds: 5,
			Setup: setup{History: true}, Run: retriesOnce,
			Doc: "replies are lost, and still each request makes one configuration",
		}, {
			Name: "TestDuplicates", ForeignSeeds: 5, Setup: setup{History: true}, Run: duplicates,
			Doc: "requests arrive twice, at once or after later ones, " +
				"and each makes one configuration",
		}, {
			Name: "TestDeposedLeader", Run: deposedLeader,
			Doc: "a leader that was replaced without noticing answers no request",
		}, {
			Name: "TestReplacedCommands", ForeignSeeds: 5, Run: replacedCommands,
			Doc: "a deposed leader's request is replaced by one that is nearly the same: " +
				"its client is not told that it was executed; nor does it wait for ever if " +
				"nothing replaces the request",
		}, {
			Name: "TestFewSessions", Seeds: 5, Setup: setup{Sessions: 2}, Run: fewSessions,
			NoAddedFaults: "its servers keep too few sessions for the clerks of the load",
			Needs:         []labtest.Ability{Clients}, Limit: lateLimit,
			Doc: "three clients share two sessions, and requests arrive late and twice: " +
				"each makes at most one configuration",
		}, {
			Name: "TestForgotten", Seeds: 5, Setup: setup{Sessions: 2}, Run: forgotten,
			NoAddedFaults: "its servers keep too few sessions for the clerks of the load",
			Needs:         []labtest.Ability{Clients}, Limit: lateLimit,
			Doc: "a request arrives twice, and in between its client's session is dropped",
		}, {
			Name: "TestLateRequests", Seeds: 5, Setup: setup{Sessions: 100}, Run: lateRequests,
			Needs: []labtest.Ability{Clients}, Limit: lateLimit,
			Doc: "a request that arrives after its client's next one makes no configuration",
		}, {
			Name: "TestLeaderCrash", ForeignSeeds: 5,
			Setup: setup{History: true}, Run: leaderCrash,
			Doc: "the leader crashes again and again while groups come and go",
		}, {
			Name: "TestRestart", Parts: rsmtest.AboutRestarts,
			ForeignSeeds: 5, Run: restart,
			Doc: "all servers crash, and come back with every configuration",
		}, {
			Name: "TestLinearizable", Setup: setup{History: true, RandomizeSize: true},
			Seeds: 20, ForeignSeeds: 5,
			Run: linearizable,
			Doc: "clients join, leave, move and query under a random mix of faults, stragglers " +
				"and old requests",
		}, {
			Name: "TestOperatorSwarm", Seeds: 5, Setup: setup{History: true, HasOperator: true},
			Run: operatorSwarm, Needs: []labtest.Ability{rafttest.Operators},
			Doc: "random mistakes of an operator and bad disks; then only a quorum heals",
		}, {
			Name: "TestStalls", Seeds: 20, Setup: setup{History: true}, Stalls: sim.LongStalls,
			Run: stalled,
			Doc: "goroutines stall while leaders are deposed and servers restart",
		}, {
			Name: "TestDataRaces", Seeds: 4, Stalls: sim.FreeRun, Run: stalledThenEmptied,
			Setup: setup{History: true},
			Doc:   "goroutines run freely while leaders are deposed and servers restart",
		},
	}
}

// same checks that past configurations have not changed, and that -1 and numbers that are too
// large mean the latest.
func (c *Controller) same(ck Clerk[Config], history []Config) {
	c.Ensure(history[0].Num == 0, firstConfigIsZero, "%v", history[0])
	for num, was := range history {
		is := ck.Query(num)
		c.Ensure(equal(is, was) && is.Num == num, rsmtest.CheckConfigurationsNeverChange,
			"%sQuery(%d) first returned %v, and now returns %v.", difference(is, was), num,
			brief(was), brief(is))
	}
	latest := history[len(history)-1]
	for _, num := range []int{-1, latest.Num + 1, latest.Num + 1000} {
		is := ck.Query(num)
		c.Ensure(equal(is, latest), latestConfigIsDefault,
			"%sQuery(%d) returns %v, but the latest is %v.", difference(is, latest), num,
			brief(is), brief(latest))
	}
}

func equal(a, b Config) bool {
	return a.Num == b.Num && a.Shards == b.Shards &&
		maps.EqualFunc(a.Groups, b.Groups, slices.Equal)
}

func manyAtOnce(c *Controller) {
	c.AtLeast(countRebalanced, 6)
	ck := c.Clerk(0)
	before := c.expect(ck)
	change := func(f func(), gids ...int) {
		f()
		after := c.expect(ck, gids...)
		c.madeOne(before, after)
		before = after
	}
	change(func() { ck.Join(groups(1, 2)) }, 1, 2)
	change(func() { ck.Join(groups(3)) }, 1, 2, 3)
	change(func() { ck.Leave([]int{1, 3}) }, 2)
	change(func() { ck.Leave([]int{2}) })
	many := []int{17, 4, 999, 1 << 20, 23, 1002, 1001, 12345, 8, 77, 311, 12}
	change(func() { ck.Join(groups(many...)) }, slices.Clone(many)...)
	change(func() { ck.Leave(many[:9]) }, slices.Clone(many[9:])...)
	change(func() { ck.Join(groups(5, 6, 7, 9)) }, append([]int{5, 6, 7, 9}, many[9:]...)...)
	c.agree(ck)
}

// agree checks that any two of the servers give the same answer.
func (c *Controller) agree(ck Clerk[Config]) {
	want := ck.Query(-1)
	for i := range servers {
		c.Crash(i)
		c.Sleep(100 * time.Millisecond)
		is := ck.Query(-1)
		c.Ensure(equal(is, want), serversAgreeOnConfigs,
			"%sWithout ctrler/%d, Query(-1) returns %v, but with all servers it returned %v.",
			difference(is, want), i, brief(is), brief(want))
		c.Start(i)
		c.Sleep(500 * time.Millisecond)
	}
}

// script is a random sequence of valid requests by one client.
type script struct {
	c      *Controller
	ck     Clerk[Config]
	stream string // names the stream of random numbers
	gids   []int  // the client's groups that have joined and not left
	from   int    // the lowest gid to draw
	most   int    // with this many groups, the client joins no more; 0 means no limit
}

// newGID draws the gid of a group that has not joined.
func (s *script) newGID() int {
	for {
		gid := s.from + s.c.Rand(s.stream).IntN(1<<16)
		if !slices.Contains(s.gids, gid) {
			return gid
		}
	}
}

// step makes one request, and reports whether it was a join or a leave.
func (s *script) step() (regrouped bool) {
	r := s.c.Rand(s.stream)
	isFull := s.most > 0 && len(s.gids) >= s.most
	switch k := r.IntN(8); {
	case k < 2 && len(s.gids) > 0:
		s.ck.Move(r.IntN(len(Config{}.Shards)), s.gids[r.IntN(len(s.gids))])
		return false
	case k < 5 && len(s.gids) > 0, isFull:
		r.Shuffle(len(s.gids), func(i, j int) { s.gids[i], s.gids[j] = s.gids[j], s.gids[i] })
		n := 1 + r.IntN(min(3, len(s.gids)))
		s.ck.Leave(slices.Clone(s.gids[:n]))
		s.gids = s.gids[n:]
	default:
		var joining []int
		for range 1 + r.IntN(4) {
			gid := s.newGID()
			joining = append(joining, gid)
			s.gids = append(s.gids, gid)
		}
		s.ck.Join(groups(joining...))
	}
	return true
}

func randomRequests(c *Controller) {
	c.AtLeast(countRebalanced, 25)
	s := &script{c: c, ck: c.Clerk(0), stream: "script", from: 1}
	history := []Config{s.ck.Query(-1)}
	for range 60 {
		before := history[len(history)-1]
		regrouped := s.step()
		after := s.ck.Query(-1)
		c.madeOne(before, after)
		if regrouped {
			c.expect(s.ck, slices.Clone(s.gids)...)
		}
		history = append(history, after)
	}
	c.same(s.ck, history)
	c.agree(s.ck)
}

func moveHolds(c *Controller) {
	c.AtLeast(countRebalanced, 2)
	ck := c.Clerk(0)
	ck.Join(groups(10, 20, 30))
	history := []Config{ck.Query(0), c.expect(ck, 10, 20, 30)}
	for shard := range history[0].Shards {
		before := history[len(history)-1]
		ck.Move(shard, 20)
		after := ck.Query(-1)
		want := before.Shards
		want[shard] = 20
		c.Ensure(after.Num == before.Num+1 && after.Shards == want, moveMovesOneShard,
			"A Move of shard %d to group 20 must make one new configuration, in which no other "+
				"shard moves.\nBefore: %v\nAfter:  %v", shard, brief(before), brief(after))
		history = append(history, after)
	}
	ck.Leave([]int{10})
	history = append(history, c.expect(ck, 20, 30))
	ck.Join(groups(40))
	history = append(history, c.expect(ck, 20, 30, 40))
	ck.Join(groups(10)) // a group may come back
	history = append(history, c.expect(ck, 10, 20, 30, 40))
	c.same(ck, history)
}

func refusals(c *Controller) {
	ck := c.Clerk(0)
	ck.Move(0, 1)
	ck.Leave([]int{1})
	ck.Join(groups(1, 2))
	want := c.expect(ck, 1, 2)
	c.Ensure(want.Num == 1, invalidRequestHasNoEffect,
		"After one valid Join, the latest configuration should have number 1, but it is %v.",
		brief(want))
	for _, request := range []func(){
		func() { ck.Join(groups(2, 3)) },
		func() { ck.Join(map[int][]string{}) },
		func() { ck.Join(map[int][]string{0: serversOf(0)}) },
		func() { ck.Join(map[int][]string{-5: serversOf(-5)}) },
		func() { ck.Join(map[int][]string{5: nil}) },
		func() { ck.Leave([]int{1, 3}) },
		func() { ck.Leave(nil) },
		func() { ck.Move(3, 3) },
		func() { ck.Move(3, 0) },
		func() { ck.Move(-1, 1) },
		func() { ck.Move(len(want.Shards), 1) },
	} {
		request()
		is := ck.Query(-1)
		c.Ensure(equal(is, want), invalidRequestHasNoEffect,
			"%sAn invalid request has changed the configuration.\nBefore: %v\nAfter:  %v",
			difference(is, want), brief(want), brief(is))
	}
	ck.Join(groups(3))
	c.expect(ck, 1, 2, 3)
}

func restart(c *Controller) {
	c.AtLeast(trace.KindRestart, 9)
	s := &script{c: c, ck: c.Clerk(0), stream: "script", from: 1}
	history := []Config{s.ck.Query(-1)}
	for range 3 {
		for range 6 {
			s.step()
			history = append(history, s.ck.Query(-1))
		}
		c.Crash()
		c.Start()
		c.same(s.ck, history)
	}
}
