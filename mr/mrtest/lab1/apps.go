package lab1

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"6.824/mr/mrtest/internal/system"
)

// A pair is the course's KeyValue.
type pair = struct{ Key, Value string }

// An app is a pair of functions Map and Reduce. They do what the course's plugins do, but are
// linked in. Their process is nil in the sequential run.
type app struct {
	mapf    func(c call, file, contents string) []pair
	reducef func(c call, key string, values []string) string
	// varies says that the output depends on the run, so that no sequential run predicts it.
	varies bool
	// byteTime is how long a byte of its files must take to read or write, so that they take as
	// long as with the course's books. It is 0 if they are as small there as here.
	byteTime time.Duration
}

// A call is one of Map or Reduce.
type call struct {
	*job
	process *system.Process // nil in the sequential run
}

// work takes a time from least to most.
func (c call) work(least, most time.Duration) {
	if c.process != nil {
		c.process.Sleep(least + time.Duration(c.process.Draw(int64(most-least)+1)))
	}
}

// inParallel takes a second, and returns how many processes were in here when it began.
func (c call) inParallel() (n int) {
	c.mu.Lock()
	c.busy[c.process] = true
	for p := range c.busy {
		if p.Machine().Alive() {
			n++
		}
	}
	c.mu.Unlock()
	c.work(time.Second, time.Second)
	c.mu.Lock()
	delete(c.busy, c.process)
	c.mu.Unlock()
	return n
}

func words(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) })
}

func count(_ call, _ string, values []string) string { return strconv.Itoa(len(values)) }

func join(_ call, _ string, values []string) string {
	return strings.Join(slices.Sorted(slices.Values(values)), " ")
}

var wordCount = app{byteTime: 50 * time.Microsecond,
	mapf: func(c call, _, contents string) (all []pair) {
		c.work(0, c.workTime)
		for _, word := range words(contents) {
			all = append(all, pair{word, "1"})
		}
		return all
	},
	reducef: func(c call, key string, values []string) string {
		c.work(0, c.workTime/8)
		return count(c, key, values)
	},
}

// slowLastMap is wordCount, but the call of Map that begins last takes 5 s.
var slowLastMap = app{byteTime: wordCount.byteTime, reducef: wordCount.reducef,
	mapf: func(c call, file, contents string) []pair {
		if c.process != nil && len(c.logSnapshot().invocationsOf("Map")) == len(books) {
			c.work(5*time.Second, 5*time.Second)
		}
		return wordCount.mapf(c, file, contents)
	},
}

var indexer = app{byteTime: 5 * time.Microsecond,
	mapf: func(c call, file, contents string) (all []pair) {
		c.work(0, c.workTime)
		for _, word := range slices.Compact(slices.Sorted(slices.Values(words(contents)))) {
			all = append(all, pair{word, file})
		}
		return all
	},
	reducef: func(_ call, _ string, files []string) string {
		return fmt.Sprint(len(files), " ", strings.Join(slices.Sorted(slices.Values(files)), ","))
	},
}

var mapTiming = app{varies: true, reducef: join,
	mapf: func(c call, _, _ string) []pair {
		began := fmt.Sprintf("%.1f", c.Now().Seconds())
		return []pair{{fmt.Sprint("times-", c.process.Pid), began},
			{fmt.Sprint("parallel-", c.process.Pid), strconv.Itoa(c.inParallel())}}
	},
}

var reduceTiming = app{varies: true,
	mapf: func(call, string, string) (all []pair) {
		for _, key := range "abcdefghij" {
			all = append(all, pair{string(key), "1"})
		}
		return all
	},
	reducef: func(c call, _ string, _ []string) string { return strconv.Itoa(c.inParallel()) },
}

var jobCount = app{varies: true,
	mapf: func(c call, _, _ string) []pair {
		c.Count(slowMaps)
		c.work(2*time.Second, 5*time.Second)
		return []pair{{"a", "x"}}
	},
	reducef: func(c call, _ string, _ []string) string { return fmt.Sprint(c.Counter(slowMaps)) },
}

// slowMaps counts the calls of jobCount's Map.
const slowMaps = "slow maps"

var earlyExit = app{
	mapf: func(_ call, file, _ string) []pair { return []pair{{file, "1"}} },
	reducef: func(c call, key string, values []string) string {
		if strings.Contains(key, "sherlock") || strings.Contains(key, "tom") {
			c.work(3*time.Second, 3*time.Second)
		}
		return count(c, key, values)
	},
}

// fewKeys is the course's crash.so without its crashes, which are the scenario's.
var fewKeys = app{
	mapf: func(c call, file, contents string) []pair {
		c.dawdle()
		return []pair{{"a", file}, {"b", strconv.Itoa(len(file))},
			{"c", strconv.Itoa(len(contents))}, {"d", "xyzzy"}}
	},
	reducef: func(c call, key string, values []string) string {
		c.dawdle()
		return join(c, key, values)
	},
}

// dawdle takes up to ten seconds in half of the calls, as long as the course's crashes go on.
func (c call) dawdle() {
	if c.process != nil && c.Now() < patience && c.process.Draw(2) > 0 {
		c.work(0, 10*time.Second)
	}
}

// sequential returns the lines that one process would write, sorted, and how many values each key
// has.
func (j *job) sequential() (lines []string, counts map[string]int) {
	values := map[string][]string{}
	counts = map[string]int{}
	for i, file := range j.files {
		for _, p := range j.app.mapf(call{job: j}, file, j.texts[i]) {
			values[p.Key] = append(values[p.Key], p.Value)
			counts[p.Key]++
		}
	}
	for key := range maps.Keys(values) {
		lines = append(lines, key+" "+j.app.reducef(call{job: j}, key, values[key]))
	}
	slices.Sort(lines)
	return lines, counts
}

// books are the names of the course's input files, which some solutions look for themselves.
var books = []string{"pg-being_ernest.txt", "pg-dorian_gray.txt", "pg-frankenstein.txt",
	"pg-grimm.txt", "pg-huckleberry_finn.txt", "pg-metamorphosis.txt", "pg-sherlock_holmes.txt",
	"pg-tom_sawyer.txt"}

// texts are their contents. They are short, since a write of each pair is a step. Yet with the
// course's hash function, nearly every map task has words for every reduce task.
var texts = func() (all []string) {
	vocabulary := strings.Fields("The the a A and of to in was he she it not you had with for " +
		"said all one Tom river night door letter king forest naïve café garden")
	r := rand.New(rand.NewPCG(6, 824))
	for range books {
		var text strings.Builder
		for _, i := range r.Perm(len(vocabulary) + 6)[:26] {
			text.WriteString(vocabulary[i%len(vocabulary)])
			text.WriteString([]string{" ", " ", " ", ", ", ".\n", "\r\n\r\n"}[r.IntN(6)])
		}
		all = append(all, text.String())
	}
	return all
}()
