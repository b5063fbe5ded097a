package tasks

import "slices"

// badRecords finds the records of a task that make its attempts fail (§4.6).
type badRecords struct {
	skip       []int64             // the records to leave out, sorted
	panics     map[int64]int       // how often each record has caused a panic
	workerDied bool                // a worker has died while running the task
	deaths     map[int64][]Attempt // the attempts that have died in each record
	reached    int64               // the highest record that an attempt has announced
}

// badRecordsOf returns the fields Skip and Careful for the [Order] of a new attempt at a task.
func (t *Table) badRecordsOf(id ID) (skip []int64, careful bool) {
	records := &t.task(id).records
	return slices.Clone(records.skip), t.cfg.Skip && records.workerDied
}

// blameRecord counts a panic at a record of a task. After the second one, later attempts skip that
// record (§4.6). blameRecord reports whether it has just decided that. It does nothing for a
// negative record, or unless [Config].Skip is set.
func (t *Table) blameRecord(id ID, record int64) (skipped bool) {
	if !t.cfg.Skip || record < 0 {
		return false
	}
	records := &t.task(id).records
	if records.panics == nil {
		records.panics = map[int64]int{}
	}
	records.panics[record]++
	if records.panics[record] < 2 || slices.Contains(records.skip, record) {
		return false
	}
	t.skipRecord(id, record)
	return true
}

// skipRecord has later attempts leave out a record. Its panics don't count toward MaxFailures.
func (t *Table) skipRecord(id ID, record int64) {
	task := t.task(id)
	task.faults.count -= task.records.panics[record]
	t.addSkip(task, record)
	t.changes = append(t.changes, Record{Op: OpSkip, Phase: id.Phase, N: id.N, Skip: record})
}

func (t *Table) addSkip(task *taskState, record int64) {
	t.stats.Skipped++
	task.records.skip = append(task.records.skip, record)
	slices.Sort(task.records.skip)
}

// blameDeath handles a worker's death during an attempt. A record may have killed the process, and
// a dead worker can't report which. So later attempts at the task are careful: they announce each
// record before they use it. A record is skipped once two attempts have ended inside it, or
// MaxFailures if one has got past it. Earlier deaths are checked again: they may have been pauses.
func (t *Table) blameDeath(id ID, a Attempt) {
	records := &t.task(id).records
	record := t.execution(id, a).progress.Record - 1
	records.workerDied = true
	if !t.cfg.Skip || record < 0 || slices.Contains(records.skip, record) {
		return
	}
	if records.deaths == nil {
		records.deaths = map[int64][]Attempt{}
	}
	innocent := func(a Attempt) bool { return t.cfg.InRecord != nil && !t.cfg.InRecord(id, a) }
	records.deaths[record] = slices.DeleteFunc(append(records.deaths[record], a), innocent)
	n := len(records.deaths[record])
	if n >= 2 && (record == records.reached || n >= t.cfg.MaxFailures) {
		t.skipRecord(id, record)
	}
}
