package mr

import (
	"log/slog"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/mr/tasks"
)

// What becomes of a job's output, and an earlier job's, if the coordinator's disk fails.

// among counts the wanted files whose contents are in a folder, under any name.
func among(files, wanted map[string]string) (n int) {
	texts := slices.Collect(maps.Values(files))
	for _, text := range wanted {
		if slices.Contains(texts, text) {
			n++
		}
	}
	return n
}

// watch checks the folder before each operation, and then calls f.
func (h *byHand) watch(earlier map[string]string, f func(op string) error) {
	h.disk.before = func(op string) error {
		all, outputs := h.disk.contents("mr-"), h.disk.contents("mr-out-")
		assert.False(h.t, among(outputs, earlier) > 0 && among(outputs, newOutput) > 0,
			"two jobs are mixed before %s", op)
		assert.True(h.t,
			among(outputs, earlier) == len(earlier) || among(all, newOutput) == len(newOutput),
			"neither output is whole before %s", op)
		return f(op)
	}
}

// A crash is what a coordinator leaves if it dies before an operation.
type crash struct {
	op       string
	files    map[string]string
	accepted int
}

// crashes runs a job in a folder, and returns a crash for each of its operations.
func crashes(t *testing.T, files, earlier map[string]string, journal bool) (all []crash) {
	synctest.Test(t, func(t *testing.T) {
		h := newByHand(t, files, journal)
		h.watch(earlier, func(op string) error {
			all = append(all, crash{op, h.disk.contents(""), h.accepted})
			return nil
		})
		h.mustStart().requireCleanSuccess()
	})
	return all
}

// Only a failed write to the journal may stop a coordinator that has started.
func TestJobSurvivesACrashAndThenAFailedOperation(t *testing.T) {
	for _, earlier := range []map[string]string{nil, earlierOutput} {
		alike := func(a, b crash) bool { return maps.Equal(a.files, b.files) }
		for _, first := range slices.CompactFunc(crashes(t, earlier, earlier, true), alike) {
			if strings.HasPrefix(first.op, "Remove") {
				break // the job has succeeded
			}
			for n, second := range crashes(t, first.files, earlier, true) {
				synctest.Test(t, func(t *testing.T) { failOnce(t, first, earlier, n, second.op) })
			}
		}
	}
}

// failOnce resumes a job after a crash, and has the n-th operation fail, which is op.
func failOnce(t *testing.T, after crash, earlier map[string]string, n int, op string) {
	defer func() {
		if t.Failed() {
			t.Logf("after a crash before %q, %q has failed", after.op, op)
		}
	}()
	h := newByHand(t, after.files, true)
	var log strings.Builder
	h.config.Log = slog.New(slog.NewTextHandler(&log, nil))
	h.watch(earlier, func(string) error {
		if n--; n == -1 {
			return errHiccup
		}
		return nil
	})
	err := h.start()
	synctest.Wait() // for the loop's first turn
	if err != nil {
		require.ErrorIs(t, err, errHiccup)
		h.mustStart()
	} else {
		require.False(t, n < 0 && strings.HasPrefix(op, "List"), "the error was ignored")
	}
	done := h.Stats().Done[tasks.Map] + h.Stats().Done[tasks.Reduce]
	if !strings.HasPrefix(op, "Open") && !strings.HasPrefix(op, "Read") {
		require.GreaterOrEqual(t, done, after.accepted, "accepted tasks are forgotten")
	}
	if !h.finish().Known {
		require.Equal(t, "Append journal", op)
		require.ErrorIs(t, h.Err(), errHiccup)
		require.NoError(t, h.Close())
		h.mustStart()
	} else {
		require.Equal(t, 3-done, h.Stats().Attempts)
	}
	closing := n >= 0
	switch err := h.requireSuccess(); {
	case closing:
		require.ErrorIs(t, err, errHiccup)
	case strings.HasPrefix(op, "Remove mr-j.earlier"):
		require.Contains(t, log.String(), "can't remove an earlier output")
	default:
		require.NoError(t, err)
		require.Equal(t, newOutput, h.disk.contents(""))
		require.NotContains(t, log.String(), "can't remove")
	}
}

