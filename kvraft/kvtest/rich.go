package kvtest

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	"6.824/kvraft"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

var (
	conditionalPutIsAtomic = checks.Add(sim.Check{
		Name:  "a conditional put happens once, on the version that its client saw",
		Kind:  contract.Safety,
		Paper: "Raft extended, §8",
	})
	scanSeesOneInstant = checks.Add(sim.Check{
		Name:  "a scan sees one instant",
		Kind:  contract.Safety,
		Paper: "Raft extended, §8",
	})
)

// rich returns the scenarios of the richer API.
func rich() []scenario {
	needs := []labtest.Ability{Clients}
	return []scenario{
		{
			Name: "TestCounters", Paper: "§8", Needs: needs,
			Doc: "clients count with conditional puts while leaders crash: " +
				"no increment is lost or counted twice",
			Setup: setup{MaxRaftState: 1500}, Run: counters,
		}, {
			Name: "TestLocks", Paper: "§8", Needs: needs,
			Doc: "a lock made of conditional puts never has two holders, although leaders crash",
			Run: locks,
		}, {
			Name: "TestScans", Paper: "§8", Needs: needs,
			Doc: "a scan returns all keys in order, as they were at one instant",
			Run: scans,
		}, {
			Name: "TestDeadlines", Needs: needs,
			Doc:   "an operation returns when its context ends, whatever the servers do",
			Setup: setup{Servers: 5}, Run: deadlines,
		},
	}
}

// deposeLeaders crashes or isolates leaders, one after the other.
func (c *Cluster) deposeLeaders(times int) {
	for range times {
		c.Sleep(time.Duration(200+c.rand.IntN(400)) * time.Millisecond)
		f := fault.Fault{Kind: fault.KindIsolate, For: 600 * time.Millisecond,
			Nodes: c.Names(c.Leader())}
		if c.rand.IntN(2) == 0 {
			f.Kind, f.Mode = fault.KindCrash, c.anyCrash()
		}
		c.Inject(f)
		c.Sleep(f.For)
	}
}

func counters(c *Cluster) {
	const clients, each = 4, 25
	c.AtLeast(countIncrements, clients*each/2)
	c.AtLeastInTen(countConflicts, 20)
	var sure, maybe int
	for range clients {
		k := c.Rich()
		c.Go(k.name, func(c *Cluster) {
			for range each {
				ok, clear := increment(c, k, "n")
				c.mu.Lock()
				if ok {
					sure++
				} else if !clear {
					maybe++
				}
				c.mu.Unlock()
				c.Sleep(10 * time.Millisecond)
			}
		})
	}
	c.deposeLeaders(3)
	c.HealAll()
	c.Wait()
	k := c.Clerk()
	value := ""
	k.expect("all faults have ended", func() { value = k.Get("n") })
	if n, err := strconv.Atoi(value); err != nil || n < sure || n > sure+maybe {
		c.FailCheck(conditionalPutIsAtomic,
			"There were %d increments, and %d more whose result is unknown. "+
				"The counter is %q.", sure, maybe, value)
	}
	c.Recover(nil)
}

// increment adds one to a counter. It tries again after conflicts. If it fails, clear reports
// whether the counter is certainly unchanged.
func increment(c *Cluster, k *clerk, key string) (ok, clear bool) {
	for {
		ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
		a, ok := k.do(ctx, Op{Kind: "get", Key: key})
		if !ok {
			cancel()
			return false, true
		}
		n, _ := strconv.Atoi(a.Value)
		a, ok = k.do(ctx, Op{Kind: "putif", Key: key, Value: strconv.Itoa(n + 1),
			Version: a.Version})
		cancel()
		switch {
		case !ok:
			return false, false
		case a.Refused == "":
			c.Count(countIncrements)
			return true, true
		}
		c.Count(countConflicts)
		c.Sleep(time.Millisecond)
	}
}

// Holder is the client that holds a lock. The zero value is for a lock that is free.
type Holder struct {
	mu   sync.Mutex
	name string // "" if there is none
}

// Section has a client acquire the lock, call inside, and release the lock. It checks that nobody
// else holds the lock meanwhile. An attempt to acquire or release ends after patience. As long as
// its result is unknown, the client calls pause and tries again.
func (h *Holder) Section(a *sim.Actor, lock *kvraft.Lock, patience time.Duration,
	pause, inside func()) {
	until := func(f func(context.Context) error) {
		for {
			ctx, cancel := context.WithTimeout(context.Background(), patience)
			err := f(ctx)
			cancel()
			switch {
			case err == nil:
				return
			case errors.Is(err, kvraft.ErrMaybe), errors.Is(err, context.DeadlineExceeded):
				// Try again. The lock itself allows for an earlier try, but only after ErrMaybe.
			default:
				a.FailCheck(rsmtest.CheckLockIsUsable, "%v", err)
				return
			}
			pause()
		}
	}
	until(lock.Acquire)
	if other := h.swap(a.Name()); other != "" {
		a.FailCheck(rsmtest.CheckLockHasOneHolder.Citing("Raft extended, §8"),
			"%s has acquired the lock while %s held it.", a.Name(), other)
	}
	inside()
	h.swap("")
	a.Count(CountSections)
	until(lock.Release)
}

