package kvtest

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rsm/rsmtest"
)

var (
	leaderChangeIsNoticedCheck = checks.Add(sim.Check{
		Name:  "a leader change is noticed",
		Kind:  contract.Liveness,
		Paper: "Raft extended, §8",
	})
	oldSessionsAreDropped = checks.Add(sim.Check{
		Name:  "old sessions are dropped",
		Kind:  contract.Space,
		Paper: "Ongaro's dissertation, §6.3",
	})
)

// exactlyOnce is where the papers say how a request is executed once.
const exactlyOnce = "§8; Ongaro's dissertation, §6.3"

// clients returns the scenarios of clients in trouble.
func clients() []scenario {
	return []scenario{
		{
			Name: "TestDuplicatedRequests", Paper: exactlyOnce,
			Doc:   "requests of clients arrive twice, the second time long after other requests",
			Setup: setup{MaxRaftState: 1500}, Run: duplicatedRequests,
		}, {
			Name: "TestLostReplies", Paper: exactlyOnce,
			Doc: "answers are lost, so clients ask again, " +
				"even after all servers have restarted from snapshots",
			Setup: setup{MaxRaftState: 600}, Run: lostReplies,
		}, {
			Name: "TestRetryAtNewLeader", Paper: exactlyOnce,
			Doc: "leaders crash after they have executed an operation and before they answer: " +
				"the next leader knows about it",
			Setup: setup{MaxRaftState: 1500}, Run: retryAtNewLeader,
		}, {
			Name: "TestLeaderChangeIsNoticed", Paper: "§8",
			Doc:   "clients that wait at a deposed leader are told, and continue with the new one",
			Setup: setup{Servers: 5, MaxRaftState: 1500}, Run: leaderChangeIsNoticed,
		}, {
			Name: "TestDeposedLeaderAnswers", Paper: "§8", Needs: []labtest.Ability{Prompt},
			Doc: "a leader that steps down answers all waiting clients at once, " +
				"even if it can't reach any server",
			Setup: setup{Servers: 5}, Run: deposedLeaderAnswers,
		}, {
			Name: "TestClientsCrash", Paper: exactlyOnce, Needs: []labtest.Ability{Clients},
			Doc: "clients crash during operations, which happen once or not at all",
			Run: clientsCrash,
		}, {
			Name: "TestSessionsExpire", Paper: "Ongaro's dissertation, §6.3",
			Needs: []labtest.Ability{Clients, Expiry},
			Doc: "many clients come and go: servers drop old sessions, " +
				"and still no operation happens twice",
			Setup: setup{MaxRaftState: 1000, MaxSessions: 12}, Run: sessionsExpire,
		},
	}
}

func duplicatedRequests(c *Cluster) {
	c.AtLeast(trace.KindDuplicated, 50)
	c.AtLeast(sim.CountOperations, 35)
	c.Inject(rsmtest.Late(c.Servers, labrpc.Uniform(100*time.Millisecond, 1500*time.Millisecond),
		0.08, 0.5)...)
	l := c.Load(Load{Clients: 5, Gap: 10 * time.Millisecond, Reads: 0.4, Rich: 0.4})
	for range 5 {
		c.Sleep(c.stretch(time.Duration(500+c.rand.IntN(500)) * time.Millisecond))
		if leader, _, ok := c.LeaderNow(); ok {
			c.Inject(fault.Fault{Kind: fault.KindCrash, For: 300 * time.Millisecond,
				Nodes: c.Names(leader), Mode: disk.Lose})
		}
	}
	c.Recover(l)
}

func lostReplies(c *Cluster) {
	c.AtLeast(trace.KindReplyDropped, 40)
	c.AtLeast(sim.CountOperations, 25)
	c.AtLeast(trace.KindCrash, 9)
	c.Inject(fault.Fault{Kind: fault.KindLink, From: []string{"kv*"}, To: []string{"client*"},
		Link: &labrpc.Conditions{DropReply: 0.5}})
	l := c.Load(Load{Clients: 4, Gap: 10 * time.Millisecond, Reads: 0.3, Rich: 0.25})
	for range 6 {
		c.Sleep(c.stretch(time.Duration(600+c.rand.IntN(500)) * time.Millisecond))
		c.Crash()
		c.Start()
	}
	c.Recover(l)
}

