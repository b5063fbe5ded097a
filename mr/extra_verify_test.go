package mr

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/mr/internal/verify"
)

// runOnDisk runs a job with one worker, who calls the coordinator directly.
func runOnDisk(t *testing.T, d *memoryDisk, cfg Config,
	started ...func(*Coordinator)) *Coordinator {
	cfg.Files, cfg.Store, cfg.ID = []string{"in"}, d, "j"
	c, err := NewCoordinator(cfg)
	require.NoError(t, err)
	for _, f := range started {
		f(c)
	}
	ctx, stop := context.WithCancel(t.Context())
	var worker sync.WaitGroup
	worker.Go(func() {
		caller := &victim{c: c, step: func(string) {}}
		RunWorker(ctx, WorkerConfig{Name: "w", App: counting, Coordinator: caller, Store: d,
			Input: d.Open})
	})
	for began := time.Now(); !c.Done(); time.Sleep(10 * time.Millisecond) {
		require.Less(t, time.Since(began), time.Hour, "the job does not end")
	}
	stop()
	worker.Wait()
	c.Kill()
	return c
}

// damageWaiting damages the complete outputs that don't have their final names yet.
func damageWaiting(d *memoryDisk, damage func(string) string) (n int) {
	d.edit(func() {
		for name, text := range d.files {
			if strings.HasPrefix(name, "mr-j-r") && !strings.HasSuffix(name, ".tmp") {
				d.files[name] = damage(text)
				n++
			}
		}
	})
	return n
}

func TestOutputThatIsDamagedAtAnyStepIsRedone(t *testing.T) {
	const input = "a b c d e f g h\n"
	for name, damage := range map[string]func(string) string{
		"flipped":   strings.ToUpper,
		"truncated": func(text string) string { return text[1:] },
		"extended":  func(text string) string { return text + "x 1\n" },
	} {
		for _, earlier := range []string{"other", OutputFile(0)} {
			// run damages the outputs before the operation with a number, counted from 1.
			run := func(at int64) (outputs map[string]string, steps int64, damaged int) {
				synctest.Test(t, func(t *testing.T) {
					d := newDisk(map[string]string{"in": input, earlier: "old 1\n"})
					var step atomic.Int64
					d.before = func(string) error {
						if step.Add(1) == at {
							damaged = damageWaiting(d, damage)
						}
						return nil
					}
					c := runOnDisk(t, d, Config{Reduces: 2, Journal: diskJournal{d}})
					require.NoError(t, c.Err())
					require.Zero(t, c.verifier.Len())
					require.Zero(t, d.open)
					outputs, steps = d.contents("mr-out-"), step.Load()
				})
				return outputs, steps, damaged
			}
			want, steps, _ := run(0)
			total := 0
			for at := range steps {
				got, _, damaged := run(at + 1)
				require.Equal(t, want, got, "%s at step %d, beside %s", name, at+1, earlier)
				total += damaged
			}
			require.Positive(t, total)
		}
	}
}

func TestOutputThatIsDamagedWhileItWaitsIsNeverPublished(t *testing.T) {
	for name, c := range map[string]struct{ earlier, fails string }{
		"for its rename":            {"other", "Rename mr-j-r0-1.2"},
		"for the earlier to go off": {OutputFile(0), "Rename mr-out-0"},
	} {
		synctest.Test(t, func(t *testing.T) {
			d := newDisk(map[string]string{"in": "a\n", c.earlier: "old 1\n"})
			var failed atomic.Bool
			d.before = func(op string) error {
				if d.contents("mr-out-")[OutputFile(0)] == "A 1\n" {
					t.Errorf("%s: the damaged output is published at %s", name, op)
				}
				if op == c.fails && !failed.Swap(true) {
					damageWaiting(d, strings.ToUpper)
					return errHiccup
				}
				return nil
			}
			require.NoError(t, runOnDisk(t, d, Config{Reduces: 1}).Err(), name)
			require.True(t, failed.Load(), name)
			require.Equal(t, "a 1\n", d.contents("mr-out-")[OutputFile(0)], name)
		})
	}
}

