package quote

import (
	"cmp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// This file shows what a quoted line has compared, stored or returned.

// changesState reports whether s writes a field, other than with the value that the field had.
func (s step) changesState() bool { return s.isWrite() && !s.Step.Values.IsUnchanged() }

// operandsText returns the pattern of s with its values, or "" if there are none.
func (s step) operandsText() string { return s.Step.Values.In(s.Note.Values) }

// describeValues returns a remark such as "2 == 2 && true", "0 == 3: false" or "term: 1 → 2". It
// returns the zero message if there is nothing to say.
func (s step) describeValues() contract.Message {
	operands := s.operandsText()
	switch {
	case s.isCondition() && operands == "":
		return contract.Say("%t", s.True)
	case s.isCondition() && s.True:
		return contract.Verbatim(operands)
	case s.isCondition():
		return contract.Join(": ", contract.Verbatim(operands), contract.Say("%t", s.True))
	case s.isReturn() && operands != "":
		return contract.Say("returns %s", operands)
	case s.isReturn():
		return contract.Message{}
	}
	name, change := s.describeWrite()
	isNew := change.Text == s.Step.Values.New().Text // and there is no old value to show
	switch {
	case change.IsZero(), isNew && strings.HasSuffix(s.Code, "= "+change.Text):
		return contract.Message{}
	case isNew:
		return contract.Verbatim(name + " = " + change.Text)
	}
	return contract.Join(": ", contract.Verbatim(name), change)
}

// describeWrite returns the name of what s has written, such as "nextIndex[2]", and how that has
// changed, if it is known.
func (s step) describeWrite() (name string, change contract.Message) {
	values := s.Step.Values
	stored := values.New().Text
	if stored == "" || stored == stalls.Unshown {
		return s.writtenName(), contract.Message{}
	}
	name = s.operandsText()
	if len(values.Operands) == 1 { // There is no index to fill in.
		name = s.Note.Values
	}
	name = cmp.Or(name, s.writtenName())
	switch {
	case values.IsUnchanged():
		return name, contract.Say("still %s", stored)
	case values.Old.Text == "" || values.Old.Text == stored:
		return name, contract.Verbatim(stored)
	}
	return name, contract.Verbatim(values.Old.Text + " → " + stored)
}

// inSameRounds returns the lines of a quote, in which each condition has the values of the round
// that ran the nearest line above it, among those that it guards.
func (j *journal) inSameRounds(lines []dep) []dep {
	lines = slices.Clone(lines)
	for i, d := range lines {
		for _, inner := range slices.Backward(lines[:i]) {
			if !d.guards(inner.step) || d.Task != inner.Task || !d.remark.IsZero() {
				continue
			}
			round := first(j.before(inner.step), func(s step) bool {
				return s.Note == d.Note || s.isEntryOf(d.step)
			})
			if round.Note == d.Note {
				lines[i].step = round
			}
			break
		}
	}
	return lines
}
