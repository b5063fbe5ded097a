package srvtest

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rsm/rsmtest"
)

// scenario runs on one server, which needs no setup.
type scenario = labtest.Spec[struct{}, *clients]

func scenarios() []scenario {
	return []scenario{
		{Name: "TestBasic2", Course: true, Doc: "one client appends and reads",
			Run: func(c *clients) { c.load(1) }},
		{Name: "TestConcurrent2", Course: true, Doc: "five clients, each with a key of its own",
			Stalls: sim.BriefStalls,
			Run:    func(c *clients) { c.load(5) }},
		{Name: "TestUnreliable2", Course: true,
			Doc:   "five clients, each with a key of its own, and messages are lost",
			Parts: retries,
			Run:   func(c *clients) { c.Unreliable(true); c.load(5) }},
		{Name: "TestUnreliableOneKey2", Course: true, Parts: retries,
			Doc: "five clients append to one key, and messages are lost: each append happens once",
			Run: func(c *clients) { c.Unreliable(true); c.oneKey(5, 10) }},
		{Name: "TestLostReplies", Parts: retries, Run: lostReplies,
			Doc: "half of all replies are lost, and clients put and append to the same keys: a " +
				"repeated append returns what the first one found"},
		{Name: "TestAnyNetwork", Parts: retries, Run: anyNetwork,
			Doc: "networks that lose, delay and reorder messages, each in its own way"},
		{Name: "TestStalls", Parts: retries, Stalls: sim.LongStalls, Run: stalled,
			Doc: "goroutines stall while clients put and append to the same keys"},
		{Name: "TestDataRaces", Stalls: sim.FreeRun, Run: stalled,
			Doc: "goroutines run freely while clients compete for keys"},
		{Name: "TestDataRacesUnreliable", Parts: retries, Stalls: sim.FreeRun,
			Doc: "goroutines run freely while clients compete for keys, and messages are lost",
			Run: func(c *clients) { c.Unreliable(true); stalled(c) }},
	}
}

// load runs three rounds on the same keys. After each, another client reads them.
func (c *clients) load(n int) {
	c.AtLeast(sim.CountOperations, int64(20*n))
	reader := c.client()
	for range 3 {
		c.round(n)
		for i := range n {
			c.expect(func() { reader.get(fmt.Sprint(i)) })
		}
	}
}

// round has new clients append to keys of their own for a second, and read them.
func (c *clients) round(n int) {
	workload := sim.NewWorkload(c.World)
	for i := range n {
		k := c.client()
		key := fmt.Sprint(i)
		r := c.Rand(fmt.Sprint("client ", c.made))
		workload.Go(k.name, func(a *sim.Actor) {
			k.put(key, "")
			for !workload.Stopped() {
				if r.IntN(2) == 0 {
					k.append(key, k.value())
				} else {
					k.get(key)
				}
				a.Sleep(time.Duration(r.IntN(10)) * time.Millisecond)
			}
		})
	}
	c.Sleep(time.Second)
	workload.Stop()
	c.await(workload.Ended)
}

// oneKey has clients append to one key. The course's test hardly looks at the old values that they
// get back, so checks of their own take the place of the history's.
func (c *clients) oneKey(n, each int) {
	if c.suite.OnlyCourse(c.World) {
		c.history.Close()
	}
	first := c.client()
	c.expect(func() { first.put("k", "") })
	type appended struct{ old, value string }
	byClient := make([][]appended, n)
	workload := sim.NewWorkload(c.World)
	workload.Start(n, func(i int) sim.Client {
		k := c.client()
		request := func(*sim.Actor) {
			value := k.value()
			byClient[i] = append(byClient[i], appended{k.append("k", value), value})
		}
		return sim.Client{Name: k.name, Requests: each, Request: request}
	})
	c.await(workload.Ended)
	final := ""
	c.expect(func() { final = first.get("k") })
	size := 0
	for _, all := range byClient {
		last := -1
		for _, a := range all {
			at := strings.Index(final, a.value)
			c.Ensure(at > last && strings.Count(final, a.value) == 1,
				rsmtest.CheckWriteHappensOnce,
				"%s must be in the value once, after its client's earlier appends: %s", a.value,
				final)
			last = at
			size = size + len(a.value)
			if a.old != final[:at] {
				c.FailBeyond(sim.CheckLinearizable,
					"%sThe append of %s returned %q, but the value before it was %q.",
					contract.Difference(a.old, final[:at]), a.value, a.old, final[:at])
			}
		}
	}
	if size != len(final) {
		c.FailBeyond(sim.CheckLinearizable, "Clients appended %d bytes, but the value is %q.",
			size, final)
	}
}

func lostReplies(c *clients) {
	c.AtLeast(trace.KindReplyDropped, 20)
	c.Inject(fault.Schedule{{Kind: fault.KindLink, From: []string{server}, To: []string{"client*"},
		Link: &labrpc.Conditions{DropReply: 0.5}}})
	c.share(20)
}

func anyNetwork(c *clients) {
	r := c.Rand("network")
	for _, way := range [][2]string{{server, "client*"}, {"client*", server}} {
		c.Inject(fault.Schedule{{Kind: fault.KindLink, From: way[:1], To: way[1:],
			Link: &labrpc.Conditions{
				DropRequest: 0.4 * r.Float64(), DropReply: 0.4 * r.Float64(),
				Reorder:   0.3 * r.Float64(),
				ReorderBy: labrpc.Uniform(0, time.Duration(1+r.IntN(1000))*time.Millisecond),
			}}})
	}
	c.share(30)
}

// share has three clients put, append and read two keys that they share.
func (c *clients) share(each int) {
	workload := sim.NewWorkload(c.World)
	workload.Start(3, func(int) sim.Client {
		k := c.client()
		r := c.Rand(fmt.Sprint("client ", c.made))
		request := func(*sim.Actor) { k.useSharedKey(r) }
		return sim.Client{Name: k.name, Requests: each, Request: request}
	})
	c.await(workload.Ended)
}

// useSharedKey puts, appends to or reads the key k0 or k1.
func (k *client) useSharedKey(r *rand.Rand) {
	key := fmt.Sprint("k", r.IntN(2))
	switch r.IntN(5) {
	case 0:
		k.put(key, k.value())
	case 1:
		k.get(key)
	default:
		k.append(key, k.value())
	}
}

func stalled(c *clients) {
	const n = 5
	c.AtLeastInTen(sim.CountOperations, 300)
	c.made = n // later clients, such as those under added faults, must get other IDs
	verifier := c.client()
	rsmtest.Stalls{
		Clients: n,
		Client: func(number int, r *rand.Rand) func(*sim.Actor) {
			k := c.numbered(number)
			return func(*sim.Actor) { k.useSharedKey(r) }
		},
		Verify: func(*sim.Actor) {
			verifier.get("k0")
			verifier.get("k1")
		},
	}.Run(c.World)
}
