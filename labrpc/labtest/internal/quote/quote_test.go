package quote_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/stall"
	"6.824/labrpc/labtest/standin/sync"
)

func init() { stall.Enable() }

// code stands for instrumented code, with a note for each line.
type code map[int]*stall.Note

func (c code) note(line int, kind stalls.Kind, what string) *stall.Note {
	if c[line] == nil {
		c[line] = &stall.Note{Package: "kv", Func: "f", Kind: kind, Handler: kind == "",
			Place: stall.Place{What: what, File: "a.go", Line: line, Code: what}}
	}
	return c[line]
}

func (c code) pass(line int, kind stalls.Kind, what string) {
	stall.Pass(c.note(line, kind, what))
}

func (c code) decide(line int, reads string, value bool) bool {
	return stall.If(c.note(line, stalls.Exit, reads), value)
}

// A Store stores a positive number, refuses a negative one, and answers 0 to any other request.
type Store struct{ code }

func (s *Store) Do(n int, reply *int) {
	s.pass(1, "", "Do")
	if s.decide(2, "data", n < 0) || s.decide(3, "", n == 0) {
		return
	}
	s.pass(4, stalls.Write, "data")
	s.pass(5, stalls.Write, "waiters")
	s.pass(11, stalls.Write, "lastSeq")
}

// quoted returns the outline of a scenario's failure.
func quoted(t *testing.T, scenario func(w *sim.World, c code, do func(int))) string {
	return outline(failure(t, scenario))
}

// outline returns the headings of a failure's quotes and their line numbers, without times.
func outline(f contract.Failure) string {
	noise := regexp.MustCompile(`, at [\d.]+s|(?m)^  a.go:(\d+) .*`)
	return strings.ReplaceAll(noise.ReplaceAllString(f.CodeIn(nil), "$1"), "\n", " ")
}

// failure runs a scenario that fails, with a Store on a machine.
func failure(t *testing.T, scenario func(w *sim.World, c code, do func(int))) contract.Failure {
	config := sim.Config{Limit: time.Hour, Patience: time.Minute, MayLeak: true,
		Shown: func(sim.Event) {}}
	o := sim.Run(t, config, func(w *sim.World) {
		c := code{}
		w.AddMachine("a", func(p *sim.Process) func() {
			if p.Incarnation() > 1 {
				c.pass(6, stalls.Call, "Decode")
			}
			p.Serve(&Store{c})
			return nil
		}).Start()
		end := w.Dial("client/0", "a")
		scenario(w, c, func(n int) { c.decide(7, "", end.Call("Store.Do", n, new(int))) })
	})
	require.NotNil(t, o.Violation)
	return o.Violation.Failure
}

// onServer runs f on a new goroutine of the server.
func onServer(w *sim.World, f func()) {
	go func() {
		w.Machine("a").Process().Enter()
		f()
	}()
	w.Yield()
}

func TestBreachQuotesTheLastWriteAndItsCondition(t *testing.T) {
	require.Equal(t, "a decided in Do: 2 a last wrote what the rule is about: 4",
		quoted(t, func(w *sim.World, _ code, do func(int)) {
			w.OnEvent(func(e sim.Event) {
				if e.Kind == "replied" {
					w.Breach(sim.Breach{Check: "rule", Server: "a", Method: "Store.Do",
						Fields: []*regexp.Regexp{regexp.MustCompile("data")}})
				}
			})
			do(1)
		}))
}

func TestWrongAnswerQuotesTheHandlerTheDataAndTheClerk(t *testing.T) {
	require.Equal(t, "a answered Do of client/0: 3 a had written to its data: 2 4 "+
		"client/0 took the reply: 7",
		quoted(t, func(w *sim.World, _ code, do func(int)) {
			do(1)
			do(0)
			w.Violate("values", "", "wrong")
		}))
}

func TestWrongAnswerAfterARestartQuotesTheSaveAndTheLoad(t *testing.T) {
	require.Contains(t, quoted(t, func(w *sim.World, c code, do func(int)) {
		onServer(w, func() { c.pass(8, stalls.Call, "Encode") })
		w.Machine("a").Crash(disk.Keep)
		w.Machine("a").Start()
		do(0)
		w.Violate("values", "", "wrong")
	}), "a read saved state back: 6 a had encoded state: 8")
}

func TestBreachOfAClerkQuotesOnlyTheClerk(t *testing.T) {
	require.Equal(t, "the clerk of client/0 chose its result: 7 8",
		quoted(t, func(w *sim.World, c code, do func(int)) {
			do(1)
			c.pass(8, stalls.Return, "return")
			w.Breach(sim.Breach{Check: "values", Server: "client/0"})
		}))
}

