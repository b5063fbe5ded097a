package lab1

import (
	"maps"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/mr/mrtest/internal/system"
)

// The rules in this file explain a failure by file operations. See [clue] for what rules return.

// incidentOrder lists the kinds of [system.Incident], with causes before their consequences.
var incidentOrder = []contract.Fact{
	contract.FactUsedFileRemoved,
	contract.FactFileReadAfterRemoval,
	contract.FactFinishedFileEmptied,
	contract.FactUnfinishedFileRead,
	contract.FactFileWrittenByTwo,
	contract.FactFileReadBeforeExists,
	contract.FactFileReplacedByShorterOne,
}

// findIncidents returns the latest incident of each kind on the files that have contained key.
//
// Example: a slow worker recreates a file that its replacement has finished. The clue is
// "worker/1 empties mr-3-7, which worker/0 has written".
func (j *job) findIncidents(out output, key string) []clue {
	log := j.logSnapshot()
	// observedFiles are the files in which the check, or a later reader, could have missed data.
	observedFiles := slices.Collect(maps.Values(out.files))
	latest := map[contract.Fact]clue{}
	for _, incident := range slices.Backward(log.incidents) {
		isHarmless := false
		switch incident.Fact {
		case contract.FactUnfinishedFileRead:
			observedFiles = append(observedFiles, incident.File)
		case contract.FactFinishedFileEmptied:
			isHarmless = !slices.Contains(observedFiles, incident.File)
		case contract.FactUsedFileRemoved:
			// A removal matters only if a second attempt at a task may have followed it.
			isHarmless = len(log.faults) == 0 || incident.At > log.lastWorkerStepAt
		}
		if _, hasLater := latest[incident.Fact]; hasLater || isHarmless {
			continue
		}
		if containsWordsOf(j.system.PastAndPresentText(incident.File), key) {
			latest[incident.Fact] = newIncidentClue(incident)
		}
	}

	var clues []clue
	for _, kind := range incidentOrder {
		if c, ok := latest[kind]; ok {
			clues = append(clues, c)
		}
	}
	return clues
}

// containsWordsOf reports whether every word of key is a word of text. For example,
// `{"Key":"king"}` contains the words of "king", but not those of "in".
func containsWordsOf(text, key string) bool {
	words := splitWords(text)
	for _, word := range splitWords(key) {
		if !slices.Contains(words, word) {
			return false
		}
	}
	return true
}

// newIncidentClue converts an incident to a clue. For a write into another process's file, the
// clue also quotes the line that opened the file, whose name and flags are the likely mistake.
func newIncidentClue(incident system.Incident) clue {
	c := clue{Action: incident.Action, fact: incident.Fact, text: incident.Text}
	if incident.OpenStep.Op == "" {
		return c
	}
	open := clue{
		Action: system.Action{By: incident.By, Step: incident.OpenStep, At: incident.At},
		text:   contract.Say("has opened %s", incident.OpenStep.File),
	}
	c.quote = func(q *quoter) {
		q.quoteStep(open)
		q.quoteStep(c)
	}
	return c
}

// findUnfinishedOutput finds an output file whose writer was interrupted by a fault.
//
// Example: a reduce task writes its output in place, and is killed. The clue is
// "worker/1 changes mr-out-7, and is dead or frozen before it closes it".
func (j *job) findUnfinishedOutput(out output) []clue {
	for _, name := range out.fileNames() {
		change := j.system.InterruptedChange(out.files[name])
		if change.By == nil {
			continue
		}
		return []clue{{
			Action: change,
			text:   contract.Say("changes %s, and is dead or frozen before it closes it", name),
			fact:   contract.FactUnfinishedOutput,
			quote:  (*quoter).quoteWhyDone,
		}}
	}
	return nil
}

// findOpenAfterRemoval finds the first attempt to open a file that another process had removed.
//
// Example: a reduce task deletes its input, and is then repeated. The clues are
// "worker/1 finds no mr-3-7, which worker/0 has removed" and "worker/0 removes mr-3-7".
func (j *job) findOpenAfterRemoval() []clue {
	open := findFirst(j.logSnapshot().incidents, func(incident system.Incident) bool {
		return incident.Fact == contract.FactFileReadAfterRemoval
	})
	if open == nil {
		return nil
	}
	clues := []clue{newIncidentClue(*open)}
	if removal := j.system.LastRemove(open.File); removal.By != nil {
		text := contract.Say("removes %s", removal.Step.File)
		clues = append(clues, clue{Action: removal, text: text})
	}
	return clues
}

// findLastWriter finds the last change of the named output file.
//
// Example: lines have the wrong format. The clue is "worker/1 is the last to change mr-out-7".
func (j *job) findLastWriter(out output, name string) []clue {
	change := j.system.LastChange(out.files[name])
	if change.By == nil {
		return nil
	}
	return []clue{{Action: change, text: contract.Say("is the last to change %s", name)}}
}

// findCreator finds the operation that gave an output file its name, or else its last change.
//
// Example: a temporary file is left behind. The clue is "worker/1 makes mr-out-tmp with os.Create".
func (j *job) findCreator(out output, name string) []clue {
	link := j.system.LastLink(out.files[name])
	if link.By == nil {
		return j.findLastWriter(out, name)
	}
	return []clue{{Action: link, text: contract.Say("makes %s with %s", name, link.Step.Op)}}
}
