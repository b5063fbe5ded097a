package tasks

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// history makes the same random calls on a table and on its model. Times are small numbers, so
// that calls often fall on the very instant of a deadline.
type history struct {
	t       *testing.T
	r       *rand.Rand
	table   *Table
	model   *model
	names   []string
	asked   map[string]uint64
	orders  []Order // all that were given, and invalid ones
	journal []Record
}

func newHistory(t *testing.T, seed uint64) *history {
	r := rand.New(rand.NewPCG(seed, 0))
	cfg := Config{Maps: 1 + r.IntN(4), Reduces: 1 + r.IntN(3), Incarnation: 1 + r.Uint32N(3),
		Lease: time.Duration(3 + r.IntN(8)), Patience: time.Duration(1 + r.IntN(8)),
		BackupAfter: time.Duration(1 + r.IntN(4)), BackupFactor: float64(1 + r.IntN(2)),
		NoBackups: r.IntN(4) == 0, MaxFailures: 2 + r.IntN(8), Skip: r.IntN(3) > 0,
		CountFrom: r.Uint32N(100)}
	if r.IntN(2) == 0 {
		cfg.Hosts = func(m int) []string { return [][]string{{"b"}, {"a", "b"}, {"a"}, nil}[m] }
	}
	return &history{t: t, r: r, table: New(cfg), model: newModel(cfg),
		names: []string{"a", "b", "c", "d", "e"}[:1+r.IntN(5)], asked: map[string]uint64{},
		orders: []Order{{}, {ID: ID{Map, cfg.Maps}, Attempt: 1}, {ID: ID{Reduce, -1}, Attempt: 1},
			{ID: ID{Reduce + 1, 0}, Attempt: 1}}}
}

func (h *history) equal(want, got any, what string) {
	if !reflect.DeepEqual(want, got) { // much faster than require
		require.Equal(h.t, want, got, "%s at %d with %+v", what, h.model.now, h.model.cfg)
	}
}

// order returns the order of a worker, or sometimes any other.
func (h *history) order(name string) Order {
	if w := h.model.workers[name]; w != nil && w.order.Action == Run && h.r.IntN(8) > 0 {
		return w.order
	}
	return h.orders[h.r.IntN(len(h.orders))]
}

func (h *history) ask(name string, n uint64) {
	got := h.table.Ask(h.model.now, name, name, n)
	h.equal(h.model.ask(name, name, n, got.ID), got, "Ask")
	if got.Action == Run {
		h.orders = append(h.orders, got)
	}
}

func (h *history) askAnew(name string) {
	if w := h.model.workers[name]; w == nil || w.order.Action != Run || h.r.IntN(10) == 0 {
		h.asked[name]++
		h.ask(name, h.asked[name])
	}
}

func (h *history) askAgain(name string) {
	if n := h.asked[name] - h.r.Uint64N(4)/3; n > 0 && n <= h.asked[name] {
		h.ask(name, n)
	}
}

func (h *history) heartbeat(name string) {
	quiet := []time.Duration{0, 0, 5, 10, 50, 100, 1000}[h.r.IntN(7)]
	h.beat(name, Progress{Record: h.r.Int64N(4), Quiet: quiet})
}

func (h *history) block(name string) { h.beat(name, Progress{Blocked: true}) }

func (h *history) beat(name string, p Progress) {
	o := h.order(name)
	h.equal(h.model.heartbeat(name, o, p),
		h.table.Heartbeat(h.model.now, name, o.ID, o.Attempt, p), "Heartbeat")
}

func (h *history) finish(name string) {
	o, n := h.order(name), h.r.Int64N(100)
	counters := map[string]int64{"n": n}
	got := h.table.Finish(h.model.now, o.ID, o.Attempt, counters)
	clear(counters) // the map stays the caller's
	h.equal(h.model.finish(o, map[string]int64{"n": n}), got, "Finish")
}

func (h *history) failWith(kind FailureKind) func(name string) {
	return func(name string) {
		o := h.order(name)
		f := Failure{Kind: kind, Reason: fmt.Sprint(h.r.IntN(100)), Record: h.r.Int64N(4) - 1}
		for m, a := range o.Inputs {
			if h.r.IntN(2) == 0 {
				f.Lost = append(f.Lost, Input{m, a})
			}
		}
		h.table.Fail(h.model.now, o.ID, o.Attempt, f)
		h.model.failAttempt(o, f)
	}
}

func (h *history) redo(name string) {
	const reason = "it could not be committed"
	o := h.order(name)
	if task := h.model.tasks[o.ID]; task != nil && h.r.IntN(2) == 0 {
		o.Attempt = task.accepted
	}
	h.equal(h.model.redo(o, reason), h.table.Redo(o.ID, o.Attempt, reason), "Redo")
}

func (h *history) holdOrRelease(string) {
	id := ID{Reduce, h.r.IntN(h.model.cfg.Reduces)}
	if h.model.tasks[id].accepted != 0 && h.r.IntN(4) > 0 {
		h.table.Hold(h.model.now, id, "denied")
		h.model.hold(id, "denied")
	} else {
		h.table.Release(id)
		delete(h.model.held, id)
	}
}

func (h *history) die(name string) {
	h.model.died(name)
	h.table.WorkerDied(name)
}

func (h *history) tick(string) {
	h.table.Tick(h.model.now)
	h.model.tick()
}

