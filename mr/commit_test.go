package mr

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/mr/store"
)

// stubborn is a folder in which no output can get its final name.
type stubborn struct{ *store.Dir }

func (s stubborn) Rename(from, to string) error {
	if strings.HasPrefix(to, "mr-out-") {
		return errors.New("permission denied")
	}
	return s.Dir.Rename(from, to)
}

// A failing commit is retried for a while, without redoing the task. Then the job fails with the
// reason.
func TestCommitKeepsFailing(t *testing.T) {
	s := newSite(t, "a b c")
	s.cfg.Reduces = 1
	s.cfg.Store = stubborn{s.dir}
	s.cfg.Tasks.Lease = 200 * time.Millisecond // patience is 3 leases
	c, errs := s.run(counting)
	require.ErrorContains(t, c.Err(),
		"the output of reduce task 0 can't be moved into place: permission denied")
	require.ErrorContains(t, errors.Join(errs[:]...), "permission denied")
	require.Less(t, c.Stats().Attempts, 5)
	require.Empty(t, c.Result().Outputs)
}

// The coordinator never finds the outputs of a worker in another directory.
func TestWorkerInAnotherDirectory(t *testing.T) {
	s := newSite(t, "a b c")
	c, _ := s.serve()
	other, err := store.NewDir(t.TempDir())
	require.NoError(t, err)
	client := NewClient(s.addr, "")
	defer client.Close()
	err = RunWorker(t.Context(),
		WorkerConfig{Name: "lost", App: counting, Coordinator: client, Store: other})
	require.ErrorContains(t, err, "do all workers use the coordinator's directory?")
	require.True(t, c.Done())
}

// fileLog logs operations on files and on the journal, in order.
type fileLog struct {
	*store.Dir
	*JournalFile
	mu    sync.Mutex
	lines []string
}

func (d *fileLog) log(format string, args ...any) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.lines = append(d.lines, fmt.Sprintf(format, args...))
}

func (d *fileLog) Rename(from, to string) error {
	d.log("rename %s", to)
	return d.Dir.Rename(from, to)
}

func (d *fileLog) Sync(name string) error {
	err := d.Dir.Sync(name)
	d.log("sync %s", name)
	return err
}

func (d *fileLog) Remove(name string) error { return d.Dir.Remove(name) }

// loggedJournal is the journal of a fileLog.
type loggedJournal struct{ *fileLog }

func (j loggedJournal) Append(b []byte) error {
	for line := range strings.Lines(string(b)) {
		if _, record, ok := strings.Cut(line, `"phase":1,"n":`); ok {
			j.log("journal reduce %s", record[:1])
		} else if _, record, ok := strings.Cut(line, `"n":`); ok {
			j.log("journal map %s", record[:1])
		}
	}
	return j.JournalFile.Append(b)
}

func (j loggedJournal) Remove() error { return j.JournalFile.Remove() }

// The output of a task is durable before the journal says that it is done, and the final names are
// before the job is over.
func TestDurabilityOrder(t *testing.T) {
	s := newSite(t, "a b c")
	s.cfg.Reduces = 2
	d := &fileLog{Dir: s.dir, JournalFile: s.journal()}
	s.cfg.Store, s.cfg.Journal = d, loggedJournal{d}
	s.cfg.Observe = func(ch Change) {
		if ch.What == "over" {
			d.log("over")
		}
	}
	synctest.Test(t, func(t *testing.T) { // where a check is never slow
		c, err := NewCoordinator(s.cfg)
		require.NoError(t, err)
		defer c.Kill()
		err = RunWorker(t.Context(),
			WorkerConfig{Name: "w", App: counting, Coordinator: direct{c}, Store: d})
		require.NoError(t, err)
	})
	d.mu.Lock()
	defer d.mu.Unlock()
	want := []string{
		"rename mr-JOB-m0-1.1", "sync mr-JOB-m0-1.1", "journal map 0",
		"rename mr-JOB-r0-1.2", "sync mr-JOB-r0-1.2", "journal reduce 0",
		"rename mr-out-0", "sync mr-out-0",
		"rename mr-JOB-r1-1.3", "sync mr-JOB-r1-1.3", "journal reduce 1",
		"rename mr-out-1", "sync mr-out-1",
		"over",
	}
	require.Equal(t, want,
		strings.Split(strings.ReplaceAll(strings.Join(d.lines, "\n"), s.cfg.ID, "JOB"), "\n"))
}

// A task is redone if its output is corrupt, though the journal says that it is done.
func TestTornOutputIsRedone(t *testing.T) {
	s := newSite(t, "a b c d e f")
	s.cfg.Reduces = 1
	s.cfg.Journal = s.journal()
	c, server := s.serve()
	require.NoError(t, s.work(t.Context(), counting))
	c.Kill()
	server.Close()
	want := s.output()
	require.NotEmpty(t, want)
	path := s.dir.Path(OutputFile(0))
	require.NoError(t, os.WriteFile(path, []byte(want[1:]), 0o644))
	c, _ = s.serve()
	require.False(t, c.Done())
	require.NoError(t, s.work(t.Context(), counting))
	require.Equal(t, want, s.output())
	require.Equal(t, 1, c.Stats().Attempts)
}

// A job removes what a killed job has left in the folder, and no other files.
func TestLeftovers(t *testing.T) {
	s := newSite(t, "a b c")
	ours := []string{"mr-01234567-m0-1.1", "mr-01234567-m0-1.1.spill3", "mr-01234567-r12-2.7.tmp",
		"mr-out-17"}
	others := []string{"mr-0-1", "mr-correct-wc.txt", "mr-out-x", "mr-tmp", "mr-worker-map-12",
		"mr-worker-jobcount-1-1", "mr-tool-r1-2.0.tar.gz", "mr-" + s.cfg.ID + "-notes"}
	for _, name := range slices.Concat(ours, others) {
		require.NoError(t, os.WriteFile(s.dir.Path(name), nil, 0o644))
	}
	c, _ := s.run(counting)
	require.NoError(t, c.Close())
	left, err := s.dir.List("mr-")
	require.NoError(t, err)
	require.Equal(t,
		slices.Sorted(slices.Values(append(others, "mr-out-0", "mr-out-1", "mr-out-2"))), left)
}

// A coordinator that died right after it had written its journal has left the output of an earlier
// job with more reduce tasks.
func TestOutputOfAnEarlierJob(t *testing.T) {
	s := newSite(t, "a b c")
	s.cfg.Journal = s.journal()
	c, server := s.serve()
	c.Kill()
	server.Close()
	require.NoError(t, os.WriteFile(s.dir.Path("mr-out-7"), []byte("z 1\n"), 0o644))
	s.run(counting)
	require.NoFileExists(t, s.dir.Path("mr-out-7"))
	s.checkOutput(counting)
}