func TestJobFailsCleanlyIfAnOperationKeepsFailing(t *testing.T) {
	for _, earlier := range []map[string]string{{}, earlierOutput} {
		for _, c := range crashes(t, earlier, earlier, false) {
			if strings.HasPrefix(c.op, "List") || strings.HasPrefix(c.op, "Remove") {
				continue
			}
			synctest.Test(t, func(t *testing.T) {
				h := newByHand(t, earlier, false)
				h.failing(c.op)
				begun := time.Now()
				reply := h.mustStart().finish()
				require.Contains(t, reply.Err, "can't be moved into place: input/output error")
				require.Greater(t, time.Since(begun), h.config.Tasks.Patience)
				require.Less(t, time.Since(begun), h.config.Tasks.Patience+2*tick)
				require.Empty(t, reply.Result.Outputs)
				h.failing()
				if len(earlier) > 0 && maps.Equal(earlier, h.disk.contents("mr-out-")) {
					time.Sleep(2 * tick)
					require.Equal(t, earlier, h.disk.contents("mr-out-"), "replaced after the end")
				}
				require.NoError(t, h.Close())
				require.Equal(t, earlier, h.disk.contents(""), c.op)
			})
		}
	}
}

func TestOnlyTheTaskWhoseOutputIsGoneIsRedone(t *testing.T) {
	for _, earlier := range []map[string]string{nil, earlierOutput} {
		for _, obstacle := range []string{"", "Open mr-j-r1-1.3", "Rename mr-out-1"} {
			synctest.Test(t, func(t *testing.T) {
				h := newByHand(t, earlier, true)
				h.watch(earlier, h.disk.before)
				h.mustStart().complete(1)
				lost, kept := h.next("a"), h.next("b")
				h.failing(obstacle, "Rename mr-j-r0-1.2")
				if obstacle == "" {
					h.disk.edit(func() { delete(h.disk.files, "mr-j-r0-1.2") })
					h.failing()
				}
				require.Equal(t, earlier != nil || obstacle != "", h.report(lost))
				require.True(t, h.report(kept))
				h.disk.edit(func() { delete(h.disk.files, "mr-j-r0-1.2") })
				time.Sleep(tick)
				h.failing()
				time.Sleep(tick + 1)
				require.Equal(t, [2]int{1, 1}, h.Stats().Done)
				require.Contains(t, h.disk.contents("journal")["journal"], `"op":"lost"`)
				time.Sleep(10 * tick) // longer than the patience
				h.failing("Rename mr-out-1")
				h.complete(1)
				h.failing()
				h.requireCleanSuccess()
				require.Equal(t, 4, h.Stats().Attempts)
			})
		}
	}
}

func TestResumedJobRedoesOutputsThatAreGoneOrCorrupt(t *testing.T) {
	for name, earlier := range map[string]map[string]string{"mr-out-0": nil,
		"mr-j-r0-1.2": earlierOutput} {
		for _, gone := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				h := newByHand(t, earlier, true)
				h.mustStart().complete(2)
				h.kill()
				if h.disk.files[name] = "NEW 0\n"; gone {
					delete(h.disk.files, name)
				}
				h.mustStart().kill()
				require.Equal(t, [2]int{1, 0}, h.Stats().Done)
				require.Contains(t, h.disk.files["journal"], `"op":"lost"`)
				_, stays := h.disk.files[name]
				require.Equal(t, !gone && earlier == nil, stays, "it may be another job's")
				h.mustStart().requireCleanSuccess()
			})
		}
	}
}

func TestUserMayRemoveEarlierOutputMeanwhile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newByHand(t, earlierOutput, false).mustStart()
		h.disk.edit(func() { delete(h.disk.files, "mr-out-1") })
		h.requireCleanSuccess()
	})
}