func (h *history) restart() {
	h.model = h.model.successor()
	h.table = New(h.model.cfg)
	for _, r := range h.journal {
		require.NoError(h.t, h.table.Replay(r))
	}
}

// check compares all that the accessors return.
func (h *history) check() {
	tab := h.table
	got := view{Stats: tab.Stats(), Workers: tab.Workers(), Counters: tab.Counters(),
		Over: tab.Over(), Err: tab.Err(), Records: tab.TakeRecords()}
	h.journal = append(h.journal, got.Records...)
	for _, id := range h.model.ids {
		got.Done = append(got.Done, tab.Done(id))
	}
	for i, w := range got.Workers {
		if !w.Busy {
			got.Workers[i] = WorkerView{Name: w.Name, Seen: w.Seen}
		}
	}
	h.equal(h.model.view(), got, "the state")
	o, holder := h.order(h.names[0]), ""
	if w := h.model.holder(o); w != nil {
		holder = w.name
	}
	h.equal(holder, tab.Holder(o.ID, o.Attempt), "Holder")
}

// run makes calls until shortly after the job is over. Each history has its own mix of calls.
func (h *history) run() {
	wait := func(string) { h.model.now++ }
	calls := []func(string){h.askAnew, h.askAnew, h.askAnew, h.finish, wait, wait}
	for _, call := range []func(string){h.askAnew, h.askAgain, h.heartbeat, h.block, h.finish,
		h.failWith(Function), h.failWith(Storage), h.failWith(Lost), h.redo, h.holdOrRelease,
		h.die, h.tick, wait} {
		calls = append(calls, slices.Repeat([]func(string){call}, max(0, h.r.IntN(7)-3))...)
	}
	for left := 400; left > 0; left-- {
		calls[h.r.IntN(len(calls))](h.names[h.r.IntN(len(h.names))])
		if h.check(); h.table.Over() {
			left = min(left, 20)
		} else if h.r.IntN(200) == 0 {
			h.restart()
		}
	}
}

func TestTableAgreesWithItsModel(t *testing.T) {
	var endings strings.Builder
	backupsWon := 0
	for seed := range uint64(250) {
		h := newHistory(t, seed)
		if seed%5 == 0 { // few histories are long enough to lose an output that often
			h.table.task(ID{}).timesLost, h.model.tasks[ID{}].lost = maxLost-2, maxLost-2
		}
		h.run()
		fmt.Fprintln(&endings, h.table.Over(), h.table.Err())
		backupsWon += h.table.Stats().BackupsWon
	}
	for _, ending := range []string{"true <nil>", "failed", "was lost", "could write", "moved"} {
		require.Contains(t, endings.String(), ending, "no job has ended in this way")
	}
	require.Positive(t, backupsWon)
}

func TestDefaults(t *testing.T) {
	cfg := New(Config{}).cfg
	require.Equal(t, "reduce task 2", cfg.Name(ID{Reduce, 2}))
	cfg.Name = nil
	require.Equal(t, Config{Incarnation: 1, Lease: 10 * time.Second, BackupFactor: 3,
		BackupAfter: time.Second, MaxFailures: 4, Patience: 30 * time.Second}, cfg)
}

// The queue forgets the tasks that it has handed out, however often they come back.
func TestIdleTasksWaitInLine(t *testing.T) {
	for _, maps := range []int{1, 3, 100} {
		tab := New(Config{Maps: maps, Reduces: 1})
		for i := range 500 {
			require.Equal(t, ID{Map, i % maps}, tab.Ask(0, "a", "", uint64(i+1)).ID)
			require.LessOrEqual(t, len(tab.phases[Map].idle), 2*maps+34)
		}
	}
}

func TestMedianIsThatOfTheLatestDurations(t *testing.T) {
	var d durations
	for i := range time.Duration(600) {
		d.add(1000 - i)
		median, known := d.median()
		require.True(t, known)
		require.Equal(t, 1000-i+min(i+1, 256)/2, median)
	}
}

// A journal may repeat a record, or report the loss of an output that no longer counts.
func TestReplayIgnoresOutdatedRecords(t *testing.T) {
	tab := New(Config{Maps: 2, Reduces: 1})
	for _, r := range []Record{{Op: OpLost}, {Op: OpDone, Attempt: 4}, {Op: OpDone, Attempt: 5},
		{Op: OpLost, Attempt: 4}, {Op: OpLost, Attempt: 6}, {Op: OpLost, N: 1}} {
		require.NoError(t, tab.Replay(r))
	}
	require.Equal(t, Attempt(5), tab.Done(ID{Map, 0}))
	require.Equal(t, [2]int{1, 0}, tab.Stats().Done)
}

// The order in which Go iterates over a map must not reach the workers.
func TestEquallyLateTasksAreBackedUpInOrder(t *testing.T) {
	const late = 20
	for _, stalled := range []bool{false, true} {
		tab := New(Config{Maps: late + 1, Reduces: 1, NoBackups: stalled})
		for n := range late + 1 {
			if o := tab.Ask(0, fmt.Sprint("first ", n), "", 1); n == late {
				tab.Finish(0, o.ID, o.Attempt, nil)
			}
		}
		for n := 0; stalled && n < late; n++ {
			tab.Ask(time.Minute, fmt.Sprint("first ", n), "", 1)
		}
		for n := range late {
			o := tab.Ask(time.Minute, fmt.Sprint("second ", n), "", 1)
			require.True(t, o.Backup)
			require.Equal(t, ID{Map, n}, o.ID)
		}
	}
}
