package mr

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labgob/wal"
	"6.824/labgob/wal/waltest"
	"6.824/mr/store"
	"6.824/mr/tasks"
)

// A second coordinator resumes the job of a killed one.
func TestResume(t *testing.T) {
	s := newSite(t, "a b", "b c", "c d", "d e")
	s.cfg.Journal = s.journal()
	calls := make(chan string, 100)
	held := make(chan struct{}, 2)
	hold := make(chan struct{})
	app := counting
	app.Map = func(t *Task, file, contents string) {
		calls <- file
		counting.Map(t, file, contents)
		if strings.HasSuffix(file, "in-3") {
			held <- struct{}{}
			<-hold
		}
	}
	c, server := s.serve()
	done := make(chan error, 1)
	go func() { done <- s.work(t.Context(), app) }()
	<-held // kill it while in-3 is running and the others are done
	require.Eventually(t, func() bool { return c.Stats().Done[tasks.Map] == 3 }, 10*time.Second,
		time.Millisecond)
	c.Kill()
	server.Close()
	s.cfg.ID = NewID()
	c, _ = s.serve()
	require.Equal(t, 3, c.Stats().Done[tasks.Map])
	close(hold)
	require.NoError(t, <-done)
	s.checkOutput(counting)
	require.Equal(t, int64(8), c.Counters()["words"])
	close(calls)
	n := map[string]int{}
	for file := range calls {
		n[filepath.Base(file)]++
	}
	require.Equal(t, map[string]int{"in-0": 1, "in-1": 1, "in-2": 1, "in-3": 2}, n,
		"only the interrupted task is redone")
	require.NoError(t, c.Close())
	require.NoFileExists(t, s.dir.Path("journal"))
}

func TestJournalOfAnotherJob(t *testing.T) {
	s := newSite(t, "a")
	s.cfg.Journal = s.journal()
	s.serve()
	s.cfg.Reduces = 7
	_, err := NewCoordinator(s.cfg)
	require.ErrorContains(t, err, "belongs to another job")
	require.NoError(t, os.WriteFile(s.dir.Path("journal"), []byte("what is this\nand this\n"),
		0o644))
	_, err = NewCoordinator(s.cfg)
	require.ErrorContains(t, err, "damaged")
}

func TestOnlyUnmappedInputMayChange(t *testing.T) {
	s := newSite(t, "a b c", "d")
	s.cfg.Journal = s.journal()
	c, _ := s.serve()
	c.Kill()
	require.NoError(t, appendJournal(s.cfg.Journal,
		[]entry{{Record: tasks.Record{Op: tasks.OpDone, N: 0, Attempt: 5}}}))
	require.NoError(t, os.WriteFile(s.files[1], []byte("repaired"), 0o644))
	c, err := NewCoordinator(s.cfg)
	require.NoError(t, err)
	require.NoError(t, c.Close())
	require.NoError(t, os.WriteFile(s.files[0], []byte("a x c"), 0o644))
	_, err = NewCoordinator(s.cfg)
	require.ErrorContains(t, err, "in-0 has changed")
}

func TestUnusableLeaseIsRefused(t *testing.T) {
	s := newSite(t, "a")
	for _, s.cfg.Tasks.Lease = range []time.Duration{-time.Second, 3} {
		_, err := NewCoordinator(s.cfg)
		require.ErrorContains(t, err, "lease")
	}
}

// memoryJournal is a journal whose reads return err.
type memoryJournal struct {
	Journal
	b   []byte
	err error
}

func (j *memoryJournal) Load() ([]byte, error) { return j.b, j.err }
func (j *memoryJournal) Reset(b []byte) error  { j.b = b; return nil }
func (j *memoryJournal) Append(b []byte) error { j.b = append(j.b, b...); return nil }

func TestOutdatedJournalRepeatsNoAttempt(t *testing.T) {
	s := newSite(t, "a")
	var backup []byte
	var attempts []tasks.Attempt
	for range 3 {
		journal := &memoryJournal{b: backup}
		s.cfg.Journal = journal
		c, err := NewCoordinator(s.cfg)
		require.NoError(t, err)
		var reply AskReply
		c.Ask(&AskArgs{Version: Version, Worker: "w", N: 1}, &reply)
		require.NoError(t, c.Close())
		require.NotContains(t, attempts, reply.Order.Attempt)
		if attempts = append(attempts, reply.Order.Attempt); backup == nil {
			backup = journal.b
		}
	}
}

