package mr

import (
	"context"
	"hash/crc32"
	"iter"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/mr/shuffle"
	"6.824/mr/tasks"
)

// The gates are where a simulation can pause the worker, so each must return before the next step.
func TestStepsOfARefusedAttempt(t *testing.T) {
	mapping, reducing := mapOrder(), reduceOrder()
	mapping.Input, reducing.Order.Inputs = mapping.Input[1:], reducing.Order.Inputs[:1]
	const piece, marker = "gate Open Read ", "Create Close "
	const maps = "gate Heartbeat Rename Map Rename "
	const reduces = "gate Heartbeat Rename Reduce Rename "
	for steps, order := range map[string]AskReply{
		piece + marker + maps + piece + maps + "Create Write Close":      mapping,
		"Open Read Read Read Create " + marker + reduces + "Write Close": reducing,
	} {
		synctest.Test(t, func(t *testing.T) {
			order.Order.Careful = true
			s := newScript(t, order)
			s.refuse = true
			s.at("gate", taking(time.Millisecond))
			require.Empty(t, s.mustRun())
			for i, step := range s.steps {
				s.steps[i], _, _ = strings.Cut(step, " ")
			}
			require.Equal(t, "gate Ask "+steps+" Rename Sync gate Report Remove gate Ask",
				strings.Join(s.steps, " "))
			require.Empty(t, s.log.String())
		})
	}
}

func TestReportsAreExact(t *testing.T) {
	for _, durable := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			s := newScript(t, mapOrder(), reduceOrder())
			for i, skip := range []int64{recordsPerPiece, 1} {
				o := &s.orders[i]
				o.Job.Durable, o.Order.Careful, o.Order.Skip = durable, true, []int64{skip}
			}
			s.cfg.Memory = 200 // for one key
			require.Equal(t, []string{mapOutput, reduceOutput}, s.mustRun())
			const text = "x 1\nz 1\n"
			require.Equal(t, text, s.disk.files[reduceOutput])
			require.Equal(t, durable, s.disk.synced[mapOutput])
			require.True(t, s.disk.synced[reduceOutput])
			require.Equal(t, []ReportArgs{
				{Worker: "w", Job: "j", ID: s.orders[0].Order.ID, Attempt: 9, OK: true,
					Counters: map[string]int64{"words": 4, "map input bytes": 9, "spills": 2,
						"map output pairs": 4, "records skipped": 1,
						"intermediate bytes": int64(len(s.disk.files[mapOutput]))}},
				{Worker: "w", Job: "j", ID: s.orders[1].Order.ID, Attempt: 9, OK: true,
					Counters: map[string]int64{"reduce keys": 3, "records skipped": 1},
					Output: Checksum{Bytes: 8,
						Sum: crc32.Checksum([]byte(text), crc32.MakeTable(crc32.Castagnoli))}},
			}, s.reports)
			var announced []int64
			for _, beat := range s.beats {
				announced = append(announced, beat.Record)
			}
			require.Equal(t, []int64{1, 2, 2*recordsPerPiece + 1, 1, 3}, announced)
		})
	}
}

func TestBadRecordIsSkippedAfterAnEarlierFileHasGrown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		run := func(firstFile string, skip ...int64) ReportArgs {
			s := newScript(t, mapOrder())
			s.disk.files["in-0"], s.orders[0].Order.Skip = firstFile, skip
			s.cfg.App.Map = func(t *Task, _, line string) {
				if line == "c\n" {
					panic("a bad record")
				}
				t.Count("good", 1)
			}
			s.mustRun()
			return s.reports[0]
		}
		report := run("a\nb\n", run("a\n").Failure.Record)
		require.True(t, report.OK, report.Failure.Reason)
		require.EqualValues(t, 3, report.Counters["good"])
	})
}

func TestSkipsOfEarlierReleasesCountThroughThePieces(t *testing.T) {
	for skip, want := range map[int64]string{
		1: "a\nc\na", 2: "a\nb b\na", 3: "a\nb b\nc\n", 4: "a\nb b\nc\na",
		recordsPerPiece: "a\nb b\na", 2 * recordsPerPiece: "a\nb b\nc\n",
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newScript(t, mapOrder())
			s.orders[0].Order.Skip = []int64{skip}
			mapped := ""
			s.cfg.App.Map = func(_ *Task, _, line string) { mapped += line }
			s.mustRun()
			require.Equal(t, want, mapped, "without record %d", skip)
		})
	}
}

