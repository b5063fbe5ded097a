package triage

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/hints/evidence"
	"6.824/main/lab/internal/run/runner"
)

// maxEvidenceTraceBytes is the size of the largest trace that is searched for evidence.
const maxEvidenceTraceBytes = 64 << 20

// addEvidence searches a failure's trace for a finding: a suspicious event, such as a server that
// votes twice. It adds the most relevant finding that the report does not mention yet, with the
// source lines involved. It may rerun the seed to record the trace and find those lines.
func (e *Explainer) addEvidence(ctx context.Context, f runner.FailedSeed) {
	if f.PanickedOrDied() {
		return
	}
	retraceViolation(ctx, f)

	guide, _ := e.guideFor(ctx, f.Tally.Job.Scenario.Suite) // After an error, the guide is empty.
	for _, mistake := range guide.LikelyMistakes(f.Failure) {
		finding := mistake.Finding
		if finding == nil || mentionsFinding(f.Report(), *finding) {
			continue
		}
		f.Observations = describeFinding(*finding)
		f.ObservedInHints = e.HintLevel == hintLevelMistakes // avoids printing the finding twice
		quoteFinding(ctx, f, *finding)
		return
	}

	// Even if no known mistake matches, a busy loop can explain a lack of progress.
	if f.Report().Kind == contract.Liveness {
		for _, finding := range readFindings(f.Failure) {
			if finding.Fact == trace.BusyLoop {
				f.Observations = describeFinding(finding)
				return
			}
		}
	}
}

// readFindings returns the findings in a failure's trace. It returns nil if the trace is missing,
// unreadable or too large.
func readFindings(f *runner.Failure) []evidence.Finding {
	path := f.Report().Trace
	info, err := os.Stat(path)
	if err != nil || info.Size() > maxEvidenceTraceBytes {
		return nil
	}
	run, err := trace.Read(path)
	if err != nil {
		return nil
	}

	if run.Footer != nil && run.Footer.Check != f.Check && run.Footer.Check != f.FirstCheck() {
		return nil // The trace is of a different run.
	}
	// In a fully minimized run, every remaining fault is necessary, and so is evidence too.
	isFullyShrunk := f.Shrunk != nil && !f.Shrunk.Stopped
	if isFullyShrunk {
		return evidence.FindInShrunk(run)
	}
	return evidence.Find(run)
}

// mentionsFinding reports whether the report already describes finding.
func mentionsFinding(report *contract.Report, finding evidence.Finding) bool {
	return finding.Fact == report.Finding ||
		strings.Contains(report.What.String(), fmt.Sprint(finding.Text))
}

// describeFinding returns the text of a finding, preceded by its virtual time.
func describeFinding(finding evidence.Finding) contract.Message {
	return contract.Say("at %s: %s", trace.ShortStamp(finding.At), finding.Text)
}

// quoteFinding reruns a failure to learn which source lines were executing at the moment of a
// finding, and adds these lines to the report.
func quoteFinding(ctx context.Context, f runner.FailedSeed, finding evidence.Finding) {
	report := f.Report()
	if finding.Moment.Node == "" || report.Code == nil {
		return
	}
	if f.Shrunk == nil && isSlowToRerun(f) {
		return
	}

	tempDir, err := os.MkdirTemp(filepath.Dir(report.Trace), "quote-")
	if err != nil {
		return
	}
	defer os.RemoveAll(tempDir)

	moment, _ := json.Marshal(finding.Moment) // Encoding a struct of scalars cannot fail.
	binary := f.Tally.Job.Binary
	binary.Flags = append(slices.Clone(binary.Flags), "-lab.quote="+string(moment))
	result, reproduced := retrace(ctx, binary, f, tempDir)
	if reproduced && result.Report != nil {
		addFirstNewQuote(report, result.Report.Code)
	}
}

// addFirstNewQuote adds at most one of the candidates (source excerpts) to report: the first whose
// opening line is not in the report yet.
func addFirstNewQuote(report *contract.Report, candidates []contract.Quote) {
	isDuplicate := func(line contract.SourceLine) bool { return containsLine(report.Code, line) }
	for _, quote := range candidates {
		// Truncate the quote at its first duplicate line. Removing only that line would break the
		// next line's remark, which refers to the line above it.
		if i := slices.IndexFunc(quote.Lines, isDuplicate); i >= 0 {
			quote.Lines = quote.Lines[:i]
		}
		// An InText quote is already shown in another field of the report.
		if !quote.InText && len(quote.Lines) > 0 {
			report.Code = append(report.Code, quote)
			return
		}
	}
}

// containsLine reports whether any of the quotes contains the given source line.
func containsLine(quotes []contract.Quote, want contract.SourceLine) bool {
	for _, quote := range quotes {
		for _, line := range quote.Lines {
			if line.File == want.File && line.Line == want.Line {
				return true
			}
		}
	}
	return false
}
