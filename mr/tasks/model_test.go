package tasks

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"
)

// model states the rules of a [Table] without its queues and counts: it searches all tasks and
// workers for each answer. It leaves open which of several idle tasks a worker gets.
type model struct {
	cfg     Config
	now     time.Duration
	ids     []ID
	tasks   map[ID]*modelTask
	workers map[string]*modelWorker
	took    [2][]time.Duration
	held    map[ID]time.Duration
	stats   Stats // without the numbers of tasks
	records []Record
	err     error

	writeFailures []time.Duration // since a task was last completed
}

type modelTask struct {
	accepted       Attempt
	counters       map[string]int64
	skip           []int64
	failures, lost int
	deadly         bool
	failedOn       map[string]bool
	blamed, deaths map[int64]int
	reached        int64
}

type modelWorker struct {
	name                     string
	request                  uint64
	heard, progress, started time.Duration
	order                    Order // zero while the worker is idle
	quiet                    time.Duration
	record                   int64
	cantWrite                bool
}

func newModel(cfg Config) *model {
	m := &model{cfg: cfg, tasks: map[ID]*modelTask{}, workers: map[string]*modelWorker{},
		held: map[ID]time.Duration{}}
	for p, tasks := range []int{cfg.Maps, cfg.Reduces} {
		for n := range tasks {
			id := ID{Phase(p), n}
			m.ids = append(m.ids, id)
			m.tasks[id] = &modelTask{failedOn: map[string]bool{}, blamed: map[int64]int{},
				deaths: map[int64]int{}}
		}
	}
	return m
}

// where returns the tasks for which f reports true, in order.
func where(ids []ID, f func(ID) bool) []ID {
	return slices.DeleteFunc(slices.Clone(ids), func(id ID) bool { return !f(id) })
}

func (m *model) unfinished() []ID {
	return where(m.ids, func(id ID) bool { return m.tasks[id].accepted == 0 })
}

func (m *model) over() bool { return m.err != nil || len(m.unfinished())+len(m.held) == 0 }

func (m *model) fail(format string, args ...any) {
	m.err = cmp.Or(m.err, fmt.Errorf(format, args...))
}

// running returns the workers that run a task.
func (m *model) running(id ID) (workers []*modelWorker) {
	for _, w := range m.workers {
		if w.order.Action == Run && w.order.ID == id {
			workers = append(workers, w)
		}
	}
	return workers
}

func (m *model) holder(o Order) *modelWorker {
	for _, w := range m.running(o.ID) {
		if w.order.Attempt == o.Attempt {
			return w
		}
	}
	return nil
}

func (m *model) progressing(w *modelWorker) bool { return w.heard-w.progress < m.cfg.Lease }

// healthyBesides reports whether a worker that is not excluded makes progress and can write.
func (m *model) healthyBesides(excluded map[string]bool) bool {
	for name, w := range m.workers {
		if !excluded[name] && m.progressing(w) && !w.cantWrite {
			return true
		}
	}
	return false
}

// choices returns the tasks of which a worker must get one, if there are any.
func (m *model) choices(name, host string) (ids []ID, local bool) {
	todo := m.unfinished()
	phase := where(todo, func(id ID) bool { return id.Phase == todo[0].Phase })
	suitable := where(phase, func(id ID) bool {
		excluded := maps.Clone(m.tasks[id].failedOn)
		limit := float64(m.cfg.Lease) * math.Pow10(m.tasks[id].failures)
		for other, w := range m.workers {
			excluded[other] = excluded[other] || w.order.Action == Run && float64(w.quiet) >= limit
		}
		return !m.tasks[id].failedOn[name] || !m.healthyBesides(excluded)
	})
	idle := where(suitable, func(id ID) bool { return len(m.running(id)) == 0 })
	near := where(idle, func(id ID) bool {
		return id.Phase == Map && m.cfg.Hosts != nil && slices.Contains(m.cfg.Hosts(id.N), host)
	})
	if len(near) > 0 {
		return near, true
	} else if len(idle) > 0 {
		return idle, false
	}
	slow := where(phase, func(id ID) bool {
		return m.straggles(id) && !m.tasks[id].failedOn[name]
	})
	slices.SortStableFunc(slow, func(a, b ID) int {
		return cmp.Compare(m.running(a)[0].started, m.running(b)[0].started)
	})
	hung := where(suitable, m.hangs)
	backups := append(slow, hung...)
	return backups[:min(1, len(backups))], false
}

