package mr

import (
	"errors"
	"fmt"
	"hash/crc32"
	"regexp"
	"slices"

	"6.824/mr/store"
	"6.824/mr/tasks"
)

// restore makes the table of tasks, from the journal if it has any, and cleans up after earlier
// coordinators.
func (c *Coordinator) restore() error {
	head, entries, err := loadJournal(c.cfg.Journal,
		header{Job: c.cfg.ID, Input: c.cfg.Splits, Reduces: c.cfg.Reduces, App: c.cfg.App},
		c.cfg.Log)
	if err != nil {
		return err
	}
	if !slices.EqualFunc(head.Input, c.cfg.Splits, slices.Equal) { // see header.hasInput
		c.cfg.Splits, c.cfg.Hosts = head.Input, nil // the hosts are those of other tasks
	}
	c.job.ID, c.job.Spec = head.Job, head.spec()
	t := c.cfg.Tasks
	t.Maps, t.Reduces, t.Incarnation = len(c.cfg.Splits), c.cfg.Reduces, head.Incarnation
	t.Hosts, t.Name = c.cfg.Hosts, c.nameOf
	if t.Incarnation > 1 {
		// An outdated journal repeats an incarnation, whose workers and files may still exist.
		t.CountFrom = crc32.ChecksumIEEE(fmt.Append(nil, c.cfg.ID, c.started.UnixNano())) >> 1
	}
	c.table, c.inPlace, c.sums = tasks.New(t), map[int]tasks.Attempt{}, map[int]Checksum{}
	if err := c.removeLeftovers(); err != nil {
		return err
	}
	for _, e := range entries {
		if err := c.table.Replay(e.Record); err != nil {
			return fmt.Errorf("journal: %w", err)
		}
		if e.Op == tasks.OpDone && e.Phase == tasks.Map {
			if err := c.noteDecoding(e.N, e.Counters); err != nil {
				return fmt.Errorf("journal: %w", err)
			}
		}
		if e.Output != nil {
			c.sums[e.N] = *e.Output
		}
	}
	ours := map[string]bool{}
	for r := range c.cfg.Reduces {
		id := tasks.ID{Phase: tasks.Reduce, N: r}
		if a := c.table.Done(id); a != 0 {
			ours[OutputFile(r)] = true
			c.restoreOutput(output{id, a})
		}
	}
	if err := c.removeOutputs(ours); err != nil {
		return err
	}
	if head.Incarnation > 1 {
		c.observe(Change{What: "resumed",
			Text: fmt.Sprintf("incarnation %d, %v", head.Incarnation, c.table.Stats().Done)})
	}
	return c.record()
}

// restoreOutput completes the commit of an output that an earlier incarnation has accepted: it may
// have died before the rename. If the file is not what the journal says, the task is redone.
func (c *Coordinator) restoreOutput(o output) {
	name := ReduceFile(c.job.ID, o.id.N, o.attempt)
	sum, err := checksumOf(c.cfg.Store, name)
	if errors.Is(err, store.ErrNotExist) {
		name = OutputFile(o.id.N)
		sum, err = checksumOf(c.cfg.Store, name)
	}
	// A journal of version 1 has no checksums.
	if want, known := c.sums[o.id.N]; err == nil && known && sum != want {
		err = errors.Join(fmt.Errorf("%s is corrupt", name), c.cfg.Store.Remove(name))
	}
	if err != nil {
		c.table.Redo(o.id, o.attempt, err.Error())
		return
	}
	c.commit(o, "")
}

var outputName = regexp.MustCompile(`^mr-out-[0-9]+$`)

// removeOutputs removes all outputs but those in keep: an earlier job's could pass for this one's.
func (c *Coordinator) removeOutputs(keep map[string]bool) error {
	names, err := c.cfg.Store.List("mr-out-")
	for _, name := range names {
		if outputName.MatchString(name) && !keep[name] {
			err = errors.Join(err, c.cfg.Store.Remove(name))
		}
	}
	return err
}

var temporaryName = regexp.MustCompile(
	`^mr-([A-Za-z0-9]+)-[mr][0-9]+-[0-9]+\.[0-9]+(\..*)?$`)

// removeLeftovers removes the temporary files of other jobs, which were killed: two jobs can't use
// one folder at the same time, since their outputs have the same names.
func (c *Coordinator) removeLeftovers() error {
	names, err := c.cfg.Store.List("mr-")
	for _, name := range names {
		if m := temporaryName.FindStringSubmatch(name); m != nil && m[1] != c.job.ID {
			err = errors.Join(err, c.cfg.Store.Remove(name))
		}
	}
	return err
}
