// Package hints explains the failures of the suites in three steps: what broke, which rule says
// so, and the likely mistake. Each suite keeps these texts in a file beside its checks, whose
// format parse.go describes.
package hints

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"6.824/labrpc/labtest/textfile"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/lang/translation"
)

// File is the name of the file with a suite's hints.
const File = "hints.txt"

// Steps is the number of steps in which a failure is explained. A user may ask for fewer.
const Steps = 3

//go:embed hints.words
var wordsFile embed.FS

// Texts has the headings and fixed phrases that are printed around hints, in each language.
var Texts = words.MustLoad(wordsFile, "hints.words")

// A Hint explains the failure of a check.
type Hint struct {
	Check string // the name of the check
	// Headline summarizes any failure of the check, in a lower-case clause of at most 55 columns.
	// It may be empty.
	Headline string
	What     string   // what a failure of the check means
	Harm     string   // what could go wrong for a user, in at most 85 columns; may be empty
	Rule     string   // the rule that the code must follow, and its place in the paper
	From     []string // the names of the mistakes that can make the check fail
}

// A Mistake is a common bug in solutions of a lab.
type Mistake struct {
	Name string
	// Text describes the mistake to the user. It may be empty if Evidence and Typical are empty,
	// since no report can then name the mistake.
	Text    string
	Mutants []string // the names of the mutants that make this mistake

	Evidence []string        // the names of the facts in a trace that point to this mistake
	Typical  []ReportPattern // a report that matches any of these points to this mistake
}

// A Book holds the hints and the common mistakes of a suite, in one language.
type Book struct {
	Hints    []*Hint
	Mistakes []*Mistake

	lang words.Language
}

// Load reads the [File] of each directory that has one. If several files have a text for the same
// check or mistake, the first text counts. A text without a translation stays in English.
func Load(lang words.Language, dirs ...string) (*Book, error) {
	b := &Book{lang: lang}
	for _, dir := range dirs {
		if err := b.loadDir(dir); err != nil {
			return nil, fmt.Errorf("%s: %w", filepath.Join(dir, File), err)
		}
	}
	return b, nil
}

// loadDir adds the contents of a directory's [File], if that exists.
func (b *Book) loadDir(dir string) error {
	text, err := textfile.ReadFile(filepath.Join(dir, File))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}

	var translations translation.Passages
	if b.lang == words.Chinese {
		translations, err = translation.Load(os.DirFS(dir), File)
		if err != nil {
			return err
		}
	}
	return b.parse(string(text), translations)
}

// AddLayer adds the book of a lower layer, such as the Raft under a key/value store, whose
// checks also run in this suite. It prefixes the names of the mistakes with the layer's name, and
// drops their report patterns, so that only facts in a trace can point to them.
func (b *Book) AddLayer(layer string, lower *Book) {
	for _, m := range lower.Mistakes {
		b.Mistakes = append(b.Mistakes, &Mistake{
			Name:     layer + " " + m.Name,
			Text:     Texts.Say(b.lang, "hint.below", "layer", layer, "mistake", m.Text),
			Evidence: m.Evidence,
		})
	}
	for _, original := range lower.Hints {
		hint := *original
		hint.From = nil
		for _, name := range original.From {
			hint.From = append(hint.From, layer+" "+name)
		}
		b.Hints = append(b.Hints, &hint)
	}
}

// HintFor returns the hint for the named check, or nil.
func (b *Book) HintFor(check string) *Hint {
	for _, h := range b.Hints {
		if h.Check == check {
			return h
		}
	}
	return nil
}

// findMistake returns the mistake with the given name, or nil.
func (b *Book) findMistake(name string) *Mistake {
	for _, m := range b.Mistakes {
		if m.Name == name {
			return m
		}
	}
	return nil
}
