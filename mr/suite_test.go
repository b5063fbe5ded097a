package mr_test

import (
	"context"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/mr"
	"6.824/mr/mrtest"
	"6.824/mr/store"
	"6.824/mr/tasks"
)

// suite runs the conformance suite against the reference, with limits that the seed draws.
var suite = func() *labtest.Suite {
	s := suiteOf(reference{})
	for i, sc := range s.Scenarios {
		s.Scenarios[i].Run = func(w *sim.World) { newReference(w).run(sc.Name) }
	}
	return s
}()

// reference makes the coordinators and the workers of one run.
type reference struct {
	world  *sim.World
	limits limits
	// store, if set, wraps the store of each worker.
	store func(store.Store) store.Store
}

func newReference(w *sim.World) reference { return reference{world: w, limits: drawLimits(w)} }

// suiteOf returns the suite for a reference, which has every ability.
func suiteOf(r reference) *labtest.Suite {
	return mrtest.Suite(mrtest.Implementation{Coordinator: r.coordinator, Worker: r.worker},
		labtest.Can(mrtest.Heartbeats, mrtest.Journal, mrtest.Reexecution, mrtest.Backups,
			mrtest.Skipping, mrtest.Locality, mrtest.Durability, mrtest.Sorting, mrtest.Results,
			mrtest.Mishaps),
		labtest.Strict(), labtest.Tiered())
}

// run runs the named scenario of package mrtest.
func (r reference) run(name string) { scenarioOf(suiteOf(r), name).Run(r.world) }

func scenarioOf(s *labtest.Suite, name string) labtest.Scenario {
	i := slices.IndexFunc(s.Scenarios, func(sc labtest.Scenario) bool { return sc.Name == name })
	return s.Scenarios[i]
}

func (r reference) coordinator(e mrtest.CoordinatorEnv) (mrtest.Coordinator, error) {
	files := &countingStore{Store: e.Store}
	var started atomic.Pointer[mr.Coordinator]
	c, err := mr.NewCoordinator(mr.Config{
		Files: e.Files, Reduces: e.Reduces, Store: files, Journal: e.Journal, Hosts: e.Hosts,
		ID: fmt.Sprintf("j%d", e.Process.Incarnation()), Tasks: tasks.Config{Skip: e.Skip},
		Host: e.Process,
		Observe: func(ch mr.Change) {
			e.Process.Report(ch.What, ch)
			if c := started.Load(); c != nil && ch.What == "over" && c.Err() == nil {
				r.checkAtRest(e.Process, c.Miscounted(), files.miscounted())
			}
		},
	})
	started.Store(c)
	return c, err
}

func (r reference) worker(ctx context.Context, e mrtest.WorkerEnv) error {
	files := &countingStore{Store: e.Store}
	if r.store != nil {
		files.Store = r.store(e.Store)
	}
	cfg := mr.WorkerConfig{
		Name: fmt.Sprintf("%s.%d", e.Process.Name(), e.Process.Incarnation()),
		Host: e.Process.Name(), App: e.App, Coordinator: e.End, Store: files,
		Input: func(name string) (store.Source, error) { return files.count(e.Input(name)) },
		Gate: func(who string) {
			if who != "worker" && who != "beat" {
				r.world.Errorf("%s calls Gate with the undocumented name %q", e.Process.Name(), who)
			}
			e.Process.GateOf(who)
		},
		Done: func(r mr.Result) { e.Done(r.Outputs, r.Counters) },
	}
	r.limits.apply(&cfg, e.Process)
	return mr.RunWorkerWithFanIn(ctx, cfg, 0, func(miscounted error) {
		r.checkAtRest(e.Process, miscounted, files.miscounted())
	})
}

// These scenarios are variants of those in package mrtest. They ask more than an ability promises,
// so only the reference runs them.
func init() {
	add := func(name, base, doc string, prepare func(*reference)) {
		sc := scenarioOf(suite, base)
		sc.Name, sc.Doc, sc.Seeds = name, doc, 20
		sc.Run = func(w *sim.World) {
			r := newReference(w)
			prepare(&r)
			r.run(base)
		}
		suite.Scenarios = append(suite.Scenarios, sc)
	}
	add("TestLostAnnouncements", "TestDeadlyRecords",
		"a deadly record is skipped on a network that loses announcements", func(r *reference) {
			r.world.AtLeast("dropped", 3)
			r.world.Inject(fault.Schedule{{Kind: "link", For: 2 * time.Minute, Nodes: []string{"*"},
				Link: &labrpc.Conditions{DropRequest: 0.4, DropReply: 0.1}}})
		})
	add("TestTornOutputs", "TestTornFiles",
		"reports are slow, so outputs are damaged before their commit", func(r *reference) {
			r.limits = limits{} // spills would take most of the damage
			r.world.AtLeastInTen("outputs not committed", 1)
			r.world.OnEvent(func(e sim.Event) {
				if ch, ok := e.State.(mr.Change); ok && ch.What == "not committed" {
					r.world.Count("outputs not committed")
				}
			})
			r.world.Net().Hook(delayOutputReports)
		})
	add("TestMarkersRefused", "TestDeadlyRecords",
		"a deadly record is skipped although the store takes no marker files", func(r *reference) {
			r.world.AtLeast("refused", 1)
			r.store = func(s store.Store) store.Store { return withoutMarkers{s, r.world} }
		})
}

func TestLostAnnouncements(t *testing.T) { suite.Test(t) }
func TestTornOutputs(t *testing.T)       { suite.Test(t) }
func TestMarkersRefused(t *testing.T)    { suite.Test(t) }

func delayOutputReports(m *labrpc.Message) (v labrpc.Verdict) {
	if args, ok := m.Body.(*mr.ReportArgs); ok && args.ID.Phase == tasks.Reduce {
		v.Delay = 2 * time.Second
	}
	return v
}

// withoutMarkers is a store that refuses the marker files of careful attempts.
type withoutMarkers struct {
	store.Store
	world *sim.World
}

func (s withoutMarkers) Create(name string) (store.Sink, error) {
	if strings.Contains(name, ".marker") {
		s.world.Count("refused")
		return nil, fs.ErrPermission
	}
	return s.Store.Create(name)
}
