package roster

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/handin"
)

// word matches the parts of a name that another name may begin or end with.
var word = regexp.MustCompile(`\p{Han}|[^\P{L}\p{Han}]+|\pN+`)

// words returns the words and numbers of a text, in lower case and without accents.
func words(text string) []string {
	bare := strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Diacritic, r) && unicode.Is(unicode.Mn, r) {
			return -1
		}
		return r
	}, norm.NFKD.String(strings.ToLower(text)))
	return word.FindAllString(norm.NFC.String(bare), -1)
}

// plain returns the letters and digits of a text: file names lose the rest.
func plain(text string) string { return strings.Join(words(text), "") }

// key returns an ID without the leading zeros that a spreadsheet drops.
func key(id string) string { return strings.TrimLeft(plain(id), "0") }

// spellings returns a student's name with each of its words first: Doe Jane is Jane Doe.
func (s *student) spellings() (all []string) {
	parts := strings.FieldsFunc(s.name,
		func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
	for i := range parts {
		all = append(all, plain(strings.Join(slices.Concat(parts[i:], parts[:i]), "")))
	}
	return all
}

// isNamedIn reports whether a text has the student's name.
func (s *student) isNamedIn(text string) bool { return longest(s.spellings(), runs(text)) != "" }

// runs returns the [key] of every sequence of words in a text.
func runs(text string) map[string]bool {
	all := map[string]bool{}
	parts := words(text)
	for i := range parts {
		for j := i + 1; j <= len(parts); j++ {
			all[strings.TrimLeft(strings.Join(parts[i:j], ""), "0")] = true
		}
	}
	delete(all, "")
	return all
}

// longest returns the longest of some texts that is among runs, "" if none is.
func longest(texts []string, runs map[string]bool) (found string) {
	for _, text := range texts {
		if runs[text] && len(text) > len(found) {
			found = text
		}
	}
	return found
}

// A match says whose a submission is.
type match struct {
	students []*student // several for a group, or if it is ambiguous
	sure     bool
	remark   string
}

// search finds the student whose ID or name is in a text.
func (r *Roster) search(text string) match {
	const shortestID = 4 // in a longer name: the 2 of lab2 is no ID
	in := runs(text)
	whole := key(text)
	var byID, byName []*student
	evidence := map[*student]string{}
	for _, s := range r.students {
		id := longest(s.keys, in)
		name := longest(s.spellings(), in)
		if len(id) < shortestID && id != whole {
			id = ""
		}
		evidence[s] = cmp.Or(id, name)
		if id != "" {
			byID = append(byID, s)
		}
		if name != "" {
			byName = append(byName, s)
		}
	}
	// Li Wei is not meant by li_wei_ming, if there is a Li Wei Ming.
	all := slices.Clone(byName)
	byName = slices.DeleteFunc(byName, func(s *student) bool {
		name := longest(s.spellings(), in)
		return slices.ContainsFunc(all, func(other *student) bool {
			longer := longest(other.spellings(), in)
			return longer != name && strings.Contains(longer, name)
		})
	})
	switch {
	case len(byID) == 1 && (byName == nil || slices.Contains(byName, byID[0])):
		return match{students: byID, sure: true}
	case byID == nil && len(byName) == 1 && evidence[byName[0]] == whole:
		return match{students: byName, sure: true}
	case byID == nil && len(byName) == 1:
		return match{byName, true, "taken for " + byName[0].String() + " by a part of its name"}
	}
	return match{students: r.where(func(s *student) bool {
		return slices.Contains(byID, s) || slices.Contains(byName, s)
	})}
}

func (r *Roster) where(holds func(*student) bool) (found []*student) {
	for _, s := range r.students {
		if holds(s) {
			found = append(found, s)
		}
	}
	return found
}

// find returns whose a submission is. The IDs in an export mean nothing outside of its system.
func (r *Roster) find(submission string, from handin.Sender, a assignment) match {
	named := func(s *student) bool { return s.isNamedIn(from.Name) }
	switch {
	case from.System == "":
		return r.search(handin.Student(submission))
	case from.System == handin.Canvas && r.system == handin.Canvas:
		m := match{students: r.where(func(s *student) bool { return s.systemID == from.ID })}
		m.sure = m.students != nil
		if m.sure && !named(m.students[0]) {
			m.remark = "taken for " + m.students[0].String() + " by its ID, not its name"
		}
		return m
	case from.System == handin.Moodle && r.system == handin.Moodle:
		return r.inWorksheet(from, a)
	case from.System == handin.Canvas && r.system == "":
		found := r.where(func(s *student) bool {
			return slices.Contains(s.keys, from.ID) && (s.name == "" || named(s))
		})
		if len(found) == 1 {
			return match{students: found, sure: true}
		}
	}
	if m := r.search(from.Name); m.students != nil || from.System == handin.Moodle {
		return m
	}
	// li_2021001_2_raft.zip is not from Canvas. But if a name is, its numbers are nobody's ID.
	m := r.search(handin.Student(submission))
	if m.sure {
		s := m.students[0]
		m.sure = runs(s.name)[plain(from.Name)] ||
			longest(s.spellings(), runs(handin.Student(submission))) != ""
	}
	return m
}

// Knows is a [handin.Roster].
func (r *Roster) Knows(submission string, from handin.Sender) handin.Fit {
	switch m := r.find(submission, from, assignment{}); {
	case m.students == nil:
		return handin.Unknown
	case from.System == handin.Moodle && r.system == handin.Moodle, // which takes no ID alone
		m.students[0].isNamedIn(cmp.Or(from.Name, handin.Student(submission))):
		return handin.ByName
	case m.sure:
		return handin.ByID
	}
	return handin.Unknown
}

// match returns whose each submission of a gradebook is.
func (r *Roster) match(b grade.Gradebook) map[string]match {
	all := map[string]match{}
	uploads := map[*student]int{}
	a := r.assignmentOf(b.Senders)
	for _, name := range b.Submissions() {
		m := r.find(name, b.Senders[name], a)
		for _, s := range m.students {
			uploads[s]++
		}
		all[name] = m
	}
	for name, m := range all {
		var who []string
		for _, s := range m.students {
			who = append(who, s.String())
		}
		switch {
		case who == nil:
			m.remark = "matches nobody on the roster"
		case !m.sure:
			m.remark = "may be from " + strings.Join(who, " or ")
		case slices.ContainsFunc(m.students, func(s *student) bool { return uploads[s] > 1 }):
			m.sure = false
			m.remark = "another submission may also be from " + strings.Join(who, ", ")
		}
		all[name] = m
	}
	return all
}

// Assign fills in the authors of a gradebook's submissions, and the students who have none.
func (r *Roster) Assign(b *grade.Gradebook) {
	matches := r.match(*b)
	present := map[*student]bool{}
	b.Authors = map[string]grade.Author{}
	for _, name := range slices.Sorted(maps.Keys(matches)) {
		m := matches[name]
		var ids, names []string
		for _, s := range m.students {
			present[s] = present[s] || m.sure
			if m.sure {
				ids = append(ids, s.id)
				names = append(names, s.name)
			}
		}
		b.Authors[name] = grade.Author{ID: strings.Join(ids, " / "),
			Name: strings.Join(names, " / "), Remark: m.remark, Unknown: !m.sure}
	}
	for _, s := range r.where(func(s *student) bool { return !present[s] }) {
		absent := grade.Author{ID: s.id, Name: s.name, Remark: "no submission"}
		for _, m := range matches {
			if slices.Contains(m.students, s) {
				absent.Remark = "no submission that is clearly the one to grade"
			}
		}
		b.Absent = append(b.Absent, absent)
	}
}
