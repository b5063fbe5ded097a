package stalls

import (
	"reflect"
	"slices"
	"time"

	"6.824/labrpc"
)

// This file records executed lines, channel operations, disk writes and messages in a run's
// journal. A step is an entry of the journal, and a note is the static description of a source
// line.

// taskJournal is the state that the journal needs for each goroutine.
type taskJournal struct {
	lastNote *Note // the note of the goroutine's latest step, or nil
	lastSeq  int32 // the Seq of that step

	indices   *Index        // the keys of the goroutine's latest map and slice accesses
	indexedAt time.Duration // when indices was last extended
	operation *Operation    // the client operation in progress, or nil

	// values collects the operands of each line that the goroutine is evaluating, until the line
	// is recorded as a step.
	values map[*Note]*Values

	crashedInSave bool // whether the process crashed during a disk write of this goroutine
	crashedAt     time.Duration
}

// CurrentIfTraced returns the owner of the calling goroutine. It returns nil if no run in this
// program keeps a journal, or if the goroutine's run has no director.
func CurrentIfTraced() *Owner {
	if openJournals.Load() == 0 {
		return nil
	}
	return CurrentIfDirected()
}

// RecordStep records that the calling goroutine executes the line of a note. If the note is a
// condition, value is its result.
func (o *Owner) RecordStep(note *Note, value bool) {
	d := o.Director
	d.mu.Lock()
	defer d.mu.Unlock()
	d.record(d.currentTask(o), Step{Note: note, True: value})
}

// record fills in the goroutine's part of a step, and adds the step to the journal. d.mu must be
// held.
func (d *Director) record(t *task, s Step) {
	if d.journal == nil || s.Note == nil {
		return
	}
	s.At = d.world.Now()
	s.AfterCrash = !t.owner.Alive()
	s.Values = t.takeValues(s.Note)

	// After a crash, record only the steps that show where the process's goroutines are blocked,
	// and which disk write the crash prevented.
	isAboutWaiting := s.Kind == Wait || s.Kind == Resume
	followsCrash := t.crashedInSave && t.crashedAt == s.At
	if s.AfterCrash && !isAboutWaiting && !followsCrash {
		return
	}

	s.Owner = t.owner
	s.Task = t.number
	s.Prev = t.lastSeq
	s.InBoot = t.owner.Process != nil && !t.owner.booted
	s.Indices = t.indicesAt(s.At)
	s.Op = t.operation
	d.journal.add(s)
	t.lastNote = s.Note
	t.lastSeq = d.journal.lastSeq
}

// recordChannel records which channel the calling goroutine is about to use, so that a report can
// match a receive with its send. sends is true for a send or a close, and false for a receive.
//
// The operation's source line is already in the journal, as the goroutine's latest step.
// recordChannel adds a second step for the same line, with the channel's number and the direction.
func recordChannel(ch reflect.Value, sends bool) {
	if openJournals.Load() == 0 || isTimerChannel(ch) {
		return
	}
	withTask(func(d *Director, t *task) {
		note := t.lastNote
		if d.journal == nil || note == nil {
			return
		}
		opName := note.What
		closes := sends && note.Kind == Enter && opName == "close"
		isChannelOp := note.Kind == Wait || opName == "select" || closes
		if !isChannelOp {
			return // the latest step is from another line, so this operation was not recorded
		}
		numbers := d.journal.channelNumbers
		address := ch.UnsafePointer()
		if numbers[address] == 0 {
			numbers[address] = int32(len(numbers) + 1)
		}
		d.record(t, Step{Note: note, Channel: numbers[address], True: sends})
	})
}

func isTimerChannel(ch reflect.Value) bool {
	return ch.Type().Elem() == reflect.TypeFor[time.Time]()
}

// RecordSave records that the calling goroutine writes to the disk.
func RecordSave() {
	withCurrentStep(func(_ *task, s *Step) { s.WritesDisk = true })
}

// RecordCrashInSave records that the calling goroutine's process crashed during the disk write
// that [RecordSave] has just recorded.
func RecordCrashInSave() {
	withCurrentStep(func(t *task, s *Step) {
		s.CrashedInWrite = true
		t.crashedInSave = true
		t.crashedAt = s.At
	})
}

// withCurrentStep calls f with the calling goroutine's latest step, unless virtual time has passed
// since that step.
func withCurrentStep(f func(*task, *Step)) {
	if openJournals.Load() == 0 {
		return
	}
	withTask(func(d *Director, t *task) {
		if d.journal == nil {
			return
		}
		if s := d.journal.lastStepOf(t); s != nil && s.At == d.world.Now() {
			f(t, s)
		}
	})
}

// journaledEvents are the kinds of network events that a report needs to reconstruct an RPC.
var journaledEvents = []labrpc.EventKind{labrpc.Sent, labrpc.Delivered, labrpc.Replied,
	labrpc.ReplyDropped, labrpc.Returned, labrpc.Failed}

// RecordMessage records a network event, if the run keeps a journal.
func (d *Director) RecordMessage(e *labrpc.Event) {
	if !slices.Contains(journaledEvents, e.Kind) {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.journal != nil {
		d.journal.add(Step{Message: new(*e), At: d.world.Now()})
	}
}
