package mrtest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/mr"
)

// job is what the workers have to do: an index of the words in some files, with every place where
// a word occurs. Nothing can be lost or counted twice unnoticed.
type job struct {
	files   []string
	texts   map[string]string // the files' contents: lines of a number and a word
	lines   []string          // the lines of the output, sorted
	emitted map[string]bool   // everything that Map emits: the key, a space and the value
	words   int64             // the sum of the counter "words"
	odd     bool
	own     *mr.App // the functions of another job than the index: see ByHand
}

// poison is the word at which Map panics.
const poison = "xyzzy"

// newJob draws a job's input and derives its output.
func newJob(r *rand.Rand, s setup) *job {
	j := &job{texts: map[string]string{}, emitted: map[string]bool{}, odd: s.Odd}
	places := map[string][]string{}
	for f := range s.Files {
		name := fmt.Sprintf("in-%d", f)
		j.files = append(j.files, name)
		var text strings.Builder
		for i := range 20 + r.IntN(20) {
			word := fmt.Sprintf("w%d", r.IntN(40))
			if j.odd {
				word = oddWords[r.IntN(len(oddWords))] + word
			}
			if s.Poison && f == 3 && i == 7 {
				word = poison
			} else {
				line := fmt.Sprint(i)
				places[word] = append(places[word], name+":"+line)
				j.emitted[word+" "+j.value(name, line)] = true
				j.words++
			}
			fmt.Fprintf(&text, "%d %s\n", i, word)
		}
		j.texts[name] = text.String()
	}
	for word, at := range places {
		slices.Sort(at)
		j.lines = append(j.lines, word+" "+strings.Join(at, ","))
	}
	slices.Sort(j.lines)
	return j
}

// Keys and values are any strings. These are beyond formats that separate fields by spaces or
// lines, treat text as a format, or know only ASCII. (Invalid UTF-8 is not among them: the course
// suggests JSON, which can't represent it.)
var oddWords = []string{"", "\"", "%d", "\\", "<&>", "é", "東京", "'", ",", "-", "/", "="}

const oddEnd = "\n \"%s\"\t\\n,{}<&> é東京\x00\n"

// value returns what Map emits for a word in a line of a file. It begins with the place.
func (j *job) value(file, line string) string {
	place := file + ":" + line
	switch {
	case !j.odd:
		return place
	case line == "0": // longer than the lines that a bufio.Scanner accepts
		return place + oddEnd + strings.Repeat("long ", 14_000)
	default:
		return place + oddEnd
	}
}

// reduce returns the sorted places of a key's values. Like the course's reducers, which parse
// numbers, it panics at values that Map did not emit.
func (j *job) reduce(key string, values []string) string {
	places := make([]string, len(values))
	for i, value := range values {
		if !j.emitted[key+" "+value] && !strings.HasPrefix(key, noncePrefix) {
			panic(contract.Say("Map does not emit the value %.100q for the key %q", value, key))
		}
		places[i], _, _ = strings.Cut(value, "\n")
	}
	slices.Sort(places)
	return strings.Join(places, ",")
}

// difference says how output, the lines of all output files, differs from that of a sequential
// run, if it does.
func (j *job) difference(output []string) contract.Message {
	slices.Sort(output)
	for i, want := range j.lines {
		if i >= len(output) {
			return contract.Say("the output lacks the line %q", want)
		}
		if output[i] != want {
			return contract.Say("the output has the line %q where a sequential run has %q",
				output[i], want)
		}
	}
	if extra := output[len(j.lines):]; len(extra) > 0 {
		return contract.Say("the output has the line %q, which a sequential run does not have",
			extra[0])
	}
	return contract.Message{}
}

// A job with nonces has some keys more, which reach different reduce tasks. For each of them,
// every call of Map emits the same value, which no other call does.
const (
	noncePrefix = "nonce"
	nonces      = 12
)

// isNonce reports whether a line of the output is that of a nonce.
func isNonce(line string) bool { return strings.HasPrefix(line, noncePrefix) }

// checkNonces returns the lines of output that are not nonces. It also returns a message if
// different reduce tasks have read the output of different attempts at one map task.
func checkNonces(output []string) ([]string, contract.Message) {
	values := map[string]string{}
	rest := slices.DeleteFunc(output, func(line string) bool {
		if isNonce(line) {
			key, value, _ := strings.Cut(line, " ")
			values[key] = value
		}
		return isNonce(line)
	})
	for k := range nonces {
		key := fmt.Sprint(noncePrefix, k)
		first := fmt.Sprint(noncePrefix, 0)
		if values[key] != values[first] || values[key] == "" {
			return rest, contract.Say("reduce tasks have read different attempts at a map task: "+
				"every call of Map emits one value for all nonces, but %s has %q and %s has %q",
				first, values[first], key, values[key])
		}
	}
	return rest, contract.Message{}
}