// Each check of the output takes 40 s, which is longer than the coordinator's patience.
func TestSlowVerificationBlocksNoWorker(t *testing.T) {
	var words strings.Builder
	for i := range 8 {
		fmt.Fprintln(&words, strings.Repeat(string(rune('a'+i)), verify.Chunk-100))
	}
	for _, earlier := range []string{"other", OutputFile(0)} {
		for _, renames := range []bool{true, false} {
			synctest.Test(t, func(t *testing.T) {
				d := newDisk(map[string]string{"in": words.String(), earlier: "old 1\n"})
				var asked sync.WaitGroup
				var c atomic.Pointer[Coordinator]
				d.before = func(op string) error {
					if strings.HasPrefix(op, "Read mr-j-r") || op == "Read mr-out-0" {
						asked.Go(func() { requirePromptReply(t, c.Load()) })
						time.Sleep(5 * time.Second)
					}
					if !renames && (op == "Rename mr-j-r0-1.2" || op == "Rename mr-out-0") {
						return errors.New("permission denied")
					}
					return nil
				}
				err := runOnDisk(t, d, Config{Reduces: 1}, c.Store).Err()
				asked.Wait()
				if renames {
					require.NoError(t, err)
				} else {
					require.ErrorContains(t, err, "permission denied")
				}
			})
		}
	}
}

// requirePromptReply requires that a call waits for no slow read.
func requirePromptReply(t *testing.T, c *Coordinator) {
	began := time.Now()
	c.Heartbeat(&HeartbeatArgs{}, &HeartbeatReply{})
	if waited := time.Since(began); waited > 2*verify.Budget {
		t.Errorf("a heartbeat has waited for %v", waited)
	}
}

func TestOutputWithoutAChecksumIsAccepted(t *testing.T) {
	d := newDisk(map[string]string{"in": "a\n"})
	c, err := NewCoordinator(Config{Files: []string{"in"}, Reduces: 1, Store: d, ID: "j"})
	require.NoError(t, err)
	defer c.Close()
	for n := range uint64(2) {
		var reply AskReply
		c.Ask(&AskArgs{Version: Version, Worker: "own", N: n + 1}, &reply)
		o := reply.Order
		d.edit(func() { d.files[attemptFile("j", o.ID, o.Attempt)] = "a 1\n" })
		c.Report(&ReportArgs{Worker: "own", Job: "j", ID: o.ID, Attempt: o.Attempt, OK: true},
			&ReportReply{})
	}
	require.True(t, c.Done())
	require.NoError(t, c.Err())
}

// readsOutput reports whether an operation of a memoryDisk is a check's read.
func readsOutput(op string) bool {
	return strings.HasPrefix(op, "Read mr-j-r") || strings.HasPrefix(op, "Read mr-out-")
}

// manyWords is an input that leaves none of the reduce tasks of runSlowly without output.
func manyWords(reduces int) string {
	var words strings.Builder
	for i := range 20 * reduces {
		fmt.Fprintln(&words, i)
	}
	return words.String()
}

// runSlowly runs a job in a bubble, on a disk that takes a second to write an output, and as long
// to read it. It returns the time until the workers have left, and the most reads at once.
func runSlowly(t *testing.T, d *memoryDisk, reduces, workers int) (took time.Duration, most int) {
	reading, before := 0, d.before
	d.before = func(op string) error {
		switch {
		case strings.HasPrefix(op, "Write mr-j-r"):
			time.Sleep(time.Second)
		case readsOutput(op):
			d.edit(func() {
				reading++
				most = max(most, reading)
			})
			time.Sleep(time.Second)
			d.edit(func() { reading-- })
		}
		return before(op)
	}
	s := &site{t: t, cfg: Config{Files: []string{"in"}, Reduces: reduces, Store: d, ID: "j"}}
	began := time.Now()
	c, err := s.runDirect(WorkerConfig{App: counting, Input: d.Open},
		make([]time.Duration, workers)...)
	require.NoError(t, err)
	require.NoError(t, c.Miscounted())
	require.Zero(t, d.open)
	return time.Since(began), most
}

