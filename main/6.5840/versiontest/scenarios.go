package versiontest

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"6.5840/kvsrv1/rpc"
	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// A Start starts a store in a new world, with this number of servers; 0 selects
// the default of the store. It returns a function that makes clerks: see [New].
type Start func(w *sim.World, servers int) (clerk func(client string) Clerk)

// Patience is how long a store may take to answer while nothing is in its way. That includes the
// first election.
const Patience = 10 * time.Second

// Retries is the part of a client that repeats a request after a lost message.
const Retries contract.Part = "retries"

// Scenarios returns those that every store must pass: its servers are healthy, but the network
// between them and the clients is not.
func Scenarios(start Start) []labtest.Scenario {
	scenario := func(name, doc string, run func(*Clients),
		parts ...contract.Part) labtest.Scenario {
		return Scenario(labtest.Scenario{Name: name, Doc: doc, Seeds: 5, Parts: parts}, start, run)
	}
	return []labtest.Scenario{
		scenario("TestVersions",
			"a put is executed if it names the key's version, and the errors are the right "+
				"ones, for any keys and values", versions),
		scenario("TestRace", "many clients put to one key: each version is written once", race),
		scenario("TestUnansweredPuts",
			"puts are executed and their answers lost, perhaps while others write: the clerk "+
				"says ErrMaybe where it can't know more, and nowhere else",
			unanswered, Retries),
		scenario("TestLostMessages", "many clients, and every fifth message is lost",
			lostMessages, Retries),
		scenario("TestOldRequests",
			"copies of a client's earlier requests arrive while it goes on: they have no effect",
			oldRequests),
		scenario("TestAnyNetwork",
			"many clients on networks that lose, delay and reorder messages, each in its own way",
			anyNetwork, Retries),
	}
}

// Scenario completes a scenario whose clients are those of a store.
func Scenario(sc labtest.Scenario, start Start, run func(*Clients)) labtest.Scenario {
	sc.Run = func(w *sim.World) {
		w.HoldAddedFaults()
		c := New(w, start(w, 0))
		w.OnRecovery(c.CheckProgress)
		w.OnLoad(c.GoOn)
		run(c)
	}
	sc.Play = func(w *sim.World, servers int) func(*sim.Actor, sim.Operation) {
		return New(w, start(w, servers)).Player()
	}
	return sc
}

// GoOn starts the load under added faults: see [sim.World.OnLoad].
func (c *Clients) GoOn() (finish func()) {
	const patience = time.Minute // clerks may have backed off, and shards may have to move
	l := c.Load(Load{Keys: 10, Gap: 100 * time.Millisecond})
	return func() {
		l.Finish(patience, Healthy)
		c.mu.Lock()
		keys := slices.Sorted(maps.Keys(c.keys))
		c.mu.Unlock()
		k := c.Client()
		c.Expect(patience, Healthy, func() {
			for _, key := range keys {
				k.Get(key)
			}
		})
	}
}

// CheckProgress checks that a new client can write to a healthy store.
func (c *Clients) CheckProgress() {
	k := c.Client()
	c.Expect(Patience, Healthy, func() { k.Overwrite("progress", k.Value()) })
}

// Generators lists the fault generators for which a suite's stores are made. Networks that
// duplicate requests are not among them: the copy of a put that was executed gets ErrVersion, and
// if that reply arrives first, no clerk can know better. Over TCP this can't happen.
func Generators(s *labtest.Suite) []string {
	return slices.DeleteFunc(s.Generators(), func(name string) bool {
		return name == "duplicates"
	})
}

// Excludes returns [labtest.Suite.Excludes] for these stores.
func Excludes() map[string]string {
	return map[string]string{"duplicates": "a clerk can't tell a refused put from one whose " +
		"copy was refused, so the lab assumes a network that does not duplicate"}
}

// Healthy is why an operation must be answered within [Patience], for [Clients.Expect].
const Healthy = "all servers are up, and the network is healthy"

func versions(c *Clients) {
	c.AtLeast(sim.CountOperations, 40)
	k := c.Client()
	c.Expect(Patience, Healthy, func() {
		for _, key := range []string{"k", "", "a\x00\xff", strings.Repeat("long", 1000)} {
			k.Missing(key)
			k.refusedAsMissing(key)
			k.Put(key, k.Value(), 0)
			k.Get(key)
			k.Put(key, k.Value(), 0)
			k.Put(key, k.Value(), 2)
			k.Put(key, "", 1)
			k.Get(key)
			k.Put(key, strings.Repeat("\x00\xff", 10_000), 2)
			k.Get(key)
			k.Put(key, k.Value(), 3)
			for _, wrong := range []rpc.Tversion{0, 3, 5} { // a refused put changes nothing
				k.Put(key, k.Value(), wrong)
				k.Get(key)
			}
		}
	})
}

