package mr_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/mr"
	"6.824/mr/mrtest"
	"6.824/mr/tasks"
)

// suite runs the conformance suite against the reference, which has every ability.
var suite = mrtest.Suite(mrtest.Implementation{
	Coordinator: func(e mrtest.CoordinatorEnv) (mrtest.Coordinator, error) {
		return mr.NewCoordinator(mr.Config{
			Files: e.Files, Reduces: e.Reduces, Store: e.Store, Journal: e.Journal, Hosts: e.Hosts,
			ID: fmt.Sprintf("j%d", e.Process.Incarnation()), Tasks: tasks.Config{Skip: e.Skip},
			Machine: e.Process,
			Observe: func(ch mr.Change) { e.Process.Report(ch.What, ch) },
		})
	},
	Worker: func(ctx context.Context, e mrtest.WorkerEnv) error {
		return mr.RunWorker(ctx, mr.WorkerConfig{
			Name: fmt.Sprintf("%s.%d", e.Process.Name(), e.Process.Incarnation()),
			Host: e.Process.Name(), App: e.App, Coordinator: e.End, Store: e.Store, Input: e.Input,
			Gate: e.Process.GateOf,
			Done: func(r mr.Result) { e.Done(r.Outputs, r.Counters) },
		})
	},
}, labtest.Can(mrtest.Heartbeats, mrtest.Journal, mrtest.Reexecution, mrtest.Backups,
	mrtest.Skipping, mrtest.Locality, mrtest.Durability, mrtest.Sorting, mrtest.Results,
	mrtest.Mishaps),
	labtest.Strict(), labtest.Tiered())

// The reference also runs TestDeadlyRecords on a network that loses announcements.
func init() {
	for _, sc := range suite.Scenarios {
		if run := sc.Run; sc.Name == "TestDeadlyRecords" {
			sc.Name, sc.Seeds = "TestLostAnnouncements", 20
			sc.Run = func(w *sim.World) {
				w.AtLeast("dropped", 3)
				w.Inject(fault.Schedule{{Kind: "link", For: 2 * time.Minute, Nodes: []string{"*"},
					Link: &labrpc.Conditions{DropRequest: 0.4, DropReply: 0.1}}})
				run(w)
			}
			suite.Scenarios = append(suite.Scenarios, sc)
		}
	}
}

func TestLostAnnouncements(t *testing.T) { suite.Test(t) }
