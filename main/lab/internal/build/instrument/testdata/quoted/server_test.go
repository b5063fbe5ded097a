package quoted

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	_ "6.824/labrpc/labtest" // for its flags
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
)

type world struct {
	*sim.World
	boxes map[string]*Box
}

func (w world) call(method string, n int) {
	w.Dial("client/0", "box/a").Call("Box."+method, n, new(Answer))
}

// on runs f on a new goroutine of a machine.
func (w world) on(machine string, f func(*Box)) {
	go func() {
		w.Machine(machine).Process().Enter()
		f(w.boxes[machine])
	}()
	w.Yield()
}

func (w world) fail(act sim.Act) {
	w.DeclareAct(act)
	w.Violate("rule", "", "wrong")
}

func (w world) stall(act sim.Act) {
	w.Sleep(3 * time.Second)
	w.Redeclare(sim.Check{Name: "rule", Kind: contract.Liveness})
	w.fail(act)
}

var rows = []*regexp.Regexp{regexp.MustCompile(`(?i)^rows$`)}

// expect compares the quotes of a scenario's failure, without places and times.
func expect(t *testing.T, want string, scenario func(world)) {
	t.Helper()
	config := sim.Config{Limit: time.Hour, Patience: time.Minute, MayLeak: true,
		Shown: func(sim.Event) {}}
	o := sim.Run(t, config, func(s *sim.World) {
		w := world{s, map[string]*Box{}}
		for _, name := range []string{"box/a", "box/b"} {
			w.AddMachine(name, func(p *sim.Process) func() {
				var saved []int
				if old := w.boxes[name]; old != nil {
					saved = old.rows
				}
				w.boxes[name] = Open(2, saved)
				p.Serve(w.boxes[name])
				return nil
			}).Start()
		}
		scenario(w)
	})
	require.NotNil(t, o.Violation)
	got := ""
	for _, q := range o.Violation.Failure.Code {
		got += "\n" + q.Heading.String()
		for _, l := range q.Lines {
			got += "\n" + l.Code + " // " + l.Remark.String()
		}
	}
	noise := regexp.MustCompile(`(, )?\b(at [\d.]+s|in [A-Z]\w+)|:\d+`)
	got = regexp.MustCompile(`(?m) // $`).ReplaceAllString(noise.ReplaceAllString(got, ""), "")
	require.Equal(t, strings.ReplaceAll(want, "\t", ""), got)
}

func TestAReplyWithItsConditionAndTheLastWrites(t *testing.T) {
	expect(t, `
		box/a handled Add of client/0:
		a.N = -1
		if len(b.rows) >= b.limit { // 1 >= 1
		b.rows = append(b.rows, n) // last write to rows: nil → len 1
		b.limit = (size + 1) / 2 // last write to limit: 0 → 1`, func(w world) {
		w.call("Add", 1)
		w.call("Add", 2)
		w.fail(sim.Act{})
	})
}

func TestAFieldThatARestartForgets(t *testing.T) {
	expect(t, `
		box/a handled Take of client/0:
		a.N = b.rows[i] // N = 1
		i := b.taken // i = 0
		b.rows = saved // rows: nil → len 1; at the restart
		b.taken++ // taken: 0 → 1; taken had not been written since the restart
		b.rows = append(b.rows, n) // rows: nil → len 1; wrote rows before the restart`,
		func(w world) {
			w.call("Add", 1)
			w.call("Take", 0)
			w.Machine("box/a").Crash(disk.Keep)
			w.Machine("box/a").Start()
			w.call("Take", 0)
			w.fail(sim.Act{})
		})
}

func TestAPanicIsFollowedThroughALocalVariable(t *testing.T) {
	expect(t, `
		box/a panicked here:
		a.N = b.rows[i]
		i := b.taken // i = 1
		b.taken++ // last write to taken: 0 → 1
		b.rows = append(b.rows, n) // last write to rows: nil → len 1
		if len(b.rows) >= b.limit { // 0 >= 1: false
		b.limit = (size + 1) / 2 // last write to limit: 0 → 1`, func(w world) {
		w.call("Add", 1)
		w.call("Take", 0)
		w.call("Take", 0)
	})
}

