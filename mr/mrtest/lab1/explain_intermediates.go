package lab1

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/mr/mrtest/internal/system"
)

// The rules in this file follow a wrong key through the intermediate files, back to the map task
// that wrote them. See [clue] for what rules return.
//
// The user chooses the files' format, names and hash function. The rules can only search the text
// for keys and the names for numbers, so each rule first excludes common designs in which
// correct map tasks would have written the same files.

// An intermediateFile is a file that a worker last changed after calling Map, and before its next
// call of Reduce.
type intermediateFile struct {
	system.WrittenFile
	keys []string // the job's keys that occur in the text, with repetitions
	// wasOverwritten is true if one task created the file, and another may have truncated it.
	wasOverwritten bool
}

// intermediateFiles returns the job's intermediate files. It returns nil after a fault, because a
// killed or frozen worker leaves incomplete files behind even if its code is correct.
func (j *job) intermediateFiles() []intermediateFile {
	log := j.logSnapshot()
	if len(log.faults) > 0 {
		return nil
	}
	var files []intermediateFile
	for _, file := range j.system.WrittenFiles() {
		writer := log.invocationBefore(file.LastChange)
		if writer == nil || writer.function != system.OpMap {
			continue
		}
		file.Name = strings.TrimPrefix(file.Name, j.workDirPath+"/")
		files = append(files, intermediateFile{
			WrittenFile:    file,
			keys:           j.keysIn(file.Text),
			wasOverwritten: file.WasTruncated && log.invocationBefore(file.LastLink) != writer,
		})
	}
	return files
}

// keysIn returns the job's keys that occur in text, with repetitions. A key such as "king" must
// occur as a whole word. A key such as "../pg-grimm.txt" may occur anywhere.
func (j *job) keysIn(text string) []string {
	keys := filter(splitWords(text), func(word string) bool { return j.valueCounts[word] > 0 })
	for _, key := range slices.Sorted(maps.Keys(j.valueCounts)) {
		isWord := slices.Equal(splitWords(key), []string{key})
		if isWord || key == "" {
			continue
		}
		for range strings.Count(text, key) {
			keys = append(keys, key)
		}
	}
	return keys
}

var digitRun = regexp.MustCompile(`\d+`)

// numbers returns the numbers in the file's name, such as 3 and 7 for "mr-3-7.json".
func (f intermediateFile) numbers() []int {
	var numbers []int
	for _, digits := range digitRun.FindAllString(f.Name, -1) {
		if n, err := strconv.Atoi(digits); err == nil {
			numbers = append(numbers, n)
		}
	}
	return numbers
}

// partitionFilesWith returns the files that contain key and had exactly one reader. A file that
// several reduce tasks read may rightly contain any keys.
func partitionFilesWith(files []intermediateFile, key string) []intermediateFile {
	return filter(files, func(f intermediateFile) bool {
		return f.Readers == 1 && slices.Contains(f.keys, key)
	})
}

// findMixedPartitions finds a write that put key into the same file as another reduce task's key.
//
// Example: map tasks hash the file's name instead of the key. The clue is `worker/1 writes "A" and
// "king" into one intermediate file, though by ihash they belong to the reduce tasks 4 and 0`.
func findMixedPartitions(files []intermediateFile, key string) []clue {
	files = partitionFilesWith(files, key)
	if shareTaskNumber(files) {
		return nil // the map tasks agree on the key's partition, perhaps by another hash function
	}
	for _, file := range files {
		for _, other := range file.keys {
			if partitionOf(other) == partitionOf(key) {
				continue
			}
			text := contract.Say("writes %.60q and %.60q into one intermediate file, though "+
				"by ihash they belong to the reduce tasks %d and %d",
				key, other, partitionOf(key), partitionOf(other))
			return []clue{{Action: file.LastChange, text: text}}
		}
	}
	return nil
}

// shareTaskNumber reports whether the names of all files contain the number of the same reduce
// task, as "mr-0-7" and "mr-3-7" do. Tasks may be numbered from 0 or from 1.
func shareTaskNumber(files []intermediateFile) bool {
	for task := range numReduceTasks + 1 {
		lacksNumber := func(f intermediateFile) bool { return !slices.Contains(f.numbers(), task) }
		if !slices.ContainsFunc(files, lacksNumber) {
			return true
		}
	}
	return false
}

// findMisfiledKey finds the write that sent key to the wrong output file, by putting it into an
// intermediate file whose name ends with that output file's number.
//
// Example: map tasks take the hash modulo the wrong number, and "king" ends up in mr-out-7. The
// clue is `worker/1 writes "king" into mr-3-7`.
func findMisfiledKey(files []intermediateFile, key, outputFile string) []clue {
	if !slices.ContainsFunc(files, hasMisfiledKey) {
		return nil // the last number in the names may be that of the map task
	}
	for _, file := range partitionFilesWith(files, key) {
		numbers := file.numbers()
		if len(numbers) > 0 && outputFile == fmt.Sprint("mr-out-", numbers[len(numbers)-1]) {
			text := contract.Say("writes %.60q into %s", key, file.Name)
			return []clue{{Action: file.LastChange, text: text}}
		}
	}
	return nil
}

// hasMisfiledKey reports whether a file has a key whose partition is nowhere in the file's name.
func hasMisfiledKey(file intermediateFile) bool {
	numbers := file.numbers()
	return slices.ContainsFunc(file.keys, func(key string) bool {
		return !slices.Contains(numbers, partitionOf(key))
	})
}

// findValuesLostByMap applies if Reduce received too few values for key because the map tasks never
// wrote them. It points to the last write of a map task.
//
// Example: map tasks skip a pair. The clue is `worker/1 writes the last intermediate file. Map has
// emitted "king" 7 times, but all intermediate files together hold it 5 times`.
func (j *job) findValuesLostByMap(key string) []clue {
	received := map[string]int{}
	for _, reduce := range j.logSnapshot().invocationsOf(system.OpReduce) {
		received[reduce.name] = reduce.numValues
	}
	files := j.intermediateFiles()
	last := findLast(files, func(f intermediateFile) bool { return f.Readers > 0 })
	if last == nil || received[key] >= j.valueCounts[key] || !wereFullyReduced(files, received) {
		return nil
	}
	text := contract.Say("writes the last intermediate file. Map has emitted %.60q %d times, "+
		"but all intermediate files together hold it %d times",
		key, j.valueCounts[key], received[key])
	return []clue{{Action: last.LastChange, text: text}}
}

// wereFullyReduced reports whether Reduce is known to have received all that the map tasks wrote.
// received is the number of values that Reduce got for each key.
//
// The counts must agree for all keys. For a single key they can agree by chance, if the format
// compresses the text or lists several values under one key.
func wereFullyReduced(files []intermediateFile, received map[string]int) bool {
	written := map[string]int{}
	size := 0
	for _, file := range files {
		if file.wasOverwritten {
			return false
		}
		size += len(file.Text)
		for _, key := range file.keys {
			written[key]++
		}
	}
	formatHidesKeys := size > 0 && len(written) == 0
	return !formatHidesKeys && maps.Equal(written, received)
}
