package grader

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/handin"
	"6.824/main/lab/internal/run/sweep"
)

// OpenClass lists the submissions in class, which is a folder or a zip file, and returns those
// that belong to share, the portion of the class that this process grades. It also opens or
// creates the result file, which may hold the reports of an earlier run. If resultPath is "",
// results are kept only in memory. OpenClass also sets g.OrphanedFeedback.
func (g *Grader) OpenClass(
	ctx context.Context, class string, share sweep.Share, resultPath string,
) ([]handin.Entry, *grade.ClassResults, error) {
	scratch := filepath.Join(g.Scratch, "class")
	if err := os.MkdirAll(scratch, 0o700); err != nil { // Submissions may run as other users.
		return nil, nil, err
	}
	entries, err := handin.List(ctx, class, scratch, g.Outputs, g.Roster, g.ArchiveEncoding)
	if err != nil {
		return nil, nil, fmt.Errorf("-class: %w", err)
	}
	g.OrphanedFeedback = g.findOrphanedFeedback(entries)

	header := g.resultHeader(entries, share)
	results, err := g.openResults(resultPath, header)
	if err != nil {
		return nil, nil, fmt.Errorf("-result: %w", err)
	}

	entries = slices.DeleteFunc(entries, func(entry handin.Entry) bool {
		return entry.IgnoreReason != "" ||
			!slices.Contains(header.SubmissionsInShare(), entry.Name)
	})
	return entries, results, nil
}

// resultHeader returns the header of the result file for one share of entries.
func (g *Grader) resultHeader(entries []handin.Entry, share sweep.Share) grade.Header {
	header := grade.Header{
		Share:    share,
		Settings: g.Settings.String(),
		Senders:  map[string]handin.Sender{},
	}
	for _, entry := range entries {
		if entry.Sender.System != "" {
			header.Senders[entry.Name] = entry.Sender
		}
		if entry.IgnoreReason == "" {
			header.Submissions = append(header.Submissions, entry.Name)
		} else {
			ignored := grade.UngradedEntry{Name: entry.Name, Reason: entry.IgnoreReason}
			header.Ignored = append(header.Ignored, ignored)
		}
	}
	return header
}

// openResults opens the result file at path, and checks that it fits the grading scheme.
func (g *Grader) openResults(path string, header grade.Header) (*grade.ClassResults, error) {
	if path == "" {
		return &grade.ClassResults{Header: header}, nil
	}
	results, err := grade.Open(path, header)
	if err != nil {
		return nil, err
	}
	return results, results.CheckPowParts(g.Scheme)
}

// GradeClass grades entries and stores their reports in results. It reuses the stored reports of
// unchanged submissions. Before each entry, it calls onStart with the entry's index.
//
// Cancellation of ctx is not an error. In that case, partial holds the incomplete reports of the
// entry that was being graded.
func (g *Grader) GradeClass(
	ctx context.Context, entries []handin.Entry, results *grade.ClassResults,
	onStart func(index int),
) (book grade.Gradebook, partial []*grade.Report, err error) {
	book = grade.Gradebook{Ignored: results.Header.Ignored, Senders: results.Header.Senders}
	for i, entry := range entries {
		onStart(i)
		reports, err := g.gradeEntry(ctx, entry, results)
		switch {
		case ctx.Err() != nil:
			return book, reports, nil
		case isError[fatalError](err):
			return book, nil, err
		case err != nil:
			missing := grade.UngradedEntry{Name: entry.Name, Reason: err.Error()}
			book.Missing = append(book.Missing, missing)
		default:
			book.Reports = append(book.Reports, reports...)
		}
	}
	return book, nil, nil
}

// gradeEntry returns the reports of one submission, and brings results up to date.
func (g *Grader) gradeEntry(
	ctx context.Context, entry handin.Entry, results *grade.ClassResults,
) ([]*grade.Report, error) {
	s, err := g.unpack(ctx, entry, g.Labs())
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(s.scratch)

	// Reuse the stored reports if the submission is unchanged. Those of earlier releases are not
	// reused, since they may be of another runtime.
	if stored := results.ReportsOf(entry.Name); len(stored) > 0 && stored[0].Digest != "" {
		isUnchanged := stored[0].Digest == s.digest
		hasSameWording := stored[0].Hints == g.Hints && stored[0].Lang == g.Lang
		hasRuntime := stored[0].Runtime != ""
		if isUnchanged && hasSameWording && hasRuntime && s.isFeedbackCurrent(stored) {
			return stored, nil
		}
		if !isUnchanged {
			// Remove the stale reports now, in case grading is interrupted.
			if err := results.Set(entry.Name); err != nil {
				return nil, fatalFlagError("-result", err)
			}
		}
	}

	s.results = results
	s.box, err = g.Containment.NewBox(s.scratch, s.copyDir())
	if err != nil {
		return nil, err
	}
	defer s.box.Close()
	reports, err := s.gradeAllLabs(ctx)
	if err != nil {
		return reports, err
	}
	if err := results.Set(entry.Name, reports...); err != nil {
		return nil, fatalFlagError("-result", err)
	}
	return reports, nil
}
