package roster

import (
	"html"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"6.824/main/lab/internal/grade/handin"
)

// This file matches uploads from Moodle to the students in Moodle's grading worksheet. Each upload
// carries the name and the number of either a student or a group.

// A moodleAssignment holds the settings of an assignment, as inferred from its uploads.
type moodleAssignment struct {
	// isAnonymous is true if all uploads carry the same placeholder name, such as "Participant".
	// The worksheet may use a different translation of that word.
	isAnonymous bool
	// isIndividual is true if most uploads are from single students rather than groups.
	isIndividual bool
}

// inferMoodleAssignment derives the assignment's settings from the senders of all uploads.
func (r *Roster) inferMoodleAssignment(senders map[string]handin.Sender) moodleAssignment {
	const minAnonymousUploads = 3 // Two students may really have the same name.

	if r.system != handin.Moodle {
		return moodleAssignment{}
	}
	names := map[string]bool{}
	var uploads, individualUploads int
	for _, sender := range senders {
		if sender.System != handin.Moodle {
			continue
		}
		names[sender.Name] = true
		uploads++
		if r.matchParticipant(sender, moodleAssignment{}).isCertain {
			individualUploads++
		}
	}
	return moodleAssignment{
		isAnonymous:  len(names) == 1 && uploads >= minAnonymousUploads,
		isIndividual: 2*individualUploads > uploads,
	}
}

// matchMoodleUpload finds the group or the student who made an upload. It tries groups first,
// because a group's number may equal that of an unrelated student.
func (r *Roster) matchMoodleUpload(sender handin.Sender, assignment moodleAssignment) match {
	for _, column := range r.groupColumns(assignment) {
		if found := r.matchGroup(column, sender.Name); len(found.students) > 0 {
			return found
		}
	}
	return r.matchParticipant(sender, assignment)
}

// groupColumns returns the columns that may hold the names of groups.
func (r *Roster) groupColumns(assignment moodleAssignment) []int {
	columns := r.header.columns(groupHeaders...)
	if len(columns) > 0 || assignment.isIndividual {
		return columns
	}
	// The header is in an unknown language. The group column precedes the grade column, possibly
	// with the column "Marker" in between.
	for _, column := range []int{r.worksheet.grade - 1, r.worksheet.grade - 2} {
		if column >= minColumnAfterStatus {
			columns = append(columns, column)
		}
	}
	return columns
}

// matchGroup finds the members of the named group, assuming that column holds each student's
// group. It first compares names as Moodle exports them, which distinguishes "C++" from "C#", and
// then ignores case and punctuation.
func (r *Roster) matchGroup(column int, group string) match {
	for _, simplify := range []func(string) string{exportedGroupName, normalize} {
		name := simplify(group)
		members := r.filterStudents(func(s *student) bool {
			return simplify(s.cell(column)) == name
		})
		if name == "" || len(members) == 0 {
			continue
		}
		// The match is ambiguous if different group names simplify to the same string.
		spansGroups := slices.ContainsFunc(members, func(s *student) bool {
			return s.cell(column) != members[0].cell(column)
		})
		return match{students: members, isCertain: !spansGroups}
	}
	return match{}
}

// strippedByMoodle matches the characters that Moodle removes from file names, and the "amp;" that
// remains of "&amp;" once the ampersand is removed.
var strippedByMoodle = regexp.MustCompile("amp;|[&<>\"`|':\\\\/\\pC]")

// exportedGroupName returns the name of a group as it appears in exported file names. For example,
// "R&D_team" becomes "RD team".
func exportedGroupName(group string) string {
	name := strippedByMoodle.ReplaceAllString(html.UnescapeString(group), "")
	words := strings.Fields(strings.ReplaceAll(name, "_", " "))
	return norm.NFC.String(strings.Join(words, " "))
}

// matchParticipant finds the student with the sender's number. Unless the assignment is anonymous,
// the upload must also carry the student's name, or an identifier such as "Participant 17".
func (r *Roster) matchParticipant(sender handin.Sender, assignment moodleAssignment) match {
	students := r.filterStudents(func(s *student) bool {
		if s.systemID != sender.ID {
			return false
		}
		identifier := normalize(r.moodleIdentifier(s.row))
		hasIdentifier := strings.HasSuffix(normalize(sender.Name+sender.ID), identifier)
		return assignment.isAnonymous || hasIdentifier || s.isNamedIn(sender.Name)
	})
	return match{students: students, isCertain: len(students) > 0}
}
