package rsmtest

import (
	"context"
	"time"

	"github.com/anishathalye/porcupine"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/rsmtest/internal/machinecheck"
	"6.824/raft/rsm/service"
)

// This file has the servers, clients and faults of TestMachine's scenario TestReplicated. The
// answers are judged by a machinecheck.Referee.

// A machineCluster is a run of that scenario.
type machineCluster struct {
	w       *sim.World
	referee *machinecheck.Referee
	servers *Replicas
	history *sim.History
	clients int // the number of clients so far
}

// machine is the type of the servers, and so the name of their service.
type machine struct {
	*service.Server[machinecheck.Request, machinecheck.Reply]
}

// patienceAfterFaults is the time in which healthy servers must answer, and must catch up.
const patienceAfterFaults = 30 * time.Second

func (m machineTest) replicated(w *sim.World) {
	const span = 3 * time.Second
	c := &machineCluster{w: w, history: sim.NewHistory(w, timeGoesForward())}
	c.referee = machinecheck.NewReferee(m.subject, w.Rand("operations"),
		func(mistake *machinecheck.Mistake) { reportMistake(w, mistake) })
	c.servers = NewReplicas(w, "machine", 3, c.startServer)
	c.servers.Start()
	w.OnRecovery(c.checkProgress)
	w.OnLoad(c.startClients)
	w.AtLeastInTen(sim.CountOperations, 300)
	w.AtLeastOverall(restoredWhileRunning, 1)

	stopClients := c.startClients()
	c.leaveFollowerBehind()
	w.Inject(fault.Swarm(w.Rand("faults"), c.servers.Names(), span,
		"flaky-links", "random-partitions", "churn"))
	w.Sleep(span)
	w.Heal()
	stopClients()
	c.servers.Repair() // all restart from their snapshots
	c.checkProgress()
}

// restoredWhileRunning counts the snapshots that have replaced the state of a used machine.
const restoredWhileRunning = "restored while running"

func (c *machineCluster) startServer(p Peer) Server {
	config := rsm.Config{Servers: p.Ends, Me: p.Me, Persister: p.Persister, MaxRaftState: 2000}
	replica := c.referee.NewReplica(p.Process.Name(), func() { c.w.Count(restoredWhileRunning) })
	server := &machine{service.Start(replica, config, p.Simulated)}
	p.Serve(server, server.Raft())
	return server
}

// leaveFollowerBehind cuts a follower off for so long that it needs a snapshot from the leader.
func (c *machineCluster) leaveFollowerBehind() {
	leader := c.servers.Leader(patienceAfterFaults)
	follower := c.servers.Names()[(leader+1)%3]
	c.w.Inject(fault.Schedule{
		{At: 500 * time.Millisecond, For: time.Second, Kind: fault.KindIsolate,
			Nodes: []string{follower}},
	})
	c.w.Sleep(2 * time.Second)
}

// startClients starts three clients. stop waits for their last answers.
func (c *machineCluster) startClients() (stop func()) {
	clients := sim.NewWorkload(c.w)
	clients.Start(3, func(int) sim.Client { return c.newClient() })
	return func() {
		clients.Stop()
		c.await(clients)
	}
}

func (c *machineCluster) newClient() sim.Client {
	number := c.clients
	c.clients++
	name := linear.ClientName(number)
	r := c.w.Rand(name)
	client := clerk.NewClient[machinecheck.Request, machinecheck.Reply]("machine",
		c.servers.Dialer(name).Ends)
	ask := func(*sim.Actor) {
		request, ok := c.referee.NewRequest(r)
		if !ok {
			return
		}
		send := client.Write
		if request.Read {
			send = client.Read
		}
		done := c.history.Invoke(number, request)
		reply, err := send(clerk.WithRetryUntilRepaired(context.Background()), request)
		c.w.Ensure(err == nil, sim.CheckLiveness, "%s has failed: %v", request.Call, err)
		done(reply)
		c.referee.CheckReply(name, request, reply)
	}
	return sim.Client{Name: name, Pause: sim.RandomPause(r, 40*time.Millisecond), Request: ask}
}

func (c *machineCluster) await(clients *sim.Workload) {
	ended := c.w.Eventually(patienceAfterFaults, clients.Ended)
	c.w.Ensure(ended, sim.CheckLiveness, "%v after the faults, these clients have no answer: %v",
		patienceAfterFaults, clients.Running())
}

// checkProgress requires that a new client is served, and that all replicas reach the same state.
func (c *machineCluster) checkProgress() {
	client := c.newClient()
	client.Requests = 5
	last := sim.NewWorkload(c.w)
	last.Start(1, func(int) sim.Client { return client })
	c.await(last)
	noneBehind := func() bool { return c.referee.Behind() == nil }
	caughtUp := c.w.Eventually(patienceAfterFaults, noneBehind)
	c.w.Ensure(caughtUp, sim.CheckLiveness, "%v after the faults, these replicas are behind: %v",
		patienceAfterFaults, c.referee.Behind())
	c.referee.CompareReplicas()
}

// timeGoesForward returns a model whose state is the number of writes so far. The referee checks
// that each answer is right for the number in its reply. The history is then linearizable if no
// client gets an answer from an older state than one that was seen before it asked.
func timeGoesForward() porcupine.Model {
	return porcupine.Model{
		Init: func() any { return 0 },
		Step: func(state, input, output any) (bool, any) {
			reply, answered := output.(machinecheck.Reply)
			if !answered {
				return true, state
			}
			least := state.(int)
			if !input.(machinecheck.Request).Read {
				least++
			}
			return reply.Writes >= least, reply.Writes
		},
	}
}
