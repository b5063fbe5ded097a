package lab1

import (
	"maps"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/mr/mrtest/internal/system"
)

// suspects returns what may have spoilt the output, the most telling first. It begins at the first
// line that differs, and follows that line's key back through the files and calls that had it.
func (j *job) suspects(o output) []clue {
	d := j.logSnapshot()
	wrong := o.differences(j.want)[0]
	if stray := o.strayFile(); stray != "" && j.outputOf(finalName.MatchString).is(j.want) {
		return j.namer(o, stray)
	}
	clues := slices.Concat(j.fileClues(d, o, wrong.key), j.unfinishedOutput(o))
	// Two attempts that write the same bytes into one file often do no harm.
	if len(clues) == 0 || (len(clues) == 1 && clues[0].fact == contract.FactFileWrittenByTwo) {
		clues = append(clues, j.lateReport(d)...)
	}
	for _, c := range j.callClues(d, o, wrong.key) {
		if len(clues) > 0 && c.fact == contract.FactResultInNoFile {
			return clues // they say where the result went
		}
		clues = addCallClue(clues, c)
	}
	if len(clues) == 0 && wrong.file != "" {
		return j.writer(o, wrong.file)
	}
	return j.withRepetition(clues)
}

// addCallClue adds a clue about a call of Reduce to the clues about files.
func addCallClue(clues []clue, c clue) []clue {
	switch {
	case len(clues) == 0:
		return []clue{c}
	case c.fact == contract.FactValuesRepeated && clues[0].fact != contract.FactFileWrittenByTwo:
		return slices.Insert(clues, 0, c) // nothing else makes a file hold values twice
	case c.fact == contract.FactValuesLost:
		c.fact = contract.Fact{} // the loss is a consequence, and needs no hint of its own
	}
	return append(clues, c)
}

// withRepetition adds a task that was done twice to clues about a task that was not done. The
// coordinator may have counted the one in place of the other.
func (j *job) withRepetition(clues []clue) []clue {
	if len(clues) == 0 {
		return nil
	}
	switch fact := clues[0].fact; {
	case fact == contract.FactFileNeverMapped:
		return slices.Insert(clues, 1, j.repetition("Map")...)
	case fact == contract.FactKeyNeverReduced,
		fact == contract.FactResultInNoFile && len(clues) == 1:
		return slices.Insert(clues, 1, j.repetition("Reduce")...)
	}
	return clues
}

// unfinishedOutput returns the last change of an output file whose writer a fault has hit, or nil.
func (j *job) unfinishedOutput(o output) []clue {
	for _, name := range slices.Sorted(maps.Keys(o.files)) {
		if last := j.system.Unfinished(o.files[name]); last.By != nil {
			return []clue{{
				Action: last,
				fact:   contract.FactUnfinishedOutput,
				text: contract.Say("changes %s, and is dead or frozen before it closes it",
					name),
				quote: (*quoter).done,
			}}
		}
	}
	return nil
}

// lateReport returns the last report after a freeze that may have had an effect, or nil. A report
// that the coordinator has answered without changing anything is no cause. Only a traced run of
// instrumented code can show that.
func (j *job) lateReport(d jobLog) []clue {
	if len(d.lateReports) == 0 {
		return nil
	}
	q := j.newQuoter(newCallLog(j.system.Calls()))
	for _, report := range slices.Backward(d.lateReports) {
		if !q.wasIgnored(q.calls[report.callNumber-1]) {
			return []clue{report.clue}
		}
	}
	return nil
}

// withoutModel is [job.suspects] for an output that no sequential run predicts.
func (j *job) withoutModel(o output) []clue {
	d := j.logSnapshot()
	if o.unreadable != "" {
		return j.namer(o, o.unreadable)
	}
	clues := slices.Concat(latest(d.exits), d.unmapped())
	for _, name := range slices.Sorted(maps.Keys(o.files)) {
		if len(o.lines) == 0 || name == o.from[o.lines[0]] {
			return append(clues, j.writer(o, name)...)
		}
	}
	if reduces := d.invocationsOf("Reduce"); len(reduces) > 0 {
		clues = append(clues, reduces[len(reduces)-1].clue())
	}
	return clues
}

func latest(clues []clue) []clue { return slices.Clone(clues[max(0, len(clues)-1):]) }

// causesFirst has the kinds of incidents. Each may follow from those before it.
var causesFirst = []contract.Fact{
	contract.FactUsedFileRemoved,
	contract.FactFileReadAfterRemoval,
	contract.FactFinishedFileEmptied,
	contract.FactUnfinishedFileRead,
	contract.FactFileWrittenByTwo,
	contract.FactFileReadBeforeExists,
	contract.FactFileReplacedByShorterOne,
}

