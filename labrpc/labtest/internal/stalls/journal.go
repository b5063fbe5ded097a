package stalls

import (
	"reflect"
	"slices"
	"sync/atomic"
	"time"
	"unsafe"

	"6.824/labrpc"
)

// A Note is a line that a report may have to quote. Its Kind says what Place.What holds.
//
// Notes name variables by keys. N is a number that tells variables of one name apart:
//
//	term#N       a field of state, or a global variable
//	term#N?      the same, if the notes may not tell each write
//	persist#     a function, which a call "writes"
//	args@N       a local variable
//	args@N.Term  a part of that; an element has no name after the dot
//	votes&N      a local variable that a closure changes, perhaps on another goroutine
type Note struct {
	Place
	Package, Func string
	Handler       bool // it is the first line of the RPC handler What, and has no Kind
	Kind          Kind

	// Helper means that the line says little by itself. It only passes values on, or is a
	// condition in a function that computes a value in a few lines.
	Helper bool
	Until  int    // the last line of the statement, or of the code that a condition decides on
	Origin string // unused; the code that earlier releases instrument sets it

	// These are lists, with spaces between their items.
	Reads string // the keys of what it reads
	Calls string // the functions that it calls
	// On has the keys of what the line writes, or of what may be written under a condition. For a
	// Wait or a Signal, it has the names of the condition variables or channels.
	On string
}

// A Kind is what a noted line does. Package instrument writes these values into the code.
type Kind string

// The kinds of notes.
const (
	Begin     Kind = "begin"  // the first line of a function, which writes its parameters
	Condition Kind = "if"     // a branch
	Exit      Kind = "exit"   // a Condition that may lead to a return or a jump
	Write     Kind = "write"  // writes the field What of some state
	Local     Kind = "local"  // writes What, a local variable or a part of one
	Fill      Kind = "fill"   // writes the field What of a reply
	Enter     Kind = "enter"  // precedes a statement that calls a function, or may panic
	Return    Kind = "return" // precedes a return
	Range     Kind = "range"  // a loop over a map whose result may depend on the map's order
	Loop      Kind = "loop"   // begins a round of a loop that may retry a request
	Signal    Kind = "signal" // wakes a goroutine if one is waiting, and does not block
	Wait      Kind = "wait"   // precedes What, at which the goroutine may block
	Send      Kind = "send"   // sends a request to the method What, "" if that is computed
	Resume    Kind = "resume" // follows a Wait or a Send
)

// A Step is a goroutine passing a note, or else an event of the network.
type Step struct {
	*Note
	Message *labrpc.Event
	Owner   *Owner
	Indices *Index
	Op      *Operation // of an actor; may be nil
	At      time.Duration
	Seq     int32 // numbers the step, from 1
	Prev    int32 // the goroutine's step before, or the go statement that started it; or 0
	Task    int32 // numbers the goroutine, from 1
	Channel int32 // numbers the channel of a send or a receive, from 1; 0 if it is unknown
	True    bool  // the value of a condition; with a Channel, that the step sends
	Dead    bool  // the goroutine's process has died
	Boot    bool  // that process is starting
}

// A Mark is a moment of a journal, as one goroutine saw it.
type Mark struct{ seq, task int32 }

// A journal has the steps of a traced run, in order.
type journal struct {
	steps     []Step
	seq       int32 // of the last step
	forgotten int32 // the last step that may be missing
	limit     int   // the length at which it forgets steps

	channels map[unsafe.Pointer]int32
}

// mostSteps bounds the memory of a journal to about 72 MB, without its messages and indices.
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
	d.journal = &journal{limit: mostSteps, channels: map[unsafe.Pointer]int32{}}
}

func (j *journal) add(s Step) {
	if len(j.steps) >= j.limit {
		j.forget(len(j.steps) - mostSteps/2)
	}
	j.seq++
	s.Seq = j.seq
	j.steps = append(j.steps, s)
}

// forget thins out the first n steps. The last one of each process at each note stays, so the last
// write to each field is still known. So do the last few of each note and method, which are
// all of a rare one, such as a shard's move. A wait stays only if it is not over.
func (j *journal) forget(n int) {
	const few = 256 // steps at a note, or events of a method
	type line struct {
		*Owner
		*Note
	}
	seen := map[line]bool{}
	kept := make([]Step, 0, mostSteps)
	passes := map[*Note]int{}
	events := map[string]int{}
	wentOn := map[int32]bool{}
	for _, s := range slices.Backward(j.steps[:n]) {
		switch l := (line{s.Owner, s.Note}); {
		case s.Message != nil:
			events[s.Message.Method]++
			if events[s.Message.Method] <= few {
				kept = append(kept, s)
			}
		case s.Kind == Wait && wentOn[s.Task]:
		case !seen[l] || passes[s.Note] < few:
			seen[l] = true
			kept = append(kept, s)
			passes[s.Note]++
		}
		wentOn[s.Task] = true
	}
	slices.Reverse(kept)
	j.forgotten = j.steps[n-1].Seq
	j.limit = max(mostSteps, len(kept)+mostSteps*3/4)
	j.steps = append(kept, j.steps[n:]...)
}

// Pass records that the calling goroutine is at a note, with the value of its condition.
func (o *Owner) Pass(note *Note, value bool) {
	d := o.Director
	d.mu.Lock()
	defer d.mu.Unlock()
	d.pass(d.task(o), Step{Note: note, True: value})
}

// pass completes a step of a goroutine, and records it. d.mu is held.
func (d *Director) pass(t *task, s Step) {
	o := t.owner
	// Of a dead process, a report only asks where its goroutines still wait.
	s.Dead = !o.Alive()
	if d.journal == nil || s.Note == nil ||
		(s.Dead && s.Kind != Wait && s.Kind != Resume) {
		return
	}
	s.Owner, s.At, s.Task, s.Prev = o, d.world.Now(), t.number, t.seq
	s.Boot, s.Indices, s.Op = o.Process != nil && !o.booted, d.indices(t), t.operation
	d.journal.add(s)
	t.note, t.seq = s.Note, d.journal.seq
}

// passChannel repeats the calling goroutine's last step with a channel, if that step has announced
// a send or a receive. A report can then tell for which goroutine a result was meant.
func passChannel(v reflect.Value, sends bool) {
	if journals.Load() == 0 || v.Type().Elem() == reflect.TypeFor[time.Time]() {
		return
	}
	update(func(d *Director, t *task) {
		j := d.journal
		at := v.UnsafePointer()
		if j == nil || t.note == nil || (t.note.Kind != Wait && t.note.What != "select") {
			return
		}
		if j.channels[at] == 0 {
			j.channels[at] = int32(len(j.channels) + 1)
		}
		d.pass(t, Step{Note: t.note, Channel: j.channels[at], True: sends})
	})
}

// Carry records an event of the network in the journal, if there is one.
func (d *Director) Carry(e *labrpc.Event) {
	switch e.Kind {
	case labrpc.Sent, labrpc.Delivered, labrpc.Replied, labrpc.ReplyDropped, labrpc.Returned,
		labrpc.Failed:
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
	m.seq = d.journal.seq
	if o != nil && o.Director == d {
		m.task = d.task(o).number
	}
	return m
}

// Steps returns the steps up to a mark, and the number of the mark's goroutine, or 0.
func (d *Director) Steps(m Mark) (steps []Step, task int32) {
	d.mu.Lock()
	defer d.mu.Unlock()
	j := d.journal
	if j == nil || m.seq <= j.forgotten {
		return nil, m.task
	}
	return j.steps[:len(j.steps)-int(j.seq-m.seq)], m.task
}
