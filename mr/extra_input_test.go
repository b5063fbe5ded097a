package mr

import (
	"bufio"
	"io"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/mr/store"
	"6.824/mr/tasks"
)

// logLines is the number of lines of a log that is much larger than its fingerprint.
const logLines = 20_000

func logOf(word string, lines int) string { return strings.Repeat(word+"\n", lines) }

// layout is a way to give a job its one input file.
type layout struct {
	name   string
	cut    bool // into four pieces
	hidden bool // only the workers can see the file
	stream bool // the app decodes it
}

var layouts = []layout{
	{name: "whole"},
	{name: "cut", cut: true},
	{name: "whole stream", stream: true},
	{name: "cut stream", cut: true, stream: true},
	{name: "hidden and whole", hidden: true},
	{name: "hidden and cut", cut: true, hidden: true},
	{name: "hidden stream", stream: true, hidden: true},
}

// logJob is a job that counts the words of a log.
type logJob struct {
	*site
	worker WorkerConfig
	onRead func(at int64, n int) // called before each read of the log
}

// eachLayout runs a test in a bubble for each layout, with a job on a log of the word "old".
func eachLayout(t *testing.T, lines int, test func(*testing.T, layout, *logJob)) {
	for _, l := range layouts {
		t.Run(l.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { test(t, l, newLogJob(t, l, lines)) })
		})
	}
}

func newLogJob(t *testing.T, l layout, lines int) *logJob {
	text := logOf("old", lines)
	j := &logJob{site: newSite(t, text), onRead: func(int64, int) {}}
	file, size := File{Name: j.files[0], Size: int64(len(text))}, int64(0)
	if l.hidden {
		file.Name = "hidden/in-0"
	}
	if l.cut {
		size = file.Size / 4
	}
	j.cfg.Files, j.cfg.Splits, j.cfg.Reduces = nil, Splits([]File{file}, size), 1
	j.worker.App = counting
	j.worker.App.Pieces = true
	if l.stream {
		j.worker.App.Decode = func(_ *Task, _ string, r *bufio.Reader) (io.Reader, error) {
			return r, nil
		}
	}
	j.worker.Input = func(string) (store.Source, error) {
		f, err := store.OpenFile(j.files[0])
		return watchedLog{f, j}, err
	}
	return j
}

type watchedLog struct {
	store.Source
	job *logJob
}

func (f watchedLog) ReadAt(b []byte, at int64) (int, error) {
	f.job.onRead(at, len(b))
	return f.Source.ReadAt(b, at)
}

// overwrite changes the log in place.
func (j *logJob) overwrite(text string) {
	require.NoError(j.t, os.WriteFile(j.files[0], []byte(text), 0o644))
}

// append makes the log grow.
func (j *logJob) append(text string) {
	require.NoError(j.t, writeSynced(j.files[0], os.O_APPEND, []byte(text)))
}

// replace puts another file in the place of the log.
func (j *logJob) replace(text string) {
	require.NoError(j.t, os.WriteFile(j.dir.Path("next"), []byte(text), 0o644))
	require.NoError(j.t, os.Rename(j.dir.Path("next"), j.files[0]))
}

// when calls f at the first change of the given kind in a phase.
func (j *logJob) when(what string, phase tasks.Phase, f func()) {
	once := sync.OnceFunc(f)
	j.cfg.Observe = func(ch Change) {
		if ch.What == what && ch.ID.Phase == phase {
			once()
		}
	}
}

// loseMapOutput has all map tasks re-executed.
func (j *logJob) loseMapOutput() {
	for name := range j.contents("mr-" + j.cfg.ID + "-m") {
		require.NoError(j.t, j.dir.Remove(name))
	}
}

// requireChanged runs the job, which must fail because of the log.
func (j *logJob) requireChanged(delays ...time.Duration) *Coordinator {
	c, _ := j.runDirect(j.worker, delays...)
	require.ErrorContains(j.t, c.Err(), "in-0")
	require.ErrorContains(j.t, c.Err(), "has changed")
	return c
}

