package rafttest

import (
	"fmt"
	"regexp"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/internal/property"
)

var (
	indicesCountCommands = checks.Add(sim.Check{
		Name:     "indices count commands",
		Kind:     contract.Safety,
		Paper:    "Raft extended, §5.3 and Figure 2",
		Scripted: true,
	})
	noCommitmentWithoutMajority = checks.Add(sim.Check{
		Name:  "no commitment without a majority",
		Kind:  contract.Safety,
		Paper: "Raft extended, §5.3",
	})
	commandsAreSentOnce = checks.Add(sim.Check{
		Name:  "each command is sent to each server once",
		Kind:  contract.Cost,
		Paper: "the course's bound on bytes",
		Act:   &sim.Act{Request: true},
	})
	leaderTakesCommands = checks.Add(sim.Check{
		Name:  "a leader takes commands",
		Kind:  contract.Liveness,
		Paper: "Raft extended, §5.3",
	})
	acceptedCommandsCommit = checks.Add(sim.Check{
		Name:  "every accepted command is committed",
		Kind:  contract.Liveness,
		Paper: "Raft extended, §5.3",
		Act:   &sim.Act{Fields: []*regexp.Regexp{property.CommitField}},
	})
	termsHold = checks.Add(sim.Check{
		Name:  "terms hold",
		Kind:  contract.Cost,
		Paper: "Raft extended, §5.2",
	})
	callsForElection = checks.Add(sim.Check{
		Name:  "calls for an election",
		Kind:  contract.Cost,
		Paper: "the course's bound",
		Act:   &sim.Act{Request: true},
	})
	callsWhileIdle = checks.Add(sim.Check{
		Name:  "calls while idle",
		Kind:  contract.Cost,
		Paper: "the course's bound",
		Act:   &sim.Act{Request: true},
	})
	callsForAgreement = checks.Add(sim.Check{
		Name:  "calls for agreement",
		Kind:  contract.Cost,
		Paper: "the course's bound",
		Act:   &sim.Act{Request: true},
	})
)

// agreement returns the scenarios of the course's part 2B.
func agreement() []scenario {
	return []scenario{
		{
			Name: "TestBasicAgree2B",
			Doc:  "commands are agreed on, one after the other, from index 1", Paper: "§5.3",
			Course: true, Setup: setup{ServersBefore2020: 5}, Run: basicAgree,
		}, {
			Name: "TestRPCBytes2B", Doc: "each command is sent to each server once", Paper: "§5.3",
			Course: true, Run: rpcBytes,
		}, {
			Name:   "TestFollowerFailure2B",
			Doc:    "followers fail one after the other, until there is no majority",
			Paper:  "§5.3",
			Course: true, Run: followerFailure,
		}, {
			Name: "TestLeaderFailure2B",
			Doc:  "leaders fail one after the other, until there is no majority", Paper: "§5.3",
			Course: true, Run: leaderFailure,
		}, {
			Name: "TestFailAgree2B", Doc: "a follower that was isolated catches up", Paper: "§5.3",
			Course: true, Run: failAgree,
		}, {
			Name:   "TestFailNoAgree2B",
			Doc:    "no agreement while most followers are isolated, and agreement after that",
			Paper:  "§5.3",
			Course: true, Setup: setup{Servers: 5}, Run: failNoAgree,
		}, {
			Name:   "TestConcurrentStarts2B",
			Doc:    "commands that are proposed at the same time are all committed, once",
			Paper:  "§5.3",
			Course: true, Run: concurrentStarts, Stalls: sim.BriefStalls,
		}, {
			Name:   "TestRejoin2B",
			Doc:    "a leader that was isolated returns with entries that no other server has",
			Paper:  "§5.3",
			Course: true, Run: rejoin,
		}, {
			Name: "TestBackup2B", Doc: "a leader backs up quickly over long conflicting logs",
			Paper:  "§5.3",
			Course: true, Setup: setup{Servers: 5}, Run: backup,
		}, {
			Name:   "TestCount2B",
			Doc:    "elections, agreement and idle time take no more calls than necessary",
			Paper:  "§5.2",
			Course: true, Run: countCalls,
		},
	}
}

// expectIndex checks the index of a command.
func (c *Cluster) expectIndex(got, want int) {
	if got != want {
		c.FailCheck(indicesCountCommands,
			"A command got index %d, but it is command number %d of this log.", got, want)
	}
}

// expectNobody checks that no server has applied index.
func (c *Cluster) expectNobody(index int, why string) {
	if n, command := c.Applied(index); n > 0 {
		c.FailCheck(noCommitmentWithoutMajority,
			"%d servers have applied %v at index %d, though %s.",
			n, command, index, contract.Term(why))
	}
}

func basicAgree(c *Cluster) {
	c.AtLeast(countAgreed, 3)
	for index := 1; index <= 3; index++ {
		c.expectNobody(index, "no command has been proposed yet")
		c.expectIndex(c.One(index*100, c.N, false), index)
	}
}

