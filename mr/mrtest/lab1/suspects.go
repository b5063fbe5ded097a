package lab1

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/mr/mrtest/internal/system"
)

// Findings for hints, beside the incidents of package system.
const (
	unfinishedOutput = "unfinished-output"
	lateReport       = "late-report"
	reducedEarly     = "reduce-before-the-maps-end"
	neverMapped      = "file-never-mapped"
	neverReduced     = "key-never-reduced"
	valuesLost       = "values-lost"
	valuesRepeated   = "values-repeated"
	lineLost         = "result-in-no-file"
	taskKept         = "standstill-after-a-failure"
	workerLeft       = "worker-left-early"
)

// blame reports a violation with its clues, the most telling first. The lines of text after the
// first come behind them. course says whether the course's test makes this check.
func (j *job) blame(check string, course bool, text string, clues ...clue) {
	const most = 2
	clues = slices.Clone(clues[:min(most, len(clues))])
	tells := !j.blamed.Swap(true) && j.Traced() // what fails later is a consequence
	first, rest, _ := strings.Cut(text, "\n")
	for i := range clues {
		clues[i].text = j.relative(clues[i].text)
		if first += "\n" + clues[i].String(); tells {
			j.show(clues[i])
		}
	}
	b := sim.Breach{Check: check, Paper: faultTolerance, Course: course,
		Text: strings.TrimSpace(first + "\n" + rest)}
	if course {
		b.Paper = lab
	}
	// Without lines of ours, the kit quotes only goroutines that are stuck.
	if tells && slices.ContainsFunc(clues, func(c clue) bool { return c.place.File != "" }) {
		faults := slices.DeleteFunc(slices.Clone(j.notes().faults), func(f clue) bool {
			return !slices.ContainsFunc(clues, func(c clue) bool { return c.who == f.who })
		})
		b.Code = quote(append(clues, latest(faults)...))
	}
	j.Breach(b)
}

// show gives a clue to the hints and to the story.
func (j *job) show(c clue) {
	if c.finding != "" { // without a node, so that the findings keep their order
		j.Record(sim.Event{Kind: trace.Shown, Text: trace.Found + c.finding, N: uint64(c.at),
			State: c.String()})
	}
	if c.at > 0 && !c.told {
		j.Record(sim.Event{Kind: trace.Shown, Node: c.who, Text: trace.Steered, N: uint64(c.at),
			State: c.deed()})
	}
}

// relative shortens the names of the workers' files in a text.
func (j *job) relative(text string) string { return strings.ReplaceAll(text, j.workDir+"/", "") }

// quote returns the lines of the user's files that the clues point to.
func quote(clues []clue) string {
	var rows []string
	var quoted []system.Place
	for _, c := range clues {
		source, _ := os.ReadFile(c.place.File) // without the file, the report has only the place
		lines := strings.Split(string(source), "\n")
		if c.place.Line < 1 || c.place.Line >= len(lines) || slices.Contains(quoted, c.place) {
			continue
		}
		remark := c.text
		for _, detail := range []string{", ", ": "} {
			remark, _, _ = strings.Cut(remark, detail)
		}
		quoted = append(quoted, c.place)
		rows = append(rows, fmt.Sprintf("%v  %s  // %s %s", c.place,
			strings.TrimSpace(lines[c.place.Line-1]), c.who, remark))
	}
	return strings.Join(rows, "\n")
}

// notes returns the diary as it is now. Its lists only grow, so they can be read without the lock.
func (j *job) notes() diary {
	j.mu.Lock()
	defer j.mu.Unlock()
	d := j.diary
	d.mapped = maps.Clone(d.mapped)
	return d
}

// suspects returns what may have spoilt the output, the most telling first. It follows the key of
// the first line that differs.
func (j *job) suspects(o output) []clue {
	d, key := j.notes(), o.differences(j.want)[0].key
	clues := j.fileClues(d, o, key)
	for _, name := range slices.Sorted(maps.Keys(o.files)) {
		if by, step := j.system.Unfinished(o.files[name]); by != nil {
			clues = append(clues, clue{finding: unfinishedOutput, who: by.Name,
				text: "has not closed " + name + ", and is dead or frozen", place: step.Place})
			break
		}
	}
	// Two attempts that write the same bytes into one file often do no harm.
	if len(clues) == 0 || len(clues) == 1 && clues[0].finding == system.Shared {
		clues = append(clues, latest(d.lateReports)...)
	}
	for _, c := range j.callClues(d, o, key) {
		switch {
		case len(clues) > 0 && c.finding == lineLost: // the other clues say where it went
			continue
		case len(clues) > 0 && c.finding == valuesLost:
			c.finding = ""
		case c.finding == valuesRepeated && (len(clues) == 0 || clues[0].finding != system.Shared):
			return append([]clue{c}, clues...)
		}
		clues = append(clues, c)
	}
	return clues
}

func latest(clues []clue) []clue { return slices.Clone(clues[max(0, len(clues)-1):]) }

// causesFirst has the kinds of incidents. Each may follow from those before it.
var causesFirst = []string{system.Removed, system.ReadAfter, system.Emptied, system.ReadEarly,
	system.Shared, system.ReadBefore, system.Replaced}