// otherLogs are what a log may turn into.
var otherLogs = map[string]string{
	"empty":       "",
	"shorter":     logOf("old", logLines-1),
	"longer":      logOf("new", 2*logLines),
	"same size":   logOf("new", logLines),
	"another end": logOf("old", logLines-1) + "new\n",
}

func TestInputThatChangesBeforeItIsMappedFailsTheJob(t *testing.T) {
	for name, text := range otherLogs {
		t.Run(name, func(t *testing.T) {
			eachLayout(t, logLines, func(t *testing.T, l layout, j *logJob) {
				change := func() { j.replace(text) }
				switch {
				case !l.hidden:
					j.when("handed out", tasks.Map, change)
				case l.cut: // the first piece sets the fingerprint
					j.when("finished", tasks.Map, change)
				default: // nothing is known about the file before its task
					j.when("handed out", tasks.Map, change)
					_, err := j.runDirect(j.worker, 0)
					require.NoError(t, err)
					j.checkOutput(counting)
					return
				}
				require.Equal(t, 1, j.requireChanged(0).Stats().Failed)
			})
		})
	}
}

// The fingerprint stays as it is, so only the stamp shows the change.
func TestEditInTheMiddleFailsTheJob(t *testing.T) {
	edited := logOf("old", logLines/2-1) + "new\n" + logOf("old", logLines/2)
	for name, change := range map[string]func(*logJob){
		"in place":           func(j *logJob) { j.overwrite(edited) },
		"replaced":           func(j *logJob) { j.replace(edited) },
		"replaced by longer": func(j *logJob) { j.replace(edited + "more\n") },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				j := newLogJob(t, layout{cut: true}, logLines)
				require.NoError(t, os.Chtimes(j.files[0], time.Time{}, time.Unix(1, 0)))
				j.when("finished", tasks.Map, func() { change(j) })
				j.requireChanged(0)
			})
		})
	}
}

func TestInputThatChangesAfterItIsMappedFailsTheJob(t *testing.T) {
	for name, change := range map[string]func(*logJob){
		"replaced":              func(j *logJob) { j.replace(logOf("new", logLines)) },
		"overwritten by longer": func(j *logJob) { j.overwrite(otherLogs["longer"]) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				j := newLogJob(t, layout{}, logLines)
				j.writeEarlierOutput()
				j.when("finished", tasks.Map, func() { change(j) })
				require.NoError(t, j.requireChanged(0).Close())
				require.Equal(t, earlierOutput, j.contents("mr-"))
			})
		})
	}
}

func TestInputThatChangesWhileItIsReadFailsTheJob(t *testing.T) {
	for name, text := range otherLogs {
		t.Run(name, func(t *testing.T) {
			eachLayout(t, logLines, func(t *testing.T, _ layout, j *logJob) {
				change := sync.OnceFunc(func() { j.overwrite(text) })
				j.onRead = func(_ int64, n int) {
					if n > 4<<10 { // not a sample
						change()
					}
				}
				require.Equal(t, 1, j.requireChanged(0).Stats().Failed)
			})
		})
	}
}

func TestInputThatChangesBeforeAReexecutionFailsTheJob(t *testing.T) {
	for _, lines := range []int{8, logLines} {
		eachLayout(t, lines, func(t *testing.T, _ layout, j *logJob) {
			j.when("handed out", tasks.Reduce, func() {
				j.loseMapOutput()
				j.replace(logOf("new", lines))
			})
			j.requireChanged(0)
		})
	}
}

// Neither order has a fingerprint, so only the coordinator can notice.
func TestTasksThatReadDifferentVersionsAtOnceFailTheJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		j := newLogJob(t, layout{cut: true, hidden: true}, logLines)
		change := sync.OnceFunc(func() { j.replace(otherLogs["longer"]) })
		j.worker.App.Map = func(*Task, string, string) {
			change()
			time.Sleep(time.Second)
		}
		ms := time.Millisecond
		j.requireChanged(0, ms, 2*ms, 3*ms)
	})
}