func retryAtNewLeader(c *Cluster) {
	c.AtLeast(sim.CountOperations, 80)
	c.AtLeast(countCrashedBeforeAnswer, 8)
	l := c.Load(Load{Clients: 4, Gap: 25 * time.Millisecond, Reads: 0.3})
	for range 8 {
		leader := c.Leader()
		// The leader executes requests, but clients don't hear from it any more. Then it crashes.
		c.Inject(fault.Fault{Kind: fault.KindCut, For: c.stretch(500 * time.Millisecond),
			From: c.Names(leader), To: []string{"client*"}})
		c.Sleep(time.Duration(2+c.rand.IntN(20)) * time.Millisecond)
		c.Inject(fault.Fault{Kind: fault.KindCrash, For: c.stretch(400 * time.Millisecond),
			Nodes: c.Names(leader), Mode: c.anyCrash()})
		c.Count(countCrashedBeforeAnswer)
		c.Sleep(c.stretch(time.Duration(800+c.rand.IntN(200)) * time.Millisecond))
	}
	c.Recover(l)
}

func leaderChangeIsNoticed(c *Cluster) {
	c.AtLeast(sim.CountOperations, 30)
	l := c.Load(Load{Clients: 5, Gap: 80 * time.Millisecond})
	for range 2 {
		c.Sleep(300 * time.Millisecond)
		leader := c.Leader()
		friend := (leader + 1) % c.N
		c.Inject(fault.Fault{Kind: fault.KindPartition,
			Groups: [][]string{c.Names(leader, friend), c.Names(c.Others(leader, friend)...)}})
		c.Sleep(c.electionPause())
		if c.suite.Has(Prompt) {
			l.expectAnswers(2*c.electionPause(), "three of five servers have another leader")
		}
		// A leader that can't know of its successor may keep its clients waiting. Once the
		// partition ends, it learns of the successor and must answer them.
		c.Heal()
		l.expectAnswers(c.patience()/2, "all servers are connected again")
	}
	c.Recover(l)
}

// expectAnswers waits until all present operations are answered.
func (l *Load) expectAnswers(bound time.Duration, when string) {
	c, began := l.c, l.c.Now()
	waits := func(k *clerk) bool { return k.doing != nil && k.began <= began }
	ok := c.Eventually(bound, func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		return !slices.ContainsFunc(l.clerks, waits)
	})
	if !ok {
		c.FailAndExit(leaderChangeIsNoticedCheck,
			"For %v, %s, and clients still wait for answers: %v. A leader that took their "+
				"commands must find out that it was deposed.", bound, contract.Term(when),
			c.waiting())
	}
}

func deposedLeaderAnswers(c *Cluster) {
	const rounds, slack = 3, 50 * time.Millisecond
	c.AtLeast(sim.CountOperations, 60)
	c.AtLeast(countWaitedAtDeposedLeader, rounds)
	waiting := c.watchCalls()
	l := c.Load(Load{Clients: 5, Gap: 40 * time.Millisecond, Reads: 0.4})
	for range rounds {
		c.Sleep(500 * time.Millisecond)
		leader := c.Leader()
		c.Partition([]int{leader}, c.Others(leader))
		leads := true
		var before []openCall
		c.Eventually(c.patience(), func() bool {
			_, leads = c.Raft(leader).GetState()
			if leads {
				before = waiting(leader)
			}
			return !leads
		})
		c.Add(countWaitedAtDeposedLeader, int64(len(before)))
		c.Sleep(slack)
		still := waiting(leader)
		for _, call := range before {
			if !leads && slices.Contains(still, call) {
				c.FailCheck(leaderChangeIsNoticedCheck,
					"%s stepped down %v ago and has not answered %s, which came before that.",
					c.Servers[leader], slack, call)
			}
		}
		c.Net().Heal()
	}
	c.Recover(l)
}

// An openCall is a call that a server has received and not answered.
type openCall struct {
	n              uint64
	client, method string
}

func (o openCall) String() string { return o.Message().String() }

func (o openCall) Message() contract.Message {
	return contract.Say("call %d of %s, %s", o.n, o.client, o.method)
}