func (m *model) hangs(id ID) bool {
	running := m.running(id)
	hopeful := slices.DeleteFunc(slices.Clone(running),
		func(w *modelWorker) bool { return !m.progressing(w) })
	wait := m.cfg.Lease
	for range len(hopeful) - 1 {
		wait *= 10
	}
	if took := slices.Sorted(slices.Values(m.took[id.Phase])); len(took) > 0 {
		wait = max(wait, time.Duration(m.cfg.BackupFactor)*took[len(took)/2])
	}
	return len(running) > 0 &&
		!slices.ContainsFunc(hopeful, func(w *modelWorker) bool { return w.quiet < wait })
}

func (m *model) straggles(id ID) bool {
	workers, took := m.running(id), slices.Sorted(slices.Values(m.took[id.Phase]))
	if m.cfg.NoBackups || len(workers) != 1 || len(took) == 0 {
		return false
	}
	age := m.now - workers[0].started
	return age > m.cfg.BackupAfter && float64(age) > m.cfg.BackupFactor*float64(took[len(took)/2])
}

// ask returns the answer to a request. It agrees to the table's pick if that is among the choices.
func (m *model) ask(name, host string, n uint64, pick ID) Order {
	w := cmp.Or(m.workers[name], &modelWorker{name: name})
	m.workers[name], w.heard = w, m.now
	switch {
	case n < w.request:
		return Order{}
	case n > w.request:
		w.request, w.progress, w.order = n, m.now, Order{}
	case w.order.Action == Run:
		return w.order
	}
	if m.over() {
		delete(m.workers, name)
		return Order{Action: Exit}
	}
	choices, local := m.choices(name, host)
	if len(choices) == 0 {
		return Order{}
	} else if !slices.Contains(choices, pick) {
		pick = choices[0]
	}
	m.stats.Attempts++
	o := Order{Action: Run, ID: pick, Skip: slices.Clone(m.tasks[pick].skip),
		Attempt: Attempt(m.cfg.Incarnation)<<32 + Attempt(m.cfg.CountFrom) +
			Attempt(m.stats.Attempts),
		Backup: len(m.running(pick)) > 0, Careful: m.cfg.Skip && m.tasks[pick].deadly}
	for i := 0; pick.Phase == Reduce && i < m.cfg.Maps; i++ {
		o.Inputs = append(o.Inputs, m.tasks[ID{Map, i}].accepted)
	}
	if o.Backup {
		m.stats.Backups++
	}
	if local {
		m.stats.Local++
	}
	w.order, w.started, w.quiet, w.record = o, m.now, 0, -1
	return o
}

// hear notes a heartbeat, and returns its worker if that runs the attempt.
func (m *model) hear(name string, o Order) *modelWorker {
	w := m.workers[name]
	if w != nil {
		w.heard = m.now
	}
	if w != m.holder(o) {
		return nil
	}
	return w
}

func (m *model) heartbeat(name string, o Order, p Progress) bool {
	w := m.hear(name, o)
	if w == nil {
		return false
	}
	if !p.Blocked {
		w.progress = m.now
	}
	w.quiet, w.record = p.Quiet, max(w.record, p.Record-1)
	m.tasks[o.ID].reached = max(m.tasks[o.ID].reached, w.record)
	return true
}

func (m *model) isAccepted(o Order) bool {
	return m.tasks[o.ID] != nil && o.Attempt != 0 && m.tasks[o.ID].accepted == o.Attempt
}

func (m *model) finish(o Order, counters map[string]int64) bool {
	w := m.holder(o)
	if w == nil {
		if !m.isAccepted(o) {
			m.stats.Stale++
		}
		return m.isAccepted(o)
	}
	if w.order.Backup {
		m.stats.BackupsWon++
	}
	w.heard, w.cantWrite, m.writeFailures = m.now, false, nil
	m.took[o.ID.Phase] = append(m.took[o.ID.Phase], m.now-w.started)
	for _, w := range m.running(o.ID) {
		w.order = Order{}
	}
	m.tasks[o.ID].accepted, m.tasks[o.ID].counters = o.Attempt, counters
	m.records = append(m.records,
		Record{Op: OpDone, Phase: o.ID.Phase, N: o.ID.N, Attempt: o.Attempt, Counters: counters})
	return true
}

