package rafttest

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/raft/internal/rules"
	"6.824/raft/rafttest/names"
)

// likelyKind returns the kind of RPC that a request or reply seems to belong to: see
// [rules.Guess].
func likelyKind(m *labrpc.Message) names.RPC { return rules.Guess(m.Method, m.Body) }

// isElectionRPC reports whether a kind of RPC asks for a vote or a pre-vote.
func isElectionRPC(kind names.RPC) bool {
	return kind == names.VoteRPC ||
		kind == names.PreVoteRPC
}

// isInstall reports whether a method seems to be InstallSnapshot.
func isInstall(method string) bool { return rules.GuessByMethod(method) == names.SnapshotRPC }

// countVoteRequests counts, from now on, the requests for votes and pre-votes that the chosen
// servers send.
func (c *Cluster) countVoteRequests(counter string, isChosen func(server string) bool) {
	c.OnMessage(func(e *labrpc.Event) {
		if e.Kind != labrpc.Sent || !isChosen(e.From) {
			return
		}
		if isElectionRPC(rules.Guess(e.Method, e.Body())) {
			c.Count(counter)
		}
	})
}

// asksForVote reports whether a message is a request for a vote whose fields can be read, and in
// which term. A pre-vote does not count.
func asksForVote(m *labrpc.Message) (term int, ok bool) {
	if m.Reply || likelyKind(m) != names.VoteRPC || !rules.HasVoteRequestFields(m.Body) {
		return 0, false
	}
	return rules.FieldOf(m.Body, names.Term).Number(), true
}

// A ballot is the form in which an implementation asks for votes: a request and a reply that it
// has sent. The suite fills it in to ask for votes itself, in the role of a candidate. The voter
// can't tell the difference, so it has to keep to the rules.
type ballot struct {
	method      string
	args, reply reflect.Value
	isCertain   bool // the request is a RequestVote, and does not merely resemble one
}

// learnFrom keeps a message if it is a request for a vote, or the reply to such a request. An RPC
// that only resembles RequestVote never displaces the real one.
func (b *ballot) learnFrom(m *labrpc.Message) {
	if m.Reply {
		answersVote := m.Method == b.method && likelyKind(m) != names.PreVoteRPC
		if answersVote && rules.HasFields(m.Body, names.Term, names.Granted) {
			b.reply = reflect.ValueOf(m.Body).Elem()
		}
		return
	}
	if _, ok := asksForVote(m); !ok {
		return
	}
	isCertain := rules.Classify(m.Method, m.Body) != names.UnknownRPC
	if isCertain || !b.isCertain {
		b.method = m.Method
		b.args = reflect.ValueOf(m.Body).Elem()
		b.isCertain = isCertain
	}
}

// learnBallot waits for a leader and returns the form of the requests that elected it, nil if none
// of them could be read.
func (c *Cluster) learnBallot() *ballot {
	b := &ballot{}
	remove := c.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
		b.learnFrom(m)
		return labrpc.Verdict{}
	})
	defer remove()
	c.Leader()
	if !b.args.IsValid() || !b.reply.IsValid() {
		c.failToReadBallot()
		return nil
	}
	return b
}

// A request for a vote in the role of a candidate.
type request struct {
	candidate, term int
	emptyLog        bool // or else its log is more up-to-date than any other
}

// ask asks a server for its vote and returns whether it is granted. If there is no answer, it is
// not.
func (b *ballot) ask(c *Cluster, voter int, r request) (granted bool) {
	args := reflect.New(b.args.Type())
	reply := reflect.New(b.reply.Type())
	args.Elem().Set(b.args)
	if f, ok := b.args.Type().FieldByName("Header"); ok && f.Type.Kind() == reflect.String {
		// It names the sender and the addressee of the original.
		args.Elem().FieldByIndex(f.Index).SetZero()
	}
	set := func(name *names.Pattern, n int) { rules.FieldOf(args.Interface(), name).SetNumber(n) }
	set(names.Term, r.term)
	set(names.Candidate, r.candidate)
	set(names.LastIndex, 0)
	set(names.LastTerm, 0)
	if !r.emptyLog {
		set(names.LastIndex, 1<<20)
		set(names.LastTerm, r.term-1)
	}
	c.Annotate(c.Servers[voter], "is asked for its vote in term %d, as %s would ask", r.term,
		c.Servers[r.candidate])
	answered := false
	end := c.World.Dial("client as "+c.Servers[r.candidate], c.Servers[voter])
	go func() {
		ok := end.Call(b.method, args.Interface(), reply.Interface())
		c.mu.Lock()
		defer c.mu.Unlock()
		answered = ok
	}()
	return c.until(answerToVote, func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		return answered
	}) && rules.FieldOf(reply.Interface(), names.Granted).True() &&
		// a vote of a later term does not count
		rules.FieldOf(reply.Interface(), names.Term).Number() <= r.term
}

// A tape holds requests that servers have sent, to be delivered once more.
type tape struct{ requests []labrpc.Message }

// record records the requests to a server until stop is called.
func (c *Cluster) record(to int) (t *tape, stop func()) {
	t = &tape{}
	return t, c.Net().Hook(func(m *labrpc.Message) (v labrpc.Verdict) {
		if !m.Reply && m.To == c.Servers[to] {
			t.requests = append(t.requests, *m)
		}
		return v
	})
}

// sample returns up to two requests of each method, so that rare methods have their share. Their
// order is random.
func (t *tape) sample(r *rand.Rand) *tape {
	few := &tape{}
	taken := map[string]int{}
	for _, i := range r.Perm(len(t.requests)) {
		m := t.requests[i]
		taken[m.Method]++
		if taken[m.Method] <= 2 {
			few.requests = append(few.requests, m)
		}
	}
	return few
}

// replay delivers the latest n requests again, the oldest of them last, as a network that
// duplicates and reorders messages may do. It ignores the replies.
func (t *tape) replay(c *Cluster, n int) {
	latest := t.requests[max(0, len(t.requests)-n):]
	if len(latest) > 0 {
		c.Annotate(latest[0].To, "gets %d old requests again", len(latest))
	}
	for _, m := range slices.Backward(latest) {
		c.World.Dial("client as "+m.From, m.To).Send(m.Method, m.Body)
		c.Count(countDeliveredAgain)
		c.Sleep(time.Millisecond)
	}
}
