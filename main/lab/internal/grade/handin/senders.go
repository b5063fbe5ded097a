package handin

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// A Sender is who an upload is from, as the export of a learning management system names them.
type Sender struct {
	System string `json:"system"` // [Canvas] or [Moodle]
	ID     string `json:"id"`     // there; Moodle's is valid for one assignment
	Name   string `json:"name"`   // of a student or a group
	Late   bool   `json:"late,omitempty"`
	// Student is the name in grades and of the feedback's folder, whatever was uploaded and when.
	// It is "" if the submission's own name is used: see [List].
	Student string `json:"student,omitempty"`
}

// label returns the name and the ID, as the export joins them.
func (s Sender) label() string {
	if s.Name == "" || s.ID == "" {
		return s.Name + s.ID
	}
	return s.Name + "_" + s.ID
}

// The systems whose exports are known.
const (
	Canvas = "Canvas"
	Moodle = "Moodle"
)

// The names in an export. Canvas's are from lib/content_zipper.rb of instructure/canvas-lms, and
// Moodle's from mod/assign/classes/downloader.php of moodle/moodle and its predecessors.
var (
	// What follows the name in doejane_LATE_101_9001_raft.go and doejane_101_link.html, and all of
	// anon_x7Ab2_9001_raft.go
	canvasRest = regexp.MustCompile(
		`^(?:(LATE|late)_)?(\d+|anon_[[:alnum:]]{5})_(?:(\d+)_(.+)|((?:text|link)\.html))$`)
	canvasName = regexp.MustCompile(`^[\pL\pM\pN_]*$`)
	// Jane Doe_7_assignsubmission_file, perhaps with _ or _raft.go; the default group has no ID
	moodleName = regexp.MustCompile(`^((.*?)(?:_(\d+))?)_assignsubmission_([a-z0-9]+)(?:_(.*))?$`)
	// What Canvas or a browser puts before the extension if a name is taken.
	copyNumber = regexp.MustCompile(
		`(-\d+|-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}| ?\(\d+\))+((\.[A-Za-z][A-Za-z0-9]*)+)$`)
)

// An upload is a file or folder of an export.
type upload struct {
	Entry
	number string // Canvas's ID of the file, which grows with time
	as     string // the name that the sender gave it
}

// parseUpload reads the name of an entry, and reports whether it is from an export.
func parseUpload(e Entry, roster Roster) (upload, bool) {
	name := filepath.Base(e.Name)
	if m := moodleName.FindStringSubmatch(name); m != nil {
		e.Sender = Sender{System: Moodle, ID: m[3], Name: m[2]}
		return upload{Entry: e, as: cmp.Or(m[5], m[4])}, true
	}
	all := canvasReadings(e, name)
	if all == nil {
		return upload{}, false
	}
	if roster == nil || len(all) == 1 {
		return all[0], true
	}
	return slices.MaxFunc(all, func(a, b upload) int { // the first of equals
		return cmp.Compare(roster(a.Name, a.Sender), roster(b.Name, b.Sender))
	}), true
}

// canvasReadings returns the ways to read a name as Canvas's, the likeliest first. A group's name
// may end in a number and a file's may begin with one: team_3_101_9001_x.go is x.go of team_3, or
// 9001_x.go of team.
func canvasReadings(e Entry, name string) (all []upload) {
	read := func(sender, rest string) {
		m := canvasRest.FindStringSubmatch(rest)
		if m == nil || !canvasName.MatchString(sender) {
			return
		}
		e.Sender = Sender{System: Canvas, ID: m[2], Name: sender, Late: m[1] != ""}
		u := upload{Entry: e, number: m[3], as: m[4] + m[5]}
		same := func(o upload) bool { return o.as == u.as && o.number == u.number }
		if !slices.ContainsFunc(all, same) { // or else LATE has become a part of the name
			all = append(all, u)
		}
	}
	read("", name)
	if all != nil && !strings.HasPrefix(all[0].Sender.ID, "anon_") {
		all = nil // only anonymous students have no name
	}
	for i, r := range name {
		if r == '_' {
			read(name[:i], name[i+1:])
		}
	}
	if all == nil {
		read("", name)
	}
	// Groups are counted from 1, while Canvas has counted its users and files for years.
	small := func(number string) bool { return len(number) == 1 || len(number) == 2 }
	i := slices.IndexFunc(all,
		func(u upload) bool { return !small(u.Sender.ID) && !small(u.number) })
	if i > 0 {
		all[0], all[i] = all[i], all[0]
	}
	return all
}

