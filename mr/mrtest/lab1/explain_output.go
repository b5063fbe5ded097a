package lab1

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/mr/mrtest/internal/system"
)

// This file combines the rules that explain a wrong output. See [clue] for what rules return.

// explainWrongOutput explains an output that differs from that of a sequential run. It takes the
// key of the first wrong line, and follows the key back through the files and calls that had it.
//
// Example: the output has "king 5" instead of "king 7". The clues are that a worker emptied an
// intermediate file with "king", and that Reduce then received 5 values instead of 7.
func (j *job) explainWrongOutput(out output) []clue {
	if stray := out.strayFile(); stray != "" && j.finalFilesAreCorrect() {
		return j.findCreator(out, stray)
	}
	wrong := out.diff(j.wantLines)[0]
	clues := slices.Concat(j.findIncidents(out, wrong.key), j.findUnfinishedOutput(out))

	// Two attempts that write the same bytes into one file often do no harm, so keep looking.
	onlySharedFile := len(clues) == 1 && clues[0].fact == contract.FactFileWrittenByTwo
	if len(clues) == 0 || onlySharedFile {
		clues = append(clues, j.findLateReport()...)
	}

	for _, c := range j.explainKey(out, wrong.key) {
		if len(clues) > 0 && c.fact == contract.FactResultInNoFile {
			return clues // the earlier clues already explain where the result went
		}
		clues = mergeKeyClue(clues, c)
	}

	if len(clues) > 0 {
		return j.addRepeatedTask(clues)
	}
	if wrong.file != "" {
		return j.findLastWriter(out, wrong.file)
	}
	return nil
}

// mergeKeyClue adds a clue from [job.explainKey] to the clues that were found before.
func mergeKeyClue(clues []clue, c clue) []clue {
	switch {
	case len(clues) == 0:
		return []clue{c}
	case c.fact == contract.FactValuesRepeated && clues[0].fact != contract.FactFileWrittenByTwo:
		// Only a file with two writers would explain duplicate values, so c is the better clue.
		return slices.Insert(clues, 0, c)
	case c.fact == contract.FactValuesLost:
		c.fact = contract.Fact{} // the loss is a consequence, and needs no hint of its own
	}
	return append(clues, c)
}

// addRepeatedTask adds a task that ran twice, if the first clue is about a task that never
// completed. The coordinator may have counted the repeated task in place of the missing one.
//
// Example: Map never returned for pg-grimm.txt, but was called twice for pg-tom_sawyer.txt.
func (j *job) addRepeatedTask(clues []clue) []clue {
	fact := clues[0].fact
	isUnexplainedLoss := fact == contract.FactResultInNoFile && len(clues) == 1
	switch {
	case fact == contract.FactFileNeverMapped:
		return slices.Insert(clues, 1, j.logSnapshot().findRepeatedCall(system.OpMap)...)
	case fact == contract.FactKeyNeverReduced || isUnexplainedLoss:
		return slices.Insert(clues, 1, j.logSnapshot().findRepeatedCall(system.OpReduce)...)
	}
	return clues
}

// explainUnpredictableOutput explains a bad output without comparing it with a sequential run. It
// points to an early exit, an input that was never mapped, and the last work on the output.
//
// Example: all output files are empty. The clue is "worker/1 is the last to change mr-out-0".
func (j *job) explainUnpredictableOutput(out output) []clue {
	if out.unreadableFile != "" {
		return j.findCreator(out, out.unreadableFile)
	}
	log := j.logSnapshot()
	clues := slices.Concat(lastN(log.earlyExits, 1), log.findUnmappedInput())
	reduceCalls := log.invocationsOf(system.OpReduce)
	switch {
	case len(out.lines) > 0:
		return append(clues, j.findLastWriter(out, out.fileOfLine[out.lines[0]])...)
	case len(out.files) > 0:
		return append(clues, j.findLastWriter(out, out.fileNames()[0])...)
	case len(reduceCalls) > 0:
		return append(clues, reduceCalls[len(reduceCalls)-1].clue())
	}
	return clues
}
