// Package handin turns what students hand in, folders and archives, into a private copy of their
// code.
package handin

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/unicode/norm"
)

// A Refusal says why a submission gets no grade until somebody has looked at it.
type Refusal struct {
	Why        string
	unreadable bool // an archive is damaged or of another format
}

func (r *Refusal) Error() string { return r.Why }

// Refuse returns a [Refusal].
func Refuse(format string, args ...any) error {
	return &Refusal{Why: fmt.Sprintf(format, args...)}
}

// An Entry is a folder or a file that may be a submission.
type Entry struct {
	Path    string
	Name    string // Path as printable text
	Folder  string // for its feedback; unique in a class, even where case does not count
	Ignored string // why it is no submission, "" if it is one
}

// Single returns the entry for a submission that is not in a class.
func Single(path string) Entry {
	e := Entry{Path: path, Name: readable(path)}
	if e.Folder = Student(e.Name); e.Folder == ".." {
		e.Folder = "."
	}
	return e
}

// List returns all entries of a class's folder, sorted. outputs are the paths that lab writes.
func List(class string, outputs []string) ([]Entry, error) {
	files, err := os.ReadDir(class)
	if err != nil {
		return nil, err
	}
	var all []Entry
	names, folders := map[string]bool{}, map[string]bool{}
	for _, file := range files {
		e := Single(filepath.Join(class, file.Name()))
		info, err := os.Stat(e.Path) // Unpack reports the error
		switch {
		case isForOutputs(e.Path, outputs):
			e.Ignored = "it is lab's own output"
		case hidden(file.Name()):
			e.Ignored = "it is hidden"
		case err == nil && !info.IsDir() && !IsArchive(e.Path):
			e.Ignored = "it is neither a folder nor an archive"
		default:
			e.Name = unique(e.Name, names, strings.Clone)
			e.Folder = unique(e.Folder, folders, Fold)
		}
		all = append(all, e)
	}
	if !slices.ContainsFunc(all, func(e Entry) bool { return e.Ignored == "" }) {
		return nil, errors.New(class + " has no directories or archives")
	}
	return all, nil
}

// unique returns name, with a number if its key is taken, and takes the key of the result.
func unique(name string, taken map[string]bool, key func(string) string) string {
	result := name
	for n := 2; taken[key(result)]; n++ {
		result = fmt.Sprintf("%s~%d", name, n)
	}
	taken[key(result)] = true
	return result
}

var archiveSuffix = regexp.MustCompile(`(?i)(\.(zip|tar|tgz|gz|bz2|xz|zst|rar|7z))+$`)

// IsArchive reports whether a file is named like an archive, even of a format that is refused.
func IsArchive(name string) bool { return archiveSuffix.MatchString(name) }

// Student returns the name of a submission without its directory and an archive's extension.
func Student(submission string) string {
	return archiveSuffix.ReplaceAllString(filepath.Base(filepath.Clean(submission)), "")
}

// Fold returns one string for all names that macOS or Windows take for the same.
func Fold(name string) string { return strings.ToLower(norm.NFC.String(name)) }

// decoded returns a file name in UTF-8. Any other is taken to be from Chinese Windows.
func decoded(name string) string {
	if !utf8.ValidString(name) {
		name, _ = simplifiedchinese.GB18030.NewDecoder().String(name) // replaces what is invalid
	}
	return name
}

// readable returns a path in UTF-8 and without control characters.
func readable(path string) string {
	parts := strings.Split(path, "/")
	for i, part := range parts {
		parts[i] = decoded(part)
	}
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || r == '\uFEFF' {
			return '_'
		}
		return r
	}, strings.Join(parts, "/"))
}

// hidden reports whether a name is of what version control, editors and macOS leave behind.
func hidden(name string) bool { return strings.HasPrefix(name, ".") || name == "__MACOSX" }

// isOneOf reports whether a path names the same file as one of the others.
func isOneOf(path string, others []string) bool {
	info, err := os.Stat(path)
	return err == nil && slices.ContainsFunc(others, func(other string) bool {
		o, err := os.Stat(other)
		return err == nil && os.SameFile(info, o)
	})
}
