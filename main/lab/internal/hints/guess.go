package hints

import (
	"cmp"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/hints/evidence"
)

// maxGuesses is the maximum number of mistakes suggested for one failure.
const maxGuesses = 2

// A Failure holds what is known about a failed run.
type Failure struct {
	Check string // the name of the first check that failed
	// ReportText is the text of the failure report: the description of the violation, any warnings
	// about misused RPCs, and the headings of the source excerpts.
	ReportText contract.Message
	// Findings lists the suspicious behaviors found in the run's trace, the earliest first. Each
	// is either a protocol violation, or a symptom that can also occur in correct code.
	Findings []evidence.Finding
}

// A Guess is a mistake that may have caused a failure, with the evidence for it. At least one of
// Finding and Excerpt is set.
type Guess struct {
	*Mistake
	Finding *evidence.Finding // the finding that indicates the mistake, or nil
	Excerpt contract.Message  // the report text matching the mistake's patterns, or zero

	rank         evidenceRank
	findingIndex int // the position of the finding in Failure.Findings; 0 if there is no finding
}

// An evidenceRank orders guesses by the strength of their evidence. Lower values are stronger.
type evidenceRank int

const (
	// rankViolation means that the trace shows a protocol violation that indicates the mistake.
	rankViolation evidenceRank = iota
	// rankSymptom means that the trace shows a symptom of the mistake. In addition, either the
	// failed check's hint lists the mistake, or the report matches one of the mistake's patterns.
	rankSymptom
	// rankReportOnly means that the report matches one of the mistake's patterns, but the trace
	// shows no sign of the mistake.
	rankReportOnly
)

// LikelyMistakes returns up to maxGuesses mistakes that may have caused f, the likeliest first.
// Each needs evidence in the trace or the report: a mistake is not suggested merely because the
// failed check's hint lists it. Among guesses of equal rank, the one with the earliest finding
// comes first, because later findings may be its consequences.
func (b *Book) LikelyMistakes(f Failure) []Guess {
	hint := b.HintFor(f.Check)
	var guesses []Guess
	for _, m := range b.Mistakes {
		isListedInHint := hint != nil && slices.Contains(hint.MistakeNames, m.Name)
		if guess, ok := m.weighEvidence(f, isListedInHint); ok {
			guesses = append(guesses, guess)
		}
	}

	slices.SortStableFunc(guesses, func(a, b Guess) int {
		return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(a.findingIndex, b.findingIndex))
	})
	return guesses[:min(maxGuesses, len(guesses))]
}

// weighEvidence collects and ranks the evidence that m caused f. It returns false if the evidence
// is insufficient. isListedInHint is true if the failed check's hint lists m as a possible cause.
func (m *Mistake) weighEvidence(f Failure, isListedInHint bool) (Guess, bool) {
	guess := Guess{Mistake: m, Excerpt: m.matchReport(f), rank: rankReportOnly}
	reportMatches := !guess.Excerpt.IsZero()

	i := m.strongestFinding(f.Findings)
	if i < 0 {
		return guess, reportMatches
	}
	switch {
	case f.Findings[i].BreaksRule:
		guess.rank = rankViolation
	case isListedInHint || reportMatches:
		guess.rank = rankSymptom
	default: // a symptom alone is insufficient, since it can occur in correct code
		return Guess{}, false
	}
	guess.Finding = &f.Findings[i]
	guess.findingIndex = i
	return guess, true
}

// matchReport returns the excerpt of f's report for the first of m's patterns that matches, or the
// zero Message if none matches.
func (m *Mistake) matchReport(f Failure) contract.Message {
	for _, pattern := range m.ReportPatterns {
		if excerpt := pattern.match(f); !excerpt.IsZero() {
			return excerpt
		}
	}
	return contract.Message{}
}

// strongestFinding returns the index of the best evidence for m in findings: the first protocol
// violation that indicates m, or else the first symptom of m. It returns -1 if there is neither.
func (m *Mistake) strongestFinding(findings []evidence.Finding) int {
	firstSymptom := -1
	for i, f := range findings {
		if !slices.Contains(m.FactNames, f.Fact) {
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