func TestJournalTellsTornFromDamaged(t *testing.T) {
	open := func(j Journal) (records int, err error) {
		h, entries, err := loadJournal(j, header{Job: "j", Reduces: 1, Input: []Split{{}}},
			slog.New(slog.DiscardHandler))
		for i, e := range entries {
			require.Equal(t, []tasks.Op{tasks.OpDone, tasks.OpLost}[i], e.Op)
		}
		return int(h.Incarnation) - 1 + len(entries), err
	}
	journal := &memoryJournal{}
	_, err := open(journal)
	require.NoError(t, err)
	require.NoError(t, appendJournal(journal, []entry{
		{Record: tasks.Record{Op: tasks.OpDone, N: 0, Attempt: 5}},
		{Record: tasks.Record{Op: tasks.OpLost, N: 0, Attempt: 5}},
	}))
	waltest.Check(t, wal.Scanner{Framing: wal.Lines}, journal.b,
		func(b []byte) (int, error) { return open(&memoryJournal{b: b}) })

	for _, j := range []memoryJournal{{err: os.ErrPermission}, {b: []byte("my notes")}} {
		before := j
		_, err = open(&j)
		require.Error(t, err)
		require.Equal(t, before, j, "it was overwritten")
	}
}

// File names are bytes; JSON strings are not.
func TestJournalWithUnusualNames(t *testing.T) {
	s := newSite(t)
	for _, name := range []string{"caf\xe9", `back\slash "quoted"`, "new\nline", "naïve ☃",
		"plain"} {
		path := s.dir.Path(name)
		require.NoError(t, os.WriteFile(path, []byte("a b"), 0o644))
		s.cfg.Files = append(s.cfg.Files, path)
	}
	s.files = s.cfg.Files
	s.cfg.Journal = s.journal()
	app := counting
	app.Map = func(t *Task, file, contents string) {
		counting.Map(t, file, contents)
		t.Count(file, 1)
	}
	c, server := s.serve()
	ctx, cancel := context.WithCancel(t.Context())
	require.NoError(t, s.work(ctx, app))
	cancel()
	want := c.Counters()
	c.Kill()
	server.Close()
	c, _ = s.serve()
	require.Equal(t, len(s.files), c.Stats().Done[tasks.Map])
	require.Equal(t, want, c.Counters())
	require.Equal(t, int64(1), want[s.files[0]])
}

// failingJournal fails the first append, once the test allows it.
type failingJournal struct {
	*JournalFile
	begun, fail chan struct{}
}

func (d failingJournal) Append([]byte) error {
	close(d.begun)
	<-d.fail
	return errors.New("no space left on device")
}

// An open journal belongs to one coordinator, even after it has replaced the file.
func TestJournalHasOneOwner(t *testing.T) {
	path := t.TempDir() + "/journal"
	first, err := OpenJournal(path)
	require.NoError(t, err)
	second, err := OpenJournal(path)
	if err == nil {
		require.NoError(t, second.Close())
		t.Skip("no file locks on this system")
	}
	require.ErrorIs(t, err, store.ErrLocked)
	require.NoError(t, first.Reset([]byte("a")))
	require.NoError(t, first.Append([]byte("b")))
	_, err = OpenJournal(path)
	require.ErrorIs(t, err, store.ErrLocked)
	require.NoError(t, first.Close())

	second, err = OpenJournal(path)
	require.NoError(t, err)
	b, err := second.Load()
	require.NoError(t, err)
	require.Equal(t, "ab", string(b))
	require.NoError(t, second.Remove())
	require.NoError(t, second.Close())

	third, err := OpenJournal(path)
	require.NoError(t, err)
	require.NoError(t, third.Close())
	require.NoFileExists(t, path, "an unused journal leaves no file")
}

// If the journal can't be written, all callers return, even those that called while it was tried.
func TestJournalFails(t *testing.T) {
	s := newSite(t, "a b c")
	journal := failingJournal{s.journal(), make(chan struct{}), make(chan struct{})}
	s.cfg.Journal = journal
	c, _ := s.serve()
	var order AskReply
	c.Ask(&AskArgs{Version: Version, Worker: "w", N: 1}, &order)
	answered := make(chan bool, 2)
	go func() {
		var reply ReportReply
		c.Report(&ReportArgs{Worker: "w", Job: order.Job.ID, ID: order.Order.ID,
			Attempt: order.Order.Attempt, OK: true}, &reply)
		answered <- reply.Accepted
	}()
	<-journal.begun
	go func() {
		var reply AskReply
		c.Ask(&AskArgs{Version: Version, Worker: "v", N: 1}, &reply)
		answered <- reply.Known
	}()
	close(journal.fail)
	for range 2 {
		select {
		case ok := <-answered:
			require.False(t, ok)
		case <-time.After(30 * time.Second):
			t.Fatal("a caller is stuck")
		}
	}
	require.ErrorContains(t, c.Err(), "no space left on device")
}