func TestLockQuotesTheEarlierPutAndNotTheStore(t *testing.T) {
	require.Equal(t, "client/1 has just run: 21 client/0 changed the lock's key: 20",
		quoted(t, func(w *sim.World, c code, do func(int)) {
			c.note(20, stalls.Put, "Put").Package = "lock"
			c.note(21, stalls.Exit, "").Package = "lock"
			w.Go("client/0", func(*sim.Actor) {
				c.pass(20, stalls.Put, "Put")
				do(1)
			})
			w.Sleep(time.Second)
			w.Go("client/1", func(*sim.Actor) {
				c.decide(21, "", true)
				w.Violate("one holder", "", "two")
			})
			w.Sleep(time.Second)
		}))
}

// The history is judged after the run, and later requests take other paths.
func TestLinearizabilityQuotesTheFirstWrongAnswer(t *testing.T) {
	require.Equal(t, "a answered Do of client/0: 3 client/0 took the reply: 7",
		quoted(t, func(w *sim.World, _ code, do func(int)) {
			h := sim.NewHistory(w, porcupine.Model{Init: func() any { return 0 },
				Step: func(state, in, out any) (bool, any) { return in != 0 || out != 0, state }})
			for _, n := range []int{-1, 0, 1, -1} {
				done := h.Invoke(0, n)
				do(n)
				done(0)
			}
		}))
}

func TestStandstillQuotesTheCallsThatEndInANewWay(t *testing.T) {
	require.Equal(t, "a answered Do of client/0: 2 client/0 took the reply: 7 "+
		"a last changed data: 4",
		quoted(t, func(w *sim.World, _ code, do func(int)) {
			for _, n := range []int{1, 0, -1, 0, -1, 0} {
				do(n)
			}
			w.Violate("liveness", "", "no answer")
		}))
}

func TestStandstillQuotesTheGroupForWhichAllWait(t *testing.T) {
	require.Equal(t, "g3/0 answered Do of g2/0: 2",
		quoted(t, func(w *sim.World, c code, _ func(int)) {
			for _, name := range []string{"g2/0", "g3/0"} {
				w.AddMachine(name, func(p *sim.Process) func() {
					p.Serve(&Store{c})
					return nil
				}).Start()
			}
			w.Dial("g2/0", "g3/0").Call("Store.Do", -1, new(int))
			w.Dial("g1/0", "g2/0").Call("Store.Do", -1, new(int))
			w.Violate("liveness", "", "no answer")
		}))
}

func TestStandstillQuotesAGoroutineThatNothingWakes(t *testing.T) {
	for field, want := range map[string]string{"other": "",
		"commit": "nothing woke a goroutine of a when its condition changed: 9 10"} {
		require.Equal(t, want, quoted(t, func(w *sim.World, c code, _ func(int)) {
			onServer(w, func() {
				c.decide(8, "applied commit", true)
				c.pass(9, stalls.Wait, "Wait")
			})
			onServer(w, func() { c.pass(10, stalls.Write, field) })
			w.Sleep(time.Minute)
			w.Violate("liveness", "", "no answer")
		}))
	}
}

func TestAtMostSixLinesAreQuoted(t *testing.T) {
	lines := regexp.MustCompile(`\b\d+\b`).FindAllString(quoted(t,
		func(w *sim.World, c code, _ func(int)) {
			var fields []*regexp.Regexp
			onServer(w, func() {
				for i, name := range strings.Fields("a b c d e f g h") {
					c.pass(10+i, stalls.Write, name)
					fields = append(fields, regexp.MustCompile(name))
				}
			})
			w.Breach(sim.Breach{Check: "rule", Server: "a", Fields: fields})
		}), -1)
	require.Len(t, lines, 6)
}

// breach fails a rule about the field log of the server.
func breach(w *sim.World) {
	w.Breach(sim.Breach{Check: "rule", Server: "a",
		Fields: []*regexp.Regexp{regexp.MustCompile("log|Granted")}})
}

func TestBreachQuotesTheCallerAndThePredicate(t *testing.T) {
	require.Equal(t, "a decided: 8 30 20 a last wrote what the rule is about: 22",
		quoted(t, func(w *sim.World, c code, _ func(int)) {
			onServer(w, func() {
				c.decide(8, "term", false)
				c.pass(9, stalls.Enter, "trim")
				c.note(30, stalls.Verdict, "base").Func = "isStale"
				stall.If(c[30], true)
				c.note(20, stalls.Condition, "base").Calls = "isStale"
				c[20].Func, c[20].Until = "trim", 23
				stall.If(c[20], true)
				c.note(21, stalls.Condition, "role").Func = "trim" // the write is outside it
				stall.If(c[21], true)
				c.note(22, stalls.Write, "log").Func = "trim"
				stall.Pass(c[22])
			})
			breach(w)
		}))
}

