package stalls

import (
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"time"
	"unsafe"

	"6.824/labrpc"
)

// A Note is a line that a report may have to quote. Its Kind says what Place.What holds.
type Note struct {
	Place
	Package, Func string
	Handler       bool // it is the first line of the RPC handler What, and has no Kind
	Kind          Kind

	Helper bool   // Func only computes a value in a few lines
	Until  int    // the last line of the statement that a condition belongs to
	Origin string // the assignment to the variable that is the whole condition, as ok may be

	// These list names, with spaces between them.
	Reads string // the fields of state from which a value comes that is written, saved or sent
	Calls string // the functions of the package that have computed that value, or the condition
	On    string // the condition variables or channels of a Wait or a Signal
}

// A Kind is what a noted line does. Package instrument writes these values into the code.
type Kind string

// The kinds of notes.
const (
	Condition Kind = "if"      // a branch; What lists the fields of state that it reads
	Exit      Kind = "exit"    // a Condition whose body ends in a return
	Verdict   Kind = "verdict" // returns the value of a condition; What is as for a Condition
	Write     Kind = "write"   // assigns to the field What of some state
	Local     Kind = "local"   // assigns to a part What of a variable that Func has made
	Fill      Kind = "fill"    // assigns to the field What of a message
	Call      Kind = "call"    // calls What, which saves state or reads it back
	Enter     Kind = "enter"   // calls What, a function of the package that has effects
	Return    Kind = "return"  // leaves an exported method with results
	Range     Kind = "range"   // a loop over a map whose result may depend on the map's order
	Signal    Kind = "signal"  // wakes a goroutine if one is waiting, and does not block
	Wait      Kind = "wait"    // precedes What, at which the goroutine may block
	Resume    Kind = "resume"  // a site after a send or a receive, or the end of a Call
	Put       Kind = "put"     // precedes a call of a method Put, such as a clerk's
	Send      Kind = "send"    // sends a one-way message to the method What, "" if that is computed
)

// A Step is a goroutine passing a note, or else an event of the network.
type Step struct {
	*Note
	Message *labrpc.Event // a request or a reply that arrives, or a handler that returns
	Owner   *Owner
	At      time.Duration
	Task    int32 // numbers the goroutine, from 1
	Channel int32 // numbers the channel of a send or a receive, from 1; 0 if it is unknown
	True    bool  // the value of a condition
	Dead    bool  // the goroutine's process has died
	Delayed bool  // since its last step, it has stalled or waited for a lock
}

// A Mark is a moment of a journal, as one goroutine saw it.
type Mark struct {
	steps int
	task  int32
}

// A journal has the steps of a traced run, in order.
type journal struct {
	steps   []Step
	dropped int // how many earlier ones there were
	sites   map[*Site]*Note

	channels map[unsafe.Pointer]int32
}

// mostSteps bounds the memory of a journal to 48 MB.
const mostSteps = 1 << 20

// journals counts the open ones. Without any, a note costs a load.
var journals atomic.Int32

// Noting returns the owner of the calling goroutine, nil unless its run keeps a journal.
func Noting() *Owner {
	if journals.Load() == 0 {
		return nil
	}
	return Calling()
}

// KeepJournal makes a new director record the steps of its run.
func (d *Director) KeepJournal() {
	journals.Add(1)
	d.journal = &journal{sites: map[*Site]*Note{}, channels: map[unsafe.Pointer]int32{}}
}

func (j *journal) add(s Step) {
	if len(j.steps) == mostSteps {
		j.steps, j.dropped = slices.Clone(j.steps[mostSteps/2:]), j.dropped+mostSteps/2
	}
	j.steps = append(j.steps, s)
}

// Pass records that the calling goroutine is at a note, with the value of its condition.
func (o *Owner) Pass(note *Note, value bool) {
	d := o.Director
	d.mu.Lock()
	defer d.mu.Unlock()
	d.pass(d.task(o), note, value)
}

// pass is [Owner.Pass] with d.mu held.
func (d *Director) pass(t *task, note *Note, value bool) {
	if d.journal == nil || note == nil {
		return
	}
	// Of a dead process, a report only asks where its goroutines still wait.
	if dead := !t.owner.Alive(); !dead || note.Kind == Wait || note.Kind == Resume {
		d.journal.add(Step{Note: note, Owner: t.owner, At: d.world.Now(), Task: t.number,
			True: value, Dead: dead, Delayed: t.delayed})
		t.delayed, t.note = false, note
	}
}

// passChannel repeats the calling goroutine's last step with a channel, if that step has announced
// a send or a receive. A report can then tell for which goroutine a result was meant.
func passChannel(v reflect.Value) {
	o := Noting()
	if o == nil || !o.Alive() || v.Type().Elem() == reflect.TypeFor[time.Time]() {
		return
	}
	d := o.Director
	d.mu.Lock()
	defer d.mu.Unlock()
	t, j := d.task(o), d.journal
	if j == nil || t.note == nil || !t.note.precedesChannel() {
		return
	}
	at := v.UnsafePointer()
	if j.channels[at] == 0 {
		j.channels[at] = int32(len(j.channels) + 1)
	}
	j.add(Step{Note: t.note, Owner: o, At: d.world.Now(), Task: t.number, Channel: j.channels[at],
		Delayed: t.delayed})
	t.delayed = false
}

// passSite records a site if goroutines wait for each other there. d.mu is held.
func (d *Director) passSite(t *task, site *Site) {
	if d.journal == nil {
		return
	}
	note, known := d.journal.sites[site]
	if !known {
		note = &Note{Place: site.Op, Package: site.pkg(), Func: site.Func, Kind: Wait}
		switch site.Op.What {
		case "a send", "a receive", "select", "a case of select", "Wait", "Call":
			if site.After {
				note.Kind = Resume
			}
		case "Put":
			note.Kind = Put
		default:
			note = nil
		}
		d.journal.sites[site] = note
	}
	d.pass(t, note, false)
}

// precedesChannel reports whether a note stands before a send, a receive or a select.
func (n *Note) precedesChannel() bool {
	return n.Kind == Signal && strings.HasPrefix(n.Code, "select") ||
		n.Kind == Wait && (n.What == "a send" || n.What == "a receive" || n.What == "select")
}

// Carry records an event of the network in the journal, if there is one.
func (d *Director) Carry(e *labrpc.Event) {
	switch e.Kind {
	case labrpc.Delivered, labrpc.Replied, labrpc.ReplyDropped, labrpc.Returned:
	default:
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.journal != nil {
		d.journal.add(Step{Message: new(*e), At: d.world.Now()})
	}
}

// Mark returns the present moment, as the calling goroutine sees it.
func (d *Director) Mark() (m Mark) {
	o := Calling()
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.journal == nil {
		return m
	}
	if m.steps = d.journal.dropped + len(d.journal.steps); o != nil && o.Director == d {
		m.task = d.task(o).number
	}
	return m
}

// Steps returns the steps up to a mark, and the number of the mark's goroutine, or 0.
func (d *Director) Steps(m Mark) (steps []Step, task int32) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.journal == nil {
		return nil, 0
	}
	return d.journal.steps[:max(0, m.steps-d.journal.dropped)], m.task
}
