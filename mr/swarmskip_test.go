package mr_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
	"6.824/mr"
)

// The model of a job in which faults have made good records look deadly. A record is skipped after
// two deaths in it. Each of them takes an interrupted call, or a marker that is out of date.

// mostGoodRecordsSkipped returns how many skips the job's faults can explain.
func (j *swarmJob) mostGoodRecordsSkipped() int64 {
	if !j.Skip {
		return 0
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	var pairs, singles int64
	for _, n := range j.interrupted {
		pairs += int64(n / 2)
		singles += int64(n % 2)
	}
	markers := j.badMarkers.Load()
	return pairs + (min(singles, markers)+markers)/2
}

// isSuspect reports whether faults can explain a skip of a record, or of a piece with that line.
func (j *swarmJob) isSuspect(record string) bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	record = strings.TrimRight(record, "\n")
	most := j.interrupted[record]
	for piece, n := range j.interrupted {
		if slices.Contains(strings.Split(piece, "\n"), record) {
			most = max(most, n)
		}
	}
	return most+int(j.badMarkers.Load()) >= 2
}

// valuesWithout returns all values of each key, if the bad records and some others are left out.
func (j *swarmJob) valuesWithout(w *sim.World, leftOut func(string) bool) map[string][]string {
	model := swarmJob{jobSettings: j.jobSettings}
	model.FirstValue, model.Lines = false, j.Lines || j.Pieces
	out, _ := j.sequential(w, model.app(false, func(function, record string) bool {
		return function != "Map" || !isBad(function, record) && !leftOut(record)
	}))
	values := map[string][]string{}
	for line := range strings.Lines(out) {
		if key, all := j.parse(line); key != badKey && !leftOut(key) {
			values[key] = all
		}
	}
	return values
}

// parse splits a line of the output.
func (j *swarmJob) parse(line string) (key string, values []string) {
	key, rest, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " "+j.Name+"=")
	return key, strings.Split(rest, ",")
}

// checkWithoutSuspects requires that an output lies between the model's without any suspect record
// and the model's with all of them.
func (j *swarmJob) checkWithoutSuspects(w *sim.World, output map[string]string) {
	least := j.valuesWithout(w, j.isSuspect)
	most := j.valuesWithout(w, func(string) bool { return false })
	require.ElementsMatch(w, slices.Collect(maps.Keys(j.output)), slices.Collect(maps.Keys(output)))
	for r := range j.Reduces {
		var keys []string
		for line := range strings.Lines(output[mr.OutputFile(r)]) {
			key, values := j.parse(line)
			keys = append(keys, key)
			require.Equal(w, j.partition(key, j.Reduces), r, "the file of the key %q", key)
			require.True(w, isSubsequence(values, most[key]), "wrong values of the key %q", key)
			if !j.FirstValue {
				require.True(w, isSubsequence(least[key], values), "the key %q lacks values", key)
			} else if slices.Equal(least[key], most[key]) {
				require.Equal(w, most[key][:1], values, "the first value of the key %q", key)
			}
			delete(least, key)
		}
		require.IsIncreasing(w, keys)
	}
	require.Empty(w, slices.Sorted(maps.Keys(least)), "keys that the output lacks")
}

func isSubsequence(part, whole []string) bool {
	for _, value := range whole {
		if len(part) > 0 && part[0] == value {
			part = part[1:]
		}
	}
	return len(part) == 0
}

// Few seeds skip a good record, so the model is tested by itself.
func TestOnlySuspectRecordsMayBeMissing(t *testing.T) {
	j := &swarmJob{jobSettings: jobSettings{Name: "j", Reduces: 1, Lines: true, Skip: true},
		files: []mr.File{{Name: "in"}}, lines: 3,
		texts:       map[string]string{"in": "1|a|b\n2|a|c\n3|a|d\n"},
		interrupted: map[string]int{"2|a|c": 2, "3|a|d": 1, "d": 3}}
	assert.EqualValues(t, 2, j.mostGoodRecordsSkipped())
	for output, legal := range map[string]bool{
		"a j=1,3\nb j=1\n":              true,
		"a j=1,2,3\nb j=1\nc j=2\n":     true,
		"a j=1,2\nb j=1\nc j=2\n":       false,
		"a j=1,3\nd j=3\n":              false,
		"a j=3,1\nb j=1\n":              false,
		"a j=1,3,3\nb j=1\n":            false,
		"b j=1\na j=1,3\n":              false,
		"a j=1,3\nb j=1\nunknown j=1\n": false,
	} {
		outcome := sim.Run(t, sim.Config{Seed: 1}, func(w *sim.World) {
			j.runModel(w)
			j.checkWithoutSuspects(w, map[string]string{mr.OutputFile(0): output})
		})
		assert.Equal(t, legal, outcome.Violation == nil, "%q", output)
	}
	j.badMarkers.Add(2) // each completes one of the two single interruptions
	assert.EqualValues(t, 4, j.mostGoodRecordsSkipped())
}