func (s *Store) Vote(_ int, _ *int) {
	s.pass(1, "", "Vote")
	s.decide(2, "vote", false)
	s.pass(3, stalls.Fill, "Granted")
}

func TestWriteToTheReplyIsNotQuoted(t *testing.T) {
	require.Equal(t, "a decided in Vote: 2", quoted(t, func(w *sim.World, _ code, _ func(int)) {
		w.Dial("b", "a").Call("Store.Vote", 0, new(int))
		w.Breach(sim.Breach{Check: "rule", Server: "a", Method: "Store.Vote",
			Fields: []*regexp.Regexp{regexp.MustCompile("Granted")}})
	}))
}

func TestStandstillQuotesAWaitThatHasMissedItsSignal(t *testing.T) {
	for name, tc := range map[string]struct {
		lines []int
		want  string
	}{
		"missed": {[]int{10, 9},
			"a still waits here, and was last signalled before the wait: 9 " +
				"a gave that signal: 10"},
		"tested afterwards": {[]int{10, 8, 9}, ""},
		"woken":             {[]int{9, 10, 9}, ""},
	} {
		f := failure(t, func(w *sim.World, c code, _ func(int)) {
			c.note(8, stalls.Condition, "").Until = 9
			c.note(9, stalls.Wait, "Wait").On = "cond"
			c.note(10, stalls.Signal, "").On = "cond"
			turn := make(chan int)
			defer close(turn)
			onServer(w, func() {
				for line := range turn {
					stall.Pass(c[line])
				}
			})
			for _, line := range tc.lines {
				if line == 10 {
					onServer(w, func() { stall.Pass(c[line]) })
				} else {
					turn <- line
					w.Yield()
				}
			}
			w.Sleep(time.Minute)
			w.Violate("liveness", "", "no answer")
		})
		require.Equal(t, tc.want, outline(f), name)
		require.Equal(t, tc.want != "", slices.Equal(f.Nodes, []string{"a"}), name)
	}
}

func TestKindDecidesWhatIsQuoted(t *testing.T) {
	for kind, want := range map[contract.Kind]string{
		contract.Safety:   "client/0 took the reply",
		contract.Liveness: "a last changed data",
		contract.Space:    "a last saved a snapshot",
	} {
		require.Contains(t, quoted(t, func(w *sim.World, c code, do func(int)) {
			w.Declare(sim.Kinds{kind: {"a leader is elected"}})
			onServer(w, func() { c.pass(8, stalls.Call, "Snapshot") })
			do(1)
			do(-1)
			w.Violate("a leader is elected", "", "it has waited")
		}), want)
	}
}

func TestClerkThatHasGivenUpIsNotQuoted(t *testing.T) {
	for _, check := range []string{"liveness", "values"} {
		lines := quoted(t, func(w *sim.World, c code, do func(int)) {
			do(-1)
			w.Go("client/1", func(*sim.Actor) { c.pass(12, stalls.Wait, "a send") })
			w.Sleep(1500 * time.Millisecond)
			c.decide(13, "", true)
			w.Violate(check, "", "no answer")
		})
		require.Equal(t, "a answered Do of client/0: 2", lines, check)
	}
}

func TestClerkThatTriesAllServersIsNotQuoted(t *testing.T) {
	require.Equal(t, "a answered Do of client/0: 2",
		quoted(t, func(w *sim.World, c code, do func(int)) {
			w.AddMachine("b", func(p *sim.Process) func() {
				p.Serve(&Store{c})
				return nil
			}).Start()
			c.decide(7, "", w.Dial("client/0", "b").Call("Store.Do", -1, new(int)))
			do(-1)
			w.Violate("liveness", "", "no answer")
		}))
}

func TestWrongDeliveryIsFollowedToItsSendersRestart(t *testing.T) {
	require.Equal(t, "b has just sent this on a channel: 9 b last changed data: 4 "+
		"a, which sent Do, read this back after a restart: 6 b decided in Do: 2",
		quoted(t, func(w *sim.World, c code, _ func(int)) {
			w.Machine("a").Crash(disk.Keep)
			w.Machine("a").Start()
			b := w.AddMachine("b", func(p *sim.Process) func() {
				p.Serve(&Store{c})
				return nil
			})
			b.Start()
			w.Dial("a", "b").Call("Store.Do", 1, new(int))
			c.note(9, stalls.Wait, "a send").Reads = "data"
			go func() {
				b.Process().Enter()
				stall.Pass(c[9])
			}()
			w.Yield()
			w.Violate("values", "", "wrong")
		}))
}

