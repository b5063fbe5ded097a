package hints

import (
	"fmt"
	"strings"

	"6.824/main/lab/internal/lang/translation"
)

// parse adds the contents of a [File] to the book, using translations for the user-visible texts.
// The file consists of records separated by blank lines. A record describes either a [Hint] or a
// [Mistake]:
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
// An indented line continues the previous field.
//
// In a hint, Check is the name of a check, optionally followed by " | " and a headline. It may be
// repeated for checks that share the hint. What explains the failure, the optional Harm gives its
// impact, Rule states the violated rule, and From lists the mistakes that can cause it.
//
// In a mistake, Text describes the bug, and Mutants lists the deliberately buggy solutions that
// contain it. Two optional fields say how to recognize it: Evidence lists facts to look for in the
// trace, and Typical, which may be repeated, is a [ReportPattern].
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

// addHints adds one hint for each Check field in r.
func (b *Book) addHints(r record, translations translation.Passages) {
	for _, value := range r["Check"] {
		check, headline, _ := strings.Cut(value, " | ")
		b.Hints = append(b.Hints, &Hint{
			Check:        check,
			Headline:     translations.Translate(headline),
			Explanation:  translations.Translate(r.text("What")),
			Impact:       translations.Translate(r.text("Harm")),
			Rule:         translations.Translate(r.text("Rule")),
			MistakeNames: r.list("From"),
		})
	}
}

// addMistake adds the mistake described by r. If the book already has a mistake with that name, r
// is merged into it: mutants and facts are appended, Text is used only if the mistake has none,
// and r's report patterns are ignored.
func (b *Book) addMistake(r record, translations translation.Passages) error {
	name := r.text("Mistake")
	m := b.findMistake(name)
	if m == nil {
		patterns, err := parseReportPatterns(r)
		if err != nil {
			return fmt.Errorf("the mistake %s: %w", name, err)
		}
		m = &Mistake{Name: name, ReportPatterns: patterns}
		b.Mistakes = append(b.Mistakes, m)
	}

	if m.Text == "" {
		m.Text = translations.Translate(r.text("Text"))
	}
	m.Mutants = append(m.Mutants, r.list("Mutants")...)
	m.FactNames = append(m.FactNames, r.list("Evidence")...)
	return nil
}

// A record maps the name of each field to its values, one for each occurrence of the field.
type record map[string][]string

// parseRecord parses lines of the form "Name: value", with their continuation lines. It skips
// comments and blank lines.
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
			return nil, fmt.Errorf("%q is not of the form NAME: VALUE", trimmed)
		}
		currentField = name
		r[name] = append(r[name], strings.TrimSpace(value))
	}
	return r, nil
}

// text returns the values of a field, joined by spaces.
func (r record) text(field string) string { return strings.Join(r[field], " ") }

// list splits the value of a field at commas and spaces.
func (r record) list(field string) []string {
	return strings.FieldsFunc(r.text(field), func(c rune) bool { return c == ',' || c == ' ' })
}

// isHint reports whether the record has all fields that a hint requires.
func (r record) isHint() bool {
	return r["Check"] != nil && r.text("What") != "" && r.text("Rule") != "" &&
		r.text("From") != ""
}

// isMistake reports whether the record has all fields that a mistake requires. Text is required
// only if the record has an Evidence, Typical or Report field, because otherwise the mistake is
// never shown to a user.
func (r record) isMistake() bool {
	if r["Mistake"] == nil || r["Mutants"] == nil {
		return false
	}
	needsText := r.text("Evidence") != "" || r.text("Typical") != ""
	return !needsText || r.text("Text") != ""
}