// watchCalls tracks the calls of clients. The returned function lists those that a server has
// received and not answered.
func (c *Cluster) watchCalls() (waiting func(server int) []openCall) {
	open := map[string]map[openCall]bool{}
	for _, name := range c.Servers {
		open[name] = map[openCall]bool{}
	}
	c.OnEvent(func(e sim.Event) {
		calls := open[e.To]
		if calls == nil || !strings.HasPrefix(e.Node, "client") {
			return
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		call := openCall{e.N, e.Node, e.Method}
		switch e.Kind {
		case trace.KindDelivered:
			calls[call] = true
		case trace.KindReplied:
			delete(calls, call)
		}
	})
	return func(server int) []openCall {
		c.mu.Lock()
		defer c.mu.Unlock()
		return slices.SortedFunc(maps.Keys(open[c.Servers[server]]),
			func(a, b openCall) int { return strings.Compare(a.String(), b.String()) })
	}
}

func clientsCrash(c *Cluster) {
	c.AtLeast(countClientsCrashed, 10)
	c.AtLeast(sim.CountOperations, 100)
	// With many open operations per key, the history could not be checked in time. So there are
	// many keys.
	l := c.Load(Load{Clients: 5, Keys: 30, Gap: 15 * time.Millisecond, Rich: 1, Reads: 0.3,
		Crash: 0.3})
	for range 6 {
		c.Sleep(time.Duration(500+c.rand.IntN(500)) * time.Millisecond)
		if leader, _, ok := c.LeaderNow(); ok {
			c.Inject(fault.Fault{Kind: fault.KindIsolate, For: 600 * time.Millisecond,
				Nodes: c.Names(leader)})
		}
	}
	c.Recover(l)
}

func sessionsExpire(c *Cluster) {
	const waves, visitors = 24, 6
	c.AtLeast(sim.CountOperations, waves*visitors)
	c.AtLeastInTen(countUnclearOperations, 3)
	c.Inject(fault.Fault{Kind: fault.KindLink, From: []string{"client*"}, To: []string{"kv*"},
		Link: &labrpc.Conditions{Duplicate: 0.3, DropReply: 0.1,
			Delay: labrpc.Bimodal(labrpc.Uniform(0, 3*time.Millisecond),
				labrpc.Uniform(20*time.Millisecond, 200*time.Millisecond), 0.1)}})
	l := c.Load(Load{Clients: 4, Keys: 15, Gap: 40 * time.Millisecond, Rich: 1, Reads: 0.2,
		Patience: 5 * time.Second})
	for wave := range waves {
		if wave%4 == 0 {
			c.muteClient(l.clerk(c.rand.IntN(l.Clients)).name)
		}
		visit := sim.NewWorkload(c.World)
		for i := range visitors {
			k := c.Rich()
			visit.Go(k.name, func(*sim.Actor) {
				k.do(context.Background(),
					Op{Kind: "put", Key: fmt.Sprintf("visitor%d", i), Value: k.value()})
				k.hangup()
			})
		}
		if !c.Eventually(c.patience(), visit.Ended) {
			c.FailAndExit(rsmtest.CheckOperationsAreAnswered.Citing("Raft extended, §8"),
				"After %v, clients still wait for the answer to their only operation: %v.",
				c.patience(), c.waiting())
		}
	}
	c.Recover(l)
	// There are 21 keys of some dozens of bytes, and 12 sessions.
	const most = 2500
	if size := c.snapshotSize(); size > most || size == 0 {
		c.FailCheck(oldSessionsAreDropped,
			"Servers may keep at most %d of %d sessions, but the snapshot has %d "+
				"bytes instead of 1 to %d.", c.setup.MaxSessions, waves*visitors, size, most)
	}
	c.checkSizes()
}

// muteClient has a client's request executed and the answer lost. When the client can ask again,
// its session has been dropped.
func (c *Cluster) muteClient(name string) {
	const long = 400 * time.Millisecond
	client := []string{name}
	servers := []string{"kv*"}
	c.Inject(fault.Fault{Kind: fault.KindCut, For: long, From: servers, To: client},
		fault.Fault{Kind: fault.KindCut, At: time.Duration(5+c.rand.IntN(40)) * time.Millisecond,
			For: long, From: client, To: servers})
}