func rpcBytes(c *Cluster) {
	c.AtLeast(countAgreed, 11)
	c.One(99, c.N, false)
	before := c.Net().GetTotalBytes()
	sent := 0
	for i := range 10 {
		command := c.text(5000)
		c.expectIndex(c.One(command, c.N, false), 2+i)
		sent += len(command)
	}
	took := c.Net().GetTotalBytes() - before
	if bound := int64(c.N*sent + 50000); took > bound && !c.boundIsWaived() {
		c.FailCheck(commandsAreSentOnce,
			"Commands of %d bytes took %d bytes on the network, more than %d.", sent, took, bound)
	}
}

func followerFailure(c *Cluster) {
	c.AtLeast(countAgreed, 3)
	c.One(101, c.N, false)
	first := c.Leader()
	c.Disconnect((first + 1) % c.N)
	c.One(102, c.N-1, false)
	c.Sleep(c.electionPause())
	c.One(103, c.N-1, false)

	second := c.Leader()
	c.Disconnect(c.Others(second)...)
	index, _, ok := c.Start(second, 104)
	if !ok {
		c.FailCheck(leaderTakesCommands,
			"%s led a moment ago but rejects a command.", c.Servers[second])
	}
	c.expectIndex(index, 4)
	c.Sleep(2 * c.electionPause())
	c.expectNobody(index, "its leader was isolated")
}

func leaderFailure(c *Cluster) {
	c.AtLeast(countAgreed, 3)
	c.AtLeast(countTerms, 2)
	c.One(101, c.N, false)
	c.Disconnect(c.Leader())
	c.One(102, c.N-1, false)
	c.Sleep(c.electionPause())
	c.One(103, c.N-1, false)

	c.Disconnect(c.Leader())
	for i := range c.N {
		c.Start(i, 104)
	}
	c.Sleep(2 * c.electionPause())
	c.expectNobody(4, "two of three servers were isolated")
}

func failAgree(c *Cluster) {
	c.AtLeast(countAgreed, 7)
	c.One(101, c.N, false)
	away := (c.Leader() + 1) % c.N
	c.Disconnect(away)
	c.One(102, c.N-1, false)
	c.One(103, c.N-1, false)
	c.Sleep(c.electionPause())
	c.One(104, c.N-1, false)
	c.One(105, c.N-1, false)

	c.Connect(away)
	c.One(106, c.N, true)
	c.Sleep(c.electionPause())
	c.One(107, c.N, true)
}

func failNoAgree(c *Cluster) {
	c.AtLeast(countAgreed, 2)
	c.One(10, c.N, false)
	first := c.Leader()
	away := []int{(first + 1) % c.N, (first + 2) % c.N, (first + 3) % c.N}
	c.Disconnect(away...)
	index, _, ok := c.Start(first, 20)
	if !ok {
		c.FailCheck(leaderTakesCommands, "%s led a moment ago but rejects a command.",
			c.Servers[first])
	}
	c.expectIndex(index, 2)
	c.Sleep(2 * c.electionPause())
	c.expectNobody(index, "three of five servers were isolated")

	c.Connect(away...)
	second := c.Leader() // if one of the three isolated servers leads, index 2 is lost
	index, _, ok = c.Start(second, 30)
	if !ok || index < 2 || index > 3 {
		c.FailCheck(indicesCountCommands,
			"The leader should have accepted the command at index 2 or 3, but Start returned "+
				"isLeader=%v and index %d.", ok, index)
	}
	c.One(1000, c.N, true)
}

// together runs f for 0 to n-1, each in an actor of its own, and waits for them.
func (c *Cluster) together(n int, f func(c *Cluster, i int)) {
	actors := sim.NewWorkload(c.World)
	for i := range n {
		actors.Go(fmt.Sprintf("actor %d", i), func(a *sim.Actor) { f(c.as(a), i) })
	}
	c.awaitEnd(actors)
}

func concurrentStarts(c *Cluster) {
	c.AtLeast(countChecked, 1)
	for range 5 {
		leader := c.Leader()
		_, term, ok := c.Start(leader, 1)
		if !ok {
			continue // it has just lost leadership
		}
		const n = 5
		var indices [n]int
		moved := false
		c.together(n, func(c *Cluster, i int) {
			index, t, ok := c.Start(leader, 100+i)
			c.mu.Lock()
			defer c.mu.Unlock()
			indices[i] = index
			moved = moved || !ok || t != term
		})
		if moved {
			continue
		}
		var commands []any
		for _, index := range indices {
			command := c.WaitApplied(index, c.N, term)
			if command == nil {
				moved = true
			}
			commands = append(commands, command)
		}
		if moved {
			continue // an entry of an earlier term may be replaced
		}
		for i := range n {
			if !slices.Contains(commands, any(100+i)) {
				c.FailCheck(acceptedCommandsCommit,
					"The leader accepted commands 100 to 104 in one term, but %v were applied "+
						"at their indices %v.", commands, indices)
			}
		}
		c.Count(countChecked)
		return
	}
	c.reportNoStableLeader()
}

