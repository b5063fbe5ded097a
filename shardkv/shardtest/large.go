package shardtest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rsm/rsmtest"
)

var (
	largeShardUsesLinkSpeed = checks.Add(sim.Check{
		Name: "a large shard moves as fast as its links allow",
		Kind: contract.Cost,
	})
	largeShardIsSentOnce = checks.Add(sim.Check{
		Name: "a large shard is sent once",
		Kind: contract.Cost,
	})
	largeShardResumes = checks.Add(sim.Check{
		Name: "a large shard continues after a crash",
		Kind: contract.Liveness,
	})
)

// largeShard moves 3 MB to another group and back, over links that take one to four seconds for
// them. On the way back, leaders of both groups crash.
func largeShard(st *Store) {
	const large, part = 3 << 20, 300 << 10
	st.AtLeast(sim.CountOperations, 50)
	st.Join(0, 1)
	ck := st.Clerk().ck // without a history, which would copy the values
	content := func(i int) (key, value string) {
		return fmt.Sprint("0 ", i), strings.Repeat(fmt.Sprint(i), part)
	}
	for i := range large / part {
		ck.Put(content(i))
	}
	st.Sleep(time.Second)
	from, to := 0, 1
	if st.Config().Shards[shardOf("0")] == gidOf(1) {
		from, to = 1, 0
	}
	seconds := 1 + st.rand.IntN(4)
	ideal := time.Duration(seconds) * time.Second
	rate := large / seconds
	st.betweenGroups(fault.Fault{Kind: fault.KindLink, Link: &labrpc.Conditions{Bandwidth: rate}})
	st.OnEvent(func(e sim.Event) {
		if e.Kind == trace.KindSent && between(e.Node, e.To) {
			st.Add(countBytesBetweenGroups, int64(e.Bytes))
		}
	})

	stay := slices.DeleteFunc(letters(), func(key string) bool {
		return shardOf(key) == shardOf("0")
	})
	l := st.Load(Load{Keys: stay, Clients: 3, Gap: 50 * time.Millisecond})
	began := st.Now()
	st.Move(shardOf("0"), to)
	st.arrives(2*ideal+2*time.Second, largeShardUsesLinkSpeed,
		"a shard of %d kB, on a link of %d kB/s,", large>>10, rate>>10)
	took := st.Now() - began
	sent := st.Counter(countBytesBetweenGroups)
	st.Ensure(sent <= large*5/4, largeShardIsSentOnce,
		"The shard has %d bytes, but the groups sent %d to move it.", large, sent)
	worst := l.Worst()
	st.Ensure(worst <= unmovedBound, unmovedShardsAreServed,
		"an operation on one of the keys %v took %v, while a large shard moved for %v", stay,
		worst,
		took)

	st.Move(shardOf("0"), from)
	const crashes = 4
	for i := range crashes {
		st.Sleep(ideal / (crashes + 1))
		group := st.Groups[[]int{from, to}[i%2]]
		if leader, _, ok := group.LeaderNow(); ok {
			st.Inject(fault.Schedule{{Kind: fault.KindCrash, For: 300 * time.Millisecond,
				Nodes: group.Names(leader), Mode: disk.Torn}})
		}
	}
	st.arrives(2*ideal+st.healthy(), largeShardResumes,
		"a shard of %d kB, on a link of %d kB/s,", large>>10, rate>>10)
	again := st.Counter(countBytesBetweenGroups) - sent
	st.Ensure(again <= large*3/2, largeShardResumes,
		"The shard has %d bytes, but the groups sent %d to move it (crashes meanwhile: %d).",
		large, again, crashes)
	l.Stop()
	for i := range large / part {
		key, want := content(i)
		st.Ensure(ck.Get(key) == want, rsmtest.CheckClientReadsWhatWasWritten,
			"The value of the key %q has changed while its shard moved twice.", key)
	}
}

// arrives waits until all shards are where the latest configuration wants them.
func (st *Store) arrives(within time.Duration, check sim.Check, format string, args ...any) {
	config := st.Config()
	arrived := st.Eventually(within, func() bool { return st.moves.settled(config) })
	st.Ensure(arrived, check, "%s has not arrived after %v: %s", contract.Say(format, args...),
		within, st.moves)
}
