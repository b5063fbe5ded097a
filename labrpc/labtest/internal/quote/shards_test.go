package quote_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/stall"
)

func TestWrongAnswerQuotesAnInstallThatMayHaveReplacedAKey(t *testing.T) {
	const install = "a had last installed a shard: 22 24"
	for name, tc := range map[string]struct {
		branch string
		lines  []int
		quoted bool
	}{
		"after a put":  {"case InstallShardArgs:", []int{10, 21, 22, 23, 24, 25, 9, 10}, true},
		"before a put": {"case InstallShardArgs:", []int{21, 22, 23, 24, 25, 9, 10}, false},
		"a snapshot":   {"case installSnapshot:", []int{10, 21, 22, 23, 24, 25, 9, 10}, false},
	} {
		got := quoted(t, func(w *sim.World, c code, do func(int)) {
			c.note(9, stalls.Exit, "serving")
			c.note(10, stalls.Write, "data").Code = "data[key] = value"
			c.note(21, stalls.Condition, "").Code = tc.branch
			c[21].Until = 25
			c.note(22, stalls.Exit, "num")
			c.note(23, stalls.Write, "num")
			c.note(24, stalls.Write, "data")
			c.note(25, stalls.Write, "serving")
			onServer(w, func() {
				for _, line := range tc.lines {
					c[line].Package = "shardkv"
					stall.If(c[line], false)
				}
			})
			do(0)
			w.Violate("values", "", "wrong")
		})
		if tc.quoted {
			require.Contains(t, got, install, name)
		} else {
			require.NotContains(t, got, "installed", name)
		}
	}
}

// A Group takes a controller's requests, and so does the controller's store.
type Group struct{}

type Move struct{ Shard, Num int }

func (*Group) InstallShard(Move, *int) {}
func (*Group) Put(Move, *int)          {}

func TestAControllerIsQuotedIfItsMovesAreSuspect(t *testing.T) {
	type request struct {
		from, to string // a request to the store is a put
		shard    int
	}
	const rival = "client/b made other moves than client/a for configuration 2, after it " +
		"decided: 20 21"
	for name, tc := range map[string]struct {
		check    string
		requests []request
		want     string
	}{
		"to another group": {"values", []request{{"a", "g1/0", 1}, {"b", "g2/0", 1}}, rival},
		"after the end": {"values",
			[]request{{"a", "g1/0", 1}, {"a", "store", 0}, {"b", "g1/0", 2}}, rival},
		"unfinished": {"liveness", []request{{"a", "g1/0", 1}},
			"client/a left the moves for configuration 2 unfinished, after it decided: 20 21 " +
				"a controller that started later decided: 30"},
		"completed by another": {"liveness", []request{{"a", "g1/0", 1}, {"b", "g1/1", 1},
			{"b", "g1/0", 2}, {"b", "store", 0}, {"a", "g1/1", 2}}, ""},
	} {
		require.Equal(t, tc.want, quoted(t, func(w *sim.World, c code, _ func(int)) {
			for _, name := range []string{"g1/0", "g1/1", "g2/0", "store"} {
				w.AddMachine(name, func(p *sim.Process) func() {
					p.Serve(&Group{})
					return nil
				}).Start()
			}
			c.note(20, stalls.Exit, "").Func = "ChangeConfigTo"
			c.note(21, stalls.Exit, "").Func = "ChangeConfigTo"
			c.note(22, stalls.Resume, "Call").Helper = true
			c.note(30, stalls.Exit, "").Func = "InitController"
			for _, r := range tc.requests {
				method := "Group.InstallShard"
				if r.to == "store" {
					method = "Group.Put"
				}
				c.decide(20, "", false)
				c.decide(21, "", false)
				w.Dial("client/"+r.from, r.to).Call(method, Move{r.shard, 2}, new(int))
				stall.Pass(c[22])
			}
			c.decide(30, "", true)
			w.Sleep(time.Minute)
			w.Violate(tc.check, "", "wrong")
		}), name)
	}
}
