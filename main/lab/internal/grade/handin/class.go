package handin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"6.824/main/internal/charset"
)

// A Roster looks up the author of a submission in the list of students, and reports the strength
// of the match. It is used to choose between the interpretations of an ambiguous file name.
type Roster func(submission string, sender Sender) Evidence

// Evidence says what links a submission to a student on the roster.
type Evidence int

// The strengths of evidence, in increasing order.
const (
	Unknown Evidence = iota // No student was identified.
	ByID                    // Only an ID matches.
	ByName                  // The name of a student or a group matches.
)

// A readDirFunc lists a directory of a class, either on disk or inside a zip file.
type readDirFunc func(dir string) ([]fs.DirEntry, error)

// List returns all entries of a class, sorted by file name. The class is a folder or a zip file; a
// zip file needs the temporary directory scratch. Hidden entries are marked as ignored, and so are
// those in outputs, which lists the lab command's own output and input files. The roster may be
// nil. The encoding is that of names which are not UTF-8. It is an error if the name of a
// submission can't be decoded, since that names its author.
func List(
	ctx context.Context, class, scratch string, outputs []string, roster Roster,
	encoding charset.Encoding,
) ([]Entry, error) {
	var classZip *zippedClass
	if info, err := os.Stat(class); err == nil && info.Mode().IsRegular() {
		classZip, err = openZippedClass(ctx, class, scratch, encoding)
		if err != nil {
			return nil, err
		}
	}
	entries, err := readEntries(class, classZip, encoding)
	if err != nil {
		return nil, err
	}
	for i, entry := range entries {
		entries[i].IgnoreReason = reasonToIgnore(entry.Path, outputs)
		if entries[i].IgnoreReason == "" && isEscaped(filepath.Base(entry.Name)) {
			return nil, fmt.Errorf("%s: %s", entry.Name, encodingAdvice)
		}
	}
	entries = mergeUploads(entries, roster)

	if !slices.ContainsFunc(entries, func(entry Entry) bool { return entry.IgnoreReason == "" }) {
		return nil, errors.New(class + " has no submissions")
	}
	nameSubmissions(entries, roster)
	return entries, nil
}

// readEntries returns an entry for each file and folder of class. If the class is a folder,
// classZip is nil.
func readEntries(class string, classZip *zippedClass, encoding charset.Encoding) ([]Entry, error) {
	root := class
	readDir := os.ReadDir
	if classZip != nil {
		root = classZip.root
		readDir = classZip.readDir
	}
	wrapper := findWrapperDir(root, class, readDir)
	dir := root
	if wrapper != "" {
		dir = filepath.Join(root, wrapper)
	}
	files, err := readDir(dir)
	if err != nil {
		return nil, err
	}

	var entries []Entry
	for _, file := range files {
		entry := NewEntry(filepath.Join(class, wrapper, decodeUnixPath(file.Name(), encoding)))
		entry.Path = filepath.Join(dir, file.Name())
		entry.classZip = classZip
		target, err := os.Stat(entry.Path) // This follows links. Unpack reports any error later.
		entry.isDir = file.IsDir() || (err == nil && target.IsDir())
		entries = append(entries, entry)
	}
	return entries, nil
}

// findWrapperDir returns the name of the only folder in root if that folder holds the submissions,
// and otherwise "". Zipping a folder, or unzipping into one, adds such a level.
func findWrapperDir(root, class string, readDir readDirFunc) string {
	files, _ := readDir(root) // The caller runs into the same error, and reports it.
	files = withoutHiddenEntries(files)
	if len(files) != 1 || !files[0].IsDir() || isUpload(files[0]) {
		return ""
	}

	name := files[0].Name()
	// root differs from class only if the class is a zip file.
	isNamedLikeZip := root != class && name == BaseName(class)
	children, _ := readDir(filepath.Join(root, name))
	if isNamedLikeZip || slices.ContainsFunc(children, isUpload) {
		return name
	}
	return ""
}

// systemFile matches the hidden files that Windows and Excel create.
var systemFile = regexp.MustCompile(`(?i)^(thumbs\.db|desktop\.ini|~\$.*)$`)

// reasonToIgnore explains why the file at path is not a submission, or returns "".
func reasonToIgnore(path string, outputs []string) string {
	if isOutputEntry(path, outputs) {
		return "it is lab's own output or input"
	}
	if name := filepath.Base(path); isHiddenEntry(name) || systemFile.MatchString(name) {
		return "it is hidden"
	}
	return ""
}

// nameSubmissions gives each submission a unique name and a unique feedback folder.
//
// Uploads from Canvas or Moodle are listed under the sender's name. There is one exception, on
// which existing scripts rely: without a roster, a submission that is a single archive or folder
// on disk is listed under its file name. The function also sets [Entry.IsTransient].
func nameSubmissions(entries []Entry, roster Roster) {
	takenNames := map[string]bool{}
	takenFolders := map[string]bool{}
	for i := range entries {
		entry := &entries[i]
		if entry.IgnoreReason != "" {
			continue
		}
		entry.IsTransient = entry.Files != nil || entry.classZip != nil
		if entry.IsTransient || roster != nil {
			entry.Sender.Student = entry.Sender.label()
		}

		entry.Name = uniqueName(entry.Name, func(name string) bool { return takenNames[name] })
		takenNames[entry.Name] = true

		folder := cmp.Or(entry.Sender.Student, entry.FeedbackDir)
		entry.FeedbackDir = uniqueName(folder, func(name string) bool {
			return takenFolders[FoldName(name)]
		})
		takenFolders[FoldName(entry.FeedbackDir)] = true
	}
}

// uniqueName returns the first of name, name~2, name~3 and so on that is not taken.
func uniqueName(name string, isTaken func(string) bool) string {
	candidate := name
	for n := 2; isTaken(candidate); n++ {
		candidate = fmt.Sprintf("%s~%d", name, n)
	}
	return candidate
}
