package shardtest

import (
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// The course's two tests in which no shard moves. In each, only group 0 of two can be reached.

var (
	onlyDeadGroupsKeysWait = checks.Add(sim.Check{
		Name: "keys of a dead group wait, and no others do",
		Kind: contract.Liveness,
	})
	groupServesAnyClient = checks.Add(sim.Check{
		Name: "a group serves its shards to any client",
		Kind: contract.Liveness,
	})
)

// half is the number of keys that each of the two groups has.
const half = 5

// twoHalves lets two groups join, and puts a key into each shard.
func (st *Store) twoHalves() *keySet {
	st.Join(0)
	st.Join(1)
	ks := st.newKeySet(2*half, 20)
	ks.check()
	config := st.Config()
	st.Ensure(len(ks.keysOf(config.Shards, 0)) == half, shardsAreBalanced, "%v", config)
	return ks
}

// readers starts a get of each key, by a new client of a controller. It returns a function that
// counts the answers so far.
func (ks *keySet) readers(ctrler *rsmtest.Replicas) (answers func() int64) {
	var served atomic.Int64
	for _, key := range ks.keys {
		ks.st.ids++
		ck := ks.st.clerkOf(ctrler, ks.st.ids)
		ks.st.Go("reader of "+key, func(*Store) {
			ck.Get(key)
			served.Add(1)
		})
	}
	return served.Load
}

// countAnswers waits, as the course does, until no answer has come for two seconds. It returns
// the number of answers, and when the last one came.
func (st *Store) countAnswers(answers func() int64) (n int64, last time.Duration) {
	lull := inCourse(st, 2*time.Second, st.within(2*time.Second))
	more := func() bool { return answers() > n }
	for st.Eventually(lull, more) ||
		(n < half && st.allowsWiderBound() && st.Eventually(st.healthy(), more)) {
		n, last = answers(), st.Now()
	}
	return n, last
}

func staticShards(st *Store) {
	ks := st.twoHalves()
	st.Crash(1)
	st.checkLogs()
	died := st.Now()
	bound := st.within(2 * time.Second)
	if n, last := st.countAnswers(ks.readers(st.Ctrler)); n != half {
		st.FailAndExit(onlyDeadGroupsKeysWait,
			"%v after one of two groups died, Gets of %d keys were answered, but the living "+
				"group owns %d keys.", (st.Now() - died).Truncate(time.Millisecond), n, half)
	} else if last > died+bound {
		st.FailBeyond(onlyDeadGroupsKeysWait,
			"%v after one of two groups died, gets of the other's keys were still waiting",
			bound.Truncate(time.Millisecond))
	}
	st.Start(1)
	st.Wait()
	ks.check()
}

// copyCtrler gives another controller copies of the disks of the store's, and so its cluster ID.
// Our own store refuses the clients of a controller with another ID before it looks at a shard.
func (st *Store) copyCtrler(to *rsmtest.Replicas) {
	st.Config() // the first answer fixes the ID
	for i, name := range st.Ctrler.Servers {
		st.Machine(to.Servers[i]).Disk().Restore(st.Machine(name).Disk().Image())
	}
}

// rejection gives clients a second controller, which assigns all shards to group 0.
func rejection(st *Store) {
	second := rsmtest.NewReplicas(st.World, "other", perGroup, st.im.Ctrler)
	if !st.suite.Foreign {
		st.copyCtrler(second)
	}
	ks := st.twoHalves()
	second.Start()
	admin := st.im.Admin(second.Dialer("client/other-admin"))
	admin.Join(map[int][]string{gidOf(0): st.Groups[0].Servers})
	st.ExitIfOver()
	answers := ks.readers(second)
	n, _ := st.countAnswers(answers)
	// A library, or code from before 2024, may refuse all clients with another configuration.
	mayRefuse := inCourse(st, st.suite.Before(2024), st.suite.Foreign && !st.suite.Since(2024))
	st.Ensure(n == half || (n < half && mayRefuse), groupServesAnyClient,
		"A second controller has sent the gets of all keys to one group. That group has %d of "+
			"the keys, and %d gets were answered.", half, n)
	if st.asCourse() {
		return
	}
	// The other clients must end, too. Some wait until both controllers have one configuration.
	ended := func() bool { return answers() == 2*half }
	st.Leave(1)
	if !st.Eventually(st.healthy(), ended) {
		admin.Join(map[int][]string{gidOf(1): st.Groups[1].Servers})
		admin.Leave([]int{gidOf(1)})
		st.Eventually(st.healthy(), ended)
	}
}
