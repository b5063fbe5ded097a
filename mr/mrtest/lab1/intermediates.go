package lab1

import (
	"hash/fnv"
	"maps"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/mr/mrtest/internal/system"
)

// This file follows a key whose output is wrong back through the intermediate files, to the map
// task that wrote them. Their format is the user's own, so a file counts as holding a key if the
// key stands in it as text. With a format that hides the keys, there are no clues.

// partitionOf returns the reduce task that the assignment's ihash chooses for a key.
func partitionOf(key string) int {
	ihash := fnv.New32a()
	ihash.Write([]byte(key))
	return int(ihash.Sum32() & 0x7fffffff % reduces)
}

// An intermediate is a file that a worker has last changed after a call of Map.
type intermediate struct {
	system.Written
	keys []string // the keys that stand in the file, with repetitions
}

// intermediates returns the job's intermediate files. It returns none after a fault, since a
// worker that is killed or frozen leaves incomplete files behind even if its code is right.
func (j *job) intermediates(d jobLog) []intermediate {
	if len(d.faults) > 0 {
		return nil
	}
	var files []intermediate
	for _, file := range j.system.WrittenFiles() {
		if d.followsMap(file.Changed) {
			files = append(files, intermediate{Written: file, keys: j.keysIn(file.Text)})
		}
	}
	return files
}

// keysIn returns the job's keys that stand in a text, with repetitions.
func (j *job) keysIn(text string) []string {
	keys := slices.DeleteFunc(words(text), func(word string) bool { return j.values[word] == 0 })
	for _, key := range slices.Sorted(maps.Keys(j.values)) {
		isWord := slices.Equal(words(key), []string{key})
		if !isWord && key != "" { // such as the name of a file
			keys = append(keys, slices.Repeat([]string{key}, strings.Count(text, key))...)
		}
	}
	return keys
}

// followsMap reports whether an action belongs to a map task: the last of the application's
// functions that its process has called before it is Map.
func (d jobLog) followsMap(a system.Action) bool {
	for _, call := range slices.Backward(d.invocations) {
		if call.By == a.By && call.At <= a.At {
			return call.input() != ""
		}
	}
	return false
}

// wrongPartition returns the write that has put a key into one reduce task's file together with a
// key of another reduce task, or nil. A file that several tasks read may hold any keys.
func (j *job) wrongPartition(d jobLog, key string) []clue {
	for _, file := range j.intermediates(d) {
		if file.Reads != 1 || !slices.Contains(file.keys, key) {
			continue
		}
		for _, other := range file.keys {
			if partitionOf(other) != partitionOf(key) {
				text := contract.Say("writes %.60q and %.60q into one intermediate file, though "+
					"by ihash they belong to the reduce tasks %d and %d",
					key, other, partitionOf(key), partitionOf(other))
				return []clue{{Action: file.Changed, text: text}}
			}
		}
	}
	return nil
}

// lastNumber matches the last number in the name of a file, such as the 7 of mr-3-7.json.
var lastNumber = regexp.MustCompile(`(\d+)\D*$`)

// filedFor returns the write that has put a key into an intermediate file with the number of the
// output file out, as mr-3-7 has that of mr-out-7, or nil. The map task has then chosen that
// number.
func (j *job) filedFor(d jobLog, key, out string) []clue {
	for _, file := range j.intermediates(d) {
		number := lastNumber.FindStringSubmatch(file.Name)
		isForOut := number != nil && out == "mr-out-"+number[1]
		if isForOut && file.Reads == 1 && slices.Contains(file.keys, key) {
			text := contract.Say("writes %.60q into %s", key, file.Name)
			return []clue{{Action: file.Changed, text: text}}
		}
	}
	return nil
}

// lostByMap returns the last write of a map task, if Reduce has got too few values of a key, but
// as many as the intermediate files hold. Otherwise it returns nil.
func (j *job) lostByMap(d jobLog, key string, reduced int) []clue {
	var last system.Action
	var held, allKeys, allBytes int
	for _, file := range j.intermediates(d) {
		for _, k := range file.keys {
			if k == key {
				held++
			}
		}
		allKeys += len(file.keys)
		allBytes += len(file.Text)
		if file.Reads > 0 {
			last = file.Changed
		}
	}
	hidesKeys := allBytes > 0 && allKeys == 0
	if last.By == nil || hidesKeys || held != reduced {
		return nil
	}
	text := contract.Say("writes the last intermediate file. Map has emitted %.60q %d times, "+
		"but all intermediate files together hold it %d times", key, j.values[key], held)
	return []clue{{Action: last, text: text}}
}
