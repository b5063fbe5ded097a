package grade

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"6.824/main/lab/internal/course"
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

// nameIn returns the name that a part has in a year.
func (p Part) nameIn(year int) string {
	if year >= course.Renumbered && p.Also != "" {
		return p.Also
	}
	return p.Name
}

// Names returns the parts that students of a year have, or all for the year 0. With a lab, it
// returns that lab's, whatever the year; without, only the numbered ones.
func (s Scheme) Names(lab string, year int) (all []Named) {
	for _, l := range slices.Sorted(maps.Keys(s)) {
		for _, p := range s[l] {
			if l == lab || lab == "" && Numbered(p.Name) && (year == 0 || course.Had(year, l)) {
				all = append(all, Named{l, p.Name, p.nameIn(year)})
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
		p, rank := s.part(n), 0
		switch {
		case strings.EqualFold(n.As, name):
		case strings.EqualFold(p.Name, name) || p.Also != "" && strings.EqualFold(p.Also, name):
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

func (s Scheme) part(n Named) Part {
	return s[n.Lab][slices.IndexFunc(s[n.Lab], func(p Part) bool { return p.Name == n.Part })]
}

// OnlyIn is [Scheme.Only] for students of a year, to whom a name such as 3A means one thing.
func (s Scheme) OnlyIn(year int, name string) error {
	if err := s.Only(name); err != nil {
		return err
	}
	if meanings := s.Meanings(name, "", year); len(meanings) > 0 {
		for lab, parts := range s {
			for i, p := range parts {
				named := Named{lab, p.Name, p.nameIn(year)}
				parts[i].dropped = !slices.Contains(meanings[0], named)
			}
		}
	}
	return nil
}
