package hints

import (
	"fmt"
	"strings"

	"6.824/main/lab/internal/lang/translation"
)

// parse adds the contents of a [File] to the book. The file consists of records that blank lines
// separate. A record describes either a [Hint] or a [Mistake]:
//
//	# A comment.
//	Check: one vote per term | a server voted twice
//	What: A server has voted for two candidates
//	  in one term.
//	Harm: Two leaders can accept conflicting commands.
//	Rule: A server votes at most once per term (§5.2).
//	From: vote-not-saved, vote-cleared
//
//	Mistake: vote-not-saved
//	Text: votedFor is not persisted before the reply.
//	Evidence: vote-lost-in-a-crash
//	Typical: check a vote is on disk before it is granted
//	Mutants: vote-not-persisted
//
// An indented line continues the previous field. The headline after " | " is optional. A record
// may repeat Check, for checks that share a hint, and Typical, whose value is a [ReportPattern].
func (b *Book) parse(text string, translations translation.Passages) error {
	for paragraph := range strings.SplitSeq(text, "\n\n") {
		r, err := parseRecord(paragraph)
		if err != nil {
			return err
		}
		if len(r) == 0 {
			continue
		}

		switch {
		case r.isHint():
			b.addHints(r, translations)
		case r.isMistake():
			if err := b.addMistake(r, translations); err != nil {
				return err
			}
		default:
			return fmt.Errorf("%q needs Check, What, Rule and From, or Mistake, Text and Mutants",
				strings.TrimSpace(paragraph))
		}
	}
	return nil
}

// addHints adds a hint for each check of a record.
func (b *Book) addHints(r record, translations translation.Passages) {
	for _, value := range r["Check"] {
		check, headline, _ := strings.Cut(value, " | ")
		b.Hints = append(b.Hints, &Hint{
			Check:    check,
			Headline: translations.Translate(headline),
			What:     translations.Translate(r.text("What")),
			Harm:     translations.Translate(r.text("Harm")),
			Rule:     translations.Translate(r.text("Rule")),
			From:     r.list("From"),
		})
	}
}

// addMistake adds the mistake of a record. If the book already has a mistake of that name, the
// record adds to its mutants and its evidence, and supplies its text if that is missing.
func (b *Book) addMistake(r record, translations translation.Passages) error {
	name := r.text("Mistake")
	m := b.findMistake(name)
	if m == nil {
		patterns, err := parseReportPatterns(r)
		if err != nil {
			return fmt.Errorf("the mistake %s: %w", name, err)
		}
		m = &Mistake{Name: name, Typical: patterns}
		b.Mistakes = append(b.Mistakes, m)
	}

	if m.Text == "" {
		m.Text = translations.Translate(r.text("Text"))
	}
	m.Mutants = append(m.Mutants, r.list("Mutants")...)
	m.Evidence = append(m.Evidence, r.list("Evidence")...)
	return nil
}

// A record maps the name of each field to its values, one for each occurrence of the field.
type record map[string][]string

// parseRecord parses lines of the form "Name: value", with their continuation lines.
func parseRecord(paragraph string) (record, error) {
	r := record{}
	currentField := ""
	for line := range strings.Lines(paragraph) {
		trimmed := strings.TrimSpace(line)
		if trimmed == "" || strings.HasPrefix(line, "#") {
			continue
		}
		if strings.HasPrefix(line, " ") && currentField != "" {
			values := r[currentField]
			last := len(values) - 1
			values[last] = strings.TrimSpace(values[last] + " " + trimmed)
			continue
		}

		name, value, ok := strings.Cut(trimmed, ":")
		if !ok {
			return nil, fmt.Errorf("%q is no field", trimmed)
		}
		currentField = name
		r[name] = append(r[name], strings.TrimSpace(value))
	}
	return r, nil
}

// text returns the values of a field, joined by spaces.
func (r record) text(field string) string { return strings.Join(r[field], " ") }

// list returns the names in a field, which commas or spaces separate.
func (r record) list(field string) []string {
	return strings.FieldsFunc(r.text(field), func(c rune) bool { return c == ',' || c == ' ' })
}

// isHint reports whether the record has all fields that a hint requires.
func (r record) isHint() bool {
	return r["Check"] != nil && r.text("What") != "" && r.text("Rule") != "" &&
		r.text("From") != ""
}

// isMistake reports whether the record has all fields that a mistake requires. Text is required
// only if a report can name the mistake.
func (r record) isMistake() bool {
	if r["Mistake"] == nil || r["Mutants"] == nil {
		return false
	}
	needsText := r.text("Evidence") != "" || r.text("Typical") != "" || r.text("Report") != ""
	return !needsText || r.text("Text") != ""
}
