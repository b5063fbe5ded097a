package lab1

import (
	"fmt"
	"path"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/mr/mrtest/internal/system"
	"6.824/mr/mrtest/standin/rpc"
)

// A clue is something that a process has done, and that may explain a failure.
type clue struct {
	finding string // its kind, for hints; may be ""
	who     string
	text    string
	place   system.Place // of the line that did it
	// at is when it happened; 0 if it describes the state at the verdict.
	at time.Duration
	// told says that the story has it already. It gets the others if they explain the failure.
	told bool
}

func (c clue) String() string { return c.who + " " + c.deed() }

// deed returns the clue without its process.
func (c clue) deed() string {
	if c.place.File == "" {
		return c.text
	}
	return fmt.Sprintf("%s (%v)", c.text, c.place)
}

// A diary has what a report may need to know about a job. job.mu guards it.
type diary struct {
	frozenAt    map[string]time.Duration
	woken       map[string]bool // workers that have made no call since a freeze
	working     map[string]bool // workers that have used files since their last call
	lastUse     time.Duration   // when a worker last began to use a file
	faults      []clue
	lateReports []clue
	exits       []clue // those before the job was over
	incidents   []system.Incident
	mapped      map[string]time.Duration // when Map first returned, by file
	chunked     bool                     // Map has returned for something that is no whole file
	reduced     []reduction
	keys        map[string]bool // those of reduced
}

// A reduction is a call of Reduce that has returned.
type reduction struct {
	who       string
	place     system.Place
	began     time.Duration
	key, line string
	values    int
}

// keepDiary makes the job take notes, and tell its story.
func (j *job) keepDiary() {
	j.diary = diary{frozenAt: map[string]time.Duration{},
		woken: map[string]bool{}, working: map[string]bool{}, mapped: map[string]time.Duration{},
		keys: map[string]bool{}}
	j.OnEvent(j.noteFault)
	j.OnMessage(j.noteCall)
	j.system.OnIncident = j.noteIncident
}

// noteMapped notes that Map has returned. The code may call a file what it likes.
func (j *job) noteMapped(file, contents string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if file = path.Base(file); slices.Contains(j.texts, contents) {
		file = books[slices.Index(j.texts, contents)]
	} else if !slices.Contains(books, file) {
		j.chunked = true
	}
	if _, ok := j.mapped[file]; !ok {
		j.mapped[file] = j.Now()
		j.progress.Store(int64(j.Now()))
	}
}

func (j *job) noteReduced(r reduction) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.reduced = append(j.reduced, r); !j.keys[r.key] {
		j.keys[r.key] = true
		j.progress.Store(int64(j.Now()))
	}
}

// noteFault tells where a fault has hit a worker, and notes when the last fault was.
func (j *job) noteFault(e sim.Event) {
	kills := e.Kind == "crash" && !strings.HasPrefix(e.Text, trace.Exits)
	if !kills && e.Kind != "pause" && e.Kind != "resume" && e.Kind != "stall" {
		return
	}
	j.lastFault.Store(int64(e.At))
	p := j.process(e.Node)
	if p == nil || e.Kind == "stall" || j.Failed() {
		return
	} else if e.Kind == "resume" {
		j.noteAwake(p.Name)
		return
	}
	where, step := p.Where()
	j.mu.Lock()
	defer j.mu.Unlock()
	verb := "is killed"
	j.woken[p.Name] = false
	if delete(j.frozenAt, p.Name); !kills {
		verb, j.frozenAt[p.Name] = "freezes", e.At
	}
	if step.Kind == system.Message { // its line is in the function that makes all calls
		step.Place = system.Place{}
	}
	j.faults = append(j.faults, clue{who: p.Name, text: verb + " here", place: step.Place,
		at: e.At, told: true})
	j.Steer(p.Name, "%s %s", verb, j.relative(where))
}

// noteAwake tells that a worker has woken up, if that is news. The worker finishes its step before
// the event "resume" is published, so a check that this step fails calls noteAwake first.
func (j *job) noteAwake(name string) {
	paused := j.Machine(name).Paused()
	j.mu.Lock()
	defer j.mu.Unlock()
	if since, ok := j.frozenAt[name]; ok && !paused {
		delete(j.frozenAt, name)
		j.woken[name] = true
		j.Steer(name, "wakes %.3g s later", (j.Now() - since).Seconds())
	}
}

// noteCall tells of the first call of a worker that was frozen at work. That may be a late report.
func (j *job) noteCall(e *labrpc.Event) {
	if e.Kind != labrpc.Delivered {
		return
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.woken[e.From] && j.working[e.From] {
		request, ok := e.Body().(*rpc.Message)
		if !ok || request.Value == "{}" { // a report names its task
			return
		}
		c := clue{finding: lateReport, who: e.From, place: j.handler(e.Method), at: j.Now(),
			text: fmt.Sprintf("calls after its freeze: %s(%.80s)", e.Method, request.Value),
			told: true}
		j.lateReports = append(j.lateReports, c)
		j.Steer(c.who, "%s", c.text)
	}
	j.woken[e.From], j.working[e.From] = false, false
}

// handler returns the first line of the coordinator's method for a call, if it has that method.
// j.mu is held.
func (j *job) handler(call string) (place system.Place) {
	if j.finisher == nil {
		return place
	}
	name := call[strings.LastIndexByte(call, '.')+1:]
	if m, ok := reflect.TypeOf(j.finisher).MethodByName(name); ok {
		if f := runtime.FuncForPC(m.Func.Pointer()); f != nil {
			place.File, place.Line = f.FileLine(f.Entry())
		}
	}
	if !strings.HasSuffix(place.File, ".go") { // the compiler's wrapper of an embedded method
		return system.Place{}
	}
	return place
}

func (j *job) noteIncident(in system.Incident) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.incidents = append(j.incidents, in)
}

// exitOf returns the end of a process that has exited.
func (j *job) exitOf(p *system.Process) clue {
	_, status, why := p.Exited()
	// The story has a worker's first error (see noteExit), and ends where the coordinator does.
	c := clue{who: p.Name, text: "exits: " + why, at: j.Now(),
		told: status != 0 || p.Name == j.coordinator.Name()}
	if step, _ := p.Last(); step.Op == system.Exiting {
		c.text, c.place = strings.TrimSuffix(c.text, " at "+step.Place.String()), step.Place
	}
	return c
}

// noteExit notes a worker that has ended by itself while there was work to do. The story tells of
// the first error of each kind, since the worker's replacements may repeat it.
func (j *job) noteExit(c clue, status int) {
	if j.isDone() || j.hasOutput() {
		return
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if slices.ContainsFunc(j.exits, func(old clue) bool { return old.place == c.place }) {
		return
	} else if status == 0 {
		c.finding = workerLeft
	} else {
		j.Steer(c.who, "%s", c.deed())
	}
	j.exits = append(j.exits, c)
}
