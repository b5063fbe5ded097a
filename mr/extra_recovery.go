package mr

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"

	"6.824/mr/internal/fingerprint"
	"6.824/mr/internal/journal"
	"6.824/mr/internal/verify"
	"6.824/mr/store"
	"6.824/mr/tasks"
)

// Master failure (§3.3). The paper aborts the job. This coordinator writes each change of its
// table to a journal, from which its successor, the next incarnation, rebuilds the table. The
// format is in package internal/journal.

// Journal is a file that survives the coordinator.
type Journal interface {
	// Load returns the contents. Bytes of an Append that did not succeed may be missing from the
	// end, be cut off at any point, or read as zeros.
	Load() ([]byte, error)
	// Reset replaces the contents atomically.
	Reset(b []byte) error
	// Append appends b durably.
	Append(b []byte) error
	// Remove removes the file.
	Remove() error
}

// saveChanges writes the journal, if there is one. If that fails, it stops the coordinator, ends
// the job with the reason, and reports false.
func (c *Coordinator) saveChanges() bool {
	err := c.writeJournal()
	if err != nil {
		c.Kill()
		c.outcome.Store(&outcome{c.Result(), err})
		c.observe(Change{What: "over", Text: err.Error()})
	}
	return err == nil
}

// writeJournal appends the table's changes to the journal, if there is one.
func (c *Coordinator) writeJournal() error {
	records := c.table.TakeRecords()
	if c.cfg.Journal == nil || len(records) == 0 {
		return nil
	}
	entries := make([]journal.Entry, len(records))
	for i, r := range records {
		entries[i].Record, entries[i].App = r, c.app
		if sum, ok := c.checksums[r.N]; ok && r.Op == tasks.OpDone && r.Phase == tasks.Reduce {
			entries[i].Output = new(journal.Checksum(sum))
		}
		if r.Op == tasks.OpDone && r.Phase == tasks.Map {
			for _, p := range c.inputs.mapped[r.N] {
				in := journal.Input{Size: p.Size, Sum: p.Sum, Mapped: p.Mapped}
				entries[i].Inputs = append(entries[i].Inputs, in)
			}
		}
	}
	return journal.Append(c.cfg.Journal, entries)
}

// restore replays the entries of the journal into the table, and cleans up after earlier
// coordinators. For a new job, there is nothing to replay.
func (c *Coordinator) restore(entries []journal.Entry) error {
	if err := c.removeLeftovers(); err != nil {
		return err
	}
	for _, e := range entries {
		if err := c.replay(e); err != nil {
			return fmt.Errorf("journal: %w", err)
		}
	}
	if err := c.earlier.find(); err != nil {
		return err
	}
	var waiting []output
	for r := range c.cfg.Reduces {
		id := tasks.ID{Phase: tasks.Reduce, N: r}
		if o := (output{id, c.table.Done(id)}); o.attempt != 0 && c.restoreOutput(o) {
			waiting = append(waiting, o)
		}
	}
	if !c.earlier.inPlace() {
		for _, o := range waiting {
			c.commit(o, "")
		}
	}
	c.replaceEarlier()
	if incarnation := c.cfg.Tasks.Incarnation; incarnation > 1 {
		c.observe(Change{What: "resumed",
			Text: fmt.Sprintf("incarnation %d, %v", incarnation, c.table.Stats().Done)})
	}
	return c.writeJournal()
}

