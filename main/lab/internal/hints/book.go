// Package hints explains the failures of the suites in three steps: what broke, which rule says
// so, and the likely mistake. Each suite has its texts in a file beside its checks.
package hints

import (
	"cmp"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/textfile"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/lang/translation"
)

// File is the name of the file with a suite's hints.
const File = "hints.txt"

//go:embed hints.words
var textFile embed.FS

// Texts are what is printed around hints.
var Texts = words.MustLoad(textFile, "hints.words")

// Hint explains the failure of a check. In a [File], checks can share the lines What, Harm, Rule
// and From. Each check has its own line "Check: NAME | HEADLINE".
type Hint struct {
	Check    string
	Headline string   // a lower-case clause of at most 55 columns, true of each failure; may be ""
	What     string   // broke
	Harm     string   // what could go wrong for a user, in at most 85 columns; may be ""
	Rule     string   // with its place in the paper
	From     []string // names of the mistakes that can lead here
}

// Mistake is a usual one. Each of its lines Typical is a [Sign], with conditions such as "check
// NAME", "key TEXT", "node NAME" and "value TEXT" that are joined by " & ". Name a check alone only
// if no other mistake is likely to fail it.
type Mistake struct {
	Name    string
	Text    string   // "" if nothing speaks for it, so that no report can name it
	Mutants []string // that make it

	Evidence []string // the facts of package evidence that speak for it
	Typical  []Sign   // any of them speaks for it
}

// Book has the hints of a suite.
type Book struct {
	Hints    []*Hint
	Mistakes []*Mistake

	lang       words.Language
	translated translation.Passages // of the file that is being read
}

// Load reads the hints of the suites in several directories, those without any included. If two
// have a text on one check or mistake, the first one counts. Untranslated texts stay English.
func Load(lang words.Language, dirs ...string) (*Book, error) {
	b := &Book{lang: lang}
	for _, dir := range dirs {
		path := filepath.Join(dir, File)
		text, err := textfile.ReadFile(path)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err == nil && lang == words.Chinese {
			b.translated, err = translation.Load(os.DirFS(dir), File)
		}
		if err == nil {
			err = b.parse(string(text))
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
	}
	return b, nil
}

// parse adds the hints of a file. Blank lines separate them. Each consists of fields `Name: text`,
// which continue on indented lines; lines that begin with # are comments. The name of a check may
// be followed by " | " and its headline.
func (b *Book) parse(text string) error {
	for _, part := range strings.Split(text, "\n\n") {
		fields, err := fieldsOf(part)
		if err != nil {
			return err
		}
		get := func(name string) string { return strings.Join(fields[name], " ") }
		prose := func(name string) string { return b.translated.Of(get(name)) }
		switch {
		case len(fields) == 0:
		case fields["Check"] != nil && get("What") != "" && get("Rule") != "" && get("From") != "":
			for _, line := range fields["Check"] {
				check, headline, _ := strings.Cut(line, " | ")
				b.Hints = append(b.Hints, &Hint{Check: check, Headline: b.translated.Of(headline),
					What: prose("What"), Harm: prose("Harm"), Rule: prose("Rule"),
					From: list(get("From"))})
			}
		case fields["Mistake"] != nil && fields["Mutants"] != nil &&
			(get("Text") != "" || get("Evidence")+get("Typical")+get("Report") == ""):
			m := b.mistake(get("Mistake"))
			if m == nil {
				m = &Mistake{Name: get("Mistake")}
				if m.Typical, err = signsOf(fields); err != nil {
					return fmt.Errorf("the mistake %s: %w", m.Name, err)
				}
				b.Mistakes = append(b.Mistakes, m)
			}
			m.Text = cmp.Or(m.Text, prose("Text"))
			m.Mutants = append(m.Mutants, list(get("Mutants"))...)
			m.Evidence = append(m.Evidence, list(get("Evidence"))...)
		default:
			return fmt.Errorf("%q needs Check, What, Rule and From, or Mistake, Text and Mutants",
				strings.TrimSpace(part))
		}
	}
	return nil
}

func fieldsOf(part string) (map[string][]string, error) {
	fields := map[string][]string{}
	last := ""
	for line := range strings.Lines(part) {
		trimmed := strings.TrimSpace(line)
		switch {
		case trimmed == "" || line[0] == '#':
		case line[0] == ' ' && last != "":
			values := fields[last]
			values[len(values)-1] = strings.TrimSpace(values[len(values)-1] + " " + trimmed)
		default:
			name, value, ok := strings.Cut(trimmed, ":")
			if !ok {
				return nil, fmt.Errorf("%q is no field", trimmed)
			}
			last = name
			fields[name] = append(fields[name], strings.TrimSpace(value))
		}
	}
	return fields, nil
}

// list splits names that are separated by commas.
func list(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' })
}

// Borrow adds the hints and mistakes of a layer below, such as a store's Raft. Only findings lead
// to these mistakes.
func (b *Book) Borrow(layer string, below *Book) {
	for _, m := range below.Mistakes {
		b.Mistakes = append(b.Mistakes, &Mistake{Name: layer + " " + m.Name,
			Text:     Texts.Say(b.lang, "hint.below", "layer", layer, "mistake", m.Text),
			Evidence: m.Evidence})
	}
	for _, h := range below.Hints { // the layer's rules are checked in this suite, too
		borrowed := *h
		borrowed.From = nil
		for _, name := range h.From {
			borrowed.From = append(borrowed.From, layer+" "+name)
		}
		b.Hints = append(b.Hints, &borrowed)
	}
}

// On returns the hint on a check, nil if there is none.
func (b *Book) On(check string) *Hint {
	for _, h := range b.Hints {
		if h.Check == check {
			return h
		}
	}
	return nil
}

// mistake returns the mistake of a name, nil if there is none.
func (b *Book) mistake(name string) *Mistake {
	i := slices.IndexFunc(b.Mistakes, func(m *Mistake) bool { return m.Name == name })
	if i < 0 {
		return nil
	}
	return b.Mistakes[i]
}
