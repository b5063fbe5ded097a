package play_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
	"6.824/main/lab/internal/play"
	"6.824/main/lab/internal/play/catalog"
	"6.824/main/lab/internal/play/playgrounds"
	"6.824/main/lab/internal/play/playtest"
)

const ms = time.Millisecond

// raft returns five servers that have a leader, with that leader and a follower.
func raft(t *testing.T) (s *playtest.Session, leader, follower string) {
	s = playtest.Open(t, playgrounds.All, "raft", "free")
	s.Run(time.Second)
	for _, n := range s.Nodes {
		if n.Tone == "lead" {
			leader = n.ID
		} else {
			follower = n.ID
		}
	}
	require.NotEmpty(t, leader)
	return s, leader, follower
}

func node(s *playtest.Session, id string) play.Node {
	return s.Nodes[slices.IndexFunc(s.Nodes, func(n play.Node) bool { return n.ID == id })]
}

// event is what the tests need of an event in a frame.
type event struct {
	Seq   int
	At    time.Duration
	Kind  string
	Cause *int
	Says  json.RawMessage
}

func events(t *testing.T, f *play.Frame) (all []event) {
	require.NoError(t, json.Unmarshal(f.Events, &all))
	return all
}

func rewind(s *playtest.Session, to time.Duration, keep bool) {
	s.Must(play.Command{Cmd: "rewind", TargetTime: &to, KeepLaterActions: keep})
}

func TestCuesStopTimeAndLeaveTheHistory(t *testing.T) {
	s, leader, follower := raft(t)
	until := func(cue string) *int {
		c := play.Command{Cmd: "run", Duration: time.Second}
		require.NoError(t, json.Unmarshal([]byte("["+cue+"]"), &c.Until))
		return s.Must(c).CueSeq
	}
	s.Act("put", leader, map[string]any{"value": 7})
	met := until(`{"kind": "replied", "to": "` + follower + `", "says": {"Match": 1}}`)
	require.NotNil(t, met)
	i := slices.IndexFunc(s.Messages, func(m play.Message) bool { return m.SendSeq == *met })
	require.GreaterOrEqual(t, i, 0, "the reply is in flight")
	require.Equal(t, follower, s.Messages[i].From)
	require.InDelta(t, s.Messages[i].SentAt, s.Now, float64(time.Microsecond))

	s.Act("put", leader, map[string]any{"value": 8})
	require.NotNil(t, until(`{"node": "raft/*", "state": {"Log": [{"Term": 1}]}}`))
	before := s.Now
	require.Nil(t,
		until(`{"state": {"Log": [{"Term": 2}]}}, {"says": {"Entries": 1}}, {"to": "["}`))
	require.Equal(t, before+time.Second, s.Now)

	played := s.Export()
	s.Must(play.Command{Cmd: "open", Case: played.Case})
	require.Equal(t, played.Digest, s.Export().Digest)
}

func TestNodeControls(t *testing.T) {
	s, leader, follower := raft(t)
	timer := node(s, follower).Timer
	require.True(t, timer.SetAt < s.Now && s.Now+200*ms < timer.DueAt, "%+v", timer)
	s.Act("timeout", follower, nil)
	require.Equal(t, "play.raft.pre-candidate", node(s, follower).RoleKey)

	s.Act("pause", follower, nil)
	s.Run(300 * ms)
	require.Equal(t, "paused", string(node(s, follower).State))
	require.True(t, slices.ContainsFunc(s.Messages, func(m play.Message) bool { return m.IsHeld }))
	s.Act("resume", follower, nil)
	s.Run(300 * ms)
	require.Equal(t, "play.raft.follower", node(s, follower).RoleKey)

	s.Act("crash", leader, nil)
	require.Equal(t, []string{"restart", "isolate", "cut"}, node(s, leader).Controls)
	require.Nil(t, node(s, leader).Timer)
	s.Act("restart", leader, nil)
	require.Equal(t, "play.raft.follower", node(s, leader).RoleKey)
}

