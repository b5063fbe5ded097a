package course

import (
	"path"
	"path/filepath"
	"slices"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/build/gotool"
)

// A Repo is a student's repository with the course's labs.
type Repo struct {
	// UseNewestGo, if true, raises the language version in the repository's go.mod to the version
	// of the generated module. This matters because loop variables have been per-iteration only
	// since Go 1.22.
	UseNewestGo bool

	dir      string // the directory that contains the lab packages, usually named src
	root     string // the directory of go.mod, or dir if there is no go.mod
	module   string // the module path, or "" if there is no go.mod
	boundary string // the directory above which nothing may be read, or ""

	// standaloneLab is the name of the lab if dir itself is a lab's package; see [OpenModule].
	standaloneLab string

	year           int  // the year of the course, or 0 if it has not been determined yet
	yearIsExplicit bool // whether year was set by [Repo.SetYear] rather than detected
}

// String returns the directory that contains the lab packages.
func (r *Repo) String() string { return r.dir }

// LibraryLabName converts the course's name for a lab to the library's name. The two differ only
// for the kvsrv of 2024, which shares its name with a later lab. The later lab is recognized by
// its use of package tester1, the test harness that the course introduced in 2025.
func (r *Repo) LibraryLabName(name string) string {
	earlier := syllabus.Of(name).Predecessor().Name
	if earlier != "" && !r.HasTester() && !r.LacksTester(name) {
		return earlier
	}
	return name
}

// Dir returns the directory of a lab's package, or "" if the repository has none. The lab may also
// be one of the subpackages of shardkv1, such as "shardkv1/shardgrp".
func (r *Repo) Dir(lab string) string {
	if syllabus.Of(lab).Kind == syllabus.MapReduce && r.IsStandaloneMapReduce() {
		return r.dir
	}
	if r.standaloneLab != "" && r.standaloneLab == syllabus.Base(lab) {
		return r.dir
	}
	parent := path.Dir(lab)
	if len(syllabus.Of(parent).Subpackages()) > 0 && PackageName(r.Dir(parent)) == parent {
		return r.Dir(parent) // "lab new" merges the course's three packages into one
	}

	for _, candidate := range r.candidateDirs(lab) {
		if candidate != "" && r.hasPackage(candidate) {
			return filepath.Join(r.dir, candidate)
		}
	}
	return ""
}

// candidateDirs returns the relative directories that may contain a lab, in order of preference.
// The list may include empty strings.
func (r *Repo) candidateDirs(lab string) []string {
	otherDir := syllabus.Of(lab).Code.OtherDir
	if r.isSuperseded(lab) {
		return []string{otherDir, lab}
	}
	candidates := []string{lab, otherDir}
	if slices.Contains(syllabus.Of(r.standaloneLab).Code.Companions, lab) {
		candidates = append(candidates, EarlierLabsDir+"/"+lab)
	}
	return candidates
}

// isSuperseded reports whether a directory such as raft is left over from an earlier year. That is
// the case if the repository is from 2025 or later, and the successor raft1 is no longer a stub.
func (r *Repo) isSuperseded(lab string) bool {
	spec, successor := syllabus.Of(lab), lab+"1"
	if spec.Code.OtherDir != successor || !r.hasPackage(lab) || !r.HasTester() {
		return false
	}
	stubs := parsePackage(filepath.Join(r.dir, successor)).stubs()
	return !stubs.contains(spec.Code.Essential)
}

// LabAt returns the lab that contains the absolute directory dir, or "" if there is none. The
// innermost lab wins, so kvraft1/rsm belongs to the lab rsm and not to kvraft1.
func (r *Repo) LabAt(dir string) string {
	var bestLab, bestDir string
	for _, spec := range syllabus.Labs {
		if !spec.TakesCourseCode() {
			continue
		}
		labDir := r.Dir(spec.Name)
		if gotool.IsWithin(labDir, dir) && len(labDir) > len(bestDir) {
			bestLab = r.LibraryLabName(spec.Name)
			bestDir = labDir
		}
	}
	return bestLab
}

// DirTestedInsteadOf checks whether dir is a backup copy of a lab's package, such as src/raft-old.
// If so, it returns the directory that the suites test instead. Otherwise it returns "".
func (r *Repo) DirTestedInsteadOf(dir string) string {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return ""
	}
	lab := LabPackageName(dir)
	if lab == "" || dir == r.dir || r.LabAt(dir) != "" {
		return ""
	}
	if labDir := r.Dir(lab); labDir != "" {
		return labDir
	}
	return r.Dir(lab + "1") // for example, the lab kvraft1 has the package name kvraft
}

// hasPackage reports whether the repository has a package at the relative path pkg.
func (r *Repo) hasPackage(pkg string) bool { return hasSources(filepath.Join(r.dir, pkg)) }

// packagePath returns the slash-separated path of dir relative to r.dir, or "" if there is none.
func (r *Repo) packagePath(dir string) string {
	rel, err := filepath.Rel(r.dir, dir)
	if err != nil {
		return ""
	}
	return filepath.ToSlash(rel)
}
