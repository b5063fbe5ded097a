package rafttest

import (
	"cmp"
	"reflect"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/internal/property"
	"6.824/raft/internal/rules"
	"6.824/raft/rafttest/names"
)

// deposed returns the scenarios with a leader that has just learned that its term is over.
func deposed() []scenario {
	return []scenario{{
		Name: "TestCommandAtDeposedLeader",
		Doc: "a leader hears of a later term, from another leader or a candidate, and gets a " +
			"command right behind it",
		Paper: "§5.1, §5.3, Figure 2", Seeds: 5, Run: commandAtDeposedLeader,
	}}
}

// messageBound is more than a message takes.
const messageBound = 50 * time.Millisecond

func commandAtDeposedLeader(c *Cluster) {
	rounds := c.Size("rounds", 12)
	c.AtLeast(countDeposedByLeader, int64(rounds/4))
	b := c.learnBallot()
	if b == nil {
		return // the run is then reported as vacuous
	}
	for round := range rounds {
		c.One(c.command(), c.N, true)
		other := c.Leader()
		leader := (other + 1) % c.N
		heard, stop := c.record(leader)
		c.Sleep(c.electionPause() / 4) // so that heartbeats are sent; slow ones take longer
		c.until(c.electionPause(), func() bool { return len(heard.requests) > 0 })
		stop()
		if !c.elect(leader, c.electionBound()) {
			continue
		}
		c.One(c.command(), c.N, true)
		later := c.termOf(leader) + 5
		by := "candidate"
		counter := countDeposedByCandidate
		if round%2 == 0 {
			by = "leader"
			counter = countDeposedByLeader
			heard.replayAsLeader(c, later)
		} else {
			b.ask(c, leader, request{candidate: other, term: later, emptyLog: true})
		}
		if !c.until(messageBound, func() bool { return c.termOf(leader) >= later }) {
			continue // a leader may ignore candidates
		}
		c.Count(counter)
		// To lead again, the deposed leader would have to enter an even later term.
		if index, term, ok := c.Start(leader, c.command()); ok && term == later {
			c.FailAndExit(property.OnlyLeaderCreatesEntries,
				"%s led an earlier term when it heard of term %d from another %s, and then took "+
					"a command as entry %d of term %d. It must become a follower, and refuse. "+
					"The leader of that term can have another entry there.",
				c.Servers[leader], later, contract.Term(by), index, later)
		}
	}
	c.Recover(c.electionBound())
}

// appends returns the recorded AppendEntries and heartbeats. If none is recognized, they must be
// among the unknown requests, so it returns those. Each result has a term.
func (t *tape) appends() []labrpc.Message {
	byKind := map[names.RPC][]labrpc.Message{}
	for _, m := range t.requests {
		if rules.HasFields(m.Body, names.Term) {
			kind := likelyKind(&m)
			byKind[kind] = append(byKind[kind], m)
		}
	}
	if recognized := byKind[names.AppendRPC]; len(recognized) > 0 {
		return recognized
	}
	return byKind[names.UnknownRPC]
}

// replayAsLeader delivers one of the recorded appends again, in a later term, as if its sender led
// that term. It takes the append with the fewest fields set, since an implementation may handle
// heartbeats separately.
func (t *tape) replayAsLeader(c *Cluster, term int) {
	appends := t.appends()
	if len(appends) == 0 {
		lacksTerm := func(m labrpc.Message) bool { return !rules.HasFields(m.Body, names.Term) }
		if slices.ContainsFunc(t.requests, lacksTerm) {
			c.Count(contract.SubjectUnread)
			c.FailCheck(sim.CheckNotVacuous, "the suite could not read a leader's requests. It "+
				"knows their term by the name Term.")
		}
		return
	}
	m := slices.MinFunc(appends, func(a, b labrpc.Message) int {
		return cmp.Compare(fieldsSet(a.Body), fieldsSet(b.Body))
	})
	rules.FieldOf(m.Body, names.Term).SetNumber(term)
	c.Annotate(m.To, "hears from %s as the leader of term %d", m.From, term)
	c.World.Dial("client as "+m.From, m.To).Send(m.Method, m.Body)
}

func fieldsSet(message any) (n int) {
	body := reflect.ValueOf(message).Elem()
	for _, field := range body.Fields() {
		if !field.IsZero() {
			n++
		}
	}
	return n
}