func TestNetworkControls(t *testing.T) {
	s, leader, follower := raft(t)
	s.Act("cut", leader, map[string]any{"to": follower})
	require.ElementsMatch(t, [][2]string{{leader, follower}, {follower, leader}}, s.BlockedLinks)
	s.Act("isolate", leader, nil)
	require.Len(t, s.BlockedLinks, 2*4)
	s.Run(2 * time.Second)
	require.NotEqual(t, "lead", string(node(s, leader).Tone))
	s.Act("rejoin", leader, nil)
	require.Empty(t, s.BlockedLinks)
	s.Act("partition", "", map[string]any{"side": []string{leader}})
	s.Act("partition", "", map[string]any{"side": []string{leader, follower}})
	require.Len(t, s.BlockedLinks, 2*2*3, "it replaces the other")
	s.Act("heal", "", nil)
	require.Empty(t, s.BlockedLinks)
}

func TestMessageControls(t *testing.T) {
	for op, want := range map[string]struct {
		kind  string
		later time.Duration
		more  int // messages in flight
	}{"drop": {"dropped", 0, -1}, "delay": {"delivered", 200 * ms, 0},
		"duplicate": {"delivered", 0, 1}} {
		s, leader, _ := raft(t)
		s.Run(50 * ms) // until the heartbeats are answered
		s.Act("put", leader, nil)
		m, before := s.Messages[0], len(s.Messages)
		require.Contains(t, string(m.Body), "Entries")
		s.Must(play.Command{Cmd: "act", Action: play.Action{Op: op, Message: m.ID}})
		require.Len(t, s.Messages, before+want.more, op)
		all := events(t, s.Frame)
		s.Run(time.Second)
		all = slices.DeleteFunc(append(all, events(t, s.Frame)...),
			func(e event) bool { return e.Cause == nil || *e.Cause != m.SendSeq })
		require.Len(t, all, 1, op)
		if require.Equal(t, want.kind, all[0].Kind); op != "drop" {
			require.Equal(t, m.DueAt+want.later, all[0].At, op)
		}
	}
}

func TestStepsSeeEveryEvent(t *testing.T) {
	s, _, _ := raft(t)
	for range 30 {
		first := s.Seq
		s.Must(play.Command{Cmd: "step"})
		all := events(t, s.Frame)
		require.Equal(t, first, all[0].Seq)
		require.Less(t, s.Now-all[0].At, 2*time.Microsecond)
	}
}

func TestRefusalsChangeNothing(t *testing.T) {
	s, leader, follower := raft(t)
	before := s.Export()
	for key, a := range map[string]play.Action{
		"play.error.op":        {Op: "explode"},
		"play.error.field":     {Op: "crash", Node: leader, Args: map[string]any{"x": 1}},
		"play.error.node":      {Op: "cut", Node: leader, Args: map[string]any{"to": "raft/9"}},
		"play.error.nobody":    {Op: "partition"},
		"play.error.now":       {Op: "restart", Node: leader},
		"play.error.range":     {Op: "put", Node: leader, Args: map[string]any{"value": 1e30}},
		"play.error.message":   {Op: "drop", Message: "request 1 a b"},
		"play.raft.not-leader": {Op: "put", Node: follower},
	} {
		require.Equal(t, key, s.Do(play.Command{Cmd: "act", Action: a}).Error.Key)
		require.True(t, catalog.Texts().Has(key), key)
	}
	require.Equal(t, before, s.Export())
}

func TestRewind(t *testing.T) {
	s, leader, _ := raft(t)
	before, seq := s.Export(), s.Seq
	s.Act("crash", leader, nil)
	s.Run(time.Second)
	after, end := s.Export(), s.Now

	require.Contains(t, after.Case, `"op":"crash"`)
	rewind(s, end-time.Second-time.Microsecond, true)
	require.True(t, s.IsRewind)
	require.Empty(t, events(t, s.Frame))
	require.Equal(t, seq, s.Seq)
	require.Equal(t, before, s.Export())
	s.Run(end - s.Now)
	require.Equal(t, after, s.Export(), "the crash lay ahead")

	rewind(s, 500*ms, false)
	s.Run(end - s.Now)
	require.Equal(t, "up", string(node(s, leader).State))
	require.NotEqual(t, after.Digest, s.Export().Digest)
}

