package mrtext

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"6.824/mr"
)

// A warning travels as a counter, so it reaches the coordinator from any machine and survives in
// its journal. The counter's name is this prefix, the quoted name of the file, and the problem.
const prefix = "input warning: "

const notText = "is not text: it has NUL bytes"

// maxBinary is how many binary files are named. A source tree may have hundreds.
const maxBinary = 10

func warn(t *mr.Task, file, problem string) {
	t.Count(prefix+strconv.Quote(cmp.Or(file, "standard input"))+" "+problem, 1)
}

// Warn prints the warnings among a job's counters, one per file, and returns the other counters.
func Warn(w io.Writer, counters map[string]int64) map[string]int64 {
	others := maps.Clone(counters)
	last, binary := "", 0
	// In this order "is a zip archive" precedes the less helpful "is not text".
	for _, name := range slices.Sorted(maps.Keys(counters)) {
		warning, ok := strings.CutPrefix(name, prefix)
		file, err := strconv.QuotedPrefix(warning)
		if !ok || err != nil {
			continue
		}
		delete(others, name)
		if file == last {
			continue
		}
		last = file
		if counters[prefix+file+" "+notText] > 0 {
			if binary++; binary > maxBinary {
				continue
			}
		}
		fmt.Fprintln(w, "warning:", warning)
	}
	if binary > maxBinary {
		fmt.Fprintf(w, "warning: %d more files are not text\n", binary-maxBinary)
	}
	return others
}

// StreamMap is [mr.StreamMap] with warnings as plain lines, not as counters of Hadoop.
func StreamMap(app mr.App, file string, in io.Reader, out, stderr io.Writer) error {
	var counters strings.Builder
	err := mr.StreamMap(app, file, in, out, &counters)
	warnings := map[string]int64{}
	for line := range strings.Lines(counters.String()) {
		if rest, ok := strings.CutPrefix(line, "reporter:counter:"+app.Name+","+prefix); ok {
			warnings[prefix+rest[:strings.LastIndexByte(rest, ',')]]++
		} else {
			fmt.Fprint(stderr, line)
		}
	}
	Warn(stderr, warnings)
	return err
}
