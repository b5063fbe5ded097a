package grade

import (
	"errors"
	"fmt"
	"slices"
)

// Merge combines the result files of a class whose grading was split among several machines. Each
// file covers one portion of the submissions, called a share. Submissions that have no report yet
// are listed as missing. The argument must not be empty.
func Merge(shares []*ClassResults) (Gradebook, error) {
	if err := checkMergeable(shares); err != nil {
		return Gradebook{}, err
	}

	// A late submission can shift others into a different share, and their stale reports stay in
	// the old file. Only the reports of the share that now owns a submission count.
	reports := map[string][]*Report{}
	for _, share := range shares {
		for _, name := range share.Header.SubmissionsInShare() {
			reports[name] = share.ReportsOf(name)
		}
	}

	header := shares[0].Header
	book := Gradebook{Ignored: header.Ignored, Senders: header.Senders}
	for _, name := range header.Submissions {
		book.Reports = append(book.Reports, reports[name]...)
		if reports[name] == nil {
			book.Missing = append(book.Missing,
				UngradedEntry{Name: name, Reason: "not graded yet"})
		}
	}
	return book, checkOneRuntime(book.Reports)
}

// checkMergeable returns an error unless the files are distinct shares of the same grading run.
func checkMergeable(shares []*ClassResults) error {
	first := shares[0]
	powPoints := map[string]float64{}
	for i, share := range shares {
		if err := checkSameRun(first.Header, share.Header); err != nil {
			return fmt.Errorf("%s and %s are from different runs: %w", first.Path, share.Path, err)
		}
		// The parts of the proof-of-work lab changed between releases without changing the header,
		// so compare the points per part in the reports.
		if consistent := share.mergePowPoints(powPoints); !consistent {
			return fmt.Errorf("%s has grades of pow by other parts; run each share again",
				share.Path)
		}
		for _, earlier := range shares[:i] {
			if earlier.Header.Index == share.Header.Index {
				return fmt.Errorf("two files have share %s: %s and %s",
					share.Header.Share, earlier.Path, share.Path)
			}
		}
	}
	return nil
}

// checkSameRun returns an error that describes the difference if a and b are from different runs.
func checkSameRun(a, b Header) error {
	switch {
	case a.Count != b.Count:
		return fmt.Errorf("one has %d shares, the other %d", a.Count, b.Count)
	case !slices.Equal(a.Submissions, b.Submissions):
		return errors.New("different submissions; run each share again")
	case a.Settings != b.Settings:
		return errors.New("different parts, seeds or limits")
	}
	return nil
}
