package lab1

import (
	"maps"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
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

// suspects returns what may have spoilt the output, the most telling first. It follows the key of
// the first line that differs.
func (j *job) suspects(o output) []clue {
	d := j.notes()
	flaw := o.differences(j.want)[0]
	key := flaw.key
	clues := j.fileClues(d, o, key)
	for _, name := range slices.Sorted(maps.Keys(o.files)) {
		if last := j.system.Unfinished(o.files[name]); last.By != nil {
			clues = append(clues, clue{Deed: last, finding: unfinishedOutput,
				text:  contract.Say("changes %s, and is dead or frozen before it closes it", name),
				quote: (*quoter).done})
			break
		}
	}
	// Two attempts that write the same bytes into one file often do no harm.
	if len(clues) == 0 || (len(clues) == 1 && clues[0].finding == system.Shared) {
		clues = append(clues, latest(d.lateReports)...)
	}
	for _, c := range j.callClues(d, o, key) {
		switch {
		case len(clues) > 0 && c.finding == lineLost: // the other clues say where it went
			return clues
		case len(clues) > 0 && c.finding == valuesLost:
			c.finding = ""
		case c.finding == valuesRepeated && (len(clues) == 0 || clues[0].finding != system.Shared):
			return append([]clue{c}, clues...)
		}
		clues = append(clues, c)
	}
	switch {
	case len(clues) == 0 && flaw.file != "":
		return j.writer(o, flaw.file)
	case len(clues) == 0:
	case clues[0].finding == neverMapped: // another task may have been counted twice
		return slices.Insert(clues, 1, j.repetition("Map")...)
	case clues[0].finding == neverReduced, clues[0].finding == lineLost && len(clues) == 1:
		return slices.Insert(clues, 1, j.repetition("Reduce")...)
	}
	return clues
}

// withoutModel is [job.suspects] for an output that no sequential run predicts.
func (j *job) withoutModel(o output) []clue {
	d := j.notes()
	if o.unreadable != "" {
		return j.namer(o, o.unreadable)
	}
	clues := slices.Concat(latest(d.exits), d.unmapped())
	for _, name := range slices.Sorted(maps.Keys(o.files)) {
		if len(o.lines) == 0 || name == o.from[o.lines[0]] {
			return append(clues, j.writer(o, name)...)
		}
	}
	if reduces := d.usesOf("Reduce"); len(reduces) > 0 {
		clues = append(clues, reduces[len(reduces)-1].clue())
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
		harmless := (in.Finding == system.Emptied && !slices.Contains(seen, in.File)) ||
			(in.Finding == system.Removed && (len(d.faults) == 0 || in.At > d.lastUse))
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
	if clues := d.unmapped(); clues != nil {
		return clues
	}
	calls := slices.DeleteFunc(d.usesOf("Reduce"),
		func(u use) bool { return u.name != key || u.returned == 0 })
	if len(calls) == 0 && j.values[key] > 0 {
		return d.unfinished(subject{"Reduce", key}, neverReduced)
	}
	for _, u := range slices.Backward(calls) {
		if _, written := o.from[u.line]; !written || u.values == j.values[key] {
			continue
		}
		c := clue{Deed: u.Deed, finding: valuesLost,
			text: contract.Say("calls Reduce for %.60q with %d instead of %d values", key,
				u.values, j.values[key])}
		if u.values > j.values[key] {
			c.finding = valuesRepeated
		}
		if file := d.mappedAfter(u.At); file != "" {
			c.finding = reducedEarly
			c.text = contract.Say("%s, before Map has returned for %s", c.text, file)
			c.quote = func(q *quoter) { q.begins(u.clue()) }
		}
		return []clue{c}
	}
	hasKey := func(line string) bool { return strings.HasPrefix(line, key+" ") }
	if len(calls) == 0 || slices.ContainsFunc(o.lines, hasKey) {
		return nil
	}
	u := calls[len(calls)-1]
	c := clue{Deed: u.Deed, finding: lineLost,
		text: contract.Say("calls Reduce for %.60q, but no line of the output has that key", key)}
	c.quote = func(q *quoter) {
		q.done()
		q.step(u.clue())
	}
	next := newCallLog(j.system.Calls()).first(
		func(call system.Call) bool { return call.By == u.By && call.Sent >= u.returned })
	if next == nil {
		return []clue{c}
	}
	c.quote = func(q *quoter) { q.step(u.clue()) }
	return []clue{c, {Deed: system.Deed{By: u.By, Step: next.Step, At: next.Sent}, answered: true,
		text: contract.Say("next calls %s(%.80s)", next.Name(), next.Args)}}
}

// writer returns who has last changed one file of an output, if that is known.
func (j *job) writer(o output, name string) []clue {
	last := j.system.Writer(o.files[name])
	if last.By == nil {
		return nil
	}
	return []clue{{Deed: last, text: contract.Say("is the last to change %s", name)}}
}

// namer returns who has made one file of an output, or has given it its name.
func (j *job) namer(o output, name string) []clue {
	named := j.system.Naming(o.files[name]).Named
	if named.By == nil {
		return j.writer(o, name)
	}
	return []clue{{Deed: named, text: contract.Say("makes %s with %s", name, named.Step.Op)}}
}

func clueOf(in system.Incident) clue {
	c := clue{Deed: in.Deed, finding: in.Finding, text: in.Text}
	if in.Opened.Op != "" { // whose name and flags decide what is overwritten
		c.quote = func(q *quoter) {
			q.step(clue{Deed: system.Deed{By: in.By, Step: in.Opened},
				text: contract.Say("has opened %s", in.Opened.File)})
			q.step(c)
		}
	}
	return c
}
