package lab1

import (
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/mr/mrtest/internal/system"
	"6.824/mr/mrtest/standin/rpc"
)

// A jobLog records the events of a job that a failure report may need. It is guarded by job.mu.
type jobLog struct {
	faults      []clue // kills and freezes
	lateReports []lateReport
	exits       []clue // all exits of workers
	earlyExits  []clue // exits of workers before the job was over; one for each source line
	incidents   []system.Incident
	invocations []invocation

	lastWorkerStepAt  time.Duration   // when a worker last began a step other than a message
	coordinatorFileIO []time.Duration // when the coordinator began to read or change files

	// These maps are only used for recording. All but completedItems are indexed by machine name.
	completedItems map[workItem]bool        // Map or Reduce has returned for the item
	frozenAt       map[string]time.Duration // has entries only for workers that are frozen now
	wokeSinceRPC   map[string]bool          // the worker has woken up since its last RPC
	workedSinceRPC map[string]bool          // the worker has worked on a task since its last RPC
}

// A lateReport is the first RPC of a worker that was frozen in the middle of a task. It probably
// reports a task that the coordinator has meanwhile given to another worker.
type lateReport struct {
	clue
	callNumber int // see [system.Call.Number]
}

// startLog subscribes the log to the job's events.
func (j *job) startLog() {
	j.log = jobLog{
		completedItems: map[workItem]bool{},
		frozenAt:       map[string]time.Duration{},
		wokeSinceRPC:   map[string]bool{},
		workedSinceRPC: map[string]bool{},
	}
	j.OnEvent(j.recordFault)
	j.OnMessage(j.recordLateReport)
	j.system.OnIncident = j.recordIncident
}

// logSnapshot returns a copy of the log whose slices, but not maps, can be read without the lock.
func (j *job) logSnapshot() jobLog {
	j.mu.Lock()
	defer j.mu.Unlock()
	snapshot := j.log
	// Invocations are updated in place. The other slices are append-only, and can be shared.
	snapshot.invocations = slices.Clone(snapshot.invocations)
	return snapshot
}

// recordStep records that a process is active. Messages do not count, because idle workers poll.
func (j *job) recordStep(p *system.Process, step system.Step) {
	if step.Kind == system.KindMessage {
		return
	}
	if j.isWorker(p) && step.Kind != system.KindLookup {
		j.lastWorkAt.Store(j.Now())
	}

	j.mu.Lock()
	defer j.mu.Unlock()
	j.log.workedSinceRPC[p.Name] = true
	if j.isWorker(p) {
		j.log.lastWorkerStepAt = j.Now()
	} else if step.Kind == system.KindFileIO {
		j.log.coordinatorFileIO = append(j.log.coordinatorFileIO, j.Now())
	}
}

// recordFault records a kill, freeze, wake-up or stall, and ignores all other events.
func (j *job) recordFault(event sim.Event) {
	isKill := event.Kind == trace.KindCrash && !event.IsExit()
	isFreeze := event.Kind == trace.KindPause
	isWakeUp := event.Kind == trace.KindResume
	isFault := isKill || isFreeze || isWakeUp || event.Kind == trace.KindStall
	if !isFault {
		return
	}
	j.lastFaultAt.Store(event.At)

	p := j.latestProcess(event.Node)
	if p == nil || event.Kind == trace.KindStall || j.Failed() {
		return
	}
	if isWakeUp {
		j.recordWakeUp(p.Name)
		return
	}

	position, step := p.Position()
	fault := clue{
		Action:       system.Action{By: p, Step: step, At: event.At},
		isKill:       isKill,
		isInTimeline: true,
		textHasPlace: true,
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if isKill {
		fault.text = contract.Say("is killed %s", position)
		delete(j.log.frozenAt, p.Name)
	} else {
		fault.text = contract.Say("freezes %s", position)
		j.log.frozenAt[p.Name] = event.At
	}
	j.log.wokeSinceRPC[p.Name] = false
	j.log.faults = append(j.log.faults, fault)
	j.Annotate(p.Name, "%s", j.shortenPaths(fault.text)) // adds a line to the report's timeline
}

// recordWakeUp records the end of a worker's freeze, unless that is already recorded. A worker
// finishes its step before the simulator publishes the resume event, so a check that fails during
// that step must call recordWakeUp itself.
func (j *job) recordWakeUp(worker string) {
	isFrozen := j.Machine(worker).Paused()
	j.mu.Lock()
	defer j.mu.Unlock()
	frozenAt, wasFrozen := j.log.frozenAt[worker]
	if !wasFrozen || isFrozen {
		return
	}
	delete(j.log.frozenAt, worker)
	j.log.wokeSinceRPC[worker] = true
	duration := j.Now() - frozenAt
	j.addToTimeline(worker, j.Now(), contract.Say("wakes %.3g s later", duration.Seconds()))
}

// recordLateReport inspects a network event, and records it if it delivers a [lateReport].
func (j *job) recordLateReport(event *labrpc.Event) {
	if event.Kind != labrpc.Delivered {
		return
	}
	worker := event.From
	j.mu.Lock()
	wasFrozenInTask := j.log.wokeSinceRPC[worker] && j.log.workedSinceRPC[worker]
	if !wasFrozenInTask {
		j.log.resetSinceRPC(worker)
		j.mu.Unlock()
		return
	}
	j.mu.Unlock()

	request, ok := event.Body().(*rpc.Message)
	if !ok || request.Value == "{}" {
		return // an RPC without arguments cannot report a task, so wait for the next one
	}
	call := j.system.Calls()[request.Call-1]
	report := clue{
		Action: system.Action{By: call.By, At: call.Sent},
		text: contract.Say("calls after its freeze: %s(%s)", call.Name(),
			describeFields(call.Args)),
		fact:         contract.FactLateReport,
		isInTimeline: true,
		// Look the call up again when quoting, because it has no reply yet.
		quote: func(q *quoter) { q.quoteHandler(*q.rpcs.byNumber(call.Number), nil) },
	}
	j.addToTimeline(worker, report.At, report.text)

	j.mu.Lock()
	defer j.mu.Unlock()
	j.log.lateReports = append(j.log.lateReports,
		lateReport{clue: report, callNumber: call.Number})
	j.log.resetSinceRPC(worker)
}

func (l jobLog) resetSinceRPC(worker string) {
	l.wokeSinceRPC[worker] = false
	l.workedSinceRPC[worker] = false
}

func (j *job) recordIncident(incident system.Incident) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.log.incidents = append(j.log.incidents, incident)
}

// recordWorkerExit records the exit of a worker. An error exit before the job is over also goes
// into the timeline, but only once per source line, because restarted workers may repeat it.
func (j *job) recordWorkerExit(exit clue, status int) {
	isJobOver := j.isDone() || j.hasCompleteOutput()
	j.mu.Lock()
	defer j.mu.Unlock()
	j.log.exits = append(j.log.exits, exit)
	isAtSameLine := func(earlier clue) bool { return earlier.Step == exit.Step }
	if isJobOver || slices.ContainsFunc(j.log.earlyExits, isAtSameLine) {
		return
	}

	if status == 0 {
		exit.fact = contract.FactWorkerLeftEarly
	} else {
		exit.isInTimeline = true
		j.Annotate(exit.By.Name, "%s", j.shortenPaths(exit.textWithPlace()))
	}
	j.log.earlyExits = append(j.log.earlyExits, exit)
}