// beginIncarnation reads the journal, sets this coordinator's incarnation, and returns the entries
// of its predecessors. A resumed job keeps the ID and the splits that it began with.
func (c *Coordinator) beginIncarnation() (entries []journal.Entry, err error) {
	head := journal.Header{Job: c.cfg.ID, App: c.cfg.App, Reduces: c.cfg.Reduces,
		Input: convertSplits[[]journal.Piece](c.cfg.Splits)}
	// With another kind of journal, as in a simulation, the input may not be on this machine.
	if _, local := c.cfg.Journal.(*JournalFile); local {
		head.Files = journal.Fingerprints(head.Input)
	}
	head, entries, err = journal.Begin(c.cfg.Journal, head, c.cfg.Log)
	if err != nil {
		return nil, err
	}
	// A job of the first release may have divided the same files differently. Config.Hosts then
	// describes other map tasks than the journal's.
	splits := convertSplits[Split](head.Input)
	if !slices.EqualFunc(splits, c.cfg.Splits, slices.Equal) {
		c.cfg.Splits, c.cfg.Hosts = splits, nil
	}
	c.job.ID, c.job.Spec = head.Job, c.cfg.spec()
	c.cfg.Tasks.Incarnation = head.Incarnation
	if head.Incarnation > 1 {
		// If the journal is an outdated copy, an earlier coordinator had the same incarnation, and
		// its workers and files may still exist. Number attempts from an arbitrary point, so that
		// they don't repeat that coordinator's.
		start := fmt.Append(nil, c.cfg.ID, c.started.UnixNano())
		c.cfg.Tasks.CountFrom = crc32.ChecksumIEEE(start) >> 1
	}
	return entries, nil
}

// initExtensions sets up the extensions' state. It needs the job's ID and splits, which
// beginIncarnation may change.
func (c *Coordinator) initExtensions() {
	c.inputs = newInputVersions(c.cfg.Splits, c.cfg.Host)
	c.checksums = map[int]Checksum{}
	c.verifier = verify.New(c.cfg.Store, c.cfg.Host,
		func(e verify.Ended[output]) { c.loop.Post(e) })
	c.postponed = postponedCommits{failing: map[output]bool{}}
	c.earlier = earlierFiles{store: c.cfg.Store, job: c.job.ID}
}

// convertSplits converts splits to the journal's types, or back.
func convertSplits[To ~[]Q, From ~[]P, P, Q Piece | journal.Piece](splits []From) []To {
	converted := make([]To, len(splits))
	for m, split := range splits {
		for _, p := range split {
			converted[m] = append(converted[m], Q(p))
		}
	}
	return converted
}

// replay applies an entry of the journal.
func (c *Coordinator) replay(e journal.Entry) error {
	if err := c.table.Replay(e.Record); err != nil {
		return err
	}
	c.app = cmp.Or(c.app, e.App)
	if e.Output != nil {
		c.checksums[e.N] = Checksum(*e.Output)
	}
	if e.Op != tasks.OpDone || e.Phase != tasks.Map {
		return nil
	}
	var prints []fingerprint.Fingerprint
	for _, in := range e.Inputs {
		prints = append(prints, fingerprint.Fingerprint{Size: in.Size, Sum: in.Sum,
			Mapped: in.Mapped, Origin: fingerprint.ThisTask})
	}
	for _, p := range c.cfg.Splits[e.N] {
		if isOlder := e.App == (journal.App{}); isOlder && !p.whole() {
			c.inputs.undecoded[p.File] = true // journal.Begin has dropped the decoded pieces
		}
	}
	return c.inputs.addFingerprints(e.N, prints)
}

// restoreOutput looks for an output that an earlier coordinator has accepted, and reports whether
// it has yet to be committed: that coordinator may have died before the rename. If the file is
// missing, or its checksum is not the journal's, the task is re-executed.
func (c *Coordinator) restoreOutput(o output) (waiting bool) {
	name := c.fileOf(o)
	sum, err := verify.ChecksumOf(c.cfg.Store, name)
	if waiting = !errors.Is(err, store.ErrNotExist); !waiting {
		name = OutputFile(o.id.N)
		sum, err = verify.ChecksumOf(c.cfg.Store, name)
	}
	// A journal of version 1 has no checksums.
	if want, known := c.checksums[o.id.N]; err == nil && known && sum != want {
		// A file with the final name stays among the earlier ones: it may be another job's.
		if err = fmt.Errorf("%s is corrupt", name); waiting {
			err = errors.Join(err, c.cfg.Store.Remove(name))
		}
	}
	if err != nil {
		c.table.Redo(o.id, o.attempt, err.Error())
		return false
	}
	if waiting {
		return true
	}
	c.earlier.exclude(name)
	err = c.move(o) // its name may not be durable yet
	c.observeCommit(o, "", err)
	if err != nil {
		c.postpone(o, err)
	} else {
		c.markCommitted(o)
	}
	return false
}