func TestRewindSendsWhatThePageLacks(t *testing.T) {
	s, _, _ := raft(t)
	early := s.Do(play.Command{Cmd: "open", Link: s.Export().Link}).Frame
	s.Run(time.Minute) // in one frame, which has only the latest messages
	rewind(s, s.Now, true)
	require.True(t, s.IsRewind)
	rewind(s, early.Now, true)
	require.True(t, s.IsReset)
	require.Equal(t, events(t, early), events(t, s.Frame))
	rewind(s, early.Now/2, true)
	require.True(t, s.IsRewind)
}

// TestHistoryFollowsFromTheActions lets a monkey use every playground. It stops, steps and rewinds
// at random, and its link must give the same history in one go.
func TestHistoryFollowsFromTheActions(t *testing.T) {
	for _, lab := range catalog.Labs {
		t.Run(lab.ID, func(t *testing.T) {
			r := rand.New(rand.NewPCG(1, 2))
			s := playtest.Open(t, playgrounds.All, lab.ID, "free")
			second := int64(lab.Speed * float64(time.Second))
			for i := 0; i < 150 && s.Verdict.State == "ok"; i++ {
				switch n := r.IntN(40); {
				case n == 0:
					rewind(s, s.Now-time.Duration(r.Int64N(second)), i%2 == 0)
				case n < 10:
					s.Do(play.Command{Cmd: "step"})
				case n < 22:
					s.Do(play.Command{Cmd: "run", Duration: time.Duration(r.Int64N(2 * second))})
				default:
					s.Do(play.Command{Cmd: "act", Action: anyAction(r, lab, s.Scene)})
				}
			}
			played, verdict := s.Export(), s.Verdict
			require.NotEqual(t, sim.NoPanic, verdict.Check, "%s\n%s", verdict.Text, played.Case)
			s.Must(play.Command{Cmd: "open", Link: played.Link})
			require.Nil(t, s.Notice, played.Case)
			require.GreaterOrEqual(t, len(s.Actions), 3)
			require.Equal(t, played, s.Export())
			require.Equal(t, verdict, s.Verdict)
		})
	}
}

func anyAction(r *rand.Rand, lab *catalog.Lab, s *play.Scene) play.Action {
	controls := lab.ControlsFor(&lab.Setups[0])
	c := controls[r.IntN(len(controls))]
	a := play.Action{Op: c.Op, Args: map[string]any{}}
	anyNode := func() string { return s.Nodes[r.IntN(len(s.Nodes))].ID }
	if c.Target == catalog.Node {
		a.Node = anyNode()
	} else if c.Target == catalog.Message && len(s.Messages) > 0 {
		a.Message = s.Messages[r.IntN(len(s.Messages))].ID
	}
	for _, f := range c.Fields {
		switch f.Kind {
		case catalog.OneNode:
			a.Args[f.Name] = anyNode()
		case catalog.Nodes:
			a.Args[f.Name] = []string{anyNode(), anyNode()}
		case catalog.Choice:
			a.Args[f.Name] = f.Options[r.IntN(len(f.Options))]
		}
	}
	return a
}

// toy opens a playground without machines, whose control "do" calls do.
func toy(t *testing.T, setup catalog.Setup, lab play.Lab) *play.Engine {
	setup.ID = "free"
	e := &play.Engine{T: t, Labs: []*catalog.Lab{{ID: "toy", TimeLimit: time.Minute,
		Controls: []catalog.Control{{Op: "do", Target: catalog.World}},
		Setups:   []catalog.Setup{setup}}},
		Playgrounds: map[string]play.StartFunc{
			"toy": func(*play.Playground) play.Lab { return lab }}}
	t.Cleanup(e.Close)
	require.Nil(t, e.Do(play.Command{Cmd: "open", Lab: "toy"}).Error)
	return e
}

