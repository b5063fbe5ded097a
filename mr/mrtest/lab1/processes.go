package lab1

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/mr/mrtest/internal/jobcheck"
	"6.824/mr/mrtest/internal/memfs"
	"6.824/mr/mrtest/internal/system"
)

// addMachine adds a machine whose processes run main in the directory dir.
func (j *job) addMachine(name string, dir *memfs.Node, main func(*system.Process)) *sim.Machine {
	return j.system.Add(name, dir, func(p *system.Process) {
		j.mu.Lock()
		j.processes[name] = p
		j.mu.Unlock()
		main(p)
	})
}

// latestProcess returns the most recent process of a machine, or nil if it has never started.
func (j *job) latestProcess(machine string) *system.Process {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.processes[machine]
}

// isWorker reports whether p, which may be nil, is a worker.
func (j *job) isWorker(p *system.Process) bool {
	return p != nil && p.Name != j.coordinator.Name()
}

func (j *job) anyWorkerUp() bool { return slices.ContainsFunc(j.workers, (*sim.Machine).Up) }

func (j *job) anyWorkerFrozen() bool {
	return slices.ContainsFunc(j.workers, (*sim.Machine).Paused)
}

// onStep is called whenever one of the job's processes begins a step.
func (j *job) onStep(p *system.Process, step system.Step) {
	j.recordStep(p, step)
	if j.injectFault != nil {
		j.injectFault(p, step)
	}
}

// coordinatorMain does what the course's mrcoordinator.go does. It creates the coordinator, and
// calls Done once a second until the job is over.
func (j *job) coordinatorMain(p *system.Process) {
	start := j.Now()
	coordinator := j.code.coordinator(slices.Clone(j.inputPaths), numReduceTasks)
	j.checkReturnedPromptly("MakeCoordinator", start)
	j.mu.Lock()
	j.finisher = coordinator
	j.mu.Unlock()

	for !j.callDone(coordinator) {
		p.Sleep(time.Second)
	}
	j.declareDone(contract.Say("says Done"))
	p.Sleep(time.Second)
}

// notInDone is the value of [job.doneCalledAt] between calls of Done.
const notInDone time.Duration = -1

// callDone calls the coordinator's Done method, and keeps track of how long the call takes.
func (j *job) callDone(coordinator Finisher) bool {
	start := j.Now()
	j.doneCalledAt.Store(start)
	defer j.doneCalledAt.Store(notInDone)
	defer j.checkReturnedPromptly("Done", start)
	return coordinator.Done()
}

// workerMain does what the course's mrworker.go does. It wraps the app's Map and Reduce, so that
// each call is recorded and can be hit by a fault.
func (j *job) workerMain(p *system.Process) {
	env := appEnv{job: j, process: p}
	mapf := func(file, contents string) []pair {
		step := p.Step(system.KindCompute, system.OpMap, "")
		index := j.recordInvocation(p, step, j.identifyInput(file, contents), 0)
		p.BeginOperation() // the next step ends the operation
		j.Signal(jobcheck.EventMap, p.Name, j.coordinator.Name())
		pairs := j.app.mapf(env, file, contents)
		p.Step(system.KindCompute, system.OpMapReturn, "")
		j.recordReturn(index, "")
		return pairs
	}
	reducef := func(key string, values []string) string {
		step := p.Step(system.KindCompute, system.OpReduce, "")
		index := j.recordInvocation(p, step, key, len(values))
		endOperation := p.BeginOperation()
		defer endOperation()
		j.Signal(jobcheck.EventReduce, p.Name, j.coordinator.Name())
		result := j.app.reducef(env, key, values)
		j.recordReturn(index, key+" "+result)
		return result
	}
	j.code.worker(mapf, reducef)
}
