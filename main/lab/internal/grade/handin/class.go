// Package handin turns what students hand in, folders and archives, into a private copy of their
// code.
package handin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/encoding"
	"golang.org/x/text/unicode/norm"

	"6.824/labrpc/labtest/contract"
)

// A Refusal says why a submission gets no grade until somebody has looked at it.
type Refusal struct {
	why        contract.Message
	unreadable bool // an archive is damaged or of another format
}

func (r *Refusal) Error() string { return r.why.String() }

// Message returns the reason in a form that can be translated.
func (r *Refusal) Message() contract.Message { return r.why }

// Refuse returns a [Refusal].
func Refuse(format string, args ...any) error {
	return &Refusal{why: contract.Say(format, args...)}
}

// An Entry is a folder, a file or the uploads of one student, which may be a submission.
type Entry struct {
	Path    string // "" if there are Files
	Name    string // Path as printable text, or the sender of the Files
	Folder  string // for its feedback; unique in a class, even where case does not count
	Ignored string // why it is no submission, "" if it is one

	Files   []File
	Sender  Sender   // zero unless it is from an export of Canvas or Moodle
	Remarks []string // which of the sender's uploads are left out
	// Transient means that no command can name it later: it has Files, or is from a zipped class.
	Transient bool

	isDir  bool
	zipped *zipped // its class, unless that is a folder
}

// A File is one of several uploads.
type File struct {
	Path string
	As   string // its name in the submission
}

// isWhole reports whether the entry can hold a whole submission.
func (e Entry) isWhole() bool { return e.isDir || IsArchive(e.Path) }

// Single returns the entry for a submission that is not in a class.
func Single(path string) Entry {
	e := Entry{Path: path, Name: readable(path)}
	e.Folder = Student(e.Name)
	if e.Folder == ".." {
		e.Folder = "."
	}
	return e
}

// A Roster says how well it knows the author of a submission. It decides between the ways to read
// a name.
type Roster func(submission string, from Sender) Fit

// A Fit is the evidence that a submission is from somebody on a roster.
type Fit int

// The fits, the weakest first.
const (
	Unknown Fit = iota
	ByID
	ByName // of the student or the group, and perhaps by the ID too
)

// List returns all entries of a class, sorted. The class is a folder, or a zip file, for which
// scratch is a temporary folder. outputs are the paths that lab writes or reads. roster may be
// nil.
//
// The students of an export are named by their senders. But in a folder, a student's only archive
// keeps its own name, which scripts for release 184a5fc5 expect, unless there is a roster.
func List(ctx context.Context, class, scratch string, outputs []string, roster Roster) (
	[]Entry, error) {
	top, readDir := class, os.ReadDir
	var z *zipped
	if info, err := os.Stat(class); err == nil && info.Mode().IsRegular() {
		if z, err = openZipped(ctx, class, scratch, roster); err != nil {
			return nil, err
		}
		top, readDir = scratch, z.readDir
	}
	dir := unwrapped(top, class, readDir)
	files, err := readDir(dir)
	if err != nil {
		return nil, err
	}
	var page encoding.Encoding
	if z == nil { // some programs unzip names as they are
		var names []string
		for _, file := range files {
			names = append(names, file.Name())
		}
		page = codePageOf(names, roster)
	}
	var all []Entry
	for _, file := range files {
		path := filepath.Join(dir, file.Name())
		rel, _ := filepath.Rel(top, dir) // it is below top
		e := Single(filepath.Join(class, rel, decode(file.Name(), page)))
		info, err := os.Stat(path) // Unpack reports the error
		e.Path, e.isDir, e.zipped = path, file.IsDir() || (err == nil && info.IsDir()), z
		switch {
		case isForOutputs(path, outputs):
			e.Ignored = "it is lab's own output or input"
		case hiddenEntry(file.Name()) || systemFile.MatchString(file.Name()):
			e.Ignored = "it is hidden"
		}
		all = append(all, e)
	}
	all = bySender(all, roster)
	names := map[string]bool{}
	folders := map[string]bool{}
	for i := range all {
		if e := &all[i]; e.Ignored == "" {
			e.Transient = e.Files != nil || top != class
			if e.Transient || roster != nil {
				e.Sender.Student = e.Sender.label()
			}
			e.Name = unique(e.Name, names, strings.Clone)
			e.Folder = unique(cmp.Or(e.Sender.Student, e.Folder), folders, Fold)
		}
	}
	if len(names) == 0 {
		return nil, errors.New(class + " has no submissions")
	}
	return all, nil
}

// systemFile matches the files that Windows and Excel hide.
var systemFile = regexp.MustCompile(`(?i)^(thumbs\.db|desktop\.ini|~\$.*)$`)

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

// readable returns a path in UTF-8 and without control characters.
func readable(path string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || r == '\uFEFF' {
			return '_'
		}
		return r
	}, decode(path, nil))
}

// hidden reports whether a name is of what version control, editors and macOS leave behind.
func hidden(name string) bool { return strings.HasPrefix(name, ".") || name == "__MACOSX" }

// hiddenEntry is [hidden] for an entry of a class, where a group of Moodle may be called .NET.
func hiddenEntry(name string) bool {
	m := moodleName.FindStringSubmatch(name)
	return hidden(name) && (m == nil || m[3] == "" || strings.HasPrefix(name, "._"))
}

// isOneOf reports whether a path names the same file as one of the others.
func isOneOf(path string, others []string) bool {
	info, err := os.Stat(path)
	return err == nil && slices.ContainsFunc(others, func(other string) bool {
		o, err := os.Stat(other)
		return err == nil && os.SameFile(info, o)
	})
}