func TestDeletedInputFailsTheJob(t *testing.T) {
	eachLayout(t, logLines, func(t *testing.T, _ layout, j *logJob) {
		j.when("handed out", tasks.Map, func() { require.NoError(t, os.Remove(j.files[0])) })
		c, _ := j.runDirect(j.worker, 0)
		require.ErrorContains(t, c.Err(), "can't open the input")
		require.ErrorContains(t, c.Err(), "in-0")
	})
}

// Each worker finds a longer log, and the small one outgrows its fingerprint.
func TestInputMayGrow(t *testing.T) {
	for _, lines := range []int{8, logLines} {
		eachLayout(t, lines, func(t *testing.T, l layout, j *logJob) {
			open := j.worker.Input
			var mu sync.Mutex
			j.worker.Input = func(name string) (store.Source, error) {
				defer time.Sleep(100 * time.Millisecond) // all tasks begin before one ends
				mu.Lock()
				defer mu.Unlock()
				j.append(logOf("new", 2000))
				return open(name)
			}
			ms := time.Millisecond
			c, err := j.runDirect(j.worker, 0, ms, 2*ms, 3*ms)
			require.NoError(t, err)
			require.Zero(t, c.Stats().Failed)
			if l.cut && !l.stream {
				require.EqualValues(t, lines, c.Counters()["words"])
			} else {
				require.EqualValues(t, lines+2000, c.Counters()["words"])
			}
		})
	}
}

// Some reduce tasks may have read the first output, so the second must be the same.
func TestReexecutionIgnoresGrowth(t *testing.T) {
	eachLayout(t, logLines, func(t *testing.T, _ layout, j *logJob) {
		want := j.want(counting)
		j.when("handed out", tasks.Reduce, func() {
			j.loseMapOutput()
			j.overwrite(logOf("old", 2*logLines))
		})
		c, err := j.runDirect(j.worker, 0)
		require.NoError(t, err)
		require.Positive(t, c.Stats().Redone)
		require.Equal(t, want, j.output())
	})
}

// The journal is not a JournalFile, so its header has no fingerprints.
func TestResumedJobKnowsWhatItHasMapped(t *testing.T) {
	eachLayout(t, logLines, func(t *testing.T, _ layout, j *logJob) {
		j.cfg.Journal = diskJournal{newDisk(nil)}
		j.when("finished", tasks.Map, func() { j.replace(otherLogs["same size"]) })
		c, err := NewCoordinator(j.cfg)
		require.NoError(t, err)
		first := j.worker
		first.Name, first.Coordinator, first.Store = "first", direct{c}, j.dir
		first.Gate = func(string) {
			if c.Stats().Done[tasks.Map] > 0 {
				c.Kill()
			}
		}
		require.ErrorIs(t, RunWorker(t.Context(), first), ErrNoCoordinator)
		j.loseMapOutput()
		j.requireChanged(0)
	})
}

// The coordinator sees a file of the same name, but not the one that the workers read.
func TestWorkersMayReadAnotherFileOfTheSameName(t *testing.T) {
	eachLayout(t, logLines, func(t *testing.T, _ layout, j *logJob) {
		j.worker.Input = func(string) (store.Source, error) {
			return newDisk(map[string]string{"plain": otherLogs["same size"]}).Open("plain")
		}
		_, err := j.runDirect(j.worker, 0)
		require.NoError(t, err)
		require.Equal(t, "new 20000\n", j.output())
	})
}

func TestPieceBeyondTheEndFailsTheJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		j := newLogJob(t, layout{cut: true, hidden: true}, logLines)
		j.overwrite("old\n")
		j.requireChanged(0)
	})
}

func TestInputIsReadOnce(t *testing.T) {
	for _, lines := range []int{1000, 10 * logLines} {
		synctest.Test(t, func(t *testing.T) {
			j := newLogJob(t, layout{}, lines)
			var read atomic.Int64
			j.onRead = func(_ int64, n int) { read.Add(int64(n)) }
			_, err := j.runDirect(j.worker, 0)
			require.NoError(t, err)
			require.InEpsilon(t, len(logOf("old", lines)), read.Load(), 0.02)
		})
	}
}
