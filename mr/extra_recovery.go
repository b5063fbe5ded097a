package mr

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"slices"

	"6.824/mr/internal/fingerprint"
	"6.824/mr/internal/journal"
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
			for _, p := range c.mapped[r.N] {
				in := journal.Input{Size: p.Size, Sum: p.Sum, Mapped: p.Mapped}
				entries[i].Inputs = append(entries[i].Inputs, in)
			}
		}
	}
	return journal.Append(c.cfg.Journal, entries)
}

// restore makes the table of tasks, replays the journal into it, and cleans up after earlier
// coordinators. For a new job, there is nothing to replay.
func (c *Coordinator) restore() error {
	incarnation, entries, err := c.beginIncarnation()
	if err != nil {
		return err
	}
	c.takeFingerprints()
	t := c.cfg.Tasks
	t.Maps, t.Reduces, t.Incarnation = len(c.cfg.Splits), c.cfg.Reduces, incarnation
	t.Hosts, t.Name, t.InRecord = c.cfg.Hosts, c.nameOf, c.mayBeInRecord
	if t.Incarnation > 1 {
		// If the journal is an outdated copy, an earlier coordinator had the same incarnation, and
		// its workers and files may still exist. Number attempts from an arbitrary point, so that
		// they don't repeat that coordinator's.
		t.CountFrom = crc32.ChecksumIEEE(fmt.Append(nil, c.cfg.ID, c.started.UnixNano())) >> 1
	}
	c.table = tasks.New(t)
	if err := c.removeLeftovers(); err != nil {
		return err
	}
	for _, e := range entries {
		if err := c.replay(e); err != nil {
			return fmt.Errorf("journal: %w", err)
		}
	}
	if c.earlier, err = c.listOutputs(); err != nil {
		return err
	}
	var waiting []output
	for r := range c.cfg.Reduces {
		id := tasks.ID{Phase: tasks.Reduce, N: r}
		if o := (output{id, c.table.Done(id)}); o.attempt != 0 && c.restoreOutput(o) {
			waiting = append(waiting, o)
		}
	}
	if len(c.earlier) == 0 {
		for _, o := range waiting {
			c.commit(o, "")
		}
	}
	c.replaceEarlier()
	if incarnation > 1 {
		c.observe(Change{What: "resumed",
			Text: fmt.Sprintf("incarnation %d, %v", incarnation, c.table.Stats().Done)})
	}
	return c.writeJournal()
}

// beginIncarnation reads the journal, and returns this coordinator's incarnation and the entries
// of its predecessors. A resumed job keeps the ID and the splits that it began with.
func (c *Coordinator) beginIncarnation() (incarnation uint32, entries []journal.Entry, err error) {
	head := journal.Header{Job: c.cfg.ID, App: c.cfg.App, Reduces: c.cfg.Reduces,
		Input: convertSplits[[]journal.Piece](c.cfg.Splits)}
	// With another kind of journal, as in a simulation, the input may not be on this machine.
	if _, local := c.cfg.Journal.(*JournalFile); local {
		head.Files = journal.Fingerprints(head.Input)
	}
	head, entries, err = journal.Begin(c.cfg.Journal, head, c.cfg.Log)
	if err != nil {
		return 0, nil, err
	}
	// A job of the first release may have divided the same files differently. Config.Hosts then
	// describes other map tasks than the journal's.
	splits := convertSplits[Split](head.Input)
	if !slices.EqualFunc(splits, c.cfg.Splits, slices.Equal) {
		c.cfg.Splits, c.cfg.Hosts = splits, nil
	}
	c.job.ID, c.job.Spec = head.Job, c.cfg.spec()
	return head.Incarnation, entries, nil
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
			c.undecoded[p.File] = true // journal.Begin has dropped the decoded pieces
		}
	}
	return c.addFingerprints(e.N, prints)
}

// restoreOutput looks for an output that an earlier coordinator has accepted, and reports whether
// it has yet to be committed: that coordinator may have died before the rename. If the file is
// missing, or its checksum is not the journal's, the task is re-executed.
func (c *Coordinator) restoreOutput(o output) (waiting bool) {
	name := c.fileOf(o)
	sum, err := checksumOf(c.cfg.Store, name)
	if waiting = !errors.Is(err, store.ErrNotExist); !waiting {
		name = OutputFile(o.id.N)
		sum, err = checksumOf(c.cfg.Store, name)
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
	if !waiting {
		c.earlier = slices.DeleteFunc(c.earlier, func(other string) bool { return other == name })
		c.settle(o, "", c.move(o)) // its name may not be durable yet
	}
	return waiting
}

// checksumOf returns the checksum of a file.
func checksumOf(s store.Store, name string) (c Checksum, err error) {
	f, err := s.Open(name)
	if err != nil {
		return c, err
	}
	defer f.Close()
	_, err = io.Copy(&c, io.NewSectionReader(f, 0, f.Size()))
	return c, err
}

// removeLeftovers removes the intermediate and temporary files of other jobs. Those jobs must have
// been killed, because two jobs can't use one folder at the same time. Earlier output that a
// killed job has set aside stays until this job has succeeded. If the folder has output, so does
// one of the other files, which shows that this output may be partial.
func (c *Coordinator) removeLeftovers() error {
	names, err := c.cfg.Store.List("mr-")
	keepOne := slices.ContainsFunc(names, IsOutputFile)
	for _, name := range names {
		m := temporaryName.FindStringSubmatch(name)
		switch isLeftover := m != nil && m[1] != c.job.ID; {
		case asideName.MatchString(name), isLeftover && keepOne:
			c.aside, keepOne = append(c.aside, name), false
		case isLeftover:
			err = errors.Join(err, c.cfg.Store.Remove(name))
		}
	}
	return err
}
