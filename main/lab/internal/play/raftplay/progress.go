package raftplay

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"6.824/labgob"
	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/play"
	"6.824/raft"
	"6.824/raft/rafttest"
)

// This file notices when the user's Raft gets nowhere. The user may be the cause, by dropping
// messages say, so that is a warning and no verdict.

const (
	lookEvery = 100 * time.Millisecond
	// silence is how long GetState may take before a server counts as stuck.
	silence = 500 * time.Millisecond
	// patience is how long a majority may be without a leader, or a leader without a commit.
	patience = 3 * time.Second
	// flood is the number of calls by one server between two looks that ends the run. The page
	// could not keep up with more.
	flood = 2000
)

// progress has the times of the last looks at which all was well.
type progress struct {
	led, committed time.Duration
	commit         int      // the leader's commit index at the last look
	loops          []string // the places of loops that wait without blocking
	refusal        string   // why the first call that no handler could take has failed
}

// follow looks at the servers until the run ends.
func (o *onlooker) follow(a *sim.Actor) {
	for ; ; a.Sleep(lookEvery) {
		var calls []func()
		for _, name := range o.names {
			s := o.servers[name]
			s.calls = 0
			if s.running() && (s.asked != s.process || s.process.Paused()) {
				s.askedAt = a.Now() // a frozen server is excused
			}
			if s.running() && s.asked != s.process {
				calls = append(calls, s.question())
			}
		}
		a.Ask(calls...)
		o.look(a.Now())
	}
}

// question returns a function that calls GetState.
func (s *server) question() func() {
	p := s.process
	rf := s.rf.Interface().(rafttest.Raft)
	s.asked = p
	return func() {
		p.Enter()
		rf.GetState()
		if p.Alive() {
			s.asked = nil
		}
	}
}

// stuck reports whether a server has long owed the answer to GetState.
func (s *server) stuck(now time.Duration) bool {
	return s.running() && s.asked == s.process && now-s.askedAt >= silence
}

// look notes whether the servers that reach a majority have a leader, and whether it commits.
func (o *onlooker) look(now time.Duration) {
	var leader *State
	able := 0
	for _, name := range o.names {
		if !o.hasQuorum(name) {
			continue
		}
		able++
		s := o.state(o.servers[name])
		if s.Role == raft.Leader && (leader == nil || s.Term > leader.Term) {
			leader = &s
		}
	}
	p := &o.progress
	// If only a few reach a majority, their logs may all be too old to win.
	if leader != nil || able <= len(o.names)/2 {
		p.led = now
	}
	if leader == nil {
		p.committed = now
		return
	}
	last := len(leader.Log)
	if leader.Commit >= last || leader.Log[last-1] != leader.Term || leader.Commit != p.commit {
		p.committed, p.commit = now, leader.Commit
	}
}

// hasQuorum reports whether a server can exchange messages with a majority.
func (o *onlooker) hasQuorum(name string) bool {
	awake := func(name string) bool { m := o.g.Machine(name); return m.Up() && !m.Paused() }
	n := 0
	for _, peer := range o.names {
		if awake(peer) && (peer == name || (!o.g.Cut(name, peer) && !o.g.Cut(peer, name))) {
			n++
		}
	}
	return awake(name) && n > len(o.names)/2
}

// count counts the calls of the servers, and ends the run at a flood.
func (o *onlooker) count(m *labrpc.Event) {
	s := o.servers[m.From]
	if s == nil || m.Reply {
		return
	}
	s.calls++
	if s.calls == flood {
		o.g.Breach(sim.Breach{Check: "nothing is sent without need", Server: m.From,
			Fields: []*regexp.Regexp{}, // so that the report quotes the sender
			Text: fmt.Sprintf("%s has made %d calls within %v, the last of them %s.", m.From,
				flood, lookEvery, m.Method)})
	}
}

// note takes a remark of the simulator. That of package standin/clock has a loop's file and line.
func (p *progress) note(e sim.Event) {
	if e.Finding != trace.BusyLoop {
		return
	}
	if at := contract.Join(":", e.Words.Args...).String(); !slices.Contains(p.loops, at) {
		p.loops = append(p.loops, at)
	}
}

// replied takes a reply. It has a text if the call can never succeed, for a misspelt method say.
func (p *progress) replied(e sim.Event) {
	if e.Text != "" && p.refusal == "" {
		p.refusal = e.Method + ": " + e.Text
	}
}

// warnings says what looks wrong now.
func (o *onlooker) warnings() (all []*play.Text) {
	warn := func(key string, args ...any) {
		all = append(all, play.Say("play.raft.warning."+key, args...))
	}
	now := o.g.Now()
	p := o.progress
	for _, name := range o.names {
		if o.servers[name].stuck(now) {
			warn("stuck", "node", name)
		}
	}
	for _, place := range p.loops {
		warn("loop", "place", place)
	}
	if now-p.led >= patience {
		warn("leader", "seconds", int((now - p.led).Seconds()))
	}
	if now-p.committed >= patience {
		warn("commit", "seconds", int((now - p.committed).Seconds()))
	}
	if p.refusal != "" {
		warn("call", "text", p.refusal)
	}
	// Many Rafts that work provoke labgob, so its warnings only explain the others.
	if texts := labgob.Warnings(); len(all) > 0 && len(texts) > 0 {
		warn("labgob", "text", strings.Join(texts, "\n"))
	}
	return all
}