func TestJobScalesWithItsWorkers(t *testing.T) {
	const reduces = 32
	for _, earlier := range []string{"other", OutputFile(0)} {
		for _, workers := range []int{2, 8, 32} {
			synctest.Test(t, func(t *testing.T) {
				d := newDisk(map[string]string{"in": manyWords(reduces), earlier: "old 1\n"})
				took, _ := runSlowly(t, d, reduces, workers)
				writing := reduces * time.Second / time.Duration(workers)
				const lastChecks, polling = 2 * time.Second, time.Second
				require.Less(t, took, writing+lastChecks+polling, "%d workers", workers)
			})
		}
	}
}

// There are more outputs than readers, so checks are queued.
func TestConcurrentChecksAreBoundedAndSurviveFaults(t *testing.T) {
	const reduces = verify.MaxReaders + 20
	input := manyWords(reduces)
	for _, earlier := range []string{"other", OutputFile(0)} {
		synctest.Test(t, func(t *testing.T) {
			d := newDisk(map[string]string{"in": input, earlier: "old 1\n"})
			var reads, damaged atomic.Int64
			d.before = func(op string) error {
				if !readsOutput(op) {
					return nil
				}
				switch reads.Add(1) {
				case 1:
					n := damageWaiting(d, func(text string) string { return "x" + text[1:] })
					damaged.Store(int64(n))
				case 2, reduces + 30:
					return errHiccup
				}
				return nil
			}
			_, most := runSlowly(t, d, reduces, reduces)
			require.Equal(t, verify.MaxReaders, most)
			require.Positive(t, damaged.Load())
			var got []string
			for _, text := range d.contents("mr-out-") {
				got = slices.AppendSeq(got, strings.Lines(text))
			}
			want := slices.Sorted(strings.Lines(strings.ReplaceAll(input, "\n", " 1\n")))
			slices.Sort(got)
			require.Equal(t, want, got)
		})
	}
}

// The time of the check does not count against the coordinator's patience with a failing disk.
func TestCheckThatHangsIsRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDisk(map[string]string{"in": "a\n"})
		var hung atomic.Bool
		d.before = func(op string) error {
			if readsOutput(op) && !hung.Swap(true) {
				<-t.Context().Done()
			}
			return nil
		}
		require.NoError(t, runOnDisk(t, d, Config{Reduces: 1}).Err())
		require.Equal(t, "a 1\n", d.contents("mr-out-")[OutputFile(0)])
	})
}

// The output is damaged while its coordinator is down.
func TestCoordinatorThatDiesDuringACheckIsResumed(t *testing.T) {
	for _, name := range []string{"mr-j-r0-1.2", OutputFile(0)} {
		synctest.Test(t, func(t *testing.T) {
			d := newDisk(map[string]string{"in": "a\n"})
			cfg := Config{Files: []string{"in"}, Reduces: 1, Store: d, ID: "j",
				Journal: diskJournal{d}}
			c, err := NewCoordinator(cfg)
			require.NoError(t, err)
			d.before = func(op string) error {
				if op == "Read "+name {
					time.Sleep(time.Second)
					c.Kill()
					time.Sleep(time.Second)
				}
				return nil
			}
			err = RunWorker(t.Context(), WorkerConfig{Name: "first", App: counting, Store: d,
				Coordinator: direct{c}, Input: d.Open, Patience: time.Millisecond})
			require.ErrorIs(t, err, ErrNoCoordinator)
			require.NoError(t, c.Close())
			require.False(t, c.Done())
			require.Zero(t, d.open, "Close waits for the checks")

			d.before = func(string) error { return nil }
			d.files[name] = "A 1\n"
			require.NoError(t, runOnDisk(t, d, cfg).Err())
			require.Equal(t, "a 1\n", d.contents("mr-out-")[OutputFile(0)])
		})
	}
}
