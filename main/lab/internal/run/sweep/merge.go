package sweep

import (
	"fmt"
	"slices"

	"6.824/main/lab/internal/run/runner"
)

// Merged is the result of a run, from the result files of its shares.
type Merged struct {
	Tallies []*runner.Tally
	Header  Header     // shared by the files, apart from the share's number
	Missing []int      // shares without a file
	Partial []*Results // unfinished files; the tallies include them
}

// Merge adds up the result files of one run. Files may be missing. Files of different runs, or two
// files of one share, are an error.
func Merge(all []*Results) (*Merged, error) {
	m := &Merged{Header: all[0].Header}
	byShare := map[int]*Results{}
	for _, r := range all {
		if err := together(all[0].Header, r.Header); err != nil {
			return nil, fmt.Errorf("%s and %s are from different runs: %w", all[0].Path, r.Path,
				err)
		}
		if other := byShare[r.Header.I]; other != nil {
			return nil, fmt.Errorf("two files have share %s: %s and %s", r.Header.Share,
				other.Path, r.Path)
		}
		byShare[r.Header.I] = r
	}
	for i := range m.Header.N {
		switch r := byShare[i+1]; {
		case r == nil:
			m.Missing = append(m.Missing, i+1)
		case !r.Complete:
			m.Partial = append(m.Partial, r)
		}
	}
	for i, sc := range m.Header.Scenarios {
		job := sc.job(Share{1, 1}, 0, m.Header.Race)
		for _, r := range all {
			job.Before = append(job.Before, r.Parts[i]...)
		}
		t := runner.NewTally(job)
		t.Stopped = slices.ContainsFunc(all,
			func(r *Results) bool { return slices.Contains(r.Stopped, i) })
		m.Tallies = append(m.Tallies, t)
	}
	return m, m.whole(all)
}

// whole returns an error if a complete share lacks seeds, unless their scenario was stopped early.
func (m *Merged) whole(all []*Results) error {
	for _, r := range all {
		for i, sc := range m.Header.Scenarios {
			done := 0
			for _, p := range r.Parts[i] {
				done += p.Done
			}
			if want := sc.job(r.Header.Share, i, false).Seeds; r.Complete && done < want &&
				!slices.Contains(r.Stopped, i) {
				return fmt.Errorf("%s: marked as complete, but has only %d of %d seeds of %s/%s",
					r.Path, done, want, sc.Suite, sc.Name)
			}
		}
	}
	return nil
}