func TestTheLastWriteOutlivesALongRun(t *testing.T) {
	expect(t, `
		box/a returned from Count:
		func (b *Box) Count() int { return len(b.rows) + 1 } // returns 2
		b.rows = append(b.rows, n) // last write to rows: nil → len 1
		if len(b.rows) >= b.limit { // 0 >= 1: false
		b.limit = (size + 1) / 2 // last write to limit: 0 → 1`, func(w world) {
		w.call("Add", 1)
		w.on("box/a", func(b *Box) { b.Churn(); b.Count() })
		w.fail(sim.Act{Func: "Count"})
	})
}

func TestALoopOverAMap(t *testing.T) {
	expect(t, `
		box/a handled Pick of client/0:
		a.N = best // N = 1
		for k := range b.owner { // a map has no order`, func(w world) {
		w.call("Pick", 0)
		w.fail(sim.Act{})
	})
}

func TestAResultIsFollowedToItsOwnCommand(t *testing.T) {
	expect(t, `
		box/a handled Ask of client/0:
		a.N = <-done // N = 101
		j.done <- j.n + 100
		if j := <-b.jobs; j.n > 0 { // 1 > 0
		for len(b.jobs) > 0 { // 2 > 0`, func(w world) {
		w.on("box/b", func(*Box) {
			time.Sleep(time.Second)
			w.Dial("box/b", "box/a").Call("Box.Ask", -1, new(Answer))
		})
		w.on("box/a", func(b *Box) { time.Sleep(2 * time.Second); b.Work() })
		w.call("Ask", 1)
		w.fail(sim.Act{})
	})
}

func TestARequestThatChangesAfterItWasBuilt(t *testing.T) {
	expect(t, `
		box/a sent Read:
		l.Rows = b.rows[0:] // Rows = nil
		post(end, "Box.Read", &l)
		b.rows = append(b.rows, n) // rows: nil → len 1; changes rows after the request was built`,
		func(w world) {
			w.on("box/a", func(b *Box) { b.Mail(w.Dial("box/a", "box/b")) })
			w.call("Add", 1)
			w.Sleep(2 * time.Second)
			w.FailWith(sim.Check{Name: "rule"}, sim.Breach{Server: "box/a", Fields: rows,
				Sent: &labrpc.Event{From: "box/a", Method: "Box.Read"}})
		})
}

func TestTheLowestLayerThatIsStuck(t *testing.T) {
	scenario := func(w world) {
		w.on("box/b", func(b *Box) { b.Push(w.Dial("box/b", "box/a")) })
		go w.call("Ask", 1)
		w.stall(sim.Act{})
	}
	expect(t, `
		box/b has got the same reply from box/a to the same Add at least 29 times.
		box/b took the reply of box/a to Add:
		if a.N == 0 { // -1 == 0: false
		end.Call("Box.Add", 7, &a)
		box/a handled Add of box/b:
		a.N = -1
		if len(b.rows) >= b.limit { // 1 >= 1
		b.rows = append(b.rows, n) // last write to rows: nil → len 1
		b.limit = (size + 1) / 2 // last write to limit: 0 → 1`, scenario)
}

func TestRoutineIsNotQuoted(t *testing.T) {
	expect(t, "", func(w world) {
		w.DeclareRoutine(func(_, _ *labrpc.Event) bool { return true })
		w.on("box/b", func(b *Box) { b.Push(w.Dial("box/b", "box/a")) })
		w.stall(sim.Act{})
	})
}

func TestAnOpenCall(t *testing.T) {
	expect(t, `
		box/a has not answered Ask of client/0, and got this far:
		a.N = <-done`, func(w world) {
		go w.call("Ask", 1)
		w.stall(sim.Act{})
	})
}

func TestAWriteThatIsOverdue(t *testing.T) {
	expect(t, `
		box/a decided whether to change rows:
		if len(b.rows) >= b.limit { // 1 >= 1
		b.rows = append(b.rows, n) // last write to rows: nil → len 1
		b.limit = (size + 1) / 2 // last write to limit: 0 → 1`, func(w world) {
		w.call("Add", 1)
		w.call("Add", 1)
		w.stall(sim.Act{Fields: rows})
	})
}