// fileClues returns the latest incident of each kind among the files that have held a key.
func (j *job) fileClues(d jobLog, o output, key string) (clues []clue) {
	// An emptied file matters only if somebody has seen it so: the check, or a reader. A removal
	// matters only if a second attempt may have come after it.
	seen := slices.Collect(maps.Values(o.files))
	byKind := map[contract.Fact]clue{}
	for _, in := range slices.Backward(d.incidents) {
		if in.Fact == contract.FactUnfinishedFileRead {
			seen = append(seen, in.File)
		}
		_, known := byKind[in.Fact]
		harmless := (in.Fact == contract.FactFinishedFileEmptied &&
			!slices.Contains(seen, in.File)) ||
			(in.Fact == contract.FactUsedFileRemoved && (len(d.faults) == 0 || in.At > d.lastUse))
		if !known && !harmless && mentions(j.system.Held(in.File), key) {
			byKind[in.Fact] = clueOf(in)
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
func (j *job) callClues(d jobLog, o output, key string) []clue {
	if clues := d.unmapped(); clues != nil {
		return clues
	}
	calls := slices.DeleteFunc(d.invocationsOf("Reduce"),
		func(u invocation) bool { return u.name != key || u.returned == 0 })
	if len(calls) == 0 && j.values[key] > 0 {
		if lost := j.lostByMap(d, key, 0); lost != nil {
			return lost
		}
		return d.unfinished(subject{"Reduce", key}, contract.FactKeyNeverReduced)
	}
	for _, u := range slices.Backward(calls) {
		if _, written := o.from[u.line]; !written || u.values == j.values[key] {
			continue
		}
		return j.wrongValues(d, o, u)
	}
	hasKey := func(line string) bool { return strings.HasPrefix(line, key+" ") }
	if len(calls) == 0 || slices.ContainsFunc(o.lines, hasKey) {
		return nil
	}
	u := calls[len(calls)-1]
	c := clue{Action: u.Action, fact: contract.FactResultInNoFile,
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
	return []clue{c,
		{Action: system.Action{By: u.By, Step: next.Step, At: next.Sent}, answered: true,
			text: contract.Say("next calls %s(%.80s)", next.Name(), next.Args)}}
}

// wrongValues returns the clues about a call of Reduce that has got too many values or too few.
func (j *job) wrongValues(d jobLog, o output, call invocation) []clue {
	key := call.name
	c := clue{Action: call.Action, fact: contract.FactValuesLost}
	c.text = contract.Say("calls Reduce for %.60q with %d instead of %d values", key,
		call.values, j.values[key])
	if file := d.mappedAfter(call.At); file != "" {
		c.fact = contract.FactReduceBeforeMapsEnd
		c.text = contract.Say("%s, before Map has returned for %s", c.text, file)
		c.quote = func(q *quoter) { q.begins(call.clue()) }
		return []clue{c}
	}
	if call.values > j.values[key] {
		c.fact = contract.FactValuesRepeated
		return []clue{c}
	}

	var clues, cause []clue
	if files := o.filesWith(key); len(files) > 1 {
		text := contract.Say("the key %.60q is in both %s and %s", key, files[0], files[1])
		clues = append(clues, clue{text: text})
		cause = j.wrongPartition(d, key)
	} else {
		cause = j.lostByMap(d, key, call.values)
	}
	if cause == nil {
		return append([]clue{c}, clues...)
	}
	cause[0].fact = c.fact // the reduce task has only passed on what it was given
	return append(cause, clues...)
}

// writer returns who has last changed one file of an output, if that is known.
func (j *job) writer(o output, name string) []clue {
	last := j.system.Writer(o.files[name])
	if last.By == nil {
		return nil
	}
	return []clue{{Action: last, text: contract.Say("is the last to change %s", name)}}
}

// namer returns who has made one file of an output, or has given it its name.
func (j *job) namer(o output, name string) []clue {
	named := j.system.Naming(o.files[name]).Named
	if named.By == nil {
		return j.writer(o, name)
	}
	return []clue{{Action: named, text: contract.Say("makes %s with %s", name, named.Step.Op)}}
}

func clueOf(in system.Incident) clue {
	c := clue{Action: in.Action, fact: in.Fact, text: in.Text}
	if in.Opened.Op != "" { // whose name and flags decide what is overwritten
		c.quote = func(q *quoter) {
			q.step(clue{Action: system.Action{By: in.By, Step: in.Opened},
				text: contract.Say("has opened %s", in.Opened.File)})
			q.step(c)
		}
	}
	return c
}