func race(c *Clients) {
	const clients, each, conflicts, maxRounds = 8, 10, 20, 3
	c.AtLeast(countConflicts, conflicts)
	puts := 0
	// A server that takes one request at a time may happen to serve the clients one by one.
	for round := 0; round < maxRounds && c.Counter(countConflicts) < conflicts; round++ {
		writers := sim.NewWorkload(c.World)
		for range clients {
			k := c.Client()
			writers.Go(k.Name, func(*sim.Actor) {
				if round > 0 { // otherwise its first put would conflict without any race
					k.Get("k")
				}
				c.putRepeatedly(k, "k", each)
			})
		}
		c.await(Patience, Healthy, writers.Ended)
		puts += clients * each
	}
	k := c.Client()
	c.Expect(Patience, Healthy, func() { k.Get("k") })
	if v := k.Known("k"); v != rpc.Tversion(puts) {
		c.FailCheck(CheckPutMakesOneVersion, "%d puts returned OK, and the key has version %d.",
			puts, v)
	}
}

// putRepeatedly writes a key until n puts have succeeded. After a conflict, it reads the key again.
func (c *Clients) putRepeatedly(k *Client, key string, n int) {
	for written := 0; written < n; {
		if k.Put(key, k.Value(), k.Known(key)) == rpc.OK {
			written++
		} else {
			c.Count(countConflicts)
			k.Get(key)
		}
	}
}

func unanswered(c *Clients) {
	const rounds = 7
	c.AtLeast(countUnanswered, rounds)
	k := c.Client()
	other := c.Client()
	all := []string{"*"}
	for i := range rounds {
		key := fmt.Sprint("k", i)
		version := rpc.Tversion(i % 3)
		if i < rounds-1 {
			c.Expect(Patience, Healthy, func() {
				for range version {
					k.Put(key, k.Value(), k.Known(key))
				}
				other.Get(key)
			})
		} else {
			version = 1 // of a key that does not exist
		}
		// The server gets the request in every second round.
		lost := fault.Fault{Kind: fault.KindCut, For: 300 * time.Millisecond, From: all,
			To: []string{k.Name}}
		if i%2 == 0 {
			lost.From, lost.To = lost.To, lost.From
		}
		c.Inject(fault.Schedule{lost})
		answered := c.Go(k.Name, func(*sim.Actor) { k.Put(key, k.Value(), version) })
		c.Sleep(100 * time.Millisecond)
		if !answered() {
			c.Count(countUnanswered)
		}
		if i%3 > 0 { // somebody writes in between
			c.Expect(Patience, Healthy, func() {
				for other.Put(key, other.Value(), other.Known(key)) != rpc.OK {
					other.Get(key)
				}
			})
		}
		c.await(Patience, Healthy, answered)
		c.Expect(Patience, Healthy, func() { other.Get(key) })
	}
}

// between makes links between clients and servers bad for a while, in both directions.
func (c *Clients) between(long time.Duration, requests, replies labrpc.Conditions) {
	clients := []string{"client*"}
	all := []string{"*"}
	c.Inject(fault.Schedule{
		{Kind: fault.KindLink, For: long, From: clients, To: all, Link: &requests},
		{Kind: fault.KindLink, For: long, From: all, To: clients, Link: &replies},
	})
}

func lostMessages(c *Clients) {
	const span = 5 * time.Second
	c.AtLeast(sim.CountOperations, 50)
	c.AtLeastInTen(CountMaybe, 20)
	c.between(span, labrpc.Conditions{DropRequest: 0.2}, labrpc.Conditions{DropReply: 0.2})
	l := c.Load(Load{Clients: 5, Keys: 2})
	c.Sleep(span)
	l.Finish(Patience, Healthy)
}

func oldRequests(c *Clients) {
	const rounds = 12
	c.AtLeast(rsmtest.CountOldRequests, 2*rounds)
	var servers []string
	for _, m := range c.Machines() {
		servers = append(servers, m.Name())
	}
	k := c.Client()
	other := c.Client()
	old := rsmtest.NewEarlier(c.World, k.Name)
	for i := range rounds {
		c.Expect(Patience, Healthy, func() {
			k.Put("k", k.Value(), k.Known("k"))
			if i%3 == 0 {
				other.Get("k")
				other.Put("k", other.Value(), other.Known("k"))
			}
		})
		old.Repeat(servers)
		c.Expect(Patience, Healthy, func() { k.Get("k") })
	}
}

func anyNetwork(c *Clients) {
	const span = 5 * time.Second
	c.AtLeastInTen(sim.CountOperations, 300)
	r := c.Rand("network")
	draw := func() labrpc.Conditions {
		return labrpc.Conditions{
			DropRequest: 0.4 * r.Float64() * r.Float64(),
			DropReply:   0.4 * r.Float64() * r.Float64(),
			Reorder:     0.3 * r.Float64(),
			ReorderBy:   labrpc.Uniform(0, time.Duration(1+r.IntN(1000))*time.Millisecond),
		}
	}
	c.between(span, draw(), draw())
	l := c.Load(Load{Clients: 2 + r.IntN(6), Keys: 1 + r.IntN(4), Reads: 0.1 + 0.6*r.Float64(),
		Gap: time.Duration(5+r.IntN(50)) * time.Millisecond})
	c.Sleep(span)
	l.Finish(Patience, Healthy)
}
