package stalls

import (
	"slices"
	"sync/atomic"
	"time"
	"unsafe"

	"6.824/labrpc"
)

// A Step is an entry of a run's journal. It is either one execution of a source line by a
// goroutine, or a network event. For a network event, only Message, At and Seq are set.
type Step struct {
	*Note                 // describes the executed source line
	Message *labrpc.Event // the network event, or nil
	Owner   *Owner        // the process or test client that executed the line
	Indices *Index        // the keys with which the goroutine has just accessed maps and slices
	Values  *Values       // what the line has compared, stored or returned, or nil
	Op      *Operation    // the client operation in progress, or nil
	At      time.Duration

	Seq int32 // the number of the step, from 1
	// Prev is the Seq of the goroutine's previous step. For a goroutine's first step, it is the
	// Seq of the parent's last step before the go statement, or 0.
	Prev    int32
	Task    int32 // the number of the goroutine, from 1
	Channel int32 // the number of the channel that the step uses, from 1; 0 if unknown

	// True is the result of the condition, if the line is a condition. If Channel is set, True
	// instead gives the direction: it is true for a send or a close, and false for a receive.
	True           bool
	AfterCrash     bool // whether the process had already crashed
	InBoot         bool // whether the process was still starting
	WritesDisk     bool // whether the goroutine wrote to the disk before its next step
	CrashedInWrite bool // whether the simulator crashed the process during that write
}

// A journal holds the steps of a traced run, in order. In a long run, it drops most old steps.
type journal struct {
	steps        []Step
	lastSeq      int32
	compactedSeq int32 // steps up to this Seq may have been dropped
	compactAt    int   // the length of steps that triggers the next compaction

	channelNumbers map[unsafe.Pointer]int32 // the Step.Channel of each channel
}

// maxSteps bounds the memory of a journal to about 80 MB, without messages, indices and values.
const maxSteps = 1 << 20

// openJournals counts the directors that keep a journal. While it is zero, an instrumented line
// costs one atomic load.
var openJournals atomic.Int32

// KeepJournal makes a new director record the steps of its run.
func (d *Director) KeepJournal() {
	openJournals.Add(1)
	d.journal = &journal{compactAt: maxSteps, channelNumbers: map[unsafe.Pointer]int32{}}
}

// add numbers a step and appends it.
func (j *journal) add(s Step) {
	if len(j.steps) >= j.compactAt {
		j.compact(len(j.steps) - maxSteps/2)
	}
	j.lastSeq++
	s.Seq = j.lastSeq
	j.steps = append(j.steps, s)
}

// stepsThrough returns the steps up to and including seq, which must exceed j.compactedSeq.
func (j *journal) stepsThrough(seq int32) []Step {
	return j.steps[:len(j.steps)-int(j.lastSeq-seq)]
}

// lastStepOf returns a goroutine's latest step, or nil if there is none since the last compaction.
func (j *journal) lastStepOf(t *task) *Step {
	if t.lastNote == nil || t.lastSeq <= j.compactedSeq {
		return nil
	}
	steps := j.stepsThrough(t.lastSeq)
	return &steps[len(steps)-1]
}

// compact drops most of the first n steps. It keeps:
//
//   - each process's last execution of each line, so that every field's last write stays known;
//   - the latest steps of each line and the latest events of each RPC method, so that something
//     rare, such as the move of a shard, stays complete.
//
// A wait that ended within these n steps is dropped, since it could be mistaken for a blocked
// goroutine.
func (j *journal) compact(n int) {
	const keepLatest = 256 // per source line, and per RPC method
	type ownerNote struct {
		owner *Owner
		note  *Note
	}
	seen := map[ownerNote]bool{}
	stepCount := map[*Note]int{}
	eventCount := map[string]int{}
	hasLaterStep := map[int32]bool{} // keyed by Step.Task

	kept := make([]Step, 0, maxSteps)
	for _, s := range slices.Backward(j.steps[:n]) {
		if s.Message != nil {
			eventCount[s.Message.Method]++
			if eventCount[s.Message.Method] <= keepLatest {
				kept = append(kept, s)
			}
			continue
		}
		if s.Kind == Wait && hasLaterStep[s.Task] {
			continue
		}
		hasLaterStep[s.Task] = true
		key := ownerNote{owner: s.Owner, note: s.Note}
		if !seen[key] || stepCount[s.Note] < keepLatest {
			seen[key] = true
			stepCount[s.Note]++
			kept = append(kept, s)
		}
	}
	slices.Reverse(kept)

	j.compactedSeq = j.steps[n-1].Seq
	// Half of maxSteps was not compacted. Leave room for at least another quarter.
	j.compactAt = max(maxSteps, len(kept)+maxSteps*3/4)
	j.steps = append(kept, j.steps[n:]...)
}

// A Mark is a position in a journal, together with the goroutine that created the mark.
type Mark struct{ seq, task int32 }

// Mark returns the current end of the journal, for a later call of [Director.Steps].
func (d *Director) Mark() Mark {
	o := CurrentIfDirected()
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.journal == nil {
		return Mark{}
	}
	m := Mark{seq: d.journal.lastSeq}
	if o != nil && o.Director == d {
		m.task = d.currentTask(o).number
	}
	return m
}

// Steps returns the steps up to a mark, and the number of the goroutine that created the mark, or
// 0 if that is unknown. It returns no steps if the journal has since been compacted beyond the
// mark.
func (d *Director) Steps(m Mark) (steps []Step, task int32) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.journal == nil || m.seq <= d.journal.compactedSeq {
		return nil, m.task
	}
	return d.journal.stepsThrough(m.seq), m.task
}
