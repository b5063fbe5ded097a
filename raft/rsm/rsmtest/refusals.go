package rsmtest

import (
	"context"
	"fmt"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm"
)

var refusedHasNoEffect = checks.Add(sim.Check{
	Name: "a refused operation is not executed",
	Kind: contract.Safety,
})

// refusals overloads a slow service whose leaders crash. Its clients give up attempts quickly and
// repeat them, and they believe [rsm.Refused].
func refusals(w *sim.World) {
	const clients, crashes = 5, 3
	const applying = 30 * time.Millisecond
	w.AtLeast(sim.CountOperations, 5)
	w.AtLeast(countRefusals, 5)
	w.AtLeastInTen(countRepeatedAttempts, 100)
	g := newGroup(w, func(c *rsm.Config) { c.MaxInFlight, c.MaxRaftState = 2, 1000 })
	end := g.Now() + 7*time.Second
	writers := make([]*impatientClient, clients)
	for i := range writers {
		writers[i] = &impatientClient{g: g, session: g.client().session}
	}
	for i, c := range writers {
		g.Go(fmt.Sprint("writer ", i), func(a *sim.Actor) {
			for a.Now() < end {
				c.write(a)
			}
		})
	}
	for i := range g.replicas {
		g.replica(i).journal.take(applying, 0)
	}
	for range crashes {
		g.Sleep(time.Second + time.Duration(w.Rand("scenario").IntN(1000))*time.Millisecond)
		leader := g.elected()
		g.Crash(leader)
		g.Start(leader)
		g.replica(leader).journal.take(applying, 0)
	}
	g.Wait()
	g.Sleep(answerBound) // for the operations that are still in the log
	lines := g.replica(g.elected()).journal.read()
	g.agree(lines...)
	for _, c := range writers {
		c.check(lines)
	}
}

// An impatientClient repeats a request until it has the result or a refusal.
type impatientClient struct {
	g            *group
	session, seq int64
	answered     []string
	refused      []string
}

// write adds a new line, at a server that believes that it leads.
func (c *impatientClient) write(a *sim.Actor) {
	c.seq++
	request := rsm.Request{Session: c.session, Seq: c.seq}
	line := fmt.Sprint(request)
	r := a.Rand(a.Name())
	for giveUp := a.Now() + answerBound; a.Now() < giveUp; c.g.Count(countRepeatedAttempts) {
		a.Sleep(sim.LogUniform(r, time.Millisecond, 200*time.Millisecond))
		patience := sim.LogUniform(r, time.Millisecond, 200*time.Millisecond)
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		_, err := c.leader().Submit(ctx, request, op{Line: line})
		cancel()
		a.Yield()
		switch {
		case err == nil:
			c.g.Count(sim.CountOperations)
			c.answered = append(c.answered, line)
			return
		case rsm.Refused(err):
			c.g.Count(countRefusals)
			c.refused = append(c.refused, line)
			return
		}
	}
}

// leader returns a server that leads, or else any server.
func (c *impatientClient) leader() (server *replica) {
	for i := range c.g.Servers {
		server = c.g.replica(i)
		if _, leads := server.Raft().GetState(); leads {
			break
		}
	}
	return server
}

// check compares what the client was told with the lines of the journal.
func (c *impatientClient) check(lines []string) {
	for _, line := range c.refused {
		if slices.Contains(lines, line) {
			c.g.FailAndExit(refusedHasNoEffect,
				"The request %s was refused, and it was executed.", line)
		}
	}
	for _, line := range c.answered {
		if !slices.Contains(lines, line) {
			c.g.FailAndExit(CheckWriteHappensOnce.Citing("Ongaro's dissertation, §6.3"),
				"The request %s was answered, and it was not executed.", line)
		}
	}
}
