package report

import (
	"strings"
	"unicode/utf8"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
)

// Announcement returns the line that lab run -v prints as soon as it finds a failure, in the form
// "FAIL raft/TestBackup2B seed=7: HEADLINE".
func Announcement(out screen.Screen, job runner.Job, f *runner.Failure) string {
	return out.Say("%s %s/%s seed=%d: %s", failLabel(out), job.Scenario.Suite, job.Scenario.Name,
		f.Seed, headline(out, f))
}

// headline describes a failure in a few words. If the suite has no headline for the failed check,
// it falls back to the message of the crashed process, or else to the name of the check.
func headline(out screen.Screen, f *runner.Failure) string {
	if f.Headline != "" {
		return f.Headline
	}
	if f.ProcessDied() {
		return screen.Truncate(oneLineDescription(out, f), textWidth(out))
	}
	return out.Say("check %s", out.Words.Of(f.FirstCheck()))
}

// oneLineDescription joins the lines of a failure's description. It puts a semicolon between two
// lines, unless the first one ends with punctuation.
func oneLineDescription(out screen.Screen, f *runner.Failure) string {
	const punctuation = ".,:;。，：；"

	var text strings.Builder
	separator := ""
	for _, line := range compactStackTraces(f.Report().What.In(out.Words), nil) {
		line = strings.Join(strings.Fields(line), " ")
		if line == "" {
			continue
		}
		text.WriteString(separator + line)

		separator = "; "
		last, _ := utf8.DecodeLastRuneInString(line)
		if strings.ContainsRune(punctuation, last) {
			separator = " "
		}
	}
	return text.String()
}

// failureTitle returns the line above a failure's report, in the form "FAIL raft/TestBackup2B:
// HEADLINE (3 of 50 seeds)".
func failureTitle(out screen.Screen, f runner.FailedSeed) string {
	description := describeFrequency(out, f)
	return failLabel(out) + " " + out.Say("%s: %s", qualifiedName(f.Tally), description)
}

// describeFrequency says how many seeds of the scenario failed in the same way as f. The text
// begins with the failure's headline, if there is one.
func describeFrequency(out screen.Screen, f runner.FailedSeed) string {
	tally := f.Tally
	recorded := 0  // failed seeds whose details were stored
	sameCheck := 0 // failed seeds that failed the same check as f
	for _, other := range tally.Failures() {
		recorded += 1 + other.Duplicates
		if other.FirstCheck() == f.FirstCheck() {
			sameCheck += 1 + other.Duplicates
		}
	}

	// f normally has the lowest failing seed. That is not guaranteed if some seeds used an unusual
	// cluster size, because their failures are ranked last.
	isLowestSeed := tally.Failed == 1 || tally.Counters[contract.UnusualSize] == 0
	failed := number.Count(tally.Failed)
	total := number.Seeds(tally.Done)
	switch {
	case f.Headline != "" && tally.Done == 1:
		return f.Headline
	case f.Headline != "":
		return out.Say("%s (%s of %s)", f.Headline, number.Count(sameCheck), total)
	case tally.OtherFailures == nil && isLowestSeed:
		return out.Say("%s of %s failed, the first is %d", failed, total, f.Seed)
	case recorded < tally.Failed:
		// Result files of earlier releases contain only the first failure of each process.
		return out.Say("%s of %s failed, among them %d", failed, total, f.Seed)
	default:
		return out.Say("%s of %s failed like seed %d", number.Count(1+f.Duplicates), total, f.Seed)
	}
}

// qualifiedName returns the name of a tally's scenario as "suite/scenario".
func qualifiedName(tally *runner.Tally) string {
	return tally.Job.Scenario.Suite + "/" + tally.Job.Scenario.Name
}

// failLabel returns the word "FAIL", translated and colored.
func failLabel(out screen.Screen) string {
	return out.Paint(screen.Bad, out.Say("FAIL"))
}
