package mr

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labgob/format"
	"6.824/labgob/wal"
	"6.824/mr/internal/journal"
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
	require.NoError(t, journal.Append(s.cfg.Journal,
		[]journal.Entry{{Record: tasks.Record{Op: tasks.OpDone, N: 0, Attempt: 5}}}))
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

// memoryJournal is a journal in memory.
type memoryJournal struct {
	Journal
	b []byte
}

func (j *memoryJournal) Load() ([]byte, error) { return j.b, nil }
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

// releasedSite returns the folder of a job that a release left after both map tasks and the first
// reduce task.
func releasedSite(t *testing.T, release string) *site {
	s := newSite(t)
	require.NoError(t, os.CopyFS(s.dir.Path("."), os.DirFS("testdata/stored/"+release)))
	t.Chdir(s.dir.Path("."))
	s.files = []string{"in-0", "in-1"}
	s.cfg.Files, s.cfg.Journal = s.files, s.journal()
	return s
}

func TestJobsOfReleasesResume(t *testing.T) {
	for name, test := range map[string]struct {
		release string
		splits  []Split
		damaged bool // the output of a map task
	}{
		"version 3": {release: "184a5fc5"},
		"version 2": {release: "4ec09759"},
		"version 1": {release: "b045d1c"},
		"damaged":   {release: "b045d1c", damaged: true},
		"divided differently": {release: "b045d1c", damaged: true,
			splits: []Split{{{"in-0", 0, 9}, {"in-0", 9, 20}, {File: "in-1"}}}},
	} {
		t.Run(name, func(t *testing.T) {
			s := releasedSite(t, test.release)
			if test.splits != nil {
				s.cfg.Files, s.cfg.Splits = nil, test.splits
				s.cfg.Hosts = func(int) []string { panic("these are the hosts of other splits") }
			}
			if test.damaged {
				b, err := os.ReadFile("mr-old-m1-1.2")
				require.NoError(t, err)
				b[len(b)/2]++
				require.NoError(t, os.WriteFile("mr-old-m1-1.2", b, 0o644))
			}
			var mapped atomic.Bool
			app := counting
			app.Map = func(task *Task, file, contents string) {
				mapped.Store(true)
				counting.Map(task, file, contents)
				task.Count(`dir\new`, 1)
				if file == "in-1" {
					task.Emit(strings.Repeat("x", 33<<10), "1") // larger than a block
				}
			}
			first, err := NewCoordinator(s.cfg) // rewrites the journal
			require.NoError(t, err)
			require.Equal(t, 1, first.Stats().Done[tasks.Reduce])
			require.NoError(t, first.Close())

			c, _ := s.run(app)
			require.NoError(t, c.Err())
			require.Equal(t, test.damaged, mapped.Load(), "whether a map task ran again")
			require.EqualValues(t, 2, c.Result().Counters[`dir\new`])
			s.checkOutput(app)
		})
	}
}

func TestOldJournalOfAnotherJobIsRefused(t *testing.T) {
	s := releasedSite(t, "b045d1c")
	s.cfg.Files = []string{"in-1", "in-0"}
	_, err := NewCoordinator(s.cfg)
	require.ErrorContains(t, err, "another job")
}

func TestNewerJournalIsLeftUntouched(t *testing.T) {
	s := releasedSite(t, "4ec09759")
	newer := wal.AppendLine(nil, []byte(`{"version":6,"input":"another type"}`))
	require.NoError(t, s.cfg.Journal.Reset(newer))
	_, err := NewCoordinator(s.cfg)
	require.ErrorIs(t, err, format.ErrNewer)
	after, err := s.cfg.Journal.Load()
	require.NoError(t, err)
	require.Equal(t, newer, after)
	require.FileExists(t, "mr-out-0")
	require.FileExists(t, "mr-old-m0-1.1")
}

func TestJournalWithARecordThatFitsNoTaskIsRefused(t *testing.T) {
	for _, record := range []tasks.Record{
		{Op: tasks.OpDone, N: 1, Attempt: 5}, {Op: tasks.OpDone, N: -1, Attempt: 5},
		{Op: tasks.OpDone, Phase: tasks.Reduce, N: 3, Attempt: 5}, {Op: "later"},
	} {
		s := newSite(t, "a")
		s.cfg.Journal = &memoryJournal{}
		c, err := NewCoordinator(s.cfg)
		require.NoError(t, err)
		c.Kill()
		require.NoError(t, journal.Append(s.cfg.Journal, []journal.Entry{{Record: record}}))
		_, err = NewCoordinator(s.cfg)
		require.ErrorContains(t, err, "journal", "%+v", record)
	}
}

// Taking the journal for empty, or going on without it, would lose what has been done.
func TestJobStaysResumableIfItsJournalCannotBeRewritten(t *testing.T) {
	s := releasedSite(t, "184a5fc5")
	obstacle := s.cfg.Journal.(*JournalFile).tempPath()
	require.NoError(t, os.Mkdir(obstacle, 0o755))
	_, err := NewCoordinator(s.cfg)
	require.ErrorContains(t, err, "can't write the journal")
	require.NoError(t, os.Remove(obstacle))
	c, err := NewCoordinator(s.cfg)
	require.NoError(t, err)
	require.Equal(t, 1, c.Stats().Done[tasks.Reduce])
	require.NoError(t, c.Close())
}
