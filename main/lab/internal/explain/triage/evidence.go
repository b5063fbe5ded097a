package triage

import (
	"context"
	"fmt"
	"os"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/hints/evidence"
	"6.824/main/lab/internal/run/runner"
)

// maxEvidenceTraceBytes is the size of the largest trace that is searched for evidence.
const maxEvidenceTraceBytes = 64 << 20

// addEvidence searches a failure's trace for a broken rule of the protocol, such as a server that
// votes twice. It adds the most relevant one that the report does not mention yet. A mere symptom,
// which correct code can show too, is left to the hints. It may rerun the seed to record the
// trace.
func (e *Explainer) addEvidence(ctx context.Context, f runner.FailedSeed) {
	if f.PanickedOrDied() {
		return
	}
	retraceViolation(ctx, f)

	guide, _ := e.guideFor(ctx, f.Tally.Job.Scenario.Suite) // After an error, the guide is empty.
	for _, mistake := range guide.LikelyMistakes(f.Failure) {
		finding := mistake.Finding
		if finding == nil || !finding.BreaksRule || mentionsFinding(f.Report(), *finding) {
			continue
		}
		f.Observations = describeFinding(*finding)
		f.ObservedInHints = e.HintLevel == hintLevelMistakes // avoids printing the finding twice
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
