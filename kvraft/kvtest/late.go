package kvtest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"6.824/kvraft"
	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rsm/rsmtest"
)

var (
	writesKeepClientOrder = checks.Add(sim.Check{
		Name:  "a write is not executed after the same client's next one",
		Kind:  contract.Safety,
		Paper: "Ongaro's dissertation, §6.3",
	})
	largeValuesUseLinkSpeed = checks.Add(sim.Check{
		Name: "large values take as long as their links need",
		Kind: contract.Cost,
	})
	largeValuesAreSentOnce = checks.Add(sim.Check{
		Name: "large values are sent once",
		Kind: contract.Cost,
	})
)

// late returns the scenarios of requests that arrive long after their clients have given up, or
// that take long to send.
func late() []scenario {
	const paper = "Ongaro's dissertation, §6.3"
	return []scenario{
		{
			Name: "TestFewSessions", Paper: paper, Needs: []labtest.Ability{Clients, Expiry},
			Doc: "three clients share two sessions, and requests arrive twice and late: " +
				"no write happens twice",
			Setup: setup{MaxRaftState: 1000, MaxSessions: 2}, Run: fewSessions,
			NoAddedFaults: "its servers keep too few sessions for the clerks of the load",
		}, {
			Name: "TestForgotten", Paper: paper, Needs: []labtest.Ability{Clients, Expiry},
			Doc: "a request arrives twice, and in between the servers drop its client's " +
				"session: the write happens once",
			Setup: setup{MaxRaftState: 1000, MaxSessions: 2}, Run: forgotten,
			NoAddedFaults: "its servers keep too few sessions for the clerks of the load",
		}, {
			Name: "TestLateWrites", Paper: paper, Needs: []labtest.Ability{Clients, Ordered},
			Doc: "a client gives up a write and makes another: when the first one arrives, " +
				"it is not executed",
			Run: lateWrites,
		}, {
			Name: "TestLateLocks", Paper: paper, Needs: []labtest.Ability{Clients, Ordered},
			Seeds: 2,
			Doc: "requests are up to a minute late: a lock never has two holders, " +
				"and does not get stuck",
			Run: lateLocks,
		}, {
			Name: "TestLargeValues", Needs: []labtest.Ability{Large}, Seeds: 2,
			Doc: "a client puts and gets a value of 4 MB over thin links: it is sent once",
			Run: largeValues,
		},
	}
}

func fewSessions(c *Cluster) {
	c.AtLeast(sim.CountOperations, 60)
	c.AtLeast(countUnclearOperations, 3)
	c.AtLeast(trace.KindDuplicated, 30)
	c.Inject(rsmtest.Late(c.Servers, labrpc.Uniform(50*time.Millisecond, 2*time.Second), 0.1,
		0.5)...)
	l := c.Load(Load{
		Clients: 3, Rich: 1, Keys: 20, Reads: 0.3,
		Gap: 60 * time.Millisecond, Patience: 5 * time.Second,
	})
	c.Sleep(8 * time.Second)
	c.Recover(l)
}

func forgotten(c *Cluster) {
	k := c.Rich()
	Forgotten(c.World, k.name, c.Servers, k.rich, func() {
		for range 3 {
			c.Rich().rich.Put(context.Background(), "others", "x")
		}
	})
	c.Recover(nil)
}

// Forgotten has a client append to key "0" while others make the servers drop its session: see
// [rsmtest.Forgotten].
func Forgotten(w *sim.World, name string, servers []string, client interface {
	kvraft.Conditional
	Append(ctx context.Context, key, value string) (version int64, err error)
}, others func()) {
	const rounds, key = 5, "0"
	w.AtLeastInTen(countUnclearAppends, 10)
	unclear := make([]bool, 2*rounds)
	text := func(n int) string { return fmt.Sprintf("<%d>", n) }
	rsmtest.Forgotten(w, rounds, name, servers, func(n int) {
		_, err := client.Append(context.Background(), key, text(n))
		unclear[n] = err != nil
		if unclear[n] {
			w.Count(countUnclearAppends)
		}
	}, others)
	value, _, _ := client.Get(context.Background(), key)
	for n, unclear := range unclear {
		if times := strings.Count(value, text(n)); times > 1 || (times == 0 && !unclear) {
			w.FailCheck(rsmtest.CheckWriteHappensOnce.Citing("Ongaro's dissertation, §6.3"),
				"%s was appended once, but the value is %q.", text(n), value)
		}
	}
}

