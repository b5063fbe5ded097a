package hints

import (
	"cmp"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/hints/evidence"
)

// maxGuesses is the highest number of mistakes that are suggested for one failure.
const maxGuesses = 2

// A Failure holds what is known about a failed run.
type Failure struct {
	Check string // the name of the first check that failed
	// What is the text of the report: the observation, any warnings about misused RPCs, and the
	// headings of the quoted code.
	What     contract.Message
	Findings []evidence.Finding // the facts in the run's trace, the earliest first
}

// A Guess is a mistake that may have caused a failure, with the evidence for it. At least one of
// the two kinds of evidence is set.
type Guess struct {
	*Mistake
	Finding *evidence.Finding // the fact in the trace that points to the mistake, or nil
	Excerpt contract.Message  // the part of the report that is typical of the mistake, or zero

	basis        basis
	findingIndex int // the position of the finding in Failure.Findings; 0 if there is no finding
}

// A basis is the kind of evidence on which a guess rests. Lower values are stronger.
type basis int

const (
	basisBrokenRule    basis = iota // the trace shows that the code breaks a rule
	basisSymptom                    // the trace shows a symptom, and the mistake fits the failure
	basisTypicalReport              // only the report is typical of the mistake
)

// LikelyMistakes returns the mistakes for which a failure has evidence, the likeliest first. That
// a mistake often fails the same check is not evidence by itself. Among findings of equal
// strength, the earliest ranks highest, since the later findings may be its consequences.
func (b *Book) LikelyMistakes(f Failure) []Guess {
	hint := b.HintFor(f.Check)
	var guesses []Guess
	for _, m := range b.Mistakes {
		canFailCheck := hint != nil && slices.Contains(hint.From, m.Name)
		if guess, ok := m.weighEvidence(f, canFailCheck); ok {
			guesses = append(guesses, guess)
		}
	}

	slices.SortStableFunc(guesses, func(a, b Guess) int {
		return cmp.Or(cmp.Compare(a.basis, b.basis), cmp.Compare(a.findingIndex, b.findingIndex))
	})
	return guesses[:min(maxGuesses, len(guesses))]
}

// weighEvidence returns the guess that the mistake has caused a failure, or false if there is no
// evidence for that. canFailCheck says whether the hint of the failed check lists the mistake.
func (m *Mistake) weighEvidence(f Failure, canFailCheck bool) (Guess, bool) {
	guess := Guess{Mistake: m, Excerpt: m.matchReport(f), basis: basisTypicalReport}
	reportIsTypical := !guess.Excerpt.IsZero()

	i := m.strongestFinding(f.Findings)
	if i < 0 {
		return guess, reportIsTypical
	}
	switch {
	case f.Findings[i].BreaksRule:
		guess.basis = basisBrokenRule
	case canFailCheck || reportIsTypical:
		guess.basis = basisSymptom
	default: // correct code may show a symptom, too
		return Guess{}, false
	}
	guess.Finding = &f.Findings[i]
	guess.findingIndex = i
	return guess, true
}

// matchReport returns the part of a failure's report that is typical of the mistake, or the zero
// message.
func (m *Mistake) matchReport(f Failure) contract.Message {
	for _, pattern := range m.Typical {
		if excerpt := pattern.match(f); !excerpt.IsZero() {
			return excerpt
		}
	}
	return contract.Message{}
}

// strongestFinding returns the index of the first broken rule that points to the mistake, or else
// the index of the first such symptom, or else -1.
func (m *Mistake) strongestFinding(findings []evidence.Finding) int {
	firstSymptom := -1
	for i, f := range findings {
		if !slices.Contains(m.Evidence, f.Fact) {
			continue
		}
		if f.BreaksRule {
			return i
		}
		if firstSymptom < 0 {
			firstSymptom = i
		}
	}
	return firstSymptom
}
