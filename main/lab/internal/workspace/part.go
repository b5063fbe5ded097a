package workspace

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/here"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/run/testbin"
)

// A part is an argument such as 2A or raft/2A: a part of the rubric of lab grade. If the argument
// names a directory, the meanings stay nil until its build has shown its lab.
type part struct {
	scheme   grade.Scheme
	name     string          // as it was typed
	year     int             // whose names apply; 0 if that is not known
	meanings [][]grade.Named // the parts that name may stand for; the first is used
}

// resolve finds the meanings of the part in a lab, or in any for "".
func (p *part) resolve(lab string) error {
	p.meanings = p.scheme.Meanings(p.name, lab, p.year)
	if len(p.meanings) > 0 {
		return nil
	}
	known := describeParts(p.scheme.Names(lab, p.year))
	switch {
	case known == "":
		return fmt.Errorf("unknown part %q: %s has no parts", p.name, lab)
	case p.year != 0:
		return fmt.Errorf("unknown part %q; known in the course of %d: %s", p.name, p.year, known)
	}
	return fmt.Errorf("unknown part %q; known: %s", p.name, known)
}

// describeParts lists parts by lab: "raft 2A 2B, kvraft 3A".
func describeParts(all []grade.Named) string {
	var labs []string
	for i, n := range all {
		if i == 0 || n.Lab != all[i-1].Lab {
			labs = append(labs, n.Lab)
		}
		labs[len(labs)-1] += " " + n.As
	}
	slices.SortStableFunc(labs, func(a, b string) int {
		return cmp.Compare(strings.Fields(a)[1], strings.Fields(b)[1])
	})
	return strings.Join(labs, ", ")
}

// has reports whether a test of a lab belongs to the part. If the test is the repository's own and
// its name contains a part, the name decides.
func (p *part) has(lab, test string, own bool) bool {
	return slices.ContainsFunc(p.meanings[0], func(n grade.Named) bool {
		if named := course.PartOf(test); own && named != "" && grade.Numbered(n.As) {
			return named == n.As || (n.Lab == lab && named == n.Part)
		}
		belongs, _ := p.scheme.Of(lab, test)
		return n.Lab == lab && belongs.Name == n.Part
	})
}

// String returns the labs and the part: "raft, part 2A".
func (p *part) String() string {
	if p.meanings == nil {
		return "part " + strings.ToUpper(p.name)
	}
	var labs []string
	for _, n := range p.meanings[0] {
		labs = append(labs, n.Lab)
	}
	name := p.meanings[0][0].As
	if !strings.EqualFold(name, p.name) {
		name += fmt.Sprintf(" (%s in other years)", strings.ToUpper(p.name))
	}
	return strings.Join(labs, " and ") + ", part " + name
}

// findPart checks whether Arg ends with a part. If so, it sets the part, and changes Arg to the
// part's first lab, or to the directory that Arg names.
func (s *Subject) findPart() (err error) {
	where, name := path.Split(filepath.ToSlash(s.Arg))
	if _, err := os.Stat(s.Arg); err == nil && suites.IsPackage(s.Arg) {
		return nil
	}
	p := &part{name: name, year: s.Year}
	if p.year == 0 && s.Place.Kind == here.Module {
		p.year = skeleton.YearOf(s.Place.Root)
	}
	if p.scheme, err = grade.Parse(grade.Default); err != nil {
		return err
	}
	where = strings.TrimSuffix(where, "/")
	if where == "*" {
		where = ""
	}
	lab := course.Today(where)
	if s.Repo != nil {
		p.year = s.Repo.Year()
		if where != "" {
			lab = course.Today(s.Repo.Meant(s.cwd, where, false))
		}
	} else if lab == "" && s.Place.Kind == here.Module && !grade.Numbered(name) {
		lab = skeleton.SuiteOf(skeleton.LabOf(s.Place.Root))
	} else {
		lab = skeleton.SuiteOf(lab)
	}
	lab = grade.LabOf(lab)
	// Words must match exactly: pow has a part payments and a scenario Payments.
	if !grade.Numbered(name) && !slices.ContainsFunc(p.scheme[lab],
		func(known grade.Part) bool { return known.Name == name }) {
		return nil
	}
	s.part = p
	if s.Repo == nil && suites.IsPackage(where) {
		s.Arg = where
		return nil
	}
	if err := p.resolve(lab); err != nil {
		return err
	}
	if s.Own && lab == "" {
		s.widenPart()
	}
	s.Arg = s.partArgs()[0]
	return nil
}