func TestEarlierOutputThatCannotBePutBackIsNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newByHand(t, earlierOutput, false)
		h.failing("Rename mr-out-2", "Rename mr-j.earlier-0")
		const where = "the earlier mr-out-0 is now mr-j.earlier-0"
		require.Contains(t, h.mustStart().finish().Err, where)
		require.ErrorContains(t, h.Close(), where)
		h.failing()
		require.NoError(t, h.Close())
		require.Equal(t, earlierOutput, h.disk.contents(""))
	})
}

func TestWhatAKilledJobSetAsideStaysUntilAJobSucceeds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		aside := map[string]string{"mr-k.earlier-0": "old\n"}
		h := newByHand(t, aside, false)
		h.disk.files["mr-k-m0-1.1"] = ""
		h.failing("Remove mr-k-m0-1.1")
		require.ErrorIs(t, h.start(), errHiccup)
		h.failing("Sync mr-out-1")
		require.NotEmpty(t, h.mustStart().finish().Err)
		require.NoError(t, h.Close())
		require.Equal(t, aside, h.disk.contents(""))
		h.failing()
		h.mustStart().requireCleanSuccess()
	})
}

func TestCloseWaitsForTheLastCommit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newByHand(t, nil, false)
		h.disk.before = func(op string) error {
			if strings.HasPrefix(op, "Rename") {
				time.Sleep(time.Second)
			}
			return nil
		}
		h.mustStart().complete(1)
		go h.report(h.next("w"))
		synctest.Wait()
		require.NoError(t, h.Close())
		time.Sleep(time.Minute)
		require.Empty(t, h.disk.contents(""))
	})
}

// Syncs are slow, and until the last rename the folder has neither job's output.
func TestOutputsAreRenamedTogetherAndFilesRemovedOnce(t *testing.T) {
	removed := map[string]bool{}
	for _, c := range crashes(t, earlierOutput, earlierOutput, false) {
		if strings.HasPrefix(c.op, "Sync") {
			require.Subset(t, c.files, newOutput)
		}
		require.False(t, removed[c.op], c.op)
		removed[c.op] = strings.HasPrefix(c.op, "Remove")
	}
}

func TestLostOutputIsInTheJournalBeforeAWorkerHearsOfIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newByHand(t, nil, true)
		h.config.Observe = func(ch Change) {
			if ch.What == "not committed" {
				h.failing("Append journal")
			}
		}
		h.mustStart().complete(1)
		r := h.next("w")
		h.disk.edit(func() { delete(h.disk.files, "mr-j-r0-1.2") })
		var reply ReportReply
		h.Report(&r, &reply)
		require.Zero(t, reply)
		require.ErrorIs(t, h.Err(), errHiccup)
	})
}

// The functions may be less deterministic than they should be, so the attempts' files may differ.
func TestRefusedAttemptNeverBecomesTheOutput(t *testing.T) {
	for name, spoil := range map[string]func(h *byHand, r *ReportArgs){
		"of another job":    func(_ *byHand, r *ReportArgs) { r.Job = "k" },
		"of another worker": func(_ *byHand, r *ReportArgs) { r.Worker = "b" },
		"failed":            func(_ *byHand, r *ReportArgs) { r.OK = false },
		"expired":           func(*byHand, *ReportArgs) { time.Sleep(time.Minute) },
		"overtaken": func(h *byHand, _ *ReportArgs) {
			h.WorkerDied("a")
			h.complete(2)
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			h := newByHand(t, nil, false).mustStart()
			h.complete(1)
			r := h.next("a")
			h.disk.edit(func() { h.disk.files[ReduceFile("j", 0, r.Attempt)] = "refused\n" })
			spoil(h, &r)
			before := h.disk.contents("")
			require.False(t, h.report(r), name)
			require.Equal(t, before, h.disk.contents(""), name)
			h.requireCleanSuccess()
		})
	}
}