func (m *model) failAttempt(o Order, f Failure) {
	w, task := m.holder(o), m.tasks[o.ID]
	if w == nil {
		m.stats.Stale++
		return
	}
	m.stats.Failed++
	toldToSkip := slices.Contains(w.order.Skip, f.Record)
	w.heard, w.order = m.now, Order{}
	switch f.Kind {
	case Lost:
		for _, in := range f.Lost {
			if m.redo(Order{ID: ID{Map, in.Map}, Attempt: in.Attempt}, f.Reason) {
				m.stats.Redone++
			}
		}
	case Storage:
		w.cantWrite, m.writeFailures = true, append(m.writeFailures, m.now)
		if m.now-m.writeFailures[0] > m.cfg.Patience && !m.healthyBesides(nil) {
			m.fail("no worker could write for %v: %v: %s", m.cfg.Patience, o.ID, f.Reason)
		}
	case Function:
		task.failedOn[w.name] = true
		if slices.Contains(task.skip, f.Record) && !toldToSkip {
			return
		}
		task.failures++
		if !m.blame(o.ID, f.Record, task.blamed, 2) && task.failures >= m.cfg.MaxFailures {
			m.fail("%v failed %d times: %s", o.ID, task.failures, f.Reason)
		}
	}
}

// blame reports whether a record is skipped from now on.
func (m *model) blame(id ID, record int64, counts map[int64]int, enough int) bool {
	task := m.tasks[id]
	counts[record]++
	if !m.cfg.Skip || record < 0 || counts[record] < enough ||
		slices.Contains(task.skip, record) {
		return false
	}
	task.failures -= task.blamed[record]
	m.skip(task, record)
	m.records = append(m.records, Record{Op: OpSkip, Phase: id.Phase, N: id.N, Skip: record})
	return true
}

func (m *model) skip(task *modelTask, record int64) {
	m.stats.Skipped++
	task.skip = slices.Sorted(slices.Values(append(task.skip, record)))
}

func (m *model) redo(o Order, reason string) bool {
	if !m.isAccepted(o) {
		return false
	}
	task := m.tasks[o.ID]
	if task.lost++; task.lost >= maxLost {
		m.fail("the output of %v was lost %d times: %s", o.ID, task.lost, reason)
		return true
	}
	task.accepted, task.counters = 0, nil
	delete(m.held, o.ID)
	m.records = append(m.records,
		Record{Op: OpLost, Phase: o.ID.Phase, N: o.ID.N, Attempt: o.Attempt})
	return true
}

func (m *model) hold(id ID, reason string) {
	if _, ok := m.held[id]; !ok {
		m.held[id] = m.now
	}
	if m.now-m.held[id] > m.cfg.Patience {
		m.fail("the output of %v can't be moved into place: %s", id, reason)
	}
}

func (m *model) died(name string) {
	if w := m.workers[name]; w != nil && w.order.Action == Run {
		m.stats.Expired++
		m.tasks[w.order.ID].deadly = true
		task, enough := m.tasks[w.order.ID], 2
		if w.record < task.reached {
			enough = m.cfg.MaxFailures
		}
		m.blame(w.order.ID, w.record, task.deaths, enough)
	}
	delete(m.workers, name)
}

func (m *model) tick() {
	for _, name := range slices.Sorted(maps.Keys(m.workers)) {
		if m.now >= m.workers[name].heard+m.cfg.Lease {
			m.died(name)
		}
	}
}

// successor returns the model of the next incarnation, which knows only what is in the journal.
func (m *model) successor() *model {
	cfg := m.cfg
	cfg.Incarnation++
	next := newModel(cfg)
	next.now = m.now
	for id, task := range m.tasks {
		next.tasks[id].accepted, next.tasks[id].counters = task.accepted, task.counters
		for _, record := range task.skip {
			next.skip(next.tasks[id], record)
		}
	}
	return next
}

// view is what the accessors of a table return.
type view struct {
	Stats    Stats
	Workers  []WorkerView
	Counters map[string]int64
	Done     []Attempt
	Records  []Record
	Over     bool
	Err      error
}

func (m *model) view() view {
	v := view{Stats: m.stats, Counters: map[string]int64{}, Records: m.records, Over: m.over(),
		Err: m.err}
	m.records = nil
	for _, id := range m.ids {
		task := m.tasks[id]
		v.Done = append(v.Done, task.accepted)
		v.Stats.Total[id.Phase]++
		v.Stats.Running[id.Phase] += min(1, len(m.running(id)))
		v.Stats.Done[id.Phase] += int(min(1, task.accepted))
		for name, n := range task.counters {
			v.Counters[name] += n
		}
	}
	for _, name := range slices.Sorted(maps.Keys(m.workers)) {
		o := m.workers[name].order
		v.Workers = append(v.Workers,
			WorkerView{name, m.workers[name].heard, o.Action == Run, o.ID, o.Attempt})
	}
	return v
}
