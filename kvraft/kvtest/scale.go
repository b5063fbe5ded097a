package kvtest

import (
	"context"
	"fmt"
	"strings"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rsm/rsmtest"
)

var (
	scansAreComplete = checks.Add(sim.Check{
		Name: "scans are complete",
		Kind: contract.Safety,
	})
	leadsDuringSnapshot = checks.Add(sim.Check{
		Name:  "a leader leads while it saves a snapshot",
		Kind:  contract.Cost,
		Paper: "Raft extended, §7",
	})
	snapshotsDelayNoClient = checks.Add(sim.Check{
		Name:  "clients don't wait for snapshots",
		Kind:  contract.Cost,
		Paper: "Raft extended, §7",
	})
)

// scale returns the scenarios of large numbers and unusual data.
func scale() []scenario {
	return []scenario{
		{
			Name: "TestHotKey", ForeignSeeds: 3, Paper: "§8",
			Doc:   "ten clients share one key while leaders crash",
			Setup: setup{MaxRaftState: 2000}, Run: hotKey,
		}, {
			Name: "TestHundredClients", ForeignSeeds: 2,
			Doc:   "a hundred clients go on while the leader crashes",
			Paper: "§8", Setup: setup{MaxRaftState: 4000}, Run: hundredClients,
		}, {
			Name: "TestThousandsOfKeys", Parts: rsmtest.AboutSnapshots,
			Paper: "§7",
			Seeds: 2, ForeignSeeds: 1,
			Doc: "thousands of keys survive a snapshot, a restart, " +
				"and the way to a server that was away",
			Setup: setup{MaxRaftState: 4_000}, Run: thousandsOfKeys,
		}, {
			Name: "TestAnyBytes", Doc: "keys and values may contain any bytes, none, and many",
			Setup: setup{MaxRaftState: 2000}, Run: anyBytes,
		}, {
			Name: "TestLargeSnapshots", Paper: "§7; Ongaro's dissertation, §5.1.1", Seeds: 3,
			Doc:   "disks need a second for a snapshot, and meanwhile clients hardly wait",
			Needs: []labtest.Ability{Background, Large, labtest.Machines},
			Setup: setup{MaxRaftState: 20_000, Spools: true}, Run: largeSnapshots,
		},
	}
}

func hotKey(c *Cluster) {
	c.AtLeast(sim.CountOperations, 200)
	c.AtLeast(trace.KindCrash, 3)
	l := c.Load(Load{Clients: 10, Keys: 1, Gap: 50 * time.Millisecond})
	for range 3 {
		c.Sleep(400 * time.Millisecond)
		c.Inject(fault.Fault{Kind: fault.KindCrash, For: c.stretch(300 * time.Millisecond),
			Nodes: c.Names(c.Leader()), Mode: disk.Lose})
		c.Sleep(c.stretch(700 * time.Millisecond))
	}
	c.Recover(l)
	c.checkSizes()
}

func hundredClients(c *Cluster) {
	const clients = 100
	c.AtLeast(sim.CountOperations, 2*clients)
	l := c.Load(Load{Clients: clients, Keys: clients / 2, Gap: 250 * time.Millisecond})
	c.Sleep(700 * time.Millisecond)
	c.Inject(fault.Fault{Kind: fault.KindCrash, For: c.stretch(500 * time.Millisecond),
		Nodes: c.Names(c.Leader()), Mode: disk.Lose})
	c.Sleep(c.electionPause())
	c.Recover(l)
	c.checkSizes()
}

func thousandsOfKeys(c *Cluster) {
	// More clients at a time would only make implementations that save their whole log with each
	// command slow.
	const clients, each = 10, 400
	c.AtLeast(sim.CountOperations, clients*each)
	c.AtLeast(countSnapshotsSent, 1)
	c.countInstalls()
	away := (c.Leader() + 1) % c.N
	c.Partition([]int{away}, c.Others(away))
	key := func(i, n int) string { return fmt.Sprintf("key/%03d/%03d", i, n) }
	clerks := make([]*clerk, clients)
	for i := range clerks {
		clerks[i] = c.Clerk()
		c.Go(fmt.Sprintf("client %d", i), func(c *Cluster) {
			for n := range each {
				clerks[i].Put(key(i, n), clerks[i].value())
			}
		})
	}
	c.Wait()
	c.checkSizes()
	if c.snapshotSize() < clients*each*len(key(0, 0)) {
		c.FailCheck(rsmtest.CheckRaftStateStaysSmall,
			"There are %d keys of %d bytes, but the largest snapshot has %d bytes.", clients*each,
			len(key(0, 0)), c.snapshotSize())
	}
	c.Net().Heal()
	c.Sleep(c.electionPause())
	c.Crash()
	c.Start()
	c.Sleep(c.electionPause())
	c.Crash((away + 1) % c.N) // so that a majority needs the server that was away
	k := clerks[0]
	k.expect("two of three servers are up", func() {
		for i := range 100 {
			k.Get(key(i%clients, c.rand.IntN(each)))
		}
	})
	if c.im.Client != nil {
		rich := c.Rich()
		rich.expect("two of three servers are up",
			func() { countKeys(c, rich, "key/", clients*each) })
	}
	c.Recover(nil)
}

