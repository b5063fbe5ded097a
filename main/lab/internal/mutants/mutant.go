// Package mutants runs a suite against implementations with one known bug each. A mutant that
// survives shows a hole in the suite.
package mutants

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/textfile"
	"6.824/main/lab/internal/build/patch"
)

// Mutant is a patch that puts one bug into the reference. Its file has header lines `Key: value`,
// which may continue on indented lines, and then a unified diff against the module's root.
type Mutant struct {
	File     string   // relative to the directory of the mutants, with slashes, as cases name it
	Name     string   // Name
	Breaks   string   // Breaks: the rule that the bug violates
	Origin   string   // Origin: the real bug behind it, or "written for this suite"
	KilledBy []string // Killed-by: the scenarios that should find it, separated by commas
	Patch    *patch.Patch
}

// Again returns the command that runs the suite against the mutant again and prints the failure.
func (m *Mutant) Again(suite string) string {
	return shell.Join("lab", "mutants", suite, "-v", "-run", "^"+regexp.QuoteMeta(m.Name)+"$")
}

// Load reads all mutants below a directory, *.patch, sorted by file name.
func Load(dir string) ([]*Mutant, error) {
	var found []*Mutant
	var wrong []error
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || filepath.Ext(path) != ".patch" {
			return err
		}
		m, err := read(path)
		if err != nil {
			wrong = append(wrong, fmt.Errorf("%s: %w", path, err))
			return nil
		}
		if m.File, err = filepath.Rel(dir, path); err != nil {
			return err
		}
		m.File = filepath.ToSlash(m.File)
		found = append(found, m)
		return nil
	})
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return found, errors.Join(append(wrong, err)...)
}

// renamed maps the former files of mutants, which stored cases name, to their present files.
var renamed = map[string]string{
	"node/floods-heeded.patch":                 "node/no-rate-limit.patch",
	"node/payments-told-one-by-one.patch":      "node/payments-announced-singly.patch",
	"node/tip-not-told.patch":                  "node/tip-not-announced.patch",
	"only-own-blocks-told.patch":               "only-own-blocks-sent.patch",
	"strangers/stalled-survey-forgotten.patch": "strangers/stalled-presync-forgotten.patch",
	"strangers/survey-not-held-to.patch":       "strangers/redownload-unchecked.patch",
	"strangers/survey-not-repeated.patch":      "strangers/no-redownload.patch",
}

// Index returns the index of the mutant that has the given file or had it in a release, or -1.
func Index(all []*Mutant, file string) int {
	file = strings.ReplaceAll(file, `\`, "/") // as earlier releases wrote it on Windows
	return slices.IndexFunc(all, func(m *Mutant) bool {
		return m.File == file || m.File == renamed[file]
	})
}

func read(path string) (*Mutant, error) {
	text, err := textfile.ReadFile(path)
	if err != nil {
		return nil, err
	}
	p, err := patch.Parse(bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	m := &Mutant{Patch: p}
	if err := m.header(p.Preamble); err != nil {
		return nil, err
	}
	return m, nil
}

// header parses the header.
func (m *Mutant) header(text string) error {
	var last *string
	var killedBy string
	for line := range strings.Lines(text) {
		trimmed := strings.TrimSpace(line)
		switch {
		case trimmed == "" || strings.HasPrefix(trimmed, "#"):
			continue
		case (line[0] == ' ' || line[0] == '\t') && last != nil:
			*last += " " + trimmed
			continue
		}
		key, value, ok := strings.Cut(trimmed, ":")
		fields := map[string]*string{"name": &m.Name, "breaks": &m.Breaks, "origin": &m.Origin,
			"killed-by": &killedBy}
		field := fields[strings.ToLower(key)]
		if !ok || field == nil {
			return fmt.Errorf("header: %q is none of Name, Breaks, Origin and Killed-by", trimmed)
		}
		*field, last = strings.TrimSpace(value), field
	}
	for _, name := range strings.Split(killedBy, ",") {
		name = strings.TrimSpace(name)
		if name != "" && !slices.Contains(m.KilledBy, name) {
			m.KilledBy = append(m.KilledBy, name)
		}
	}
	if m.Name == "" || m.Breaks == "" {
		return errors.New("header: Name and Breaks are needed")
	}
	return nil
}
