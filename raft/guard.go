package raft

import (
	"hash/crc32"
	"slices"
	"time"

	"6.824/raft/consensus"
)

// A guard upholds what consensus takes for granted: that a message is from this cluster and for
// this server, and that no server forgets. This file keeps the label and the headers up to date;
// admit.go judges the headers of others. A guard belongs to the driver.
type guard struct {
	label
	config   Config
	node     *consensus.Node
	now      time.Duration
	members  *consensus.Configuration
	nameSum  uint32
	lease    leaseSettings
	random   time.Duration    // the first election timeout, from which to draw a cluster ID
	contacts map[int]*contact // by server

	mustSave bool // the label has changed so that it is worth a write of its own
	unsaved  bool // marks have risen, which can wait for another write
	onDisk   bool // the final cluster ID is durable

	markDue, saveDue, warnDue time.Duration
	abstainUntil              time.Duration // it takes no part in elections before that

	hadLeader bool  // in this run, so a majority has agreed with its disk and its settings
	err       error // why the peer must stop
}

// A contact is what a guard remembers of another server.
type contact struct {
	header      string        // for messages to it; empty if outdated
	admitted    string        // its last header, if that needs no second look
	objectUntil time.Duration // its last reply showed a mismatch, which counts until then
}

// How often, at most, a guard adds risen marks to a write, and logs a refused message.
const saveInterval, warnInterval = time.Second, 10 * time.Second

func newGuard(l label, node *consensus.Node, config Config) *guard {
	g := &guard{
		label: l, config: config, node: node, random: node.Deadline(),
		nameSum: crc32.Checksum([]byte(l.name), castagnoli), contacts: map[int]*contact{},
		unsaved: true,
	}
	g.followMembers() // the stored marks may be older than the stored members
	if config.LeaseDrift > 0 {
		g.lease = leaseSettings{config.ElectionTimeout, config.LeaseDrift}
	}
	if g.promised > g.lease.timeout { // consensus keeps only the promises of its present settings
		g.abstainUntil = g.promised
	}
	return g
}

func (g *guard) contact(server int) *contact {
	c := g.contacts[server]
	if c == nil {
		c = &contact{}
		g.contacts[server] = c
	}
	return c
}

// header returns the header of a message to a server.
func (g *guard) header(to int) string {
	c := g.contact(to)
	if c.header == "" {
		c.header = header{g.server, to, g.nameSum, g.cluster, g.foundersInUse(), g.lease,
			g.marks}.encode()
	}
	return c.header
}

func (g *guard) foundersInUse() int {
	if _, index := g.node.Members(); index > 0 {
		return 0
	}
	return g.founders
}

// votes reports whether a server has a vote. Only such a server's mark is kept: any other may lose
// its disk, since it has to catch up before it counts.
func (g *guard) votes(server int) bool {
	return slices.Contains(g.members.Voters, server) || slices.Contains(g.members.Old, server)
}

func (g *guard) setCluster(id clusterID) {
	if id != g.cluster {
		g.cluster, g.mustSave = id, true
		clear(g.contacts)
	}
}

// raise records a mark.
func (g *guard) raise(m mark) {
	first := g.marks.find(m.server) < 0
	if !g.marks.raise(m) {
		return
	}
	g.unsaved = true
	g.mustSave = g.mustSave || first && m.server != g.server
	for _, c := range g.contacts {
		c.header = ""
	}
}

// followMembers drops the marks of servers that have lost their votes.
func (g *guard) followMembers() {
	if members, _ := g.node.Members(); members != g.members {
		g.members = members
		g.marks = slices.DeleteFunc(g.marks, func(m mark) bool { return !g.votes(m.server) })
		clear(g.contacts)
	}
}

// beforeWrite updates the label after the steps of a batch.
func (g *guard) beforeWrite() {
	g.followMembers()
	if g.cluster.final {
		return
	}
	if s := g.node.Status(); s.Role == Leader {
		id := clusterID{g.cluster.number, g.node.Term(s.CommitIndex) == s.Term}
		if id.number == 0 {
			id.number = drawNumber(g.name, g.random)
		}
		g.setCluster(id)
	}
}

// needsWrite reports whether the label must be written even if nothing else has changed. A server
// that has never had a leader leaves its disk alone, so that wrong arguments can be corrected.
func (g *guard) needsWrite() bool { return g.mustSave && g.cluster.number != 0 }

// toSave returns the label for the write that begins, or nil if the stored one will do.
func (g *guard) toSave() []byte {
	if !g.mustSave && !(g.unsaved && g.now >= g.saveDue) {
		return nil
	}
	g.mustSave, g.unsaved, g.saveDue = false, false, g.now+saveInterval
	return g.encode()
}

// beforeSend raises this server's own mark to what is durable. writing says that a write is still
// in progress.
func (g *guard) beforeSend(s *Status, writing bool) {
	g.hadLeader = g.hadLeader || s.Leader >= 0
	g.onDisk = g.onDisk || g.cluster.final && !g.mustSave && !writing
	m := mark{server: g.server, term: s.Term}
	// The index changes with every command, and headers should not.
	if g.onDisk && g.now >= g.markDue {
		if m.index = min(s.CommitIndex, s.LastIndex-s.Unwritten); m.index > 0 {
			g.markDue = g.now + g.config.Heartbeat/2
		}
	}
	g.raise(m)
}
