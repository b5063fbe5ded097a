// Package mutants measures a test suite by running it against mutants, which are implementations
// with one deliberate bug each. The suite kills a mutant if some test fails. A mutant that
// survives reveals a gap in the suite.
//
// A [Tester] runs the mutants that are stored as patch files. A [Campaign] runs the mutants that
// package mutate generates.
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

// A Mutant is a patch that adds one bug to the reference implementation. Its file has a header,
// whose values may continue on indented lines, and then a unified diff against the module's root:
//
//	Name: votes twice
//	Breaks: a server votes at most once per term
//	Origin: written for this suite
//	Killed-by: TestReElection2A, TestLateVotes
//	--- a/raft/consensus/election.go
type Mutant struct {
	File     string // slash-separated path, relative to the directory of the mutants
	Name     string
	Breaks   string   // rule that the bug violates
	Origin   string   // real bug that the mutant reproduces, or "written for this suite"
	KilledBy []string // scenarios that are expected to find the bug
	Patch    *patch.Patch
}

// ReproCommand returns the shell command that runs suite against the mutant, and prints the
// failure.
func (m *Mutant) ReproCommand(suite string) string {
	return shell.Join("lab", "mutants", suite, "-v", "-run", "^"+regexp.QuoteMeta(m.Name)+"$")
}

// baseName returns the name of the mutant's file without directory and extension.
func (m *Mutant) baseName() string { return strings.TrimSuffix(filepath.Base(m.File), ".patch") }

// Load reads all *.patch files in and below dir, in lexical order. If some are invalid, it returns
// the valid mutants together with all errors. A directory that does not exist has no mutants.
func Load(dir string) ([]*Mutant, error) {
	var mutants []*Mutant
	var errs []error
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || filepath.Ext(path) != ".patch" {
			return err
		}
		mutant, err := readMutant(path)
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", path, err))
			return nil
		}
		relative, err := filepath.Rel(dir, path)
		if err != nil {
			return err
		}
		mutant.File = filepath.ToSlash(relative)
		mutants = append(mutants, mutant)
		return nil
	})
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return mutants, errors.Join(append(errs, err)...)
}

// renamedFiles maps former file names of mutants to current ones. Saved failures still use the
// former names.
var renamedFiles = map[string]string{
	"node/floods-heeded.patch":                 "node/no-rate-limit.patch",
	"node/payments-told-one-by-one.patch":      "node/payments-announced-singly.patch",
	"node/tip-not-told.patch":                  "node/tip-not-announced.patch",
	"only-own-blocks-told.patch":               "only-own-blocks-sent.patch",
	"strangers/stalled-survey-forgotten.patch": "strangers/stalled-presync-forgotten.patch",
	"strangers/survey-not-held-to.patch":       "strangers/redownload-unchecked.patch",
	"strangers/survey-not-repeated.patch":      "strangers/no-redownload.patch",
}

// Index returns the index of the mutant whose current or former file name is file, or -1.
func Index(mutants []*Mutant, file string) int {
	file = strings.ReplaceAll(file, `\`, "/") // Earlier releases stored backslashes on Windows.
	return slices.IndexFunc(mutants, func(m *Mutant) bool {
		return m.File == file || m.File == renamedFiles[file]
	})
}

// readMutant parses the patch file at path.
func readMutant(path string) (*Mutant, error) {
	text, err := textfile.ReadFile(path)
	if err != nil {
		return nil, err
	}
	diff, err := patch.Parse(bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	mutant := &Mutant{Patch: diff}
	if err := mutant.parseHeader(diff.Preamble); err != nil {
		return nil, err
	}
	return mutant, nil
}

// parseHeader sets the mutant's fields from the text before the diff. It ignores blank lines, and
// comments that begin with "#".
func (m *Mutant) parseHeader(text string) error {
	var killedBy string
	fields := map[string]*string{
		"name":      &m.Name,
		"breaks":    &m.Breaks,
		"origin":    &m.Origin,
		"killed-by": &killedBy,
	}

	var current *string
	for line := range strings.Lines(text) {
		trimmed := strings.TrimSpace(line)
		if trimmed == "" || strings.HasPrefix(trimmed, "#") {
			continue
		}
		isIndented := line[0] == ' ' || line[0] == '\t'
		if isIndented && current != nil {
			*current += " " + trimmed
			continue
		}
		key, value, ok := strings.Cut(trimmed, ":")
		current = fields[strings.ToLower(key)]
		if !ok || current == nil {
			return fmt.Errorf("header: %q is none of Name, Breaks, Origin and Killed-by", trimmed)
		}
		*current = strings.TrimSpace(value)
	}
	if m.Name == "" || m.Breaks == "" {
		return errors.New("header: Name and Breaks are needed")
	}

	for name := range strings.SplitSeq(killedBy, ",") {
		name = strings.TrimSpace(name)
		if name != "" && !slices.Contains(m.KilledBy, name) {
			m.KilledBy = append(m.KilledBy, name)
		}
	}
	return nil
}
