package lab1

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"6.824/mr/mrtest/internal/system"
)

// An app is a MapReduce application. The apps in this file do what the course's plugins, such as
// wc.so, do.
type app struct {
	mapf    func(env appEnv, file, contents string) []pair
	reducef func(env appEnv, key string, values []string) string
	// isNondeterministic is true if the output depends on timing, so that it cannot be compared
	// with the output of a sequential run.
	isNondeterministic bool
	// byteTime is the disk time per byte at which the app's small files take as long to read and
	// write as its files do in the course's test. It is 0 if those files are small too.
	byteTime time.Duration
}

// An appEnv is the environment in which Map or Reduce is called.
type appEnv struct {
	job     *job
	process *system.Process // the calling worker; nil in the sequential run
}

// compute simulates work that takes a random time from shortest to longest.
func (env appEnv) compute(shortest, longest time.Duration) {
	if env.process == nil {
		return
	}
	extra := env.process.Draw(int64(longest-shortest) + 1)
	env.process.Sleep(shortest + time.Duration(extra))
}

// maybeDelay takes up to ten seconds in half of all calls, but only in the period in which
// [crashInMapAndReduce] kills workers.
func (env appEnv) maybeDelay() {
	if env.process == nil || env.job.Now() >= maxJobTime {
		return
	}
	if env.process.Draw(2) > 0 {
		env.compute(0, 10*time.Second)
	}
}

// measureParallelism takes one second. It returns the number of live workers, including the
// caller, that were inside measureParallelism when the call began.
func (env appEnv) measureParallelism() int {
	j := env.job
	workers := 0
	j.mu.Lock()
	j.measuringWorkers[env.process] = true
	for p := range j.measuringWorkers {
		if p.Machine().Alive() {
			workers++
		}
	}
	j.mu.Unlock()

	env.compute(time.Second, time.Second)

	j.mu.Lock()
	delete(j.measuringWorkers, env.process)
	j.mu.Unlock()
	return workers
}

// splitWords returns the runs of letters in text. For example, "it's 1 cat" gives it, s and cat.
func splitWords(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) })
}

func joinSorted(values []string, separator string) string {
	return strings.Join(slices.Sorted(slices.Values(values)), separator)
}

// wordCount counts the occurrences of each word, like wc.so.
var wordCount = app{
	byteTime: 50 * time.Microsecond,
	mapf: func(env appEnv, _, contents string) []pair {
		env.compute(0, env.job.maxMapTime)
		var pairs []pair
		for _, word := range splitWords(contents) {
			pairs = append(pairs, pair{Key: word, Value: "1"})
		}
		return pairs
	},
	reducef: func(env appEnv, _ string, values []string) string {
		const speedup = 8 // reducing one key is faster than mapping a whole file
		env.compute(0, env.job.maxMapTime/speedup)
		return strconv.Itoa(len(values))
	},
}

// slowLastMap is like wordCount, but the call of Map that begins last takes five seconds longer.
var slowLastMap = app{
	byteTime: wordCount.byteTime,
	mapf: func(env appEnv, file, contents string) []pair {
		mapCalls := env.job.logSnapshot().invocationsOf(system.OpMap)
		if len(mapCalls) == len(inputNames) {
			env.compute(5*time.Second, 5*time.Second)
		}
		return wordCount.mapf(env, file, contents)
	},
	reducef: wordCount.reducef,
}

// indexer lists the files that contain each word, like indexer.so.
var indexer = app{
	byteTime: 5 * time.Microsecond,
	mapf: func(env appEnv, file, contents string) []pair {
		env.compute(0, env.job.maxMapTime)
		words := splitWords(contents)
		slices.Sort(words)
		var pairs []pair
		for _, word := range slices.Compact(words) {
			pairs = append(pairs, pair{Key: word, Value: file})
		}
		return pairs
	},
	reducef: func(_ appEnv, _ string, files []string) string {
		return fmt.Sprint(len(files), " ", joinSorted(files, ","))
	},
}

// mapTiming outputs when each worker called Map, and how many calls overlapped, like mtiming.so.
var mapTiming = app{
	isNondeterministic: true,
	mapf: func(env appEnv, _, _ string) []pair {
		startTime := fmt.Sprintf("%.1f", env.job.Now().Seconds())
		parallelism := env.measureParallelism()
		return []pair{
			{Key: fmt.Sprint("times-", env.process.Pid), Value: startTime},
			{Key: fmt.Sprint("parallel-", env.process.Pid), Value: strconv.Itoa(parallelism)},
		}
	},
	reducef: func(_ appEnv, _ string, values []string) string { return joinSorted(values, " ") },
}

// reduceTiming outputs how many calls of Reduce overlapped, like rtiming.so.
var reduceTiming = app{
	isNondeterministic: true,
	mapf: func(appEnv, string, string) []pair {
		var pairs []pair
		for _, key := range "abcdefghij" {
			pairs = append(pairs, pair{Key: string(key), Value: "1"})
		}
		return pairs
	},
	reducef: func(env appEnv, _ string, _ []string) string {
		return strconv.Itoa(env.measureParallelism())
	},
}

// countSlowMaps names the counter of the calls of jobCount's Map.
const countSlowMaps = "slow maps"

// jobCount outputs the number of calls of Map, as in "a 8", like jobcount.so.
var jobCount = app{
	isNondeterministic: true,
	mapf: func(env appEnv, _, _ string) []pair {
		env.job.Count(countSlowMaps)
		env.compute(2*time.Second, 5*time.Second)
		return []pair{{Key: "a", Value: "x"}}
	},
	reducef: func(env appEnv, _ string, _ []string) string {
		return fmt.Sprint(env.job.Counter(countSlowMaps))
	},
}

// earlyExit has two slow calls of Reduce, during which other workers are idle, like early_exit.so.
var earlyExit = app{
	mapf: func(_ appEnv, file, _ string) []pair { return []pair{{Key: file, Value: "1"}} },
	reducef: func(env appEnv, key string, values []string) string {
		if strings.Contains(key, "sherlock") || strings.Contains(key, "tom") {
			env.compute(3*time.Second, 3*time.Second)
		}
		return strconv.Itoa(len(values))
	},
}

// fewKeys is like crash.so, except that [crashInMapAndReduce] injects the crashes.
var fewKeys = app{
	mapf: func(env appEnv, file, contents string) []pair {
		env.maybeDelay()
		return []pair{
			{Key: "a", Value: file},
			{Key: "b", Value: strconv.Itoa(len(file))},
			{Key: "c", Value: strconv.Itoa(len(contents))},
			{Key: "d", Value: "xyzzy"},
		}
	},
	reducef: func(env appEnv, _ string, values []string) string {
		env.maybeDelay()
		return joinSorted(values, " ")
	},
}
