package handin

import (
	"cmp"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Canvas and Moodle encode the uploader in the name of each file that they export. This file
// parses those names. The formats are defined by lib/content_zipper.rb in instructure/canvas-lms,
// and by mod/assign/classes/downloader.php and its predecessors in moodle/moodle.

// The supported learning management systems.
const (
	Canvas = "Canvas"
	Moodle = "Moodle"
)

// A Sender is the student or the group that uploaded a file.
type Sender struct {
	System string `json:"system"` // [Canvas] or [Moodle]
	ID     string `json:"id"`     // ID in that system; in Moodle, valid for one assignment only
	Name   string `json:"name"`
	IsLate bool   `json:"late,omitempty"` // whether the upload was after the due date
	// Student is the name used in grades and for the feedback folder, and is the same for every
	// upload of the sender. If it is "", the submission's file name is used instead.
	Student string `json:"student,omitempty"`
}

// label returns the name and the ID as the export joins them, such as "doejane_101".
func (s Sender) label() string {
	if s.Name == "" || s.ID == "" {
		return s.Name + s.ID
	}
	return s.Name + "_" + s.ID
}

// An uploadName is the parsed name of an exported file or folder.
type uploadName struct {
	sender       Sender
	fileID       string // Canvas's number for the file, which grows over time; may be ""
	originalName string // name under which the file was uploaded
}

// isUpload reports whether file is named like an export from Canvas or Moodle.
func isUpload(file fs.DirEntry) bool {
	_, ok := parseUploadName(printableName(file.Name()), nil)
	return ok
}

// parseUploadName parses the last element of path, and reports whether it is from an export. If
// the name is ambiguous and roster is not nil, the interpretation that fits the roster best wins.
func parseUploadName(path string, roster Roster) (uploadName, bool) {
	name := filepath.Base(path)
	if parsed, ok := parseMoodleName(name); ok {
		return parsed, true
	}
	candidates := parseCanvasName(name)
	if len(candidates) == 0 {
		return uploadName{}, false
	}
	if roster == nil || len(candidates) == 1 {
		return candidates[0], true
	}
	// In a tie, MaxFunc returns the first candidate, which is the most likely one.
	best := slices.MaxFunc(candidates, func(a, b uploadName) int {
		return cmp.Compare(roster(path, a.sender), roster(path, b.sender))
	})
	return best, true
}

// moodlePattern matches names such as "Jane Doe_7_assignsubmission_file_raft.go".
var moodlePattern = regexp.MustCompile(
	`^(.*?)` + // 1: sender's name
		`(?:_(\d+))?` + // 2: sender's ID; absent for Moodle's default group
		`_assignsubmission_([a-z0-9]+)` + // 3: type of submission, such as "file"
		`(?:_(.*))?$`) // 4: original file name; absent for a folder

// parseMoodleName parses name, and reports whether it is in Moodle's format.
func parseMoodleName(name string) (uploadName, bool) {
	groups := moodlePattern.FindStringSubmatch(name)
	if groups == nil {
		return uploadName{}, false
	}
	return uploadName{
		sender:       Sender{System: Moodle, Name: groups[1], ID: groups[2]},
		originalName: cmp.Or(groups[4], groups[3]),
	}, true
}

// A Canvas name consists of the sender's name, an underscore and a suffix, as in
// "doejane_LATE_101_9001_raft.go" or "doejane_101_link.html". An anonymous upload has only the
// suffix, as in "anon_x7Ab2_9001_raft.go".
var (
	canvasSenderPattern = regexp.MustCompile(`^[\pL\pM\pN_]*$`)
	canvasSuffixPattern = regexp.MustCompile(
		`^(?:(LATE|late)_)?` + // 1: mark of a late upload
			`(\d+|anon_[[:alnum:]]{5})_` + // 2: sender's ID
			`(?:(\d+)_(.+)` + // 3, 4: ID and original name of a file, or
			`|((?:text|link)\.html))$`) // 5: page for a submitted text or link
)

// parseCanvasName returns every interpretation of name in Canvas's format, the most likely first.
// There can be several: "team_3_101_9001_x.go" is x.go from team_3, or 9001_x.go from team.
func parseCanvasName(name string) []uploadName {
	var candidates []uploadName
	nameless, isSuffixOnly := parseCanvasParts("", name)
	if isSuffixOnly && strings.HasPrefix(nameless.sender.ID, "anon_") {
		candidates = append(candidates, nameless)
	}
	for i, r := range name {
		if r != '_' {
			continue
		}
		// Skip a split that yields the same file as an earlier one. It mistakes the marker LATE
		// for a part of the sender's name.
		parsed, ok := parseCanvasParts(name[:i], name[i+1:])
		if ok && !slices.ContainsFunc(candidates, parsed.isSameFile) {
			candidates = append(candidates, parsed)
		}
	}
	if len(candidates) == 0 && isSuffixOnly {
		return []uploadName{nameless}
	}

	if i := slices.IndexFunc(candidates, uploadName.hasPlausibleIDs); i > 0 {
		candidates[0], candidates[i] = candidates[i], candidates[0]
	}
	return candidates
}

// parseCanvasParts parses a Canvas file name that was split into the sender's name and the suffix,
// and reports whether both parts are valid.
func parseCanvasParts(senderName, suffix string) (uploadName, bool) {
	groups := canvasSuffixPattern.FindStringSubmatch(suffix)
	if groups == nil || !canvasSenderPattern.MatchString(senderName) {
		return uploadName{}, false
	}
	isLate := groups[1] != ""
	return uploadName{
		sender:       Sender{System: Canvas, Name: senderName, ID: groups[2], IsLate: isLate},
		fileID:       groups[3],
		originalName: cmp.Or(groups[4], groups[5]),
	}, true
}

func (n uploadName) isSameFile(other uploadName) bool {
	return n.fileID == other.fileID && n.originalName == other.originalName
}

// hasPlausibleIDs reports whether the IDs are long enough to be from a Canvas site, which has many
// users and files. A short number is more likely the end of a name such as team_3.
func (n uploadName) hasPlausibleIDs() bool {
	const minDigits = 3
	return len(n.sender.ID) >= minDigits && (n.fileID == "" || len(n.fileID) >= minDigits)
}
