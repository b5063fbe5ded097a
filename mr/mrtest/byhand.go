package mrtest

import (
	"bytes"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/mr"
	"6.824/mr/store"
)

// ByHand starts the machines of a coordinator and its workers in a world that a person drives.
// They are idle until an actor calls submit, which restarts them on empty disks with a job that
// the suite checks: a map task for each page, and a reduce task for each worker. Tasks take
// seconds, so that there is time to interfere. The job's output function returns the lines that
// are in place, sorted, and whether the job is over.
func ByHand(w *sim.World, im Implementation, workers int, opts ...labtest.Option) (
	submit func(app mr.App, pages []string) (output func() (lines []string, over bool))) {
	suite := Suite(im, opts...)
	var latest *cluster
	var machines []*sim.Machine // the coordinator's, then the workers'
	add := func(name string, boot func(*sim.Process) (stop func())) {
		m := w.AddMachine(name, func(p *sim.Process) (stop func()) {
			if latest == nil {
				return nil
			}
			return boot(p)
		})
		machines = append(machines, m)
		m.Start()
	}
	add(coordinator, func(p *sim.Process) func() { return latest.bootCoordinator(p) })
	for i := range workers {
		add(workerName(i), func(p *sim.Process) func() { return latest.bootWorker(i, p) })
	}
	jobs := 0
	return func(app mr.App, pages []string) func() ([]string, bool) {
		j, err := jobOf(app, pages)
		if err != nil {
			w.Errorf("the sequential run fails: %v", err)
			w.FailNow()
		}
		for _, m := range machines {
			m.Crash(disk.Keep)
			m.Disk().Restore(nil)
		}
		c := withoutMachines(w, suite, im, setup{Reduces: workers}, j)
		c.main = machines[0]
		c.workers = machines[1:]
		latest = c
		c.slowDown()
		c.Start()
		jobs++
		w.Go(fmt.Sprint("job ", jobs), func(a *sim.Actor) {
			for latest == c && !c.Done() {
				a.Sleep(doneInterval)
			}
		})
		return c.outputSoFar
	}
}

// jobOf returns the job of an app, with the output of a sequential run.
func jobOf(app mr.App, pages []string) (*job, error) {
	j := &job{texts: map[string]string{}, own: &app}
	for i, page := range pages {
		name := fmt.Sprint("page-", i)
		j.files = append(j.files, name)
		j.texts[name] = page
	}
	var out strings.Builder
	counters, err := mr.Sequential(app, j.files, func(name string) (store.Source, error) {
		return source{bytes.NewReader([]byte(j.texts[name]))}, nil
	}, &out)
	j.lines = sortedLines(out.String())
	j.words = counters[countWords]
	return j, err
}

func sortedLines(text string) []string {
	lines := strings.FieldsFunc(text, func(r rune) bool { return r == '\n' })
	slices.Sort(lines)
	return lines
}

// slowDown makes each task take about two seconds.
func (c *cluster) slowDown() {
	const task = 2 * time.Second
	keysPerTask := max(len(c.lines)/c.setup.Reduces, 1)
	c.mapTime = func(worker int) time.Duration { return task + task/10*time.Duration(worker) }
	c.reduceTime = func(int) time.Duration { return task / time.Duration(keysPerTask) }
}

// instrumentApp returns an app whose calls by a worker are checked and take time.
func (c *cluster) instrumentApp(worker int, app mr.App) mr.App {
	mapf, reducef := app.Map, app.Reduce
	app.Map = func(t *mr.Task, file, contents string) {
		defer c.enter(worker, mapping, file)()
		mapf(t, file, contents)
	}
	app.Reduce = func(t *mr.Task, key string, values iter.Seq[string]) string {
		defer c.enter(worker, reducing, key)()
		return reducef(t, key, values)
	}
	return app
}

// outputSoFar returns the sorted lines of all output files, and whether the job is over.
func (c *cluster) outputSoFar() (lines []string, over bool) {
	var all []byte
	for _, name := range c.share.outputs() {
		b, _ := c.share.read(name)
		all = append(all, b...)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return sortedLines(string(all)), c.over
}