func lateWrites(c *Cluster) {
	const rounds = 3
	c.AtLeast(fault.HitCounter(fault.KindLink), rounds)
	k := c.Rich()
	put := func(value string) {
		k.expect("nothing is wrong", func() {
			if _, err := k.rich.Put(context.Background(), "k", value); err != nil {
				c.FailCheck(rsmtest.CheckOperationsAreAnswered, "A put failed: %v", err)
			}
		})
	}
	for round := range rounds {
		put("before")
		behind := 15*time.Second + time.Duration(c.rand.Int64N(int64(20*time.Second)))
		const patience = 200 * time.Millisecond
		c.Inject(fault.Fault{Kind: fault.KindLink, For: 2 * patience, From: []string{k.name},
			To: []string{"kv*"}, Link: &labrpc.Conditions{Delay: labrpc.Constant(behind)}})
		c.Sleep(time.Millisecond)
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		_, err := k.rich.Put(ctx, "k", "late")
		cancel()
		if !errors.Is(err, kvraft.ErrMaybe) {
			c.FailCheck(contextEndsOperation,
				"A put was to end after %v, and its request was delayed by %v. It returned: %v",
				patience, behind, err)
		}
		// The client may stay idle for long, or not.
		c.Sleep(time.Duration(c.rand.Int64N(int64(behind - time.Second))))
		after := fmt.Sprint("after ", round)
		put(after)
		c.Sleep(behind)
		got, _, err := k.rich.Get(context.Background(), "k")
		if err != nil || got != after {
			c.FailCheck(writesKeepClientOrder,
				"A client gave up a put of \"late\" and then put %q. After the delayed request "+
					"had arrived, the value was %q (error: %v).", after, got, err)
		}
	}
	c.Recover(nil)
}

func lateLocks(c *Cluster) {
	const clients, each = 3, 6
	c.AtLeast(CountSections, clients*each)
	c.AtLeastInTen(fault.HitCounter(fault.KindLink), 500)
	c.Inject(rsmtest.Late(c.Servers, labrpc.Uniform(5*time.Second, time.Minute), 0.15, 0)...)
	var holder Holder
	for i := range clients {
		k := c.Rich()
		r := c.Rand(fmt.Sprint("lock ", i))
		lock := kvraft.NewLock(k.rich, "lock", fmt.Sprintf("owner%d", i))
		c.Go(k.name, func(c *Cluster) {
			pause := func() { c.Sleep(time.Duration(r.Int64N(int64(15 * time.Second)))) }
			for range each {
				holder.Section(c.Actor, lock, 500*time.Millisecond, pause,
					func() { c.Sleep(5 * time.Millisecond) })
				pause()
			}
		})
	}
	c.Wait()
	c.HealAll()
	c.Sleep(time.Minute)
	k := c.Rich()
	k.expect("all clients have released the lock", func() {
		err := kvraft.NewLock(k.rich, "lock", "last").Acquire(context.Background())
		if err != nil {
			c.FailCheck(rsmtest.CheckLockIsUsable, "%v", err)
		}
	})
	c.Recover(nil)
}

func largeValues(c *Cluster) {
	const size = 4 << 20
	k := c.Clerk()
	// After this the client knows the leader.
	k.expect("nothing is wrong", func() { k.ck.Put("k", "small") })
	rate := []int{4 << 20, 2 << 20, 1 << 20}[c.rand.IntN(3)]
	ideal := time.Duration(size/rate) * time.Second
	for _, way := range [][2]string{{k.name, "kv*"}, {"kv*", k.name}} {
		c.Inject(fault.Fault{Kind: fault.KindLink, From: way[:1], To: way[1:],
			Link: &labrpc.Conditions{Bandwidth: rate}})
	}
	c.OnEvent(func(e sim.Event) {
		if (e.Kind == trace.KindSent && e.Node == k.name) ||
			(e.Kind == trace.KindReplied && e.To == k.name) {
			c.Add(countBytesOfClient, int64(e.Bytes))
		}
	})
	value := strings.Repeat("x", size)
	bound := 2*ideal + 2*time.Second
	expect := func(what string, f func()) {
		began := c.Now()
		k.expect("nothing is wrong", f)
		if took := c.Now() - began; took > bound {
			c.FailCheck(largeValuesUseLinkSpeed,
				"A %s of %d MB over a link that carries %d MB/s took %v, more than %v.",
				what, size>>20, rate>>20, took, bound)
		}
	}
	expect("put", func() { k.ck.Put("k", value) })
	expect("get", func() {
		if got := k.ck.Get("k"); got != value {
			c.FailCheck(rsmtest.CheckClientReadsWhatWasWritten,
				"A client put a value of %d bytes, but Get returned a different value, of %d "+
					"bytes.", len(value), len(got))
		}
	})
	if sent := c.Counter(countBytesOfClient); sent > 2*size*5/4 {
		c.FailCheck(largeValuesAreSentOnce,
			"To put and get %d bytes, the client and the servers sent %d.", size, sent)
	}
	c.Recover(nil)
}
