package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/curve"
	"6.824/labrpc/labtest/fault"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/sweep"
)

// mergeRuns prints the combined verdict of a sharded "lab run", given the paths of the shards'
// result files. staleErr is not nil if some files are stale, that is, left over from an earlier
// run. It returns an error if a test failed, or if the results are stale or incomplete.
func mergeRuns(paths []string, staleErr error, asJSON bool, out screen.Screen) error {
	var shards []*sweep.Results
	for _, path := range paths {
		results, err := sweep.Read(path)
		if err != nil {
			return fmt.Errorf("merge: %w", err)
		}
		shards = append(shards, results)
	}
	merged, err := sweep.Merge(shards)
	if err != nil {
		return fmt.Errorf("merge: %w", err)
	}

	isStale := staleErr != nil
	verdict := newMergedVerdict(merged, isStale)
	if asJSON {
		if err := writeScenariosJSON(out, merged, isStale); err != nil {
			return err
		}
	} else {
		printVerdictWithNote(out, verdict, describeProvenance(shards))
	}
	if series := seriesBySuite(merged.Tallies); series != nil && !asJSON && !verdict.Failed() {
		var faults fault.Added
		if err := faults.Set(merged.Tallies[0].Job.Binary.ExtraFaults); err == nil {
			table := curve.Sweep{Variable: faults.Variable(), Series: series, Words: out.Words}
			fmt.Fprint(out, table.Table(screen.Columns))
		}
	}

	switch {
	case isStale:
		return fmt.Errorf("merge: %w", staleErr)
	case verdict.Failed():
		if verdict.Partial && !asJSON {
			fmt.Fprintln(out, describeMissingShards(merged))
		}
		return errFailed
	case verdict.Partial:
		return errors.New("merge: " + describeMissingShards(merged))
	}
	return verdict.Err()
}

// newMergedVerdict returns the verdict on the combined results of all shards.
func newMergedVerdict(merged *sweep.MergeResult, isStale bool) *report.Verdict {
	verdict := &report.Verdict{
		Tallies:    merged.Tallies,
		Skipped:    merged.Header.Skipped,
		BrokenLabs: merged.Header.BrokenLabs,
		Race:       merged.Header.Race,
		Partial:    len(merged.Missing) > 0 || len(merged.Partial) > 0,
	}
	// Gaps describes the labs and features that were not tested.
	for _, gap := range merged.Header.Gaps {
		verdict.Gaps = append(verdict.Gaps, contract.Verbatim(gap))
	}
	if isStale {
		warning := contract.Verbatim("these results may be of earlier code")
		verdict.Gaps = append(verdict.Gaps, warning)
	}
	return verdict
}

// describeProvenance returns lines that say which code the shards tested, where the traces of
// their failures are, and how many shards were merged.
func describeProvenance(shards []*sweep.Results) string {
	oldest := slices.MinFunc(shards, func(a, b *sweep.Results) int {
		return a.Header.StartTime.Compare(b.Header.StartTime)
	})
	header := oldest.Header

	var text strings.Builder
	for _, suite := range header.Suites {
		fmt.Fprintf(&text, "code %s: %s", suite.CodeHash, suite.Package)
		// The files of earlier releases have neither the start time nor the directory.
		if !header.StartTime.IsZero() {
			start := header.StartTime.Local().Format("2006-01-02 15:04 MST")
			fmt.Fprintf(&text, " in %s, as of %s", suite.Dir, start)
		}
		text.WriteByte('\n')
	}
	if dirs := findFailureTraceDirs(shards); len(dirs) > 0 {
		fmt.Fprintln(&text, "traces, cases and pages:", strings.Join(dirs, " "))
	}
	fmt.Fprintf(&text, "merged from %s of %d\n", number.Plural(len(shards), "share"), header.Count)
	return text.String()
}

// findFailureTraceDirs returns the existing trace directories of the shards that had a failure.
func findFailureTraceDirs(shards []*sweep.Results) []string {
	hasFailure := func(batch runner.BatchResult) bool { return batch.Failed > 0 }

	var dirs []string
	for _, results := range shards {
		if !slices.ContainsFunc(slices.Concat(results.Batches...), hasFailure) {
			continue
		}
		dir := sweep.TracesDir(results.Path)
		if _, err := os.Stat(dir); err == nil {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}

// describeMissingShards lists the shards that are missing or unfinished. The missing shards are
// listed in a cluster scheduler's job array syntax, such as "1-3,7", so that the user can resubmit
// them.
func describeMissingShards(merged *sweep.MergeResult) string {
	var clauses []string
	if n := len(merged.Missing); n > 0 {
		verb := "is"
		if n > 1 {
			verb = "are"
		}
		clauses = append(clauses, fmt.Sprintf("%s of %d %s missing: %s", number.Plural(n, "share"),
			merged.Header.Count, verb, report.FormatRanges(merged.Missing, ",")))
	}
	for _, results := range merged.Partial {
		clauses = append(clauses,
			fmt.Sprintf("share %s is incomplete: %s", results.Header.Share, results.Path))
	}
	return strings.Join(clauses, "; ")
}

// A scenarioRecord is one line of the output of "lab merge -json".
type scenarioRecord struct {
	Suite        string `json:"suite"`
	Scenario     string `json:"scenario"`
	Verdict      string `json:"verdict"`
	PlannedSeeds int    `json:"seeds"`
	Checksum     string `json:"code"` // checksum of the source code that was tested
	runner.Sums         // embedded, so that its counters become top-level JSON fields
}

// writeScenariosJSON writes a [scenarioRecord] for each scenario. If the results are stale, every
// verdict is "incomplete".
func writeScenariosJSON(w io.Writer, merged *sweep.MergeResult, isStale bool) error {
	checksumByPackage := map[string]string{}
	for _, suite := range merged.Header.Suites {
		checksumByPackage[suite.Package] = suite.CodeHash
	}

	encoder := json.NewEncoder(w)
	for _, tally := range merged.Tallies {
		record := scenarioRecord{
			Suite:        tally.Job.Scenario.Suite,
			Scenario:     tally.Job.Scenario.Name,
			Verdict:      strings.ToLower(report.ScenarioVerdict(screen.Plain(w), tally).Text),
			PlannedSeeds: tally.Job.Seeds,
			Checksum:     checksumByPackage[tally.Job.Binary.Package],
			Sums:         tally.Sums,
		}
		if isStale {
			record.Verdict = "incomplete"
		}
		if err := encoder.Encode(record); err != nil {
			return err
		}
	}
	return nil
}
