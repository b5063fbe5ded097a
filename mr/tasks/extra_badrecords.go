package tasks

import "slices"

// noRecord stands in for the number of a record, if no record is known to be involved.
const noRecord = -1

// blameRecord counts a panic at a record of a task. After the second one, later attempts skip that
// record (§4.6). blameRecord reports whether it has just decided that. It does nothing for
// noRecord, or unless [Config].Skip is set.
func (t *Table) blameRecord(id ID, record int64) (skipped bool) {
	if !t.cfg.Skip || record < 0 {
		return false
	}
	task := t.task(id)
	if task.recordFailures == nil {
		task.recordFailures = map[int64]int{}
	}
	task.recordFailures[record]++
	if task.recordFailures[record] < 2 || slices.Contains(task.skip, record) {
		return false
	}
	t.skipRecord(id, record)
	return true
}

// skipRecord has later attempts leave out a record. Its panics don't count toward MaxFailures.
func (t *Table) skipRecord(id ID, record int64) {
	task := t.task(id)
	task.failures -= task.recordFailures[record]
	t.addSkip(task, record)
	t.changes = append(t.changes, Record{Op: OpSkip, Phase: id.Phase, N: id.N, Skip: record})
}

func (t *Table) addSkip(task *taskState, record int64) {
	t.stats.Skipped++
	task.skip = append(task.skip, record)
	slices.Sort(task.skip)
}

// blameDeath handles a worker's death during an attempt. A record may have killed the process, and
// a dead worker can't report which. So later attempts at the task are careful: they announce each
// record before they use it. A record is skipped once two attempts have ended inside it, or
// MaxFailures if one has got past it. Earlier deaths are checked again: they may have been pauses.
func (t *Table) blameDeath(id ID, a Attempt) {
	task, record := t.task(id), t.execution(id, a).record
	task.workerDied = true
	if !t.cfg.Skip || record < 0 || slices.Contains(task.skip, record) {
		return
	}
	if task.deaths == nil {
		task.deaths = map[int64][]Attempt{}
	}
	innocent := func(a Attempt) bool { return t.cfg.InRecord != nil && !t.cfg.InRecord(id, a) }
	task.deaths[record] = slices.DeleteFunc(append(task.deaths[record], a), innocent)
	if n := len(task.deaths[record]); n >= 2 && (record == task.reached || n >= t.cfg.MaxFailures) {
		t.skipRecord(id, record)
	}
}