var do = play.Command{Cmd: "act", Action: play.Action{Op: "do"}}

func TestVerdicts(t *testing.T) {
	violate := play.Lab{Perform: func(a *sim.Actor, _ play.Action) {
		a.Violate("first", "", "text")
		a.Violate("second", "", "text")
	}}
	done := false
	for want, e := range map[string]*play.Engine{
		"broken first": toy(t, catalog.Setup{TargetChecks: []string{"second"}}, violate),
		"won second": toy(t,
			catalog.Setup{TargetChecks: []string{"second"}, IgnoredChecks: []string{"first"}},
			violate),
		"broken no panic": toy(t, catalog.Setup{},
			play.Lab{Perform: func(*sim.Actor, play.Action) { panic("bug") }}),
		"won ": toy(t, catalog.Setup{HasGoal: true},
			play.Lab{GoalReached: func() bool { return done },
				Perform: func(a *sim.Actor, _ play.Action) {
					done = true
					a.Logf("done")
				}}),
	} {
		over := e.Do(do)
		require.Equal(t, want, fmt.Sprint(over.Verdict.State, " ", over.Verdict.Check))
		require.Equal(t, over.Now, e.Do(play.Command{Cmd: "run", Duration: time.Second}).Now)
		require.Equal(t, "play.error.over", e.Do(do).Error.Key)
		require.Contains(t, e.Do(play.Command{Cmd: "page"}).Page, "<html")
		if done = false; want != "won " {
			require.Equal(t, "ok",
				string(e.Do(play.Command{Cmd: "rewind",
					TargetTime: new(time.Duration)}).Verdict.State))
		}
	}
}

func TestGoalIsReachedAtAnySpeed(t *testing.T) {
	for _, stride := range []time.Duration{7 * ms, time.Second, time.Minute} {
		done := false
		e := toy(t, catalog.Setup{HasGoal: true},
			play.Lab{GoalReached: func() bool { return done },
				Perform: func(a *sim.Actor, _ play.Action) {
					a.Sleep(100 * ms)
					done = true
					a.Logf("done")
					a.Sleep(100 * ms)
					a.Violate("too late", "", "text")
				}})
		r := e.Do(do)
		want := r.Now + 100*ms
		for r.Verdict.State == "ok" {
			r = e.Do(play.Command{Cmd: "run", Duration: stride})
		}
		require.Equal(t, "won", string(r.Verdict.State), stride)
		require.Equal(t, want, r.Verdict.At, stride)
	}
}

func TestLimits(t *testing.T) {
	e := toy(t, catalog.Setup{}, play.Lab{Perform: func(*sim.Actor, play.Action) {}})
	for range play.MaxActions {
		require.Nil(t, e.Do(do).Error)
	}
	require.Equal(t, "play.error.many", e.Do(do).Error.Key)
	end := e.Do(play.Command{Cmd: "run", Duration: 1<<63 - 1})
	require.Equal(t, time.Minute, end.Now)
	require.Equal(t, "full", string(end.Verdict.State))
	again := e.Do(play.Command{Cmd: "open", Link: e.Do(play.Command{Cmd: "export"}).Link})
	require.Nil(t, again.Error)
	require.Equal(t, end.Verdict, again.Verdict)
}

func TestEachLabIsInOnePart(t *testing.T) {
	require.ElementsMatch(t, catalog.IDs(),
		slices.Concat(slices.Collect(maps.Values(catalog.Programs))...))
}

func TestTextsOfTheCatalog(t *testing.T) {
	texts := catalog.Texts()
	for _, key := range catalog.NewManifest(append([]*catalog.Lab{catalog.StudentRaft},
		catalog.Labs...)).Keys() {
		require.True(t, texts.Has(key), key)
	}
}
