package handin

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"

	"6.824/main/lab/internal/build/course"
)

// An upload is a file or folder in an export from Canvas or Moodle, with its parsed name.
type upload struct {
	uploadName
	entry Entry
}

// A senderKey is the same for all uploads of one sender.
type senderKey struct{ system, id string }

func (s Sender) key() senderKey {
	if s.System == Moodle { // A group and a student may have the same ID, so include the name.
		return senderKey{system: Moodle, id: s.label()}
	}
	return senderKey{system: Canvas, id: s.ID}
}

// mergeUploads combines all uploads of each sender into one entry, which takes the position of the
// first. All other entries are kept as they are.
func mergeUploads(entries []Entry, roster Roster) []Entry {
	bySender := map[senderKey][]upload{}
	senderOfEntry := make([]senderKey, len(entries)) // zero for entries that are not uploads
	for i, entry := range entries {
		name, ok := parseUploadName(entry.Name, roster)
		if !ok || entry.IgnoreReason != "" {
			continue
		}
		entry.Sender = name.sender
		key := name.sender.key()
		senderOfEntry[i] = key
		bySender[key] = append(bySender[key], upload{uploadName: name, entry: entry})
	}

	// Names such as lab_1_2024_ann.zip and lab_1_2024_bob.zip only look like Canvas uploads of one
	// sender. When in doubt, keep them as separate submissions: a teacher notices an extra row,
	// but not a missing one.
	isOnlySender := len(bySender) == 1
	for key, uploads := range bySender {
		if key.system != Canvas {
			continue
		}
		if areInconsistent(uploads) || (isOnlySender && areSeparateSubmissions(uploads)) {
			delete(bySender, key)
		}
	}

	var merged []Entry
	for i, entry := range entries {
		uploads := bySender[senderOfEntry[i]]
		if len(uploads) == 0 {
			merged = append(merged, entry)
		} else if uploads[0].entry.Path == entry.Path {
			merged = append(merged, combineUploads(uploads))
		}
	}
	return merged
}

// areInconsistent reports whether uploads with one sender ID cannot be from Canvas, because they
// have different sender names or use one file ID for different files.
func areInconsistent(uploads []upload) bool {
	stemByFileID := map[string]string{}
	for _, u := range uploads {
		if u.sender.Name != uploads[0].sender.Name {
			return true
		}
		if u.fileID == "" {
			continue
		}
		stem := BaseName(u.originalName) // An archive and its unpacked folder are the same file.
		if earlier, ok := stemByFileID[u.fileID]; ok && earlier != stem {
			return true
		}
		stemByFileID[u.fileID] = stem
	}
	return false
}

// duplicateSuffix matches what Canvas or a browser inserts before the extension if a name is
// taken: a number as in "raft-1.go" or "raft (1).go", or a UUID.
var duplicateSuffix = regexp.MustCompile(
	`(-\d+|-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}| ?\(\d+\))+` +
		`(?P<extension>(\.[A-Za-z][A-Za-z0-9]*)+)$`)

// areSeparateSubmissions reports whether uploads hold too many versions of the code to be from one
// student. Each archive or folder counts as a version. One student may have two versions only if
// an upload looks like a resubmission, because it is late or has a [duplicateSuffix].
func areSeparateSubmissions(uploads []upload) bool {
	versions := 0
	looksResubmitted := false
	seen := map[string]bool{}
	for _, u := range uploads {
		if u.entry.isDirOrArchive() {
			versions++
		} else if seen[u.originalName] {
			// Canvas renames a student's duplicate files, so a repeated name implies two or more
			// versions.
			versions = max(versions+1, 2)
		}
		seen[u.originalName] = true
		if u.sender.IsLate || duplicateSuffix.MatchString(u.originalName) {
			looksResubmitted = true
		}
	}
	if looksResubmitted {
		return versions > 2
	}
	return versions > 1
}

// combineUploads returns the entry that consists of the uploads of one sender.
func combineUploads(uploads []upload) Entry {
	if len(uploads) == 1 && uploads[0].entry.isDirOrArchive() {
		return uploads[0].entry
	}

	// Sort by descending file ID. A longer string of digits is a larger number.
	newestFirst := slices.Clone(uploads)
	slices.SortStableFunc(newestFirst, func(a, b upload) int {
		return cmp.Or(cmp.Compare(len(b.fileID), len(a.fileID)), cmp.Compare(b.fileID, a.fileID))
	})

	newest := newestFirst[0].entry
	combined := NewEntry(filepath.Join(filepath.Dir(newest.Name), newest.Sender.label()))
	combined.Path = ""
	combined.Sender = newest.Sender
	combined.classZip = newest.classZip
	for _, u := range newestFirst {
		combined.addFile(u)
	}
	return combined
}

// addFile adds an upload to e.Files, unless a newer version of it is already there.
func (e *Entry) addFile(u upload) {
	name := u.originalName
	if u.sender.System == Canvas && !u.entry.isDir {
		// The exact name matters: Go would not treat raft_test-1.go as a test file.
		name = duplicateSuffix.ReplaceAllString(name, "${extension}")
	}

	existingIndex := slices.IndexFunc(e.Files, func(file File) bool {
		return FoldName(file.Name) == FoldName(name)
	})
	if existingIndex >= 0 && u.isSupersededBy(e.Files[existingIndex]) {
		e.Remarks = append(e.Remarks, "a newer upload replaces "+u.originalName)
		return
	}
	// A numeric prefix keeps the file from replacing another one or being skipped as hidden.
	if existingIndex >= 0 || name == "" || isHidden(name) {
		name = fmt.Sprintf("%d-%s", len(e.Files), name)
	}
	e.Files = append(e.Files, File{Path: u.entry.Path, Name: name})
}

// isSupersededBy reports whether u is an older version of a file with the same name. Go files must
// also share a declaration, since part-1.go and part-2.go may be two different files.
func (u upload) isSupersededBy(newer File) bool {
	switch {
	case u.fileID == "" || u.entry.isDir:
		return false
	case filepath.Ext(u.originalName) != ".go":
		return true
	case u.entry.classZip != nil:
		return u.entry.classZip.shareDeclaration(u.entry.Path, newer.Path)
	default:
		return course.DeclareCommonName(u.entry.Path, newer.Path)
	}
}
