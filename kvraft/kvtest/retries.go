package kvtest

import (
	"fmt"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// retries returns the scenarios of requests that clients must send again, because their answers
// are lost or because their commands are. Each scenario brings that about on purpose, whatever the
// timing of the implementation.
func retries() []scenario {
	return []scenario{
		{
			Name: "TestUnansweredRequests", Paper: exactlyOnce,
			Doc: "the answers to executed operations are lost, and the clients ask again: at " +
				"the same leader, at the next one, after restarts, and at a " +
				"server that got a snapshot",
			Setup: setup{MaxRaftState: 500}, Run: unansweredRequests,
		}, {
			Name: "TestOldRequests", Paper: exactlyOnce,
			Doc: "copies of a client's earlier requests arrive while it goes on: " +
				"they have no effect",
			Setup: setup{MaxRaftState: 500}, Run: oldRequests,
		}, {
			Name: "TestReplacedCommands", Paper: "§5.3, §8",
			Doc: "a leader loses commands because others take their places in the log: " +
				"it does not tell its clients that they were executed",
			Run: lostCommands,
		}, {
			Name: "TestSkippedCommands", Parts: rsmtest.AboutSnapshots,
			Paper: "§7, §8",
			Doc: "a leader loses commands because it gets a snapshot that covers their places: " +
				"its clients do not wait for ever",
			Setup: setup{MaxRaftState: 400}, Run: lostCommands,
		}, {
			Name: "TestDelayedCommit", Paper: "§5.3, §8",
			Doc: "commands are committed long after their clients have sent them: " +
				"each is executed once",
			Run: delayedCommit,
		},
	}
}

func unansweredRequests(c *Cluster) {
	c.AtLeast(countAskedAgain, 12)
	// Another Raft may never elect the server of the last round, but the reference must.
	attempts := 1
	if !c.suite.Foreign {
		attempts = 16
		c.AtLeast(countAskedAfterSnapshot, 1)
	}
	reader := c.Clerk()
	away := 0
	for round, step := range []struct {
		where             contract.Message
		before, meanwhile func()
	}{
		{where: contract.Say("the same leader"), meanwhile: func() {
			c.Sleep(200 * time.Millisecond)
		}},
		{where: contract.Say("the next leader"), meanwhile: func() {
			c.Crash(c.Leader())
			c.Leader()
		}},
		{where: contract.Say("servers that had restarted"), meanwhile: func() {
			c.Crash()
			c.Start()
		}},
		{where: contract.Say("servers that had restarted from snapshots"), meanwhile: func() {
			c.fill(c.All(), 30)
			c.Crash()
			c.Start()
		}},
		{where: contract.Say("a server that had got a snapshot"), before: func() {
			away = (c.Leader() + 1) % c.N
			c.Partition([]int{away}, c.Others(away))
		}, meanwhile: func() {
			c.fill(c.Others(away), 30)
			c.Net().Heal()
			for range attempts {
				c.Sleep(c.electionPause())
				if c.makeLeader(away) {
					c.Count(countAskedAfterSnapshot)
					break
				}
			}
		}},
	} {
		if step.before != nil {
			step.before()
		}
		if !c.loseRepliesThenRetry(reader, fmt.Sprint(round), step.where, step.meanwhile) {
			break
		}
	}
	c.Recover(nil)
}

// loseRepliesThenRetry has clients append, put and get without hearing the answers until meanwhile
// returns. Then they ask again. It returns false if the operations were not executed before that.
func (c *Cluster) loseRepliesThenRetry(reader *clerk, round string, where contract.Message,
	meanwhile func()) bool {
	const when = "a majority is up and connected"
	appended := "append" + round
	put := "put" + round
	got := "get" + round
	reader.expect(when, func() { reader.Put(got, reader.value()) })

	clerks := c.establishedClerks(3)
	names := []string{}
	values := []string{}
	for _, k := range clerks {
		names, values = append(names, k.name), append(values, k.value())
	}
	c.Inject(fault.Fault{Kind: fault.KindCut, From: []string{"kv*"}, To: names})
	pending := sim.NewWorkload(c.World)
	pending.Go(clerks[0].name, func(*sim.Actor) { clerks[0].Append(appended, values[0]) })
	pending.Go(clerks[1].name, func(*sim.Actor) { clerks[1].Put(put, values[1]) })
	pending.Go(clerks[2].name, func(*sim.Actor) { clerks[2].Get(got) })
	var afterAppend, afterPut string
	read := func() { afterAppend, afterPut = reader.Get(appended), reader.Get(put) }
	executed := c.Eventually(c.patience(), func() bool {
		reader.expect(when, read)
		return afterAppend != "" && afterPut != ""
	})
	if !executed {
		c.HealAll()
		return false
	}
	c.Add(countAskedAgain, int64(len(clerks)))
	reader.expect(when, func() { reader.Put(put, "later") })
	meanwhile()
	c.HealAll()
	c.await(pending)

	reader.expect("all faults have ended", func() {
		read()
		reader.Get(filler)
	})
	if afterAppend != values[0] || afterPut != "later" {
		c.Blame(values[0])
		c.Blame(values[1])
		c.FailAndExit(rsmtest.CheckRequestIsExecutedOnce,
			"A client appended %s to a key, and another put %s into a second key. Then the "+
				"second key was set to \"later\". The answers to both clients were lost, so "+
				"they asked again, at %s. Now the keys are %q and %q.", values[0], values[1],
			where, afterAppend, afterPut)
	}
	return true
}

// establishedClerks creates clients that have made one request. So they know the leader, and have
// a session if the servers keep sessions.
func (c *Cluster) establishedClerks(clients int) (clerks []*clerk) {
	for range clients {
		k := c.Clerk()
		k.expect("a majority is up and connected", func() { k.Put("hello", k.value()) })
		clerks = append(clerks, k)
	}
	return clerks
}

// appendEach has each client append its value to a key.
func (c *Cluster) appendEach(clerks []*clerk, key string, values [][]string) *sim.Workload {
	appending := sim.NewWorkload(c.World)
	for i, k := range clerks {
		appending.Go(k.name, func(*sim.Actor) { k.Append(key, values[i][0]) })
	}
	return appending
}

// makeLeader isolates leaders for a while until a server leads. It may give up, and return false.
func (c *Cluster) makeLeader(server int) bool {
	elected := false // in the latest try
	for range 8 {
		leader := c.Leader()
		if leader == server {
			return true
		}
		c.Partition([]int{leader}, c.Others(leader))
		c.Eventually(c.patience(), func() bool {
			next, _, ok := c.LeaderNow()
			elected = ok && next == server
			return ok && next != leader
		})
		c.Net().Heal()
	}
	if !elected {
		c.Annotate(c.Servers[server], "the scenario gives up making this server the leader")
	}
	return elected
}

func oldRequests(c *Cluster) {
	const when = "all servers are up and connected"
	c.AtLeast(rsmtest.CountOldRequests, 50)
	k := c.Clerk()
	old := rsmtest.NewEarlier(c.World, k.name)
	for _, change := range []func(){
		func() { c.makeLeader((c.Leader() + 1) % c.N) },
		func() {
			c.Crash()
			c.Start()
		},
		func() {
			c.fill(c.All(), 30)
			c.Crash()
			c.Start()
		},
		func() {},
	} {
		for range 3 {
			for _, op := range []func(){
				func() { k.Put("k", k.value()) },
				func() { k.Append("k", k.value()) },
				func() { k.Get("k") },
			} {
				old.Repeat(c.Servers)
				k.expect(when, op)
			}
		}
		change()
		c.Leader()
		old.Repeat(c.Servers)
		k.expect(when, func() {
			k.Get("k")
			k.Get(filler)
		})
	}
	c.Recover(nil)
}

func lostCommands(c *Cluster) {
	const rounds, clients = 4, 3
	c.AtLeast(countLostCommands, rounds*clients)
	waiting := c.watchCalls()
	for round := range rounds {
		key := fmt.Sprint("k", round)
		clerks := c.establishedClerks(clients)
		wrote := make([][]string, clients)
		// In the last round, other clients' commands with the same sequence numbers replace the
		// lost ones.
		var twins []*clerk
		if round == rounds-1 {
			twins = c.establishedClerks(24)
		}
		old := c.Leader()
		others := c.Others(old)
		for _, k := range twins {
			k.cutOff(old)
		}
		for i, k := range clerks {
			wrote[i] = []string{k.value()}
			k.cutOff(others...)
		}
		c.Partition([]int{old}, others)
		// Each request reaches the old leader twice. It must not answer the second copy just
		// because the first one is in its log.
		c.Inject(fault.Fault{Kind: fault.KindLink, From: []string{"client*"}, To: c.Names(old),
			Link: &labrpc.Conditions{Duplicate: 1}})
		appending := c.appendEach(clerks, key, wrote)
		c.Eventually(c.electionPause()/2, func() bool { return len(waiting(old)) == clients })
		c.Add(countLostCommands, int64(len(waiting(old))))
		replacing := sim.NewWorkload(c.World)
		for _, k := range twins {
			replacing.Go(k.name, func(*sim.Actor) { k.Append(k.name, k.value()) })
		}
		c.await(replacing)
		// The others commit more commands than the old leader can have accepted.
		c.fill(others, 50)
		// If the old leader answers after a timeout, wait until the clients have asked again.
		before := waiting(old)
		c.Eventually(c.electionPause(), func() bool {
			return slices.ContainsFunc(waiting(old),
				func(call openCall) bool { return !slices.Contains(before, call) })
		})
		c.Net().Heal()
		c.Sleep(c.electionPause() / 2) // the clients still reach only the old leader
		c.HealAll()
		c.await(appending)
		c.checkKey(key, wrote)
	}
	c.Recover(nil)
}

// checkKey checks that a key has what clients appended: see checkAppends.
func (c *Cluster) checkKey(key string, wrote [][]string) {
	k := c.Clerk()
	value := ""
	k.expect("all faults have ended", func() {
		value = k.Get(key)
		k.Get(filler)
	})
	c.checkAppends(value, wrote...)
}

func delayedCommit(c *Cluster) {
	const rounds, clients = 2, 3
	c.AtLeast(sim.CountOperations, rounds*clients)
	for round := range rounds {
		key := fmt.Sprint("k", round)
		clerks := c.establishedClerks(clients)
		wrote := make([][]string, clients)
		for i, k := range clerks {
			wrote[i] = []string{k.value()}
		}
		c.Crash(c.Others(c.Leader())...)
		appending := c.appendEach(clerks, key, wrote)
		c.Sleep(c.stretch(3 * time.Second))
		c.Start()
		c.await(appending)
		c.checkKey(key, wrote)
	}
	c.Recover(nil)
}
