package raftplay

import (
	"reflect"
	"slices"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/play"
	"6.824/main/lab/internal/play/catalog"
	"6.824/raft"
	"6.824/raft/rafttest"
)

// Own returns the playground of a Raft that [rafttest.RunCourse] would test, under the same rules.
// [OwnEngine] runs it.
func Own[P, M any, R rafttest.Raft](
	make func(peers []*labrpc.ClientEnd, me int, persister *P, applyCh chan M) R,
	roles Roles, opts ...labtest.Option) (play.Start, error) {
	var o *onlooker // of the latest run
	suite, err := rafttest.CourseSuite(
		func(peers []*labrpc.ClientEnd, me int, persister *P, applyCh chan M) R {
			made := o.made // which may be another run's when make returns
			rf := make(peers, me, persister, applyCh)
			made(sim.Calling(), rf)
			return rf
		}, opts...)
	return func(g *play.Playground) play.Lab {
		o = watch(g, roles)
		lab := o.extend(Start(g, suite))
		g.Go("progress", o.follow)
		return lab
	}, err
}

// fromFields is the text of an event whose state was read from the server's fields.
const fromFields = "read from its fields"

// An onlooker shows the states of servers that report nothing. The suite guesses them from
// messages. The onlooker hides those guesses, and uses them only for what the fields don't tell.
type onlooker struct {
	g       *play.Playground
	reader  reader
	names   rafttest.Servers
	servers map[string]*server
	unread  []string // what the rules can't read: see [contract.Unread]
	led     bool     // there has been a leader
	saves   bool     // a server has written to its disk

	progress progress
}

type server struct {
	process *sim.Process
	rf      reflect.Value
	guess   State
	shown   State // as the events have it

	asked   *sim.Process  // whose GetState has not returned; nil if there is none
	askedAt time.Duration // since when it has been due
	calls   int           // that it has made since the last look
}

func watch(g *play.Playground, roles Roles) *onlooker {
	o := &onlooker{g: g, names: serversOf(g), servers: map[string]*server{}}
	o.reader = reader{servers: len(o.names), roles: roles}
	for _, name := range o.names {
		o.servers[name] = &server{guess: State{VotedFor: -1}, shown: State{VotedFor: -1}}
	}
	g.Intercept(o.intercept)
	g.OnAll(o.see)
	g.OnSent(o.count)
	return o
}

// made takes the Raft of a process.
func (o *onlooker) made(p *sim.Process, rf any) {
	if p != nil && p.Alive() {
		s := o.servers[p.Name()]
		s.process, s.rf, s.guess.Role = p, reflect.ValueOf(rf), raft.Follower
	}
}

// intercept takes the suite's guesses.
func (o *onlooker) intercept(e sim.Event) bool {
	t, ok := e.State.(raft.Transition)
	s := o.servers[e.Node]
	if !ok || s == nil {
		return false
	}
	s.guess = s.guess.follow(t)
	o.show(e.Node)
	return true
}

// see takes an event at the end of its step, when all servers are at rest.
func (o *onlooker) see(e sim.Event) {
	part, unread := strings.CutPrefix(e.Text, contract.Unread)
	switch {
	case e.Kind == trace.Shown && unread:
		o.unread = append(o.unread, part)
	case e.Kind == trace.KindReplace:
		o.saves = true
	case e.Kind == trace.Shown && e.Text == trace.Fields, e.Kind == trace.KindReturned:
		o.show(e.Node)
	case e.Kind == trace.KindReplied:
		o.progress.replied(e)
		o.show(e.To)
	case e.Kind == trace.Shown:
		o.progress.note(e)
	}
}

func (s *server) running() bool { return s.process != nil && s.process.Alive() }

// state returns the present state of a server, or its last one if it is down.
func (o *onlooker) state(s *server) State {
	if !s.running() {
		return s.shown
	}
	return o.reader.read(s.rf, s.guess)
}

// show adds an event if the state of a server has changed.
func (o *onlooker) show(name string) {
	s := o.servers[name]
	if s == nil || !s.running() {
		return
	}
	o.reader.meet(s.rf)
	now := o.state(s)
	t, changed := now.since(s.shown, slices.Index(o.names, name))
	s.shown = now
	o.led = o.led || now.Role == raft.Leader
	if !changed {
		return
	}
	text := fromFields
	if len(now.Guessed) > 0 {
		text = trace.Guessed + "messages: " + strings.Join(now.Guessed, ", ")
	}
	o.g.Show(name, text, t)
}

// extend makes a lab say what is known of the servers, and what is not.
func (o *onlooker) extend(lab play.Lab) play.Lab {
	lab.Node = o.describe
	lab.Unchecked = o.unchecked
	lab.Warnings = o.warnings
	tell := lab.Tell
	lab.Tell = func(e sim.Event) string {
		text := tell(e)
		if text != "" && strings.HasPrefix(e.Text, trace.Guessed) {
			text += " (" + e.Text + ")"
		}
		return text
	}
	return lab
}

func (o *onlooker) describe(n *play.Node) {
	s := o.servers[n.ID]
	if s == nil {
		return
	}
	state := o.state(s)
	state.Log = append([]int{}, state.Log...) // a list in JSON, also if it is empty
	n.Facts = state
	describe(n, state.status(0), state.Guessed)
	if s.stuck(o.g.Now()) {
		n.Role = "play.raft.stuck"
	}
}

// unreadParts has a text for each part that the rules may not be able to read, by its beginning.
var unreadParts = [][2]string{
	{"requests for votes", "votes"}, {"candidates' logs", "candidates"},
	{"replies to RequestVote", "granted"}, {"entries in", "entries"},
	{"commit indices", "commits"}, {"replies to AppendEntries", "success"},
	{"the saved log", "disk"}, {"a log in a map", "map"},
}

// unchecked says what lab run checks and the playground does not, and what neither can.
func (o *onlooker) unchecked() (all []*play.Text) {
	const area = "play.raft.unchecked."
	if o.g.Delay > 0 {
		all = append(all, play.Say(area+"slow",
			"usual", catalog.OwnRaft.Delay.Milliseconds(), "ms", o.g.Delay.Milliseconds()))
	}
	for _, part := range o.unread {
		text := play.Say(area+"unread", "part", part)
		for _, known := range unreadParts {
			if strings.HasPrefix(part, known[0]) {
				text = play.Say(area + "unread." + known[1])
			}
		}
		all = append(all, text)
	}
	if o.led && !o.saves {
		all = append(all, play.Say(area+"saving"))
	}
	for _, what := range []string{"stalls", "races", "snapshots", "progress"} {
		all = append(all, play.Say(area+what))
	}
	return all
}