// widenPart adds the labs in which the repository's own tests are named for the part: in 2024, 5A
// also has tests of shardkv.
func (s *Subject) widenPart() {
	meaning := &s.part.meanings[0]
	as := (*meaning)[0].As
	for _, n := range s.part.scheme.Names("", s.part.year) {
		if !slices.ContainsFunc(*meaning, func(m grade.Named) bool { return m.Lab == n.Lab }) &&
			slices.ContainsFunc(s.Repo.OwnTests(s.ownPackage(n.Lab)),
				func(test string) bool { return course.PartOf(test) == as }) {
			*meaning = append(*meaning, grade.Named{Lab: n.Lab, As: as})
		}
	}
}

// ownPackage returns the name that -own has for a lab's package.
func (s *Subject) ownPackage(lab string) string {
	rel, err := filepath.Rel(s.Repo.String(), s.Repo.Dir(lab))
	if err != nil {
		return lab
	}
	return filepath.ToSlash(rel)
}

// partArgs returns the arguments that open the labs of the part.
func (s *Subject) partArgs() (args []string) {
	for _, n := range s.part.meanings[0] {
		if s.Own {
			n.Lab = s.ownPackage(n.Lab)
		}
		args = append(args, n.Lab)
	}
	return args
}

// partOfUser returns the packages of the user's module that run the part, and keeps only the
// meaning that they have code for. It prefers packages in and below the current directory.
func (s *Subject) partOfUser(ctx context.Context, ws *Workspace) (chosen []suites.Suite,
	err error) {
	var best []grade.Named
	for _, meaning := range s.part.meanings {
		var has []grade.Named
		var found []suites.Suite
		for _, n := range meaning {
			of, _, err := ws.Catalog.OfUser(ctx, s.Place.Root, s.cwd, n.Lab)
			if err != nil {
				return nil, err
			}
			if len(of) > 0 {
				has = append(has, n)
				found = append(found, of...)
			}
		}
		if len(found) > 0 && (chosen == nil || (!isNear(chosen) && isNear(found))) {
			best, chosen = has, found
		}
	}
	if best != nil {
		s.part.meanings = [][]grade.Named{best}
	}
	return chosen, nil
}

func isNear(packages []suites.Suite) bool { return filepath.IsLocal(packages[0].Name) }

// keepPart returns the suites with only the scenarios of the part, if the subject is one.
func (s *Subject) keepPart(all []*Built) (kept []*Built, err error) {
	p := s.part
	if p == nil {
		return all, nil
	}
	for _, o := range all {
		lab := o.Scenarios[0].Suite
		if s.Own {
			lab = s.Repo.LabAt(filepath.Join(s.Repo.String(), o.Name))
		}
		lab = grade.LabOf(lab)
		if p.meanings == nil {
			if err := p.resolve(lab); err != nil {
				return nil, err
			}
		}
		s.narrow(o, lab)
		if len(o.Scenarios) > 0 {
			kept = append(kept, o)
		}
	}
	if kept == nil {
		return nil, fmt.Errorf("no test belongs to %s", p)
	}
	return kept, nil
}

// narrow keeps the scenarios of a lab's suite that test the subject's part. They then do without
// what later parts add.
func (s *Subject) narrow(o *Built, lab string) {
	p := s.part
	keeps := func(sc testbin.Scenario) bool { return p.has(lab, sc.Name, s.Own) }
	runs := func(sc testbin.Scenario) bool { return keeps(sc) && sc.Skip == "" }
	i := slices.IndexFunc(p.meanings[0], func(n grade.Named) bool { return n.Lab == lab })
	if i >= 0 {
		o.Part = p.meanings[0][i].Part
	}
	switch {
	case lab == "mr" && (s.Own || o.Binary.Code == ""):
		// The parts of mr name neither a repository's own tests nor those of our reference.
		keeps = func(testbin.Scenario) bool { return p.has(lab, "TestWc", false) }
	case s.Own || i < 0:
	case slices.ContainsFunc(o.Scenarios, runs): // or the others would hide that it is not written
		o.leaveOut(grade.Later(o.Part, o.Scenarios))
		keeps = func(sc testbin.Scenario) bool { return grade.Tests(o.Part, sc) }
	}
	o.Scenarios = slices.DeleteFunc(o.Scenarios,
		func(sc testbin.Scenario) bool { return !keeps(sc) })
}
