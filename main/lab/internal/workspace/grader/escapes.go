package grader

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/grade/escape"
	"6.824/main/lab/internal/grade/handin"
)

// This file searches a submission, and the modules that it brings, for code that could forge its
// results. Package escape has the rules.

// checkEscapes returns a refusal if packages, which are those of the build, have such code. The
// user's own code is graded all the same, with a remark.
func (a *attempt) checkEscapes(ctx context.Context, packages []gotool.Package) error {
	s := escapeSearch{attempt: a, packages: map[string]gotool.Package{}, seen: map[visit]bool{}}
	for _, pkg := range packages {
		s.packages[pkg.ImportPath] = pkg
	}
	for _, pkg := range packages {
		if pkg.DepOnly {
			continue
		}
		finding, err := s.search(ctx, visit{importPath: pkg.ImportPath})
		switch {
		case err != nil:
			return err
		case finding != nil && !a.IsOwnCode:
			return handin.Refuse("it could forge its results: %v", finding)
		case finding != nil:
			remark := "in a class, this would be left to the teacher: " + finding.String()
			a.remarks = slices.Compact(append(a.remarks, remark))
			return nil
		}
	}
	return nil
}

// An escapeSearch follows the imports of a submission.
type escapeSearch struct {
	*attempt
	packages map[string]gotool.Package // by import path
	seen     map[visit]bool
}

// A visit is a package, as one chain of imports reaches it.
type visit struct {
	importPath string
	isVouched  bool // whether the importer is published code of a common module, or below one
}

// search returns the first finding in a package or in what it imports, or nil.
func (s *escapeSearch) search(ctx context.Context, v visit) (*escape.Finding, error) {
	pkg := s.packages[v.importPath]
	if s.seen[v] || pkg.Module == nil || s.isOurs(pkg) { // The standard library has no module.
		return nil, nil
	}
	s.seen[v] = true

	isCommon := escape.IsCommon(pkg.Module.Path, pkg.ImportPath)
	isVouched := (v.isVouched || isCommon) && s.isAsPublished(ctx, pkg)
	if !isVouched {
		if finding, err := s.searchFiles(pkg); finding != nil || err != nil {
			return finding, err
		}
	}
	for _, imported := range pkg.Imports {
		finding, err := s.search(ctx, visit{importPath: imported, isVouched: isVouched})
		if finding != nil || err != nil {
			return finding, err
		}
	}
	return nil, nil
}

// isOurs reports whether pkg, which has a module, belongs to this library.
func (s *escapeSearch) isOurs(pkg gotool.Package) bool {
	hasOurName := pkg.Module.Path == suites.Module || pkg.Module.Path == suites.NestedModule
	return hasOurName && !gotool.IsWithin(s.scratch, pkg.Dir)
}

// searchFiles returns the first finding in the files of pkg, or nil.
func (s *escapeSearch) searchFiles(pkg gotool.Package) (*escape.Finding, error) {
	if names := pkg.MachineCodeFiles(); len(names) > 0 {
		return &escape.Finding{Place: pkg.ImportPath + "/" + names[0], What: "machine code"}, nil
	}
	for _, name := range slices.Concat(pkg.GoFiles, pkg.CgoFiles) {
		path := filepath.Join(pkg.Dir, name)
		source, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		isMapReduce := syllabus.Of(s.lab).Kind == syllabus.MapReduce
		if finding, err := escape.Find(path, source, isMapReduce); finding != nil || err != nil {
			return finding, err
		}
	}
	return nil, nil
}

// isAsPublished reports whether pkg has the code that its module's authors have published. To tell
// that of a vendored or replaced module, it must download the original.
func (s *escapeSearch) isAsPublished(ctx context.Context, pkg gotool.Package) bool {
	module := pkg.Module
	if module.Replace == nil {
		return gotool.IsWithin(s.goModCache, pkg.Dir)
	}
	downloads, err := s.Tool.InIsolatedModule(s.LibraryDir).
		Download(ctx, module.Path+"@"+module.Version)
	if err != nil {
		return false
	}
	published := filepath.Join(downloads[0].Dir, pkg.ImportPath[len(module.Path):])
	differs := func(name string) bool {
		theirs, theirErr := os.ReadFile(filepath.Join(published, name))
		ours, ourErr := os.ReadFile(filepath.Join(pkg.Dir, name))
		// Git may have changed the line endings.
		return theirErr != nil || ourErr != nil ||
			!bytes.Equal(withoutReturns(theirs), withoutReturns(ours))
	}
	return !slices.ContainsFunc(
		slices.Concat(pkg.GoFiles, pkg.CgoFiles, pkg.HFiles, pkg.MachineCodeFiles()), differs)
}

func withoutReturns(text []byte) []byte {
	return bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
}