// atEachStep calls f with a new script for each step between an order and its report. steps are
// those of the undisturbed attempt.
func atEachStep(t *testing.T, f func(t *testing.T, s *script, steps []string, n int)) {
	for _, order := range []AskReply{mapOrder(), reduceOrder()} {
		var steps []string
		for n := 1; steps == nil || steps[n+1] != "Report"; n++ {
			synctest.Test(t, func(t *testing.T) {
				s := newScript(t, order)
				s.cfg.Memory = 400 // one spill during Map, and one at the end
				if steps != nil {
					f(t, s, steps, n)
				} else {
					s.mustRun()
					steps = s.steps
				}
			})
		}
	}
}

func TestFailedFileOperationIsReportedWithItsCause(t *testing.T) {
	atEachStep(t, func(t *testing.T, s *script, steps []string, n int) {
		method, name, isFile := strings.Cut(steps[n], " ")
		if !isFile {
			return
		}
		s.atStep(n, hiccup)
		written := s.mustRun()
		require.Len(t, s.reports, 1)
		want := tasks.Failure{Kind: tasks.Storage, Record: noRecord,
			Reason: s.reports[0].Failure.Reason}
		if strings.HasPrefix(name, "in-") {
			want.Kind = tasks.Function
		}
		for m, a := range s.orders[0].Order.Inputs {
			if name == MapFile("j", m, a) {
				want.Kind, want.Lost = tasks.Lost, []tasks.Input{{Map: m, Attempt: a}}
			}
		}
		require.False(t, s.reports[0].OK, steps[n])
		require.Equal(t, want, s.reports[0].Failure, steps[n])
		require.Contains(t, want.Reason, errHiccup.Error())
		require.Equal(t, 1, strings.Count(s.log.String(), "\n"), "lines of the log")
		if method != "Remove" && steps[n] != "Sync "+mapOutput { // the coordinator cleans up
			require.Empty(t, written, steps[n])
		}
	})
}

// An attempt may finish its piece of input or its key, and output that it has begun to write.
func TestUselessAttemptEndsEarlyAndLeavesNothing(t *testing.T) {
	for _, void := range []bool{false, true} {
		atEachStep(t, func(t *testing.T, s *script, steps []string, n int) {
			s.beat, s.refuse = HeartbeatReply{Known: true, Void: void}, true
			s.atStep(n, func() error {
				if time.Sleep(scriptedJob.Heartbeat * 3 / 2); !void {
					s.stop()
				}
				return nil
			})
			written, err := s.run()
			require.Empty(t, written, steps[n])
			rest := strings.Join(s.steps[n+1:], "\n")
			require.LessOrEqual(t, strings.Count(rest, "Open in-"), 1, steps[n])
			require.LessOrEqual(t, strings.Count(rest, "Reduce"), 1, steps[n])
			if slices.Contains(steps[n:], "Map") {
				require.NotContains(t, rest, "Create "+mapOutput+".tmp", steps[n])
			}
			if !void {
				require.ErrorIs(t, err, context.Canceled)
				require.Empty(t, s.reports)
				return
			}
			require.NoError(t, err)
			require.Len(t, s.reports, strings.Count(strings.Join(s.steps, " "), "Rename"))
		})
	}
}

func TestVoidAttemptLeavesMapAtTheNextCheck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newScript(t, mapOrder())
		s.beat.Void = true
		emitted := 0
		s.cfg.App.Map = func(t *Task, _, _ string) {
			time.Sleep(scriptedJob.Heartbeat * 3 / 2)
			for ; emitted < 3*emitsPerCheck; emitted++ {
				t.Emit("k", "v")
			}
		}
		require.Empty(t, s.mustRun())
		require.Equal(t, emitsPerCheck-1, emitted)
	})
}

func TestFullDiskEndsReduceAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, keys := newScript(t, reduceOrder()), 0
		s.cfg.App.Reduce = func(*Task, string, iter.Seq[string]) string {
			keys++
			return strings.Repeat("v", 100<<10)
		}
		s.at("Write", hiccup)
		require.Empty(t, s.mustRun())
		require.Equal(t, 1, keys)
	})
}

func TestInputsThatAreLostTogetherAreReportedTogether(t *testing.T) {
	for lost := 1; lost < 1<<3; lost++ {
		synctest.Test(t, func(t *testing.T) {
			s := newScript(t, reduceOrder())
			var want []tasks.Input
			for m, a := range s.orders[0].Order.Inputs {
				if lost>>m&1 == 1 {
					delete(s.disk.files, MapFile("j", m, a))
					want = append(want, tasks.Input{Map: m, Attempt: a})
				}
			}
			s.mustRun()
			require.Equal(t, want, s.reports[0].Failure.Lost)
		})
	}
}

// The first file turns out to be corrupt only while Reduce reads the values of its key.
func TestCorruptInputIsLostWhereverItIsNoticed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, name := newScript(t, reduceOrder()), MapFile("j", 0, 1)
		c := shuffle.NewCollector(s.disk, "temp",
			shuffle.Config{Reduces: 2, Partition: func(string, int) int { return 1 }})
		require.NoError(t, c.Add("a", strings.Repeat("v", 40<<10)+"end"))
		require.NoError(t, c.Commit(name))
		s.disk.files[name] = strings.Replace(s.disk.files[name], "end", "END", 1)
		s.at("Open "+MapFile("j", 1, 2), func() error {
			if slices.Contains(s.steps, "Reduce") {
				return errHiccup // which does not mean that this file is lost, too
			}
			return nil
		})
		require.Empty(t, s.mustRun())
		require.Contains(t, s.steps, "Reduce")
		require.Equal(t, []tasks.Input{{Map: 0, Attempt: 1}}, s.reports[0].Failure.Lost)
	})
}

func TestUnreadableFileOfAMergeIsTheWorkersFault(t *testing.T) {
	err := &shuffle.BadFile{Name: reduceOutput + ".merge.0.0", Err: errHiccup}
	require.Same(t, err, new(worker).lostInputs(nil, []string{mapOutput}, err))
}

func TestFunctionsAreBlamedForTheirOwnFaults(t *testing.T) {
	for reason, test := range map[string]struct {
		change func(*App)
		record int64
	}{
		"Map of in-1, record 0, panicked": {func(app *App) {
			app.Map = func(_ *Task, file, _ string) {
				if file == "in-1" {
					panic("oh no")
				}
			}
		}, recordsPerPiece},
		`Reduce of the key "x" panicked: only Map may call Emit`: {func(app *App) {
			app.Reduce = func(t *Task, key string, _ iter.Seq[string]) string {
				t.Emit(key, "")
				return ""
			}
		}, 0},
		`Combine of the key "`: {func(app *App) {
			app.Combine = func(string, iter.Seq[string]) string { panic("oh no") }
		}, noRecord},
		`Partition of the key "a" panicked`: {func(app *App) {
			app.Partition = func(string, int) int { panic("oh no") }
		}, noRecord},
		`the key "a" is 2, not from 0 to 1`: {func(app *App) {
			app.Partition = func(_ string, n int) int { return n }
		}, noRecord},
	} {
		for _, memory := range []int{0, 1} {
			synctest.Test(t, func(t *testing.T) {
				s := newScript(t, mapOrder())
				if strings.HasPrefix(reason, "Reduce") {
					s.orders[0] = reduceOrder()
				}
				s.cfg.Memory = memory
				test.change(&s.cfg.App)
				require.Empty(t, s.mustRun(), reason)
				got := s.reports[0].Failure
				require.Contains(t, got.Reason, reason)
				require.Equal(t, tasks.Function, got.Kind, reason)
				require.Equal(t, test.record, got.Record, reason)
				require.Equal(t, strings.Contains(got.Reason, "panicked"),
					strings.Contains(s.log.String(), "stack="), reason)
			})
		}
	}
}