func TestCallsThatOutliveTheirServerAreQuoted(t *testing.T) {
	require.Equal(t, "a was killed, and 2 of its goroutines were last seen here: 9",
		quoted(t, func(w *sim.World, c code, _ func(int)) {
			killed := w.Machine("a").Process().Done()
			for range 2 {
				onServer(w, func() {
					c.pass(8, stalls.Wait, "select")
					<-killed
					c.pass(9, stalls.Wait, "a send")
				})
			}
			c.note(9, stalls.Wait, "a send")
			w.Machine("a").Crash(disk.Keep)
			w.Sleep(time.Minute)
			w.Violate("liveness", "", "no answer")
		}))
}

func TestWrongAnswerQuotesALoopOverAMap(t *testing.T) {
	require.Contains(t, quoted(t, func(w *sim.World, c code, do func(int)) {
		onServer(w, func() {
			c.pass(8, stalls.Range, "")
			c.pass(9, stalls.Write, "configs")
		})
		do(0)
		w.Violate("values", "", "wrong")
	}), "a ranged over a map, in an order that may differ by server: 8")
}

// Retry times out at first, although the request may have had its effect.
func (s *Store) Retry(_ int, _ *int) {
	s.pass(1, "", "Retry")
	time.Sleep(time.Second)
}

func TestWrongAnswerQuotesHowTheClerkRetried(t *testing.T) {
	require.Contains(t, quoted(t, func(w *sim.World, c code, _ func(int)) {
		end := w.Dial("client/1", "a")
		for _, line := range []int{8, 9} {
			c.decide(line, "", end.Call("Store.Retry", 1, new(int)))
		}
		w.Violate("values", "", "wrong")
	}), "client/1 sent Retry more than once, and decided on the replies: 8 9")
}

// Await gets its result from another goroutine, and decides once more before it answers.
func (s *Store) Await(_ int, _ *int) {
	s.pass(1, "", "Await")
	s.pass(12, stalls.Resume, "a receive")
	s.decide(3, "", true)
}

func TestWrongAnswerQuotesWhereTheHandlerGotItsResult(t *testing.T) {
	require.Equal(t, "a answered Await of client/0: 12 3",
		quoted(t, func(w *sim.World, _ code, _ func(int)) {
			w.Dial("client/0", "a").Call("Store.Await", 1, new(int))
			w.Violate("values", "", "wrong")
		}))
}

// Slow answers after a second.
func (s *Store) Slow(_ int, _ *int) {
	s.pass(1, "", "Slow")
	time.Sleep(time.Second)
}

func TestAHandlerWhoseCallerHasCrashedHasStillAnswered(t *testing.T) {
	require.NotContains(t, quoted(t, func(w *sim.World, _ code, _ func(int)) {
		caller := w.AddMachine("b", func(p *sim.Process) func() {
			go p.Dial("a").Call("Store.Slow", 1, new(int))
			return nil
		})
		caller.Start()
		w.Sleep(time.Second / 2)
		caller.Crash(disk.Keep)
		w.Sleep(time.Minute)
		w.Violate("liveness", "", "no answer")
	}), "has not answered")
}

func TestAWaitForALockIsNoTimer(t *testing.T) {
	after := func(wait func(*sync.Mutex)) string {
		return quoted(t, func(w *sim.World, c code, _ func(int)) {
			var mu sync.Mutex
			onServer(w, func() {
				mu.Lock()
				defer mu.Unlock()
				time.Sleep(time.Millisecond)
			})
			onServer(w, func() {
				c.pass(4, stalls.Write, "data")
				wait(&mu)
				c.decide(2, "", true)
			})
			w.Sleep(time.Second)
			w.Violate("liveness", "", "no answer")
		})
	}
	require.Equal(t, "a decided after a timer: 2",
		after(func(*sync.Mutex) { time.Sleep(time.Millisecond) }))
	require.Empty(t, after((*sync.Mutex).Lock))
}

func TestALastStepIsNotCalledTheDecisionThatBrokeARule(t *testing.T) {
	require.Equal(t, "a has just run: 2", quoted(t, func(w *sim.World, c code, _ func(int)) {
		onServer(w, func() {
			c.decide(2, "", true)
			w.Breach(sim.Breach{Check: "rule", Server: "a",
				Fields: []*regexp.Regexp{regexp.MustCompile("unknown")}})
		})
	}))
}