// key is the same for all uploads of a sender. In Moodle, a group and a student may share an ID.
func (u upload) key() string {
	if u.Sender.System == Moodle {
		return Moodle + u.Sender.label()
	}
	return Canvas + u.Sender.ID
}

// bySender joins the entries of each sender into one, in the place of the first.
func bySender(entries []Entry, roster Roster) (joined []Entry) {
	uploads := map[string][]upload{}
	keys := make([]string, len(entries)) // "" for what is no upload
	for i, e := range entries {
		if u, ok := parseUpload(e, roster); ok && e.Ignored == "" {
			keys[i], uploads[u.key()] = u.key(), append(uploads[u.key()], u)
		}
	}
	senders := len(uploads)
	maps.DeleteFunc(uploads, func(_ string, all []upload) bool { return byChance(all, senders) })
	for i, e := range entries {
		switch all := uploads[keys[i]]; {
		case all == nil:
			joined = append(joined, e)
		case all[0].Path == e.Path:
			joined = append(joined, join(all))
		}
	}
	return joined
}

// byChance reports whether names only look like Canvas's, and are of several students:
// lab_1_2024_ann.zip and lab_1_2024_bob.zip. senders is how many the class seems to have. In doubt
// they are of several, since a row too many is noticed, and a missing one is not.
func byChance(all []upload, senders int) bool {
	byNumber := map[string]string{}
	seen := map[string]bool{}
	rivals, marked := 0, false // rivals are uploads that would replace or hide each other
	for _, u := range all {
		if u.Sender.System != Canvas {
			return false
		}
		other, taken := byNumber[u.number]
		if u.Sender.Name != all[0].Sender.Name ||
			(taken && u.number != "" && other != Student(u.as)) {
			return true
		}
		if u.isWhole() {
			rivals++
		} else if seen[u.as] { // Canvas would have numbered it
			rivals = max(rivals, 1) + 1
		}
		byNumber[u.number] = Student(u.as)
		seen[u.as] = true
		marked = marked || u.Sender.Late || copyNumber.MatchString(u.as)
	}
	return senders == 1 && (rivals > 2 || (rivals == 2 && !marked))
}

// join returns the entry for the uploads of one sender.
func join(all []upload) Entry {
	if len(all) == 1 && all[0].isWhole() {
		return all[0].Entry
	}
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b upload) int { // the newest first
		return cmp.Or(len(b.number)-len(a.number), strings.Compare(b.number, a.number))
	})
	e := Single(filepath.Join(filepath.Dir(all[0].Name), all[0].Sender.label()))
	e.Path = ""
	e.Sender = all[0].Sender
	e.zipped = all[0].zipped
	for _, u := range all {
		name := u.as
		if u.Sender.System == Canvas && !u.isDir {
			name = copyNumber.ReplaceAllString(name, "$3") // test_test-1.go is a test
		}
		i := slices.IndexFunc(e.Files, func(f File) bool { return Fold(f.As) == Fold(name) })
		switch {
		case i < 0 && name != "" && !hidden(name):
			e.Files = append(e.Files, File{u.Path, name})
		case i >= 0 && u.number != "" && !u.isDir &&
			(filepath.Ext(name) != ".go" || u.zipped.overlap(u.Path, e.Files[i].Path)):
			e.Remarks = append(e.Remarks, fmt.Sprintf("a newer upload replaces %s", u.as))
		default: // part-1.go beside part-2.go
			e.Files = append(e.Files, File{u.Path, fmt.Sprint(len(e.Files), "-", name)})
		}
	}
	return e
}
