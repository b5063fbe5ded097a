package locktest

import (
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rsm/rsmtest"
)

// scenario runs on one store, which needs no setup.
type scenario = labtest.Spec[struct{}, *users]

// aboutLosses is what a scenario declares if messages are lost, so that puts return ErrMaybe.
var aboutLosses = []contract.Part{"lost messages"}

func scenarios() []scenario {
	unreliable := func(clients int) func(*users) {
		return func(us *users) {
			us.Unreliable(true)
			us.contend(clients, 40/clients, hold)
		}
	}
	return []scenario{
		{Name: "TestReliableBasic", Doc: "one client acquires and releases a lock once",
			Course: true, Seeds: 1, Run: func(us *users) {
				u := us.user("lock")
				u.does(u.acquire, u.release)
			}},
		{Name: "TestReliableNested", Doc: "one client holds two locks, in changing orders",
			Course: true, Seeds: 1, Run: nested},
		{Name: "TestOneClientReliable", Doc: "one client acquires and releases a lock",
			Course: true,
			Run:    func(us *users) { us.contend(1, 20, hold) }},
		{Name: "TestManyClientsReliable", Doc: "ten clients contend for a lock", Course: true,
			Run: func(us *users) { us.contend(10, 4, hold) }},
		{Name: "TestOneClientUnreliable", Doc: "one client, and a network that loses messages",
			Course: true, Run: unreliable(1), Parts: aboutLosses},
		{Name: "TestManyClientsUnreliable", Doc: "ten clients, and a network that loses messages",
			Course: true, Run: unreliable(10), Parts: aboutLosses},
		{Name: "TestLostReplies", Run: lostReplies, Parts: aboutLosses,
			Doc: "half of all replies are lost, so a client often can't know whether it has " +
				"taken or freed the lock, and must find out"},
		{Name: "TestOldRequests", Run: oldRequests,
			Doc: "copies of earlier requests arrive: they neither take the lock nor free it"},
		{Name: "TestTwoLocks", Run: twoLocks,
			Doc: "locks with different names are independent"},
		{Name: "TestHolderDies", Run: holderDies,
			Doc: "a client dies while it holds the lock: nobody else gets it in five minutes"},
		{Name: "TestClientsDie", Run: clientsDie, Parts: aboutLosses,
			Doc: "clients die while they acquire or release it: there are never two holders"},
		{Name: "TestStalls", Seeds: 16, Stalls: sim.LongStalls, Run: stalled, Parts: aboutLosses,
			Doc: "clients stall between their requests to the store"},
		{Name: "TestDataRaces", Seeds: 4, Stalls: sim.FreeRun, Run: stalled,
			Doc: "goroutines run freely while clients compete for a lock"},
		{Name: "TestDataRacesUnreliable", Seeds: 4, Stalls: sim.FreeRun, Parts: aboutLosses,
			Doc: "goroutines run freely while clients compete for a lock, and messages are lost",
			Run: func(us *users) {
				us.Unreliable(true)
				stalled(us)
			}},
	}
}

// patience is how long all clients together may take for a lock while at least half of the
// messages arrive.
const patience = 2 * time.Minute

// hold is how long clients usually hold a lock.
const hold = 10 * time.Millisecond

// contend has clients acquire and release one lock, each several times.
func (us *users) contend(clients, each int, hold time.Duration) {
	us.AtLeast(countAcquired, int64(clients*each))
	workload := sim.NewWorkload(us.World)
	workload.Start(clients, func(int) sim.Client {
		u := us.user("lock")
		nests := us.suite.Since(2026) && us.suite.AsCourse(us.World)
		return sim.Client{Name: u.name, Requests: each, Request: func(a *sim.Actor) {
			if nests { // once, at the start
				nests = false
				inner := u.also("inner")
				u.acquire()
				inner.acquire()
				u.release()
				inner.release()
			}
			u.acquire()
			a.Sleep(hold)
			u.release()
		}}
	})
	us.await("the last Release", workload.Ended)
}

// does has the client take some steps, and waits for the last one.
func (u *user) does(steps ...func()) {
	u.await("the last Release", u.Go(u.name, func(*sim.Actor) {
		for _, step := range steps {
			step()
		}
	}))
}

func nested(us *users) {
	a := us.user("a")
	b := a.also("b")
	a.does(a.acquire, b.acquire, b.release, a.release,
		b.acquire, a.acquire, a.release, a.acquire, b.release, a.release)
}