// countKeys scans for all keys with a prefix, and checks their number and order.
func countKeys(c *Cluster, k *clerk, prefix string, want int) {
	found, last := 0, ""
	for from := ""; ; from = last + "\x00" {
		pairs, err := k.rich.Scan(context.Background(), prefix, from, 1000)
		if err != nil {
			c.FailCheck(scansAreInOrder, "A scan for %q failed: %v", prefix, err)
			return
		}
		for _, p := range pairs {
			if !strings.HasPrefix(p.Key, prefix) || p.Key <= last {
				c.FailCheck(scansAreInOrder, "A scan for %q from %q has %q after %q.",
					prefix, from, p.Key, last)
			}
			last = p.Key
		}
		found += len(pairs)
		if len(pairs) == 0 {
			break
		}
	}
	if found != want {
		c.FailCheck(scansAreComplete,
			"There are %d keys with the prefix %q, but scans found %d.", want, prefix, found)
	}
}

func anyBytes(c *Cluster) {
	c.AtLeast(sim.CountOperations, 60)
	r := c.Rand("bytes")
	k := c.Clerk()
	bytes := func(n int) string {
		b := make([]byte, n)
		for i := range b {
			b[i] = byte(r.Uint32())
		}
		return string(b)
	}
	keys := []string{"", "\x00", "\xff\xfe", "日本", "a b\n", bytes(1000)}
	k.expect("nothing is wrong", func() {
		for _, key := range keys {
			k.Get(key)
			for _, value := range []string{"", bytes(1), "\x00\x00", bytes(20_000)} {
				k.Put(key, value)
				k.Append(key, k.value())
				k.Get(key)
			}
		}
	})
	c.Crash()
	c.Start()
	k.expect("all servers are up", func() {
		for _, key := range keys {
			k.Get(key)
		}
	})
	c.Recover(nil)
}

// largeSnapshots is about a store of 64 MiB on disks with 64 MB/s, at a smaller scale.
func largeSnapshots(c *Cluster) {
	const size, values, operations, long = 2 << 20, 8, 1000, 5 * time.Second
	c.AtLeast(sim.CountOperations, operations)
	c.AtLeast(countSnapshotsSaved, 6)
	k := c.Clerk()
	k.expect("nothing is wrong", func() {
		for i := range values {
			k.Put(fmt.Sprint("large", i), strings.Repeat(string(rune('a'+i)), size/values))
		}
	})
	c.OnEvent(func(e sim.Event) {
		if e.Kind == trace.KindReplace && strings.Contains(e.Text, "snapshot") {
			c.Count(countSnapshotsSaved)
		}
	})
	_, before, _ := c.LeaderNow()
	slowDisks := fault.Fault{Kind: fault.KindSlowDisk, For: long, Nodes: c.Names(), Rate: size}
	c.Inject(slowDisks)
	l := c.Load(Load{Clients: 10, Gap: 10 * time.Millisecond, Keys: 10})
	keepServing(c, l, before, long)
	// How many fit into the time depends on the seed.
	if c.Counter(sim.CountOperations) < operations {
		c.Inject(slowDisks)
		keepServing(c, l, before, long)
	}
	c.Recover(l)
}

// keepServing lets time pass, and checks that the leader of a term stays, and that no
// client waits for as long as an election takes.
func keepServing(c *Cluster, l *Load, before int, long time.Duration) {
	for end := c.Now() + long; c.Now() < end; c.Sleep(20 * time.Millisecond) {
		if leader, term, _ := c.LeaderNow(); term != before {
			c.FailCheck(leadsDuringSnapshot,
				"The test caused no fault, but the leader of term %d was replaced: now %s "+
					"leads in term %d. Heartbeats must not wait for a disk.",
				before, c.Servers[leader], term)
		}
		for number := range l.Clients {
			k := l.clerk(number)
			if wait := k.waits(); wait > c.first {
				c.FailCheck(snapshotsDelayNoClient,
					"%s has waited for an answer for %v, longer than for an election. The log "+
						"must grow while a snapshot is written.", k.name, wait)
			}
		}
	}
}
