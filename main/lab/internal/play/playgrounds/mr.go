//go:build !part || part_mr

package playgrounds

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/main/lab/internal/play"
	"6.824/mr"
	"6.824/mr/mrtest"
	"6.824/mr/tasks"
)

func init() { All["mr"] = startMapReduce }

// numWorkers is the number of workers, and also the number of reduce tasks.
const numWorkers = 3

// A mapReduceLab is a running MapReduce playground, which counts the words of the user's text.
type mapReduceLab struct {
	// submit restarts the cluster with a new job, and returns the job's readOutput function.
	submit       func(app mr.App, inputs []string) func() ([]string, bool)
	isSubmitting bool

	// readOutput returns the sorted output that the current job has committed so far. It is nil
	// before the first job.
	readOutput func() (lines []string, isFinished bool)

	// picture tracks the progress of the current job for display. Before the first job, it has no
	// tasks.
	picture atomic.Pointer[jobPicture]
}

// startMapReduce starts a coordinator and its workers. They are idle until the user submits a
// text.
func startMapReduce(world *play.Playground) play.Lab {
	lab := &mapReduceLab{}
	lab.picture.Store(&jobPicture{})
	impl := mrtest.Implementation{Coordinator: startCoordinator, Worker: lab.runWorker}
	features := labtest.Can(mrtest.Sorting, mrtest.Results)
	lab.submit = mrtest.ByHand(world.World, impl, numWorkers, features)
	world.OnEvent(func(event sim.Event) { lab.picture.Load().handleEvent(event) })

	return play.Lab{
		Perform:       lab.perform,
		Validate:      lab.validate,
		DescribeNode:  lab.describeNode,
		DescribeEvent: mrtest.Suite(impl).Tell(),
		Panels:        lab.panels,
		DrawingData:   lab.view,
	}
}

// startCoordinator starts the reference coordinator, which reports each change of a task's state.
func startCoordinator(env mrtest.CoordinatorEnv) (mrtest.Coordinator, error) {
	return mr.NewCoordinator(mr.Config{
		ID:      fmt.Sprint("j", env.Process.Incarnation()),
		Files:   env.Files,
		Reduces: env.Reduces,
		Store:   env.Store,
		Journal: env.Journal,
		Hosts:   env.Hosts,
		Host:    env.Process,
		Observe: func(change mr.Change) { env.Process.Report(change.What, change) },
	})
}

// runWorker runs a reference worker, and keeps a copy of each file that it writes, for display.
func (l *mapReduceLab) runWorker(ctx context.Context, env mrtest.WorkerEnv) error {
	name := fmt.Sprintf("%s.%d", env.Process.Name(), env.Process.Incarnation())
	return mr.RunWorker(ctx, mr.WorkerConfig{
		Name:        name,
		Host:        env.Process.Name(),
		App:         env.App,
		Coordinator: env.End,
		Store:       teeStore{Store: env.Store, copies: &l.picture.Load().files, worker: name},
		Input:       env.Input,
		Gate:        env.Process.GateOf,
		Done:        func(result mr.Result) { env.Done(result.Outputs, result.Counters) },
	})
}

// validate rejects a text that contains no words.
func (l *mapReduceLab) validate(action play.Action) *play.Text {
	if action.Op == "count" && len(splitWords(action.Text("text"))) == 0 {
		return play.NewText("play.mr.no-words")
	}
	return nil
}

// perform starts a job for the user's text.
func (l *mapReduceLab) perform(_ *sim.Actor, action play.Action) {
	if l.isSubmitting {
		return // another action at the same instant is already starting a job
	}
	l.isSubmitting = true
	inputs := splitInput(action.Text("text"))
	l.picture.Store(newJobPicture(inputs, numWorkers))
	l.readOutput = l.submit(wordCountApp, inputs)
	l.isSubmitting = false
}

// describeNode labels a machine with its role, and a busy worker with its task.
func (l *mapReduceLab) describeNode(node *play.Node) {
	attempt := l.picture.Load().runningAttempt(node.ID)
	switch {
	case strings.HasSuffix(node.ID, "coordinator"):
		node.RoleKey = "play.mr.coordinator"
		node.Tone = play.ToneLeader
	case attempt != nil:
		node.RoleKey = "play.mr.works"
		node.Tone = play.ToneBusy
		// The user interface calls a map task a page, and a reduce task a pile.
		key := "play.mr.page"
		if attempt.task.Phase == tasks.Reduce {
			key = "play.mr.pile"
		}
		node.Captions = []*play.Text{play.NewText(key, "n", attempt.task.N+1)}
	case node.State != play.NodeDown:
		node.RoleKey = "play.mr.idle"
	}
}

// view returns the JSON from which the page draws the current job, or nil before the first job.
func (l *mapReduceLab) view() any {
	if l.readOutput == nil {
		return nil
	}
	output, _ := l.readOutput()
	return l.picture.Load().withTotals(output)
}

// panels returns a table of the output so far, with the most frequent words first.
func (l *mapReduceLab) panels() []play.Panel {
	const maxRows = 100
	table := play.NewTable("play.mr.counts", "word", "count")
	if l.readOutput == nil {
		return []play.Panel{table}
	}

	output, isFinished := l.readOutput()
	counts := parseCounts(output)
	numWords := 0
	for _, entry := range counts {
		numWords += entry.count
		if len(table.Rows) < maxRows {
			table.Rows = append(table.Rows, play.LiteralCells(entry.word, entry.count))
		}
	}

	table.Note = play.NewText("play.mr.counts.running")
	if isFinished {
		table.Note = play.NewText("play.mr.counts.over",
			"words", numWords, "different", len(counts), "shown", len(table.Rows))
	}
	return []play.Panel{table}
}
