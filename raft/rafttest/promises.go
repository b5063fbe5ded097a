package rafttest

import (
	"reflect"
	"strings"

	"6.824/labrpc"
)

// A witness finds a slip between two critical sections in the first message that shows it. Harm to
// the log takes much more bad luck. It reads only messages with the names of Figure 2, and only
// the network's engine calls it.
type witness struct {
	c        *Cluster
	leaders  map[int]string  // by term, who has sent AppendEntries
	votes    map[vote]string // for whom
	requests map[call]int    // the terms of those without a reply
}

type vote struct {
	voter string
	term  int
}

type call struct {
	from, to string
	n        uint64
}

// watchPromises checks the messages of a Raft that does not report its transitions.
func (c *Cluster) watchPromises() {
	if c.checks.Reports() {
		return
	}
	w := &witness{c, map[int]string{}, map[vote]string{}, map[call]int{}}
	c.Net().Hook(func(m *labrpc.Message) (pass labrpc.Verdict) {
		if body := reflect.Indirect(reflect.ValueOf(m.Body)); m.Reply {
			w.reply(m, body)
		} else if term := intField(body, []string{"term"}); term.IsValid() {
			w.request(m, body, int(term.Int()))
		}
		return pass
	})
}

func (w *witness) request(m *labrpc.Message, body reflect.Value, term int) {
	switch entries := fieldOf(body, []string{"entries"}, reflect.Slice); {
	case m.Method == "Raft.RequestVote" && body.NumField() == 4: // a fifth may mean a pre-vote
		w.requests[call{m.From, m.To, m.N}] = term
	case strings.HasPrefix(m.Method, "Raft.Append") && entries.IsValid() && term > 0:
		w.c.promised(m.From, term)
		if other := w.leaders[term]; other != "" && other != m.From {
			w.c.Violate("only the leader sends AppendEntries", "Raft extended, Figure 2 and §5.2",
				"%s sends AppendEntries of term %d, and so has %s. At most one of them leads "+
					"that term.", m.From, term, other)
		}
		w.leaders[term] = m.From
		for i := range entries.Len() {
			of := intField(reflect.Indirect(entries.Index(i)), []string{"term"})
			if of.IsValid() && int(of.Int()) > term {
				w.c.Violate("a leader sends its own log", "Raft extended, Figure 3 and §5.3",
					"%s sends an entry of term %d as the leader of term %d, whose log can't have "+
						"had it.", m.From, of.Int(), term)
			}
		}
	}
}

func (w *witness) reply(m *labrpc.Message, body reflect.Value) {
	// Not the term of the reply, which some set before they enter the candidate's.
	term, asked := w.requests[call{m.From, m.To, m.N}]
	delete(w.requests, call{m.From, m.To, m.N})
	if !asked || w.c.suite.Has(PreVotes) {
		return
	}
	if granted := boolField(body, grantedNames); !granted.IsValid() || !granted.Bool() {
		return
	}
	w.c.promised(m.To, term)
	if other := w.votes[vote{m.To, term}]; other != "" && other != m.From {
		w.c.Violate("one vote per term", "Raft extended, §5.2",
			"%s grants its vote in term %d to %s, after it has granted it to %s.", m.To, term,
			m.From, other)
	}
	w.votes[vote{m.To, term}] = m.From
}

// promised notes that a server has led or voted in a term, which must survive a crash.
func (c *Cluster) promised(server string, term int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.promisedTerms[server] = max(c.promisedTerms[server], term)
}

// stalledState is GetState where goroutines stall. A later call may overtake this one, and a term
// may be seen before it is saved. So the term is compared only with what was known when the call
// began: the answers of this incarnation, and what the server has promised to others.
func (c *Cluster) stalledState(s *service) (term int, leads bool) {
	c.mu.Lock()
	least := max(s.answeredTerm, c.promisedTerms[s.name])
	c.mu.Unlock()
	term, leads = s.rf.GetState()
	if !s.process.Alive() || !leads && s.failed() {
		return term, false
	}
	if term < least && least > 0 { // a Raft of 2018 may begin below 0
		c.violate("terms never fall", "Raft extended, §5.1 and Figure 2",
			"GetState of %s returned term %d after it had been in term %d. The current term "+
				"never falls, even over crashes, so it must be on disk before a peer "+
				"learns of it.",
			s.name, term, least)
	}
	if leads {
		c.checks.Leads(s.name, s.incarnation, term)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	s.answeredTerm = max(s.answeredTerm, term)
	return term, leads
}
