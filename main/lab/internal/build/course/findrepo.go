package course

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/syllabus"
)

// ErrNoRepo is returned by [Open] if a directory contains no code for the course.
var ErrNoRepo = contract.Errorf(
	"no repository of the course: there is no raft/*.go or src/raft/*.go, nor another lab's")

// Open finds and opens a student's repository. dir may be the repository itself, a directory above
// it, or one of its packages. It may also be a single MapReduce package; see
// [Repo.IsStandaloneMapReduce].
func Open(dir string) (*Repo, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	info, err := os.Stat(dir)
	if err != nil {
		return nil, errors.Unwrap(err) // callers add the path themselves
	}
	if !info.IsDir() {
		return nil, errors.New("not a directory")
	}

	if isMapReduceWithLibraryTests(dir) {
		return OpenAt(dir, "")
	}
	// A standalone module in a directory such as "myraft" is a separate project. Don't open a
	// repository that happens to enclose it.
	lab := LabOf(dir)
	isModule := syllabus.Of(lab).TakesCourseCode() && IsStandaloneModule(dir, lab)
	if isModule && !strings.HasPrefix(filepath.Base(dir), lab) {
		return nil, ErrNoRepo
	}

	labsDir, err := findLabsDir(dir)
	if err != nil {
		return nil, err
	}
	if err := checkSupportedCourse(labsDir); err != nil {
		return nil, err
	}
	return OpenAt(labsDir, "")
}

// OpenAt opens the repository whose lab packages are directly in dir, which must be absolute.
// Unless boundary is "", no file above the directory boundary is read, not even a go.mod.
func OpenAt(dir, boundary string) (*Repo, error) {
	root := findUpwards("go.mod", dir, boundary)
	if root == "" {
		return &Repo{dir: dir, root: dir, boundary: boundary}, nil
	}
	module := ModulePath(root)
	if module == "" {
		return nil, missingf("%s has no module line", filepath.Join(root, "go.mod"))
	}
	return &Repo{dir: dir, root: root, module: module, boundary: boundary}, nil
}

// findLabsDir returns the directory near or below dir that contains the lab packages.
func findLabsDir(dir string) (string, error) {
	for _, candidate := range likelyLabsDirs(dir) {
		if containsLab(candidate) {
			return candidate, nil
		}
	}

	found := FindLabsDirs(dir)
	if len(found) == 0 {
		return "", ErrNoRepo
	}
	if len(found) > 1 {
		return "", fmt.Errorf("there are %d repositories of the course below it; "+
			"choose one, such as %s", len(found), found[len(found)-1])
	}
	return found[0], nil
}

// likelyLabsDirs returns the usual locations of the lab packages relative to dir: dir itself,
// dir/src and, if dir is a package, its parent.
func likelyLabsDirs(dir string) []string {
	dirs := []string{dir, filepath.Join(dir, "src")}
	if hasSources(dir) {
		dirs = append(dirs, filepath.Dir(dir))
	}
	return dirs
}

// maxSearchDepth is the number of directory levels that [FindLabsDirs] descends.
const maxSearchDepth = 4

// FindLabsDirs returns the directories in or below root that contain lab packages. There may be
// several, because some students keep a copy of the repository for each lab.
func FindLabsDirs(root string) []string {
	var found []string
	_ = filepath.WalkDir(root, func(dir string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return nil // skip files and unreadable directories
		}
		if containsLab(dir) {
			found = append(found, dir)
			return fs.SkipDir
		}
		if dir == root {
			return nil
		}

		rel, _ := filepath.Rel(root, dir)
		depth := strings.Count(rel, string(filepath.Separator)) + 1
		if isHidden(entry) || depth >= maxSearchDepth {
			return fs.SkipDir
		}
		return nil
	})
	return found
}

// containsLab reports whether dir directly has one of the labs that mark a course repository.
func containsLab(dir string) bool {
	has := func(name string) bool { return name != "" && hasSources(filepath.Join(dir, name)) }
	return slices.ContainsFunc(syllabus.Labs, func(lab syllabus.Lab) bool {
		return lab.Code.MarksRepo && (has(lab.Name) || has(lab.Code.OtherDir))
	})
}

// IsLabsDir reports whether dir is the directory of a course repository that contains the lab
// packages. workDir is the user's working directory, at or below dir, or "" if it is irrelevant.
func IsLabsDir(dir, workDir string) bool {
	if !containsLab(dir) {
		return false
	}
	if workDir == "" || workDir == dir {
		return true
	}
	// An ancestor of workDir may contain an unrelated package named raft. So also require that
	// workDir is inside a lab, or that dir has the course's labrpc.
	repo := &Repo{dir: dir}
	return repo.LabAt(workDir) != "" || repo.hasPackage("labrpc")
}

// PackageDir returns the directory of a lab's package within labsDir. It returns "" if there is no
// such package, or if labsDir does not look like a course repository.
func PackageDir(labsDir, lab string) string {
	if !syllabus.Of(lab).TakesCourseCode() {
		return ""
	}
	repo := &Repo{dir: labsDir}
	pkgDir := repo.Dir(lab)
	if containsLab(labsDir) {
		return pkgDir
	}

	// A submission may consist of a single lab that marks no repository.
	spec := syllabus.Of(lab)
	isNewerLabInPlace := spec.IsNested() && pkgDir == filepath.Join(labsDir, spec.Dir())
	if isNewerLabInPlace || (!spec.IsNested() && !spec.Code.MarksRepo) {
		return pkgDir
	}
	return ""
}

// LabPackageName returns the name of the package in dir if it is the name of a lab, and otherwise
// "".
func LabPackageName(dir string) string {
	for _, file := range parseDir(dir) {
		if syllabus.Of(file.Name.Name).TakesCourseCode() {
			return file.Name.Name
		}
	}
	return ""
}
