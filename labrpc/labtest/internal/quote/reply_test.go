package quote_test

import (
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/stall"
)

// A Link takes any update, and then notes an acknowledgement.
type Link struct{ code }

func (l *Link) at(line int, kind stalls.Kind, fn, what string) *stall.Note {
	n := l.note(line, kind, what)
	n.Package, n.Func = "chain", fn
	return n
}

func (l *Link) Forward(int, *int) {
	stall.Pass(l.at(1, "", "Forward", "Forward"))
	condition := l.at(2, stalls.Condition, "Forward", "Seq")
	condition.Until = 3
	stall.If(condition, true)
	stall.Pass(l.at(3, stalls.Enter, "Forward", "store"))
	stall.Pass(l.at(4, stalls.Write, "store", "state"))
	stall.Pass(l.at(5, stalls.Write, "store", "acked"))
}

func (l *Link) Get(int, *int) {
	stall.Pass(l.at(6, "", "Get", "Get"))
	fill := l.at(7, stalls.Fill, "Get", "Value")
	fill.Reads, fill.Code = "Value", "r.Value = l.state.Value"
	stall.Pass(fill)
}

func TestWrongAnswerOfAnyProtocolQuotesTheWriteThatItShows(t *testing.T) {
	require.Equal(t, "tail answered Get of client/0: 6 tail had written to its data: 2 4",
		quoted(t, func(w *sim.World, c code, _ func(int)) {
			serve(w, "tail", func(*sim.Process) any { return &Link{c} })
			w.Dial("middle", "tail").Call("Link.Forward", 1, new(int))
			getWrongAnswer(w, "tail", "Link.Get")
		}))
}

// A Proposer asks a peer before it answers, and takes the reply in another goroutine.
type Proposer struct {
	link Link
	peer *labrpc.ClientEnd
}

func (p *Proposer) Get(int, *int) {
	stall.Pass(p.link.at(10, "", "Get", "Get"))
	done := make(chan struct{})
	go func() {
		defer close(done)
		p.peer.Call("Link.Forward", 1, new(int))
		for i, code := range []string{"votes == quorum", "v.Ballot > best", "op == put",
			"old != next", "<-ready", "err := log.Sync(); err != nil", "n.killed()",
			"len(n.queue) > 0"} {
			condition := p.link.at(11+i, stalls.Condition, "propose", "")
			condition.Code = "if " + code + " {"
			stall.If(condition, true)
		}
	}()
	<-done
}

func TestWrongAnswerQuotesTheDecisionsOnRepliesOfPeers(t *testing.T) {
	require.Equal(t, "p answered Get of client/0: 10 "+
		"p decided on replies meanwhile, perhaps for another call: 11 12 14",
		quoted(t, func(w *sim.World, c code, _ func(int)) {
			serve(w, "p", func(p *sim.Process) any { return &Proposer{Link{c}, p.Dial("b")} })
			serve(w, "b", func(*sim.Process) any { return &Link{c} })
			getWrongAnswer(w, "p", "Proposer.Get")
		}))
}

func serve(w *sim.World, machine string, service func(*sim.Process) any) {
	w.AddMachine(machine, func(p *sim.Process) func() {
		p.Serve(service(p))
		return nil
	}).Start()
}

func getWrongAnswer(w *sim.World, server, method string, meanwhile ...func()) {
	done := sim.NewHistory(w, porcupine.Model{Init: func() any { return 0 },
		Step: func(state, _, _ any) (bool, any) { return false, state }}).Invoke(0, 0)
	w.Dial("client/0", server).Call(method, 0, new(int))
	for _, f := range meanwhile {
		f()
	}
	done(1)
}

// A Cache answers alone while it is the leader.
type Cache struct{ link Link }

func (c *Cache) Validate(int, *int) {
	stall.Pass(c.link.at(20, "", "Validate", "Validate"))
	stall.If(c.link.at(21, stalls.Exit, "Validate", "version"), false)
	stall.Pass(c.link.at(22, stalls.Write, "Validate", "leader"))
	stall.Pass(c.link.at(23, stalls.Write, "Validate", "epoch"))
}

func (c *Cache) Get(int, *int) {
	stall.Pass(c.link.at(24, "", "Get", "Get"))
	stall.Pass(c.link.at(25, stalls.Write, "Get", "queue"))
	done := make(chan bool)
	go func() {
		stall.If(c.link.at(26, stalls.Condition, "Get", "leader queue"), true)
		stall.Pass(c.link.at(27, stalls.Fill, "Get", "Value"))
		done <- stall.If(c.link.at(28, stalls.Condition, "Get", "queue"), false)
	}()
	<-done
	stall.If(c.link.at(29, stalls.Exit, "Get", ""), true) // if reply.OK
}