func TestAWaitThatNothingWakes(t *testing.T) {
	drain := func(b *Box) { b.Drain(make(chan int)) }
	expect(t, "", func(w world) {
		w.on("box/a", drain)
		w.stall(sim.Act{})
	})
	expect(t, `
		box/a has written rows since it began to wait here:
		b.cond.Wait()
		b.rows = append(b.rows, n) // rows: nil → len 1
		if len(b.rows) >= b.limit { // 0 >= 1: false
		for b.taken >= len(b.rows) { // 0 >= 0
		b.limit = (size + 1) / 2 // last write to limit: 0 → 1`, func(w world) {
		w.on("box/a", drain)
		w.call("Add", 1)
		w.stall(sim.Act{})
	})
}

func TestSendsOnAChannel(t *testing.T) {
	const lines = `
		out <- b.rows[b.taken]
		for b.taken >= len(b.rows) { // 0 >= 1: false
		b.rows = append(b.rows, n) // last write to rows: nil → len 1
		if len(b.rows) >= b.limit { // 0 >= 1: false
		b.limit = (size + 1) / 2 // last write to limit: 0 → 1`
	expect(t, "\nnobody has received what box/a began to send:"+lines, func(w world) {
		w.call("Add", 1)
		w.on("box/a", func(b *Box) { b.Drain(make(chan int)) })
		w.stall(sim.Act{})
	})
	expect(t, "\nbox/a sent on a channel:"+lines, func(w world) {
		w.call("Add", 1)
		w.on("box/a", func(b *Box) { b.Drain(make(chan int, 1)) })
		w.fail(sim.Act{Channel: true})
	})
}

func TestAMissedSignal(t *testing.T) {
	expect(t, `
		box/a still waits here, and was last signalled before the wait:
		<-b.kick
		case b.kick <- true:`, func(w world) {
		w.on("box/a", (*Box).Doze)
		w.on("box/a", (*Box).Kick)
		w.stall(sim.Act{})
	})
}

func TestCallsThatOutliveTheirServer(t *testing.T) {
	expect(t, `
		box/a was killed, and 2 of its goroutines were last seen here:
		<-b.kick`, func(w world) {
		w.on("box/a", (*Box).Doze)
		w.on("box/a", (*Box).Doze)
		w.Machine("box/a").Crash(disk.Keep)
		w.Machine("box/b").Crash(disk.Keep)
		w.stall(sim.Act{})
	})
}

func TestWithoutAnActNothingIsQuoted(t *testing.T) {
	expect(t, "", func(w world) {
		w.call("Add", 1)
		w.Sleep(time.Second)
		w.fail(sim.Act{})
	})
}

func TestNothingIsClaimedOfAFieldWhoseAddressEscapes(t *testing.T) {
	expect(t, `
		box/a returned from Far:
		return b.far + 1 // returns 3
		b.far++ // far: 1 → 2`, func(w world) {
		w.on("box/a", func(b *Box) { b.rows = []int{b.Far()} })
		w.Machine("box/a").Crash(disk.Keep)
		w.Machine("box/a").Start()
		w.on("box/a", func(b *Box) { b.Far() })
		w.fail(sim.Act{Func: "Far"})
	})
}

func TestAWaitInAReturn(t *testing.T) {
	expect(t, `
		box/a waits :
		func (b *Box) Await() bool { return <-b.kick }`, func(w world) {
		w.on("box/a", func(b *Box) { b.Await() })
		w.on("box/b", func(b *Box) { b.Await() })
		w.on("box/b", (*Box).Kick)
		w.stall(sim.Act{Func: "Await"})
	})
}

func TestASendThatMayNotHaveBeenReceived(t *testing.T) {
	expect(t, `
		box/a sent on a channel:
		out <- 1
		box/a ran:
		out <- 2`, func(w world) {
		w.on("box/a", func(b *Box) { b.Two(make(chan int, 1)) })
		w.fail(sim.Act{Channel: true})
	})
}

func TestAClientThatReturnsLaterOnlyPassesTheReplyOn(t *testing.T) {
	expect(t, `
		box/a handled Pick of client/0:
		a.N = best // N = 1
		for k := range b.owner { // a map has no order`, func(w world) {
		w.Go("client/0", func(*sim.Actor) {
			Ask(w.Dial("client/0", "box/a"), time.Millisecond)
			w.fail(sim.Act{})
		})
		w.Sleep(time.Second)
	})
}

func TestAWriteThatIsTooOldIsNotBlamed(t *testing.T) {
	expect(t, "", func(w world) {
		w.call("Add", 1)
		w.Sleep(time.Second)
		w.FailWith(sim.Check{Name: "rule"},
			sim.Breach{Server: "box/a", Fields: rows, Since: w.Now()})
	})
}

