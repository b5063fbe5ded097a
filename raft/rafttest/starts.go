package rafttest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/internal/property"
)

var startResultIsValid = checks.Add(sim.Check{
	Name:  "Start",
	Kind:  contract.Safety,
	Paper: "the course's Start",
})

// starts holds, by term, the server whose Start has accepted commands and the indices that it
// returned.
type starts map[int]*promises

type promises struct {
	server  int
	indices map[int]bool
}

// sawStart checks what Start has returned for an accepted command. The course's tests notice only
// the consequences.
func (c *Cluster) sawStart(i, index, term int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	violate := func(check sim.Check, format string, args ...any) {
		what := contract.Say(format, args...)
		c.FailWith(check, sim.Breach{What: what, Server: c.Servers[i], Func: "Start"})
	}
	if index < 1 || term < c.firstTerm() {
		violate(startResultIsValid,
			"%s accepted a command at index %d in term %d. Both count from 1.",
			c.Servers[i], index, term)
		return
	}
	p := c.starts[term]
	if p == nil {
		p = &promises{server: i, indices: map[int]bool{}}
		c.starts[term] = p
	}
	if p.server != i {
		violate(property.ElectionSafety,
			"%s accepted a command as the leader of term %d, and so did %s.",
			c.Servers[i], term, c.Servers[p.server])
	}
	if p.indices[index] {
		violate(startResultIsValid,
			"%s returned index %d for two commands in term %d. It must reject commands when it "+
				"no longer leads, or while it transfers its leadership.",
			c.Servers[i], index, term)
	}
	p.indices[index] = true
}
