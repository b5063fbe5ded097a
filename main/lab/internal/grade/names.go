package grade

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/course"
)

// A Named is a part of a lab, under the name that it has in some year.
type Named struct {
	Lab  string
	Part string // [Part.Name]
	As   string // in that year
}

var numbered = regexp.MustCompile(`^\d[A-Za-z]?$`)

// Numbered reports whether a name looks like one of the course's parts: 2A, or 2a.
func Numbered(name string) bool { return numbered.MatchString(name) }

// renumbered has the names of the older labs' parts since [course.Renumbered]. They are not in
// parts.yaml, since result files of lab grade are tied to its checksum.
var renumbered = map[string]string{"2A": "3A", "2B": "3B", "2C": "3C", "2D": "3D",
	"3A": "4A", "3B": "4B", "4A": "5A", "4B": "5B"}

// nameIn returns the name that a part of a lab has in a year.
func nameIn(year int, lab, part string) string {
	if year >= course.Renumbered && !course.Newer(lab) {
		return cmp.Or(renumbered[part], part)
	}
	return part
}

// NumberIn returns the number that a lab has in a year, "" if it is the one in [Default].
func NumberIn(year int, lab string) string {
	parts := defaults()[lab]
	if parts != nil && nameIn(year, lab, parts[0].Name) != parts[0].Name {
		return nameIn(year, lab, parts[0].Name)[:1]
	}
	return ""
}

// PartOf returns the name of the part of [Default] that a test belongs to, "" if there is none.
func PartOf(lab, test string) string {
	p, _ := defaults().Of(lab, test)
	return p.Name
}

// TestsOf returns the names and patterns that a part of [Default] has for its tests.
func TestsOf(lab, part string) []string {
	for _, p := range defaults()[lab] {
		if p.Name == part {
			return p.Tests
		}
	}
	return nil
}

// Names returns the parts that students of a year have, or all for the year 0. With a lab, it
// returns that lab's, whatever the year; without, only the numbered ones.
func (s Scheme) Names(lab string, year int) (all []Named) {
	for _, l := range slices.Sorted(maps.Keys(s)) {
		for _, p := range s[l] {
			if l == lab || lab == "" && Numbered(p.Name) && (year == 0 || course.Had(year, l)) {
				all = append(all, Named{l, p.Name, nameIn(year, l, p.Name)})
			}
		}
	}
	return all
}

// Meanings returns what a name may mean among [Scheme.Names], the likeliest first: the year's own
// names before those of other years and, for the year 0, older labs before newer ones. A meaning
// has several parts if it spans labs, as 4C does since 2025.
func (s Scheme) Meanings(name, lab string, year int) [][]Named {
	ranked := map[int][]Named{}
	for _, n := range s.Names(lab, year) {
		rank := 0
		switch {
		case strings.EqualFold(n.As, name):
		case strings.EqualFold(n.Part, name),
			strings.EqualFold(nameIn(course.Renumbered, n.Lab, n.Part), name):
			rank = 2
		default:
			continue
		}
		if year == 0 && course.Newer(n.Lab) {
			rank++
		}
		ranked[rank] = append(ranked[rank], n)
	}
	var meanings [][]Named
	for _, rank := range slices.Sorted(maps.Keys(ranked)) {
		meanings = append(meanings, ranked[rank])
	}
	return meanings
}

// Title returns the name of a part in a year, or in the scheme for the year 0. Only the course's
// own numbers change: a teacher's part 3A of raft is not kvraft's, which became 4A.
func (s Scheme) Title(lab, part string, year int) string {
	has := func(parts []Part, name string) bool {
		return slices.ContainsFunc(parts, func(p Part) bool { return p.Name == name })
	}
	if title := nameIn(year, lab, part); has(defaults()[lab], part) && !has(s[lab], title) {
		return title
	}
	return part
}

// Label adds to a report the names that its parts have in a year, and the parts that are left out.
func (s Scheme) Label(r *Report, year int) {
	for i, p := range r.Parts {
		if title := s.Title(r.Lab, p.Part, year); title != p.Part {
			r.Parts[i].InYear = title
		}
	}
	for _, p := range s[r.Lab] {
		if p.dropped && p.Points > 0 {
			r.LeftOut = append(r.LeftOut, s.Title(r.Lab, p.Name, year))
		}
	}
}

// Renamed says which parts have another name in the report's year, "" if none has.
func (r *Report) Renamed() string {
	var all []string
	for _, p := range r.Parts {
		if p.InYear != "" {
			all = append(all, p.Part+" is your "+p.InYear)
		}
	}
	return strings.Join(all, ", ")
}

// inYear returns the name that a test of the part has in the report's year.
func (p *PartReport) inYear(test string) string {
	if name, ok := strings.CutSuffix(test, p.Part); ok {
		return name + p.Title()
	}
	return test
}

// standingInYear returns the standing with the names that its tests have in the report's year.
func (r *Report) standingInYear() Standing {
	s := r.Standing
	for _, tests := range []*[]string{&s.FailsCourse, &s.FailsBeyond, &s.InPart, &s.Stricter} {
		*tests = slices.Clone(*tests)
		for i := range *tests {
			for _, p := range r.Parts {
				(*tests)[i] = p.inYear((*tests)[i])
			}
		}
	}
	return s
}
