// Package hints explains test failures at three levels of detail: what went wrong, which rule was
// violated, and the likely mistake in the code. Each suite keeps these texts in its [File], whose
// format is described in parse.go.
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

// MaxLevel is the highest level of detail that a user can request with the -hints flag.
const MaxLevel = 3

//go:embed hints.words
var wordsFile embed.FS

// Texts holds the headings and fixed phrases that are printed around hints, in each language.
var Texts = words.MustLoad(wordsFile, "hints.words")

// A Hint explains the failure of a check, which is a named assertion of a test suite.
type Hint struct {
	Check string // the name of the check
	// Headline summarizes any failure of the check, in a lower-case clause of at most 55 columns.
	// It may be empty.
	Headline     string
	Explanation  string   // what a failure of the check means
	Impact       string   // the possible impact on users, in at most 85 columns; optional
	Rule         string   // the violated rule, with a reference to the paper
	MistakeNames []string // names of the mistakes that can make the check fail
}

// A Mistake is a common bug in solutions of a lab.
type Mistake struct {
	Name string
	// Text describes the mistake to the user. It may be empty if FactNames and ReportPatterns are
	// empty, because the mistake is then never suggested.
	Text    string
	Mutants []string // names of the mutants (deliberately buggy solutions) with this mistake

	// The mistake may be suggested if the run's trace shows one of the facts in FactNames (see
	// package evidence), or if the failure report matches one of ReportPatterns.
	FactNames      []string
	ReportPatterns []ReportPattern
}

// A Book holds the hints and the common mistakes of a suite, in one language.
type Book struct {
	Hints    []*Hint
	Mistakes []*Mistake

	lang words.Language
}

// Load reads the [File] of each directory that has one. If several files have a text for the same
// check or mistake, the first one takes precedence. A text without a translation stays in English.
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

// AddLayer adds the book of a lower layer, such as the Raft under a key/value store, whose checks
// also run in this suite. It prefixes the names of the mistakes with the layer's name, and drops
// their report patterns, so that they are suggested only on evidence from the trace.
func (b *Book) AddLayer(layer string, lower *Book) {
	for _, m := range lower.Mistakes {
		b.Mistakes = append(b.Mistakes, &Mistake{
			Name:      layer + " " + m.Name,
			Text:      Texts.Say(b.lang, "hint.below", "layer", layer, "mistake", m.Text),
			FactNames: m.FactNames,
		})
	}
	for _, original := range lower.Hints {
		hint := *original
		hint.MistakeNames = nil
		for _, name := range original.MistakeNames {
			hint.MistakeNames = append(hint.MistakeNames, layer+" "+name)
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
