package labrpc

import (
	"errors"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A napper is a service whose handler takes up to 30 ms, and another time for each argument.
type napper struct {
	name string
	note func(what ...any)
}

func (s *napper) Nap(args int, reply *string) {
	s.note(s.name, " handles ", args)
	time.Sleep(time.Duration(args%4)*10*ms + time.Duration(args)*time.Microsecond)
	*reply = s.name
}

func serverOf(receiver any) *Server {
	s := MakeServer()
	s.AddService(MakeService(receiver))
	return s
}

// A script uses the whole API of a network at random, one step at each instant.
type script struct {
	n     *Network
	r     *rand.Rand
	start time.Time
	ends  [3]*ClientEnd
	undo  []func() // ends the faults so far
	notes notes    // what callers and handlers see

	// In real time, copies of a message race. That matters only for the course's switches and for
	// bandwidth, so a script has either these or duplicates.
	duplicates bool
	inHook     func()
}

func newScript(n *Network) *script {
	return &script{n: n, r: rand.New(rand.NewPCG(uint64(n.Seed()), 1)), start: time.Now(),
		duplicates: n.Seed()%2 == 0, inHook: func() {}}
}

func (s *script) note(what ...any) { s.notes.add(time.Since(s.start), " ", fmt.Sprint(what...)) }

// name returns the name of an end, which is also that of a server.
func (s *script) name(i int) string { return fmt.Sprint("end#", i) }

func (s *script) anyName() string { return s.name(s.r.IntN(len(s.ends))) }

func (s *script) restart(name string, step int) {
	s.n.AddServer(name, serverOf(&napper{fmt.Sprint(name, "/", step), s.note}))
}

// run returns what callers and handlers have seen, in no meaningful order, and the counters.
func (s *script) run() []string {
	for i := range s.ends {
		s.restart(s.name(i), 0)
		s.ends[i] = courseEnd(s.n, i, s.anyName())
	}
	for step := 1; step <= 200; step++ {
		switch k := s.r.IntN(20); {
		case k < 12:
			s.call(step)
		case k < 15:
			s.operate(step)
		case k < 19:
			s.fault()
		default:
			s.heal()
		}
		time.Sleep(10*ms + 7) // no delay of whole milliseconds ends at a step
	}
	s.heal()
	time.Sleep(time.Minute)
	s.note(s.n.GetTotalCount(), s.n.GetSendCount(), s.n.GetTotalBytes(), s.n.GetCount(s.name(0)))
	return slices.Sorted(slices.Values(s.notes.take()))
}

func (s *script) call(step int) {
	e, reply := s.ends[s.r.IntN(len(s.ends))], new(string)
	done := func(err error) {
		s.note("call ", step, " ends: ", *reply, errors.Is(err, ErrLost),
			errors.Is(err, ErrClosed))
	}
	switch s.r.IntN(4) {
	case 0:
		e.Go("napper.Nap", step, reply, done)
	case 1:
		e.Begin("napper.Nap", step, reply, done)
	case 2:
		e.Send("napper.Nap", step)
	case 3:
		go func() { done(e.Do("napper.Nap", step, reply)) }()
	}
}

// operate changes an end or a server.
func (s *script) operate(step int) {
	n, i, name := s.n, s.r.IntN(len(s.ends)), s.anyName()
	switch s.r.IntN(5) {
	case 0:
		n.Enable(i, false)
		s.undo = append(s.undo, func() { n.Enable(i, true) })
	case 1:
		n.DeleteServer(name)
		s.undo = append(s.undo, func() { s.restart(name, step) })
	case 2:
		s.restart(name, step)
	case 3:
		n.Redirect(s.ends[i], name)
	case 4:
		if step > 100 { // an end that is dialled can't be disabled
			n.Hangup(s.ends[i])
			s.undo = append(s.undo, func() { s.ends[i] = n.Dial(s.name(i), name) })
		}
	}
}

func (s *script) fault() {
	n, from, to := s.n, s.anyName(), s.anyName()
	c := []Conditions{{Cut: true}, {Hold: true}, {DropRequest: 0.3, DropReply: 0.3}, {},
		{Reorder: 0.5, ReorderBy: Exponential(30 * ms)}}[s.r.IntN(5)]
	if s.r.IntN(3) > 0 {
		c.Delay = Uniform(0, 30*ms)
	}
	if s.duplicates {
		c.Duplicate = 0.5
	} else if s.r.IntN(2) == 0 {
		c.Bandwidth, c.Queue = 97, 1
	}
	set := func(change func(bool), fault bool) {
		change(fault)
		s.undo = append(s.undo, func() { change(!fault) })
	}
	switch k := s.r.IntN(9); {
	case k < 2:
		n.SetLink(from, to, c)
		s.undo = append(s.undo, func() { n.ClearLink(from, to) })
	case k < 4:
		n.SetDefault(c)
		s.undo = append(s.undo, func() { n.SetDefault(Conditions{}) })
	case k == 4:
		n.Partition([]any{from}, []any{to})
		s.undo = append(s.undo, n.Heal)
	case k == 5:
		set(n.LongDelays, true)
	case s.duplicates:
		s.undo = append(s.undo, n.Hook(s.meddle))
	case k == 6:
		set(n.LongReordering, true)
	default:
		set(n.Reliable, false)
	}
}

func (s *script) meddle(m *Message) Verdict {
	s.inHook()
	if args, ok := m.Body.(*int); ok && m.N%5 == 0 {
		*args += 200
	}
	return []Verdict{{}, {Drop: !m.Reply}, {Delay: 3 * ms}, {Duplicates: 1}}[m.N%4]
}

// heal ends the faults, each at an instant of its own.
func (s *script) heal() {
	for _, undo := range s.undo {
		undo()
		time.Sleep(11 * time.Nanosecond)
	}
	s.undo = nil
}

// play runs the script of a seed in a bubble.
func play(t *testing.T, o Options, observed bool) (seen []string, history []moment) {
	synctest.Test(t, func(*testing.T) {
		n, l := NewNetwork(o), new(eventLog)
		defer n.Cleanup()
		if observed {
			l = observe(n)
		}
		seen, history = newScript(n).run(), l.history()
	})
	return seen, history
}

// Without an observer, a network in real time takes its fast path whenever it can.
func TestRealTimeAgreesWithTheSimulation(t *testing.T) {
	unordered := func(history []moment) map[moment]int {
		all := map[moment]int{}
		for _, m := range history {
			m.copy, m.why = 0, "" // they depend on which copy wins a race
			all[m]++
		}
		return all
	}
	for seed := range int64(8) {
		want, events := play(t, Options{Seed: seed, Settle: synctest.Wait}, true)
		got, _ := play(t, Options{Seed: seed}, false)
		require.Equal(t, want, got, "seed %d", seed)
		got, history := play(t, Options{Seed: seed}, true)
		require.Equal(t, want, got, "seed %d, observed", seed)
		require.Equal(t, unordered(events), unordered(history), "seed %d", seed)
	}
}

// Saved cases and recorded seeds replay only as long as the network treats each message as it did.
func TestHistoriesAreForever(t *testing.T) {
	digest, kinds := fnv.New64a(), map[EventKind]bool{}
	for seed := range int64(12) {
		_, history := play(t, Options{Seed: seed, Settle: synctest.Wait}, true)
		for _, m := range history {
			kinds[m.kind] = true
			fmt.Fprintln(digest, int64(m.at), int64(m.due), int(m.kind), m.from, m.to, m.n, m.copy)
		}
	}
	require.Len(t, kinds, int(Failed), "every kind of event")
	require.Equal(t, uint64(0xcea567dc178a0dd0), digest.Sum64())
}

func TestPlansOfTheCoursesSwitchesAreForever(t *testing.T) {
	var sum instant
	for i := range uint64(10_000) {
		m, plan := message{call: &call{fate: fateOf(1, i)}, isReply: i%2 == 0}, trip{}
		m.planCourse(&policy{unreliable: true, longReordering: true}, 0, &plan)
		sum += plan.due + instant(plan.timeout)
	}
	require.Equal(t, instant(2167211*ms), sum)
}

// goroutine identifies the caller's goroutine.
func goroutine() string {
	var header [32]byte
	id, _, _ := strings.Cut(string(header[:runtime.Stack(header[:], false)]), "[")
	return id
}

func TestOnlyTheEngineRunsTheCallbacksOfASimulation(t *testing.T) {
	for seed := range int64(3) {
		synctest.Test(t, func(t *testing.T) {
			var engine atomic.Value
			check := func() { assert.Equal(t, engine.Load(), goroutine()) }
			n := NewNetwork(Options{Seed: seed, Idle: check, Mistaken: func(error) { check() },
				Callback: func(done func(error), err error) { check(); done(err) },
				Settle: func() {
					if synctest.Wait(); engine.Load() == nil {
						engine.Store(goroutine())
					}
				}})
			n.Observe(func(Event) { check() })
			s := newScript(n)
			s.inHook = check
			s.run()

			n.SetDefault(Conditions{Hold: true})
			e := n.Dial("a", "b")
			e.Go("napper.Nap", 1, new(string), func(error) {})
			require.ErrorIs(t, e.Do("napper.Nap", nil, new(string)), ErrBadType)
			n.At(time.Now().Add(ms), "", func() {
				check()
				n.Intercept(n.InFlight()[0], Verdict{Drop: true, Duplicates: 1})
			})
			time.Sleep(time.Second)
			n.Cleanup()
		})
	}
}

func TestInterceptWithTheZeroVerdictChangesNoHistory(t *testing.T) {
	for seed := range int64(4) {
		_, want := play(t, Options{Seed: seed, Settle: synctest.Wait}, true)
		simulate(t, seed, func(t *testing.T, n *Network) {
			l := observe(n)
			for i := range 200 {
				n.At(l.start.Add(time.Duration(i)*10*ms+ms/2), "", func() {
					for _, e := range n.InFlight() {
						assert.True(t, n.Intercept(e, Verdict{}))
					}
				})
			}
			newScript(n).run()
			require.Equal(t, want, l.history())
		})
	}
}