func (h *Holder) swap(now string) (before string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	before, h.name = h.name, now
	return before
}

func locks(c *Cluster) {
	const clients, each = 4, 8
	c.AtLeast(CountSections, clients*each)
	c.AtLeast(sim.CountOperations, clients*each)
	var holder Holder
	for i := range clients {
		k := c.Rich()
		lock := kvraft.NewLock(k.rich, "lock", fmt.Sprintf("owner%d", i))
		c.Go(k.name, func(c *Cluster) {
			for range each {
				holder.Section(c.Actor, lock, 3*time.Second, func() {}, func() {
					k.do(context.Background(), Op{Kind: "append", Key: "log", Value: k.value()})
					c.Sleep(5 * time.Millisecond)
				})
			}
		})
	}
	c.deposeLeaders(3)
	c.HealAll()
	c.Wait()
	c.Recover(nil)
}

func scans(c *Cluster) {
	const keys = 8
	c.AtLeast(countScans, 30)
	c.AtLeast(countRoundsWritten, 10)
	name := func(i int) string { return fmt.Sprintf("s/%d", i) }
	// A writer writes the number of its round to one key after the other. So at any instant, later
	// keys are at most one round behind the first.
	clients := sim.NewWorkload(c.World)
	w := c.Clerk()
	clients.Go(w.name, func(*sim.Actor) {
		for round := 1; !clients.Stopped(); round++ {
			for i := range keys {
				w.Put(name(i), fmt.Sprint(round))
			}
			c.Count(countRoundsWritten)
		}
	})
	for range 2 {
		k := c.Rich()
		clients.Go(k.name, func(a *sim.Actor) {
			atLeast := 0 // puts that an earlier scan has seen
			for !clients.Stopped() {
				ctx, cancel := context.WithTimeout(context.Background(), time.Second)
				pairs, err := k.rich.Scan(ctx, "s/", "", 0)
				cancel()
				if err == nil {
					c.Count(countScans)
					atLeast = c.checkScan(pairs, name, atLeast)
				}
				a.Sleep(10 * time.Millisecond)
			}
		})
	}
	c.deposeLeaders(3)
	c.HealAll()
	clients.Stop()
	c.Wait()
	c.Recover(nil)
}

// checkScan checks that a scan shows the writer's work at one instant, and no earlier instant than
// the previous scan. It returns the number of puts up to that instant.
func (c *Cluster) checkScan(pairs []kvraft.Pair, name func(int) string, atLeast int) int {
	sum := 0
	first := 0
	before := 0
	for i, p := range pairs {
		round, err := strconv.Atoi(p.Value)
		switch {
		case err != nil || p.Key != name(i):
			c.FailCheck(scansAreInOrder,
				"A scan has returned an unexpected pair at position %d: %+v.", i, p)
		case p.Version != int64(round):
			c.FailCheck(rsmtest.CheckWriteHappensOnce.Citing("Ongaro's dissertation, §6.3"),
				"After %d puts to %q, a scan has it at version %d.", round, p.Key, p.Version)
		case i > 0 && (round > before || round < first-1):
			c.FailCheck(scanSeesOneInstant,
				"A client writes its round's number to one key after the other, and a scan "+
					"returned %+v.", pairs)
		}
		if i == 0 {
			first = round
		}
		before = round
		sum += round
	}
	if sum < atLeast {
		c.FailCheck(scanSeesOneInstant,
			"A scan saw %d puts, and the same client's next scan %d.", atLeast, sum)
	}
	return max(sum, atLeast)
}

func deadlines(c *Cluster) {
	const patience, slack = 700 * time.Millisecond, 50 * time.Millisecond
	c.AtLeast(countReturnedInTime, 12)
	c.AtLeast(countUnclearOperations, 4)
	k := c.Clerk()
	k.expect("nothing is wrong", func() { k.Put("k", k.value()) })
	leader := c.Leader()
	minority := []int{leader, (leader + 1) % c.N}
	c.Partition(minority, c.Others(minority...))
	for i := range 4 {
		k := c.Rich()
		k.cutOff(c.Others(minority...)...)
		c.Go(k.name, func(c *Cluster) {
			for _, op := range []Op{{Kind: "put", Key: "k", Value: k.value()},
				{Kind: "get", Key: "k"},
				{Kind: "putif", Key: "k", Value: k.value(), Version: int64(i)}} {
				ctx, cancel := context.WithTimeout(context.Background(), patience)
				began := c.Now()
				if _, ok := k.do(ctx, op); ok {
					c.FailCheck(rsmtest.CheckMinorityCompletesNothing,
						"Two of five servers, cut off from the others, have completed %v.",
						op.DescribeCall())
				}
				cancel()
				if took := c.Now() - began; took > patience+slack {
					c.FailCheck(contextEndsOperation,
						"The context of %v ended after %v, but it returned after %v.",
						op.DescribeCall(), patience, took)
				}
				c.Count(countReturnedInTime)
			}
		})
	}
	c.Wait()
	c.Recover(nil)
}