// reportNoStableLeader fails the run because no leader stayed long enough to take commands.
func (c *Cluster) reportNoStableLeader() {
	if c.Counter(countStarted) == 0 {
		c.FailCheck(agreementIsReached,
			"GetState says that a server leads, but its Start takes no command.")
		return
	}
	c.FailCheck(termsHold, "The test caused no fault, but the leader changed too often.")
}

func rejoin(c *Cluster) {
	c.AtLeast(countAgreed, 4)
	c.AtLeast(countTerms, 2)
	c.One(101, c.N, true)
	first := c.Leader()
	c.Disconnect(first)
	for _, command := range []int{102, 103, 104} { // no other server will get these
		c.Start(first, command)
	}
	c.One(103, 2, true)

	second := c.Leader()
	c.Disconnect(second)
	c.Connect(first)
	c.One(104, 2, true)
	c.Connect(second)
	c.One(105, c.N, true)
}

func backup(c *Cluster) {
	c.AtLeast(countAgreed, 102)
	c.AtLeast(countTerms, 3)
	c.One(c.command(), c.N, true)

	// A leader with one follower accepts entries that won't be committed.
	first := c.Leader()
	pair := []int{first, (first + 1) % c.N}
	three := []int{(first + 2) % c.N, (first + 3) % c.N, (first + 4) % c.N}
	c.Disconnect(three...)
	c.flood(first, 50)
	c.Sleep(c.electionPause() / 2)
	c.Disconnect(pair...)
	c.Connect(three...)
	c.agreeOften(50, 3)

	// The leader of the other three loses a follower, and accepts entries that won't be committed,
	// too.
	second := c.Leader()
	other := three[0]
	if other == second {
		other = three[1]
	}
	c.Disconnect(other)
	c.flood(second, 50)
	c.Sleep(c.electionPause() / 2)

	// The first two and the one without such entries agree on a log.
	c.Disconnect(c.All()...)
	c.Connect(append(pair, other)...)
	c.agreeOften(50, 3)
	c.Connect(c.All()...)
	c.One(c.command(), c.N, true)
}

// flood proposes n commands to a server without waiting for agreement.
func (c *Cluster) flood(server, n int) {
	for range n {
		c.Start(server, c.command())
	}
}

func (c *Cluster) agreeOften(times, expected int) {
	for range times {
		c.One(c.command(), expected, true)
	}
}

func countCalls(c *Cluster) {
	c.AtLeast(countChecked, 1)
	c.countElection(c.FailCheck)
	if !c.countAgreement() {
		c.reportNoStableLeader()
	}
	c.countIdle(c.FailCheck)
}

// allCalls returns the number of calls to all servers.
func (c *Cluster) allCalls() (n int) {
	for i := range c.N {
		n += c.Calls(i)
	}
	return n
}

// countElection waits for the first leader, and checks the number of calls until then.
func (c *Cluster) countElection(violate func(check sim.Check, format string, args ...any)) {
	c.Leader()
	if n := c.allCalls(); n < 1 || (n > 30 && !c.boundIsWaived()) {
		violate(callsForElection, "The first election took %d RPCs, but should take 1 to 30.", n)
	}
}

// countIdle checks the number of calls in the next second.
func (c *Cluster) countIdle(violate func(check sim.Check, format string, args ...any)) {
	before := c.allCalls()
	c.Sleep(time.Second)
	if n := c.allCalls() - before; n > 3*20 {
		violate(callsWhileIdle,
			"In one second without commands, the servers sent %d RPCs. The limit is %d.", n,
			3*20)
	}
}

// countAgreement checks the number of calls for agreement on several commands. It returns false if
// the term keeps changing.
func (c *Cluster) countAgreement() bool {
	const n, bound = 11, 42
tries:
	for range 5 {
		leader := c.Leader()
		before := c.allCalls()
		first, term, ok := c.Start(leader, 1)
		if !ok {
			continue
		}
		var commands []int
		for i := 1; i <= n; i++ {
			command := c.command()
			index, t, ok := c.Start(leader, command)
			if !ok || t != term {
				continue tries
			}
			c.expectIndex(index, first+i)
			commands = append(commands, command)
		}
		for i, command := range commands {
			switch got := c.WaitApplied(first+1+i, c.N, term); got {
			case nil:
				continue tries
			case command:
			default:
				c.FailCheck(property.StateMachineSafety,
					"Command %d got index %d, but %v was applied there in the same term.",
					command, first+1+i, got)
			}
		}
		for _, s := range c.States() {
			if s.term != term {
				continue tries
			}
		}
		if took := c.allCalls() - before; took > bound && !c.boundIsWaived() {
			c.FailCheck(callsForAgreement,
				"Agreement on %d commands that were proposed at once took %d RPCs. The limit "+
					"is %d.", n+1, took, bound)
		}
		c.Count(countChecked)
		return true
	}
	return false
}
