package hints

import (
	"cmp"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/hints/evidence"
)

// Steps is the number of steps of a hint.
const Steps = 3

// most is how many mistakes the last step names at most.
const most = 2

// A Failure has the facts from which hints are chosen.
type Failure struct {
	Check    string           // the first rule that broke
	What     contract.Message // what was observed, mistakes in RPCs, and the quotes' headings
	Findings []evidence.Finding
}

// A Guess is a mistake for which a failure has evidence: Seen, or else Reported.
type Guess struct {
	*Mistake
	Seen     *evidence.Finding // what speaks for it in the trace
	Reported contract.Message  // the words of the report that are typical of it

	basis, order int
}

// The bases of a guess, the strongest first.
const (
	breach      = iota // the trace shows that it breaks a rule
	fittingSign        // the trace has a sign of it, and it can lead to this failure
	reported           // the check, or what that has observed, is typical of it
)

// Likely returns the mistakes for which a failure has evidence, the likeliest first. That a
// mistake often fails the check is no evidence. Among findings of equal strength the earliest
// counts most, since the later ones may follow from it.
func (b *Book) Likely(f Failure) (all []Guess) {
	from := cmp.Or(b.On(f.Check), &Hint{}).From
	for _, m := range b.Mistakes {
		g := Guess{Mistake: m}
		seen := m.seen(f.Findings)
		for _, s := range m.Typical {
			g.Reported = s.in(f)
			if !g.Reported.IsZero() {
				break
			}
		}
		switch {
		case seen >= 0 && f.Findings[seen].Breach:
			g.Seen = &f.Findings[seen]
			g.basis = breach
			g.order = seen
		case seen >= 0 && (slices.Contains(from, m.Name) || !g.Reported.IsZero()):
			g.Seen = &f.Findings[seen]
			g.basis = fittingSign
			g.order = seen
		case !g.Reported.IsZero():
			g.basis = reported
		default:
			continue
		}
		all = append(all, g)
	}
	slices.SortStableFunc(all, func(a, b Guess) int {
		return cmp.Or(cmp.Compare(a.basis, b.basis), cmp.Compare(a.order, b.order))
	})
	return all[:min(most, len(all))]
}

// seen returns the index of the strongest finding that speaks for the mistake, or -1.
func (m *Mistake) seen(findings []evidence.Finding) int {
	best := -1
	for i, f := range findings {
		if slices.Contains(m.Evidence, f.Fact) &&
			(best < 0 || (f.Breach && !findings[best].Breach)) {
			best = i
		}
	}
	return best
}
