package roster

import (
	"cmp"
	"slices"
	"strings"

	"6.824/main/lab/internal/grade/handin"
)

// A match is the result of looking up the author of a submission on the roster.
type match struct {
	// students holds the authors if the match is certain, and otherwise the candidates, if any.
	students  []*student
	isCertain bool   // whether the authors were identified unambiguously
	remark    string // note for the teacher, or ""
}

// Identify looks up the author of a submission, and reports whether a student matches by name,
// only by ID, or not at all. It implements [handin.Roster].
func (r *Roster) Identify(submission string, sender handin.Sender) handin.Evidence {
	found := r.matchSubmission(submission, sender, moodleAssignment{})
	if len(found.students) == 0 {
		return handin.Unknown
	}
	if sender.System == handin.Moodle && r.system == handin.Moodle {
		return handin.ByName // Moodle uploads are never matched by ID alone here.
	}
	name := cmp.Or(sender.Name, handin.BaseName(submission))
	if found.students[0].isNamedIn(name) {
		return handin.ByName
	}
	if found.isCertain {
		return handin.ByID
	}
	return handin.Unknown
}

// matchSubmission looks up the author of a submission. The sender is zero unless the submission
// was exported from Canvas or Moodle. The sender's ID is meaningful only within that system.
func (r *Roster) matchSubmission(
	submission string, sender handin.Sender, assignment moodleAssignment,
) match {
	fileName := handin.BaseName(submission)
	switch {
	case sender.System == "":
		return r.matchText(fileName)
	case sender.System == handin.Moodle && r.system == handin.Moodle:
		return r.matchMoodleUpload(sender, assignment)
	case sender.System == handin.Moodle:
		return r.matchText(sender.Name)
	case r.system == handin.Canvas:
		return r.matchCanvasID(sender)
	default:
		return r.matchCanvasFileName(fileName, sender)
	}
}

// matchCanvasID looks up the sender of a Canvas upload in a Canvas gradebook.
func (r *Roster) matchCanvasID(sender handin.Sender) match {
	students := r.filterStudents(func(s *student) bool { return s.systemID == sender.ID })
	if len(students) == 0 {
		return match{}
	}
	found := match{students: students, isCertain: true}
	if !students[0].isNamedIn(sender.Name) {
		found.remark = "taken for " + students[0].String() + " by its ID, not its name"
	}
	return found
}

// matchCanvasFileName looks up the author of a file that is named like a Canvas upload, in a
// roster that is not from Canvas.
func (r *Roster) matchCanvasFileName(fileName string, sender handin.Sender) match {
	if r.system == "" { // A plain table may list the Canvas IDs.
		students := r.filterStudents(func(s *student) bool {
			if !slices.Contains(s.searchIDs, sender.ID) {
				return false
			}
			return s.name == "" || s.isNamedIn(sender.Name)
		})
		if len(students) == 1 {
			return match{students: students, isCertain: true}
		}
	}
	if found := r.matchText(sender.Name); len(found.students) > 0 {
		return found
	}

	// The file may only look like a Canvas upload: li_2021001_2_raft.zip contains a student ID.
	// But the numbers in a real upload can equal a student ID by chance, so the name must agree.
	found := r.matchText(fileName)
	if found.isCertain {
		author := found.students[0]
		isPartOfName := phrasesIn(author.name)[normalize(sender.Name)]
		found.isCertain = isPartOfName || author.isNamedIn(fileName)
	}
	return found
}

// matchText looks for students' IDs and names in text. The match is certain if they all point to
// one student, or if an ID singles out one of the named students.
func (r *Roster) matchText(text string) match {
	byID := r.studentsWithIDIn(text)
	byName := r.studentsNamedIn(text)

	if len(byID) == 1 && (len(byName) == 0 || slices.Contains(byName, byID[0])) {
		return match{students: byID, isCertain: true}
	}
	if len(byID) == 0 && len(byName) == 1 {
		found := match{students: byName, isCertain: true}
		if !slices.Contains(byName[0].nameRotations(), normalizeID(text)) {
			found.remark = "taken for " + byName[0].String() + " by a part of its name"
		}
		return found
	}
	candidates := r.filterStudents(func(s *student) bool {
		return slices.Contains(byID, s) || slices.Contains(byName, s)
	})
	return match{students: candidates}
}

// studentsWithIDIn returns the students whose ID or user name occurs in text.
func (r *Roster) studentsWithIDIn(text string) []*student {
	// A shorter ID must make up the whole text, so that "lab2" does not match the ID 2.
	const minEmbeddedIDLength = 4

	phrases := phrasesIn(text)
	wholeText := normalizeID(text)
	return r.filterStudents(func(s *student) bool {
		id := phrases.longestOf(s.searchIDs)
		return id != "" && (len(id) >= minEmbeddedIDLength || id == wholeText)
	})
}

// studentsNamedIn returns the students whose names occur in text. A name that is part of a longer
// matching name does not count: "li_wei_ming" means Li Wei only if there is no Li Wei Ming.
func (r *Roster) studentsNamedIn(text string) []*student {
	phrases := phrasesIn(text)
	matchedNames := map[*student]string{}
	for _, s := range r.students {
		if name := phrases.longestOf(s.nameRotations()); name != "" {
			matchedNames[s] = name
		}
	}
	return r.filterStudents(func(s *student) bool {
		name, ok := matchedNames[s]
		if !ok {
			return false
		}
		for _, other := range matchedNames {
			if other != name && strings.Contains(other, name) {
				return false
			}
		}
		return true
	})
}
