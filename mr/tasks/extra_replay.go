package tasks

import "fmt"

// Record is a change of the table that must outlive the coordinator, which writes it to a journal.
// It is not a record in the paper's sense: a part of a task's input, such as the one in Skip.
type Record struct {
	Op       Op               `json:"op"`
	Phase    Phase            `json:"phase,omitempty"`
	N        int              `json:"n"`
	Attempt  Attempt          `json:"attempt,omitempty"`
	Skip     int64            `json:"skip,omitempty"`
	Counters map[string]int64 `json:"counters,omitempty"`
}

// Op is the kind of a record.
type Op string

// The kinds of record.
const (
	OpDone Op = "done" // the attempt was accepted
	OpLost Op = "lost" // its output is lost: the task must be done again
	OpSkip Op = "skip" // a record of the input is to be left out
)

// journal records that an attempt was accepted, or that its output is lost.
func (t *Table) journal(op Op, id ID, a Attempt) {
	t.changes = append(t.changes,
		Record{Op: op, Phase: id.Phase, N: id.N, Attempt: a, Counters: t.task(id).counters})
}

// TakeRecords returns the changes since the last call.
func (t *Table) TakeRecords() []Record {
	records := t.changes
	t.changes = nil
	return records
}

// Replay applies a record that an earlier incarnation of the coordinator has written.
func (t *Table) Replay(r Record) error {
	id := ID{r.Phase, r.N}
	task := t.task(id)
	if task == nil {
		return fmt.Errorf("this job has no %v", id)
	}
	switch r.Op {
	case OpDone:
		t.complete(id, r.Attempt, r.Counters)
	case OpLost:
		if task.accepted == r.Attempt && r.Attempt != 0 {
			t.resetToIdle(id)
		}
	case OpSkip:
		t.addSkip(task, r.Skip)
	default:
		return fmt.Errorf("unknown record %q", r.Op)
	}
	return nil
}
