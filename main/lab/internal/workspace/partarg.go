package workspace

import (
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/build/here"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/learn/skeleton"
)

// parsePartArg checks whether the subject's argument selects a graded part of a lab, as "2A",
// "raft/2A" and "./myraft/2A" do. If so, it sets s.part, and replaces s.Arg with the lab or the
// directory to build.
func (s *Subject) parsePartArg() error {
	if _, err := os.Stat(s.Arg); err == nil && suites.IsPathArg(s.Arg) {
		return nil // an existing path, even if it ends in the name of a part
	}
	prefix, name := path.Split(filepath.ToSlash(s.Arg))
	prefix = strings.TrimSuffix(prefix, "/")
	if prefix == "*" {
		prefix = ""
	}

	scheme, err := grade.Parse(grade.DefaultYAML)
	if err != nil {
		return err
	}
	lab := syllabus.Base(s.suiteOfPartArg(prefix, name))
	if !isPartName(scheme[lab], name) {
		return nil
	}
	s.part = &partSelector{scheme: scheme, name: name, year: s.numberingYear()}

	if s.Repo == nil && suites.IsPathArg(prefix) {
		// Only the build shows which lab the package implements, so the part is resolved later.
		s.Arg = prefix
		return nil
	}
	if err := s.part.resolve(lab); err != nil {
		return err
	}
	if s.UseRepoTests && lab == "" {
		s.extendPartToRepoTests()
	}
	s.Arg = s.partSuiteArgs()[0]
	return nil
}

// suiteOfPartArg returns the suite in which to look for the part in the argument "prefix/name", or
// "" to look in all suites.
func (s *Subject) suiteOfPartArg(prefix, name string) string {
	if s.Repo != nil {
		if prefix == "" {
			return ""
		}
		return syllabus.Normalize(s.Repo.ResolveArg(s.cwd, prefix, false))
	}

	lab := syllabus.Normalize(prefix)
	if lab == "" && s.Project.Kind == here.UserModule && !grade.IsPartNumber(name) {
		// A word such as "payments" can only be a part of the current module's lab.
		lab = skeleton.LabOf(s.Project.Root)
	}
	return syllabus.Base(lab)
}

// isPartName reports whether name has a form such as "2A", or is the name of one of labParts. Case
// matters, because the lab pow has both a part "payments" and a scenario "Payments".
func isPartName(labParts []grade.Part, name string) bool {
	return grade.IsPartNumber(name) ||
		slices.ContainsFunc(labParts, func(part grade.Part) bool { return part.Name == name })
}

// numberingYear returns the year of the course whose numbering of parts applies, or 0 if it is
// unknown.
func (s *Subject) numberingYear() int {
	if s.Repo != nil {
		return s.Repo.Year()
	}
	if s.Year == 0 && s.Project.Kind == here.UserModule {
		return skeleton.YearOf(s.Project.Root)
	}
	return s.Year
}

// extendPartToRepoTests adds to the selected part every lab in which the repository has a test
// with the part's suffix. In 2024, for example, both shardctrler and shardkv have tests that end
// in 5A.
func (s *Subject) extendPartToRepoTests() {
	selector := s.part
	suffix := selector.selected()[0].CourseName
	hasSuffix := func(test string) bool { return syllabus.PartOf(test) == suffix }

	for _, part := range selector.scheme.PartNames("", selector.year) {
		if _, isSelected := selector.selectedIn(part.Lab); isSelected {
			continue
		}
		tests := s.Repo.TestNames(s.repoPackageOf(part.Lab))
		if slices.ContainsFunc(tests, hasSuffix) {
			extra := grade.PartName{Lab: part.Lab, CourseName: suffix}
			// candidates[0] is the list that selector.selected returns.
			selector.candidates[0] = append(selector.candidates[0], extra)
		}
	}
}

// partSuiteArgs returns one argument for each lab of the selected part. It is the name of the lab
// or, for the repository's own tests, the lab's package.
func (s *Subject) partSuiteArgs() []string {
	var args []string
	for _, part := range s.part.selected() {
		if s.UseRepoTests {
			args = append(args, s.repoPackageOf(part.Lab))
		} else {
			args = append(args, part.Lab)
		}
	}
	return args
}

// repoPackageOf returns the path of a lab's package within the repository, such as "raft1" for the
// lab raft. If the repository has no such package, it returns lab.
func (s *Subject) repoPackageOf(lab string) string {
	rel, err := filepath.Rel(s.Repo.String(), s.Repo.Dir(lab))
	if err != nil {
		return lab
	}
	return filepath.ToSlash(rel)
}