// fileClues returns the latest incident of each kind among the files that have held a key.
func (j *job) fileClues(d diary, o output, key string) (clues []clue) {
	// An emptied file matters only if somebody has seen it so: the check, or a reader. A removal
	// matters only if a second attempt may have come after it.
	seen := slices.Collect(maps.Values(o.files))
	byKind := map[string]clue{}
	for _, in := range slices.Backward(d.incidents) {
		if in.Finding == system.ReadEarly {
			seen = append(seen, in.File)
		}
		_, known := byKind[in.Finding]
		harmless := in.Finding == system.Emptied && !slices.Contains(seen, in.File) ||
			in.Finding == system.Removed && (len(d.faults) == 0 || in.At > d.lastUse)
		if !known && !harmless && mentions(j.system.Held(in.File), key) {
			byKind[in.Finding] = clueOf(in)
		}
	}
	for _, kind := range causesFirst {
		if c, ok := byKind[kind]; ok {
			clues = append(clues, c)
		}
	}
	return clues
}

// mentions reports whether a text has all words of a key.
func mentions(text, key string) bool {
	has := words(text)
	lacks := func(word string) bool { return !slices.Contains(has, word) }
	return !slices.ContainsFunc(words(key), lacks)
}

// callClues returns what the calls of Map and Reduce say about a key whose line is wrong.
func (j *job) callClues(d diary, o output, key string) []clue {
	for _, file := range books {
		if _, ok := d.mapped[file]; !ok && !d.chunked {
			return []clue{{finding: neverMapped, who: "no call of Map",
				text: "has returned for " + file}}
		}
	}
	calls := slices.DeleteFunc(slices.Clone(d.reduced),
		func(r reduction) bool { return r.key != key })
	if len(calls) == 0 && j.values[key] > 0 {
		return []clue{{finding: neverReduced, who: "no call of Reduce",
			text: fmt.Sprintf("has returned for %.60q", key)}}
	}
	for _, r := range slices.Backward(calls) {
		if _, written := o.from[r.line]; !written || r.values == j.values[key] {
			continue
		}
		c := clue{finding: valuesLost, who: r.who, place: r.place, at: r.began,
			text: fmt.Sprintf("calls Reduce for %.60q with %d instead of %d values", key,
				r.values, j.values[key])}
		if r.values > j.values[key] {
			c.finding = valuesRepeated
		}
		for _, file := range books {
			if d.mapped[file] > r.began {
				c.finding, c.text = reducedEarly, c.text+", before Map has returned for "+file
				break
			}
		}
		return []clue{c}
	}
	hasKey := func(line string) bool { return strings.HasPrefix(line, key+" ") }
	if len(calls) == 0 || slices.ContainsFunc(o.lines, hasKey) {
		return nil
	}
	r := calls[len(calls)-1]
	return []clue{{finding: lineLost, who: r.who, place: r.place, at: r.began,
		text: fmt.Sprintf("calls Reduce for %.60q, but no line of the output has that key", key)}}
}

// writers returns who has last changed the files of an output.
func (j *job) writers(o output) (clues []clue) {
	for _, name := range slices.Sorted(maps.Keys(o.files)) {
		clues = append(clues, j.writer(o, name)...)
	}
	return clues
}

// writer returns who has last changed one file of an output, if that is known.
func (j *job) writer(o output, name string) []clue {
	by, step := j.system.Writer(o.files[name])
	if by == nil {
		return nil
	}
	return []clue{{who: by.Name, text: "is the last to have changed " + name, place: step.Place}}
}

// obstacles returns what may keep the job from ending, the most telling first.
func (j *job) obstacles() (clues []clue) {
	d := j.notes()
	for _, in := range d.incidents {
		if in.Finding == system.ReadAfter {
			clues = []clue{clueOf(in)}
			break
		}
	}
	clues = slices.Concat(clues, latest(d.lateReports), latest(d.exits))
	if last := latest(d.faults); len(clues) == 0 && len(last) > 0 && !j.hasOutput() {
		return []clue{{finding: taskKept, who: last[0].who, at: last[0].at, told: true,
			text: "is the last worker that was killed or frozen"}}
	}
	return clues
}

func clueOf(in system.Incident) clue {
	return clue{finding: in.Finding, who: in.Process, text: in.Text, place: in.Step.Place,
		at: in.At}
}

// whereabouts returns a line for each state that workers are in.
func (j *job) whereabouts() (lines string) {
	var doings []string
	who := map[string][]string{}
	for _, m := range j.machines {
		p := j.process(m.Name())
		if p == nil {
			continue
		}
		step, call := p.Last()
		where, _ := p.Where()
		doing := "last seen " + where
		if exited, _, why := p.Exited(); exited {
			doing = "ended: " + why
		} else if call != "" && step.Kind == system.Message && !p.Busy() {
			doing = fmt.Sprintf("last heard: %.200s", call)
		}
		if who[doing] == nil {
			doings = append(doings, doing)
		}
		who[doing] = append(who[doing], p.Name)
	}
	for _, doing := range doings {
		lines += fmt.Sprintf("\n%s %s", strings.Join(who[doing], ", "), doing)
	}
	return lines
}