func TestAPostedClosureIsFollowedToItsOwnCaller(t *testing.T) {
	expect(t, `
		box/a returned from Peek:
		return result // returns 2
		result = twice // result = 2
		if twice > b.spare { // 2 > 4: false
		twice := n * 2 // twice = 2
		b.spare = twice // last write to spare: 0 → 4`, func(w world) {
		queue, done := make(chan func()), make(chan bool)
		w.on("box/a", func(*Box) {
			for f := range queue {
				f()
				done <- true
			}
		})
		for _, n := range []int{2, 1} {
			w.Sleep(time.Second)
			w.on("box/a", func(b *Box) { b.Peek(func(f func()) { queue <- f; <-done }, n) })
		}
		w.fail(sim.Act{Func: "Peek"})
	})
}

func TestACrashBetweenTwoWritesOfOneSave(t *testing.T) {
	expect(t, `
		box/a was crashed while it saved in two steps:
		d.Replace(map[string][]byte{"head": {1}})
		d.Replace(map[string][]byte{"rows": {2}}) // the crash prevented this write
		box/a handled Take of client/0:
		a.N = b.rows[i] // N = 1
		b.taken++ // taken: 0 → 1
		i := b.taken // i = 0
		b.rows = saved // rows: nil → len 1; at the restart
		b.rows = append(b.rows, n) // rows: nil → len 1; wrote rows before the restart`,
		func(w world) {
			m := w.Machine("box/a")
			w.call("Add", 1)
			m.Disk().CrashAtWrite(3, disk.Keep)
			for range 2 {
				w.on("box/a", func(b *Box) { b.Store(m.Process().Open()) })
				w.Sleep(time.Second)
			}
			m.Start()
			w.call("Take", 0)
			w.fail(sim.Act{})
		})
}

func TestValuesAreThoseThatTheCodeSaw(t *testing.T) {
	expect(t, `
		box/a handled Odd of client/0:
		a.N = b.taken + b.owner[n] + b.limit // N = 2
		b.limit = 1 // last write to limit: still 1
		b.owner[n] = 0 // last write to owner[4]: 0
		if b.next() == 1 && (j == nil || j.n > 0) && loud(n) > 3 { // `+
		`1 == 1 && (nil == nil || …) && 4 > 3
		b.taken++ // last write to taken: 0 → 1, in next
		b.limit = (size + 1) / 2 // limit: 0 → 1`, func(w world) {
		w.call("Odd", 4)
		require.Equal(t, 1, w.boxes["box/a"].taken, "nothing is evaluated twice")
		w.fail(sim.Act{})
	})
}

func TestAWaitPartsFromOneThatWasWoken(t *testing.T) {
	expect(t, `
		box/a waits :
		a.N = <-done
		such a wait ends at server.go, but box/a has since gone another way:
		if j.n == 0 { // 0 == 0; but false (5 == 0) when it went well`, func(w world) {
		w.on("box/a", (*Box).Serve)
		for _, n := range []int{5, 0} {
			w.on("box/a", func(b *Box) { b.Ask(n, new(Answer)) })
			w.Sleep(time.Millisecond)
		}
		w.stall(sim.Act{Func: "Ask"})
	})
}

func TestALeadPartsFromItsTwin(t *testing.T) {
	expect(t, `
		refused:
		if b.taken < b.limit { // 1 < 1: false; `+
		`but true (0 < 1) when it went well, and then it set taken, N
		b.taken = n // last write to taken: 0 → 1
		b.limit = (size + 1) / 2 // last write to limit: 0 → 1`, func(w world) {
		grant := func(n int, hasEffect bool) sim.Span {
			w.Sleep(time.Second)
			span := sim.Span{Node: "box/a", From: w.Now()}
			w.call("Grant", n)
			span.To = w.Now()
			has, known := w.EffectOf(span)
			require.True(t, known)
			require.Equal(t, hasEffect, has, "Grant(%d)", n)
			return span
		}
		grant(0, false) // which stores the old value
		twin := grant(1, true)
		lead := sim.Lead{Heading: contract.Verbatim("refused"), Span: grant(2, false), Twin: twin}
		w.FailWith(sim.Check{Name: "rule", Kind: contract.Safety},
			sim.Breach{What: contract.Verbatim("wrong"), Leads: []sim.Lead{lead}})
	})
}