func TestWrongLocalAnswerQuotesItsPermissionAndTheLastConfirmation(t *testing.T) {
	require.Equal(t, "c answered Get of client/0: 26 c had written to its data: 21 23 "+
		"c last changed leader: 22 "+
		"for an earlier Get of client/1, p decided on replies: 11 12",
		quoted(t, func(w *sim.World, c code, _ func(int)) {
			serve(w, "p", func(p *sim.Process) any { return &Proposer{Link{c}, p.Dial("b")} })
			serve(w, "b", func(*sim.Process) any { return &Link{c} })
			serve(w, "c", func(*sim.Process) any { return &Cache{Link{c}} })
			w.Dial("client/1", "p").Call("Proposer.Get", 0, new(int))
			w.Dial("p", "c").Call("Cache.Validate", 0, new(int))
			getWrongAnswer(w, "c", "Cache.Get")
		}))
}

// A Head answers when a peer's request acknowledges its write.
type Head struct {
	link  Link
	acked chan bool
}

func (h *Head) Get(int, *int) {
	stall.Pass(h.link.at(30, "", "Get", "Get"))
	<-h.acked
}

func (h *Head) Ack(int, *int) {
	stall.Pass(h.link.at(31, "", "Ack", "Ack"))
	h.acked <- stall.If(h.link.at(32, stalls.Condition, "Ack", "seq <= acked"), true)
}

func TestRequestThatReleasesAnAnswerCountsAsAReply(t *testing.T) {
	require.Equal(t, "h answered Get of client/0: 30 "+
		"h decided on replies meanwhile, perhaps for another call: 32",
		quoted(t, func(w *sim.World, c code, _ func(int)) {
			serve(w, "h", func(*sim.Process) any { return &Head{Link{c}, make(chan bool)} })
			w.Go("tail", func(a *sim.Actor) {
				a.Sleep(time.Second)
				a.Dial("h").Call("Head.Ack", 0, new(int))
			})
			getWrongAnswer(w, "h", "Head.Get")
		}))
}

func TestWriteInTheInstantAfterAnAnswerDoesNotHideItsPermission(t *testing.T) {
	require.Contains(t, quoted(t, func(w *sim.World, c code, _ func(int)) {
		serve(w, "c", func(*sim.Process) any { return &Cache{Link{c}} })
		validate := func() { w.Dial("p", "c").Call("Cache.Validate", 0, new(int)) }
		validate()
		w.Net().SetDefault(labrpc.Conditions{}) // messages take no time
		getWrongAnswer(w, "c", "Cache.Get", validate)
	}), "c last changed leader: 22")
}

func TestBrokenInvariantQuotesTheStepOfItsReport(t *testing.T) {
	for _, lane := range []string{"a", "a service"} {
		got := quoted(t, func(w *sim.World, c code, do func(int)) {
			w.OnEvent(func(e sim.Event) {
				if e.Kind == "report" {
					w.Violate("no write under a lease", "", "there is one")
				}
			})
			l := Link{c}
			onServer(w, func() { stall.Pass(l.at(40, stalls.Write, "New", "leases")) })
			do(0) // an answer that has nothing to do with the invariant
			w.Sleep(time.Second)
			onServer(w, func() {
				stall.If(l.at(41, stalls.Exit, "commit", "leases"), false)
				stall.Pass(l.at(42, stalls.Write, "commit", "value"))
				done := l.at(43, stalls.Write, "commit", "pending")
				done.Package = "chainkv" // named like a service
				stall.Pass(done)
				w.Record(sim.Event{Kind: "report", Node: lane, Text: "commit", State: 1})
			})
		})
		require.Equal(t, "a has just run: 41 42 a last changed leases: 40", got, lane)
	}
}

func TestUnhandledMessageQuotesTheLinesThatMayHaveSentIt(t *testing.T) {
	for method, want := range map[string]string{
		"Once":     "a sent the message: 50",
		"Twice":    "a may have sent the message here: 51 52",
		"Computed": "a may have sent the message here: 53",
	} {
		require.Equal(t, want, quoted(t, func(w *sim.World, c code, _ func(int)) {
			onServer(w, func() {
				for i, name := range []string{"Once", "Twice", "Twice", ""} {
					c.pass(50+i, stalls.Send, name)
				}
			})
			w.Dial("a", "a").Send(method, 0)
			w.Sleep(time.Second)
		}))
	}
}
