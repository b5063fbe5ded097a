package mr_test

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/stretchr/testify/assert"

	"6.824/labrpc/labtest/sim"
	"6.824/mr"
	"6.824/mr/store"
	"6.824/mr/tasks"
)

// bootCoordinator starts a coordinator, each time with other settings.
func (s *swarm) bootCoordinator(p *sim.Process) (stop func()) {
	p.GateOf("boot")
	j, r := s.job, p.Rand("settings")
	folder := mount{s, p, p.Open(), j}
	cfg := mr.Config{
		Splits: s.splits, Reduces: j.Reduces, Store: folder, App: j.Name, Host: p,
		ID: fmt.Sprint(j.Name, "c", p.Incarnation()),
		Tasks: tasks.Config{
			Skip: j.Skip, MaxFailures: j.MaxFailures, NoBackups: r.IntN(5) == 0,
			Lease:        oneOf(r, 0, 0, 300*time.Millisecond, time.Second),
			Patience:     oneOf(r, 0, 100*time.Millisecond),
			BackupAfter:  oneOf(r, 0, time.Millisecond, 100*time.Millisecond),
			BackupFactor: oneOf(r, 0, 0.1, 1),
		},
		Hosts: oneOf(r, nil, func(m int) []string {
			return []string{s.workers[m%len(s.workers)].Name()}
		}),
		Observe: func(ch mr.Change) { p.Report(ch.What, ch) },
	}
	p.Show("settings", fmt.Sprintf("%+v", cfg.Tasks))
	if j.Journal {
		cfg.Journal = diskJournal{folder}
	} else {
		cfg.Splits = j.drawSplits(r)
	}
	c, err := mr.NewCoordinator(cfg)
	p.GateOf("boot")
	switch {
	case !p.Alive():
	case err == nil:
		s.coordinators[p] = c
		p.Serve(c)
	case strings.Contains(err.Error(), "belongs to another job"):
		assert.NotContains(s, err.Error(), j.Name, "the job's own journal is refused")
		_ = cfg.Journal.Remove() // if that fails, the next coordinator is refused too
		p.GateOf("boot")
	default:
		assert.Positive(s, j.diskErrors.Load(), "the coordinator can't start: %v", err)
	}
	if err != nil {
		s.hasStopped(p)
		p.Exit(err.Error())
		return nil
	}
	return c.Kill
}

func (s *swarm) hasStopped(p *sim.Process) {
	if p.Alive() {
		s.stopped[p] = true
	}
}

func workerName(p *sim.Process) string { return fmt.Sprint(p.Name(), ".", p.Incarnation()) }

// bootWorker starts a worker for the present job, each time with other settings.
func (s *swarm) bootWorker(p *sim.Process) (stop func()) {
	p.GateOf("boot")
	j, r := s.job, p.Rand("settings")
	folder := mount{s, p, p.Open(), j}
	files := &countingStore{Store: folder}
	memory := oneOf(r, 0, 0, 1, 600, 2000)
	if j.Spills {
		memory = 1
	}
	var result mr.Result
	cfg := mr.WorkerConfig{
		Name: workerName(p), Host: p.Name(), Coordinator: p.Dial(coordinatorName), Gate: p.GateOf,
		App: j.app(true, func(function, record string) bool {
			return s.call(p, j, function, record)
		}),
		Store: files, Memory: memory, Patience: oneOf(r, 0, time.Second),
		Input: func(name string) (store.Source, error) {
			if err := folder.wait(name); err != nil {
				return nil, err
			}
			return files.count(j.open(name))
		},
		Done: func(r mr.Result) { result = r },
	}
	fanIn := oneOf(r, 0, 2, 3)
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		err := mr.RunWorkerWithFanIn(ctx, cfg, fanIn, func(miscounted error) {
			reference{world: s.World}.checkAtRest(p, miscounted, files.miscounted())
		})
		p.GateOf("end")
		if err == nil && p.Alive() {
			s.checkResult(j, result)
		}
		s.hasStopped(p)
	}()
	return cancel
}

// call begins a worker's call of a job's function. The call takes time, and may hang, panic or
// kill the process. call reports whether the function should go on.
func (s *swarm) call(p *sim.Process, j *swarmJob, function, record string) bool {
	pass := func(d time.Duration) {
		select {
		case <-time.After(d):
		case <-p.Done():
		}
		p.GateOf("call")
	}
	record = strings.TrimRight(record, "\n") // the same, even if its file has grown
	bad, r := isBad(function, record), p.Rand("flaky")
	switch {
	case bad:
		pass(j.BadTime)
	case function == "Map" || function == "Reduce":
		begun, planned := s.Now(), j.LineTime*time.Duration(1+strings.Count(record, "\n"))
		defer func() { // a worker that dies or is frozen here casts suspicion on the record
			if !p.Alive() || s.Now()-begun > planned {
				j.mu.Lock()
				defer j.mu.Unlock()
				j.interrupted[record]++
			}
		}()
		s.Signal(strings.ToLower(function), p.Name(), coordinatorName)
		pass(planned)
	case function == j.Flaky:
		pass(0)
	}
	switch {
	case !p.Alive():
		return false
	case bad && j.Flaw == kills:
		s.hasStopped(p)
		p.Exit(string(kills))
		return false
	case bad:
		panic(unskipped)
	case function != j.Flaky || r.IntN(j.FlakyOdds) > 0 && !j.hangsAt[record]:
		return true
	case j.panicsLeft > 0 && !j.panicked[record]: // a second panic would have the record skipped
		j.panicsLeft--
		j.panicked[record] = true
		if function == "Decode" {
			return false
		}
		panic("a flaky function")
	case j.hangsLeft > 0 && j.HangTime > 0:
		j.hangsLeft--
		s.hang(p, time.After(sim.LogUniform(r, time.Second, j.HangTime)))
	case j.hangsLeft > 0 && s.hungWorkers()+1 < len(s.workers): // somebody must do the work
		j.hangsLeft--
		s.hung[p], j.hangsAt[record] = true, true
		s.hang(p, nil)
	}
	return true
}

// hang blocks a worker's function until end, or until the operator closes a job.
func (s *swarm) hang(p *sim.Process, end <-chan time.Time) {
	s.Count("hangs")
	select {
	case <-end:
	case <-s.closing:
	case <-p.Done():
	}
	p.GateOf("call")
}

// hungWorkers returns how many workers are in a call that does not return by itself.
func (s *swarm) hungWorkers() (n int) {
	for _, m := range s.workers {
		if s.hung[m.Process()] {
			n++
		}
	}
	return n
}
