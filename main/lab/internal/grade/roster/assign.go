package roster

import (
	"slices"
	"strings"

	"6.824/main/lab/internal/grade"
)

// Assign matches the submissions of book to the roster. It fills in book.Authors, and lists in
// book.Absent the students to whom no submission could be attributed with certainty.
func (r *Roster) Assign(book *grade.Gradebook) {
	isAuthor := map[*student]bool{}
	isCandidate := map[*student]bool{}
	book.Authors = map[string]grade.Author{}
	for submission, found := range r.matchAll(*book) {
		book.Authors[submission] = found.author()
		for _, s := range found.students {
			if found.isCertain {
				isAuthor[s] = true
			} else {
				isCandidate[s] = true
			}
		}
	}

	for _, s := range r.students {
		if isAuthor[s] {
			continue
		}
		remark := "no submission"
		if isCandidate[s] {
			remark = "no submission that is clearly the one to grade"
		}
		book.Absent = append(book.Absent, grade.Author{ID: s.id, Name: s.name, Remark: remark})
	}
}

// matchAll returns the match for each submission of book. If a student matches several
// submissions, none of these matches is certain. Every uncertain match has a remark.
func (r *Roster) matchAll(book grade.Gradebook) map[string]match {
	matches := map[string]match{}
	submissionCounts := map[*student]int{}
	assignment := r.inferMoodleAssignment(book.Senders)
	for _, submission := range book.Submissions() {
		found := r.matchSubmission(submission, book.Senders[submission], assignment)
		matches[submission] = found
		for _, s := range found.students {
			submissionCounts[s]++
		}
	}

	hasSeveralSubmissions := func(s *student) bool { return submissionCounts[s] > 1 }
	for submission, found := range matches {
		var names []string
		for _, s := range found.students {
			names = append(names, s.String())
		}
		switch {
		case len(names) == 0:
			found.remark = "matches nobody on the roster"
		case !found.isCertain:
			found.remark = "may be from " + strings.Join(names, " or ")
		case slices.ContainsFunc(found.students, hasSeveralSubmissions):
			found.isCertain = false
			found.remark = "another submission may also be from " + strings.Join(names, ", ")
		}
		matches[submission] = found
	}
	return matches
}

// author returns the matched students as a gradebook author. The IDs and the names of a group's
// members are joined with slashes.
func (m match) author() grade.Author {
	if !m.isCertain {
		return grade.Author{IsUnknown: true, Remark: m.remark}
	}
	var ids, names []string
	for _, s := range m.students {
		ids = append(ids, s.id)
		names = append(names, s.name)
	}
	return grade.Author{
		ID:     strings.Join(ids, " / "),
		Name:   strings.Join(names, " / "),
		Remark: m.remark,
	}
}