func lostReplies(us *users) {
	us.AtLeast(trace.KindReplyDropped, 30)
	// A client that has freed the lock without knowing that it has, then finds another holder.
	us.Inject(
		fault.Schedule{{Kind: fault.KindLink, From: []string{server}, To: []string{"client*"},
			Link: &labrpc.Conditions{DropReply: 0.5}}})
	us.contend(4, 8, 120*time.Millisecond)
}

func oldRequests(us *users) {
	us.AtLeast(rsmtest.CountOldRequests, 30)
	a := us.user("lock")
	b := us.user("lock")
	old := []*rsmtest.Earlier{rsmtest.NewEarlier(us.World, a.name),
		rsmtest.NewEarlier(us.World, b.name)}
	done := us.Go("client of the scenario", func(actor *sim.Actor) {
		for range 6 {
			for _, u := range []*user{a, b} {
				step := func() {
					for _, o := range old {
						o.Repeat([]string{server})
					}
					actor.Sleep(10 * time.Millisecond)
				}
				u.acquire()
				step()
				u.release()
				step()
			}
		}
	})
	us.await("the last Release", done)
}

func twoLocks(us *users) {
	us.AtLeast(countAcquired, 3)
	a := us.user("a")
	b := us.user("b")
	for _, u := range []*user{a, b} {
		us.Go(u.name, func(*sim.Actor) { u.acquire() })
		us.await("Acquire of a lock that nobody holds", func() bool { return u.holds })
	}
	c := us.user("a")
	us.Go(c.name, func(*sim.Actor) { c.acquire() })
	us.Go(b.name, func(*sim.Actor) { b.release() })
	us.Sleep(time.Second) // if the locks were confused, c would get lock a now that lock b is free
	us.Go(a.name, func(*sim.Actor) { a.release() })
	us.await("Acquire of a lock that was released", func() bool { return c.holds })
}

func holderDies(us *users) {
	us.AtLeast(countAcquired, 1)
	dies := us.user("lock")
	us.Go(dies.name, func(*sim.Actor) { dies.acquire() })
	us.await("Acquire of a lock that nobody holds", func() bool { return dies.holds })
	us.isolate(dies.name)
	for range 3 {
		u := us.user("lock")
		us.Go(u.name, func(*sim.Actor) { u.acquire() })
	}
	us.Sleep(3 * time.Second)
	// Slow replies let the minutes pass with few requests.
	const long = 5 * time.Minute
	us.Inject(fault.Schedule{{Kind: fault.KindLink, For: long, From: []string{server},
		To: []string{"client*"}, Link: &labrpc.Conditions{Delay: labrpc.Constant(time.Second)}}})
	us.Sleep(long + time.Second)
}

func clientsDie(us *users) {
	const clients = 6
	us.AtLeastInTen(countAcquired, 50)
	r := us.Rand("deaths")
	us.Inject(
		fault.Schedule{{Kind: fault.KindLink, From: []string{server}, To: []string{"client*"},
			Link: &labrpc.Conditions{DropReply: 0.2}}})
	var names []string
	for range clients {
		u := us.user("lock")
		names = append(names, u.name)
		us.Go(u.name, func(a *sim.Actor) {
			for {
				u.acquire()
				a.Sleep(5 * time.Millisecond)
				u.release()
			}
		})
	}
	for range clients - 1 {
		us.Sleep(time.Duration(r.IntN(1000)) * time.Millisecond)
		i := r.IntN(len(names))
		us.isolate(names[i])
		names = slices.Delete(names, i, i+1)
	}
	us.Sleep(3 * time.Second)
}

// isolate cuts a client off for the rest of the run: for everybody else, it has died.
func (us *users) isolate(client string) {
	us.Inject(fault.Schedule{{Kind: fault.KindIsolate, Nodes: []string{client}}})
}

// goOn starts the load under added faults. The scenario's clients may never release their locks.
func (us *users) goOn() (finish func()) {
	clients := sim.NewWorkload(us.World)
	clients.Start(3, func(int) sim.Client {
		u := us.user("the lock of the load")
		return sim.Client{Name: u.name, Request: func(a *sim.Actor) {
			u.acquire()
			a.Sleep(100 * time.Millisecond)
			u.release()
		}}
	})
	return func() {
		clients.Stop()
		us.await("the last Release", clients.Ended)
	}
}
