// Package here determines from the working directory which code the user wants to test.
package here

import (
	"errors"
	"os"
	"path/filepath"
	"slices"

	"6.824/main/lab/internal/build/course"
)

// A Kind classifies the project that contains a directory.
type Kind int

// The kinds of projects.
const (
	NoProject  Kind = iota // no project with code for a lab
	Library                // the source tree of this library
	CourseRepo             // a student's repository with the layout of MIT's course
	UserModule             // a module that requires this library, such as one created by "lab new"
)

// A Project is the project that contains a directory.
type Project struct {
	Kind Kind
	Root string // the project's directory, or "" if there is no project
}

// Find returns the project that contains dir, which must be absolute. It searches upwards as far
// as the root of the Go module or git repository, and then downwards.
//
// It returns an error if it finds several copies of the labs, a lab's package outside any project,
// or only labs for which there is no test suite.
func Find(dir string) (Project, error) {
	var labsDir string // the nearest directory that contains packages such as raft
	for current := dir; ; current = filepath.Dir(current) {
		if kind := moduleKind(current, dir); kind != NoProject {
			return Project{Kind: kind, Root: current}, nil
		}

		if labsDir == "" {
			labsDir = labsDirAt(current, dir)
		}
		isProjectRoot := exists(current, "go.mod") || exists(current, ".git")
		isLastToSearch := isProjectRoot || current == filepath.Dir(current)
		if labsDir != "" {
			// Labs with their own labrpc are a course repository, whatever project encloses them.
			isSelfContained := exists(labsDir, "labrpc") && !isLibraryRoot(labsDir)
			if isSelfContained || isLastToSearch {
				return Project{Kind: CourseRepo, Root: labsDir}, nil
			}
		}

		if isProjectRoot {
			return searchDownwards(dir, current)
		}
		if isLastToSearch {
			return Project{}, checkNoStrayLab(dir)
		}
	}
}

// moduleKind returns [Library] or [UserModule] if dir is the root of such a module, and otherwise
// [NoProject]. workDir is the user's working directory.
func moduleKind(dir, workDir string) Kind {
	if exists(dir, "go.mod") && isLibraryRoot(dir) {
		return Library
	}
	if !requiresLibrary(dir) {
		return NoProject
	}
	if exists(dir, "labrpc") && course.IsLabsDir(dir, workDir) {
		return NoProject // a course repository, even though it requires the library
	}
	return UserModule
}

// labsDirAt returns dir if it contains the course's lab packages. If dir is the user's working
// directory workDir, it also tries dir/src. It returns "" if it finds no labs.
func labsDirAt(dir, workDir string) string {
	if course.IsLabsDir(dir, workDir) {
		return dir
	}
	src := filepath.Join(dir, "src")
	if dir == workDir && course.IsLabsDir(src, "") {
		return src
	}
	return ""
}

// searchDownwards looks for a course repository below dir, and then below projectRoot.
func searchDownwards(dir, projectRoot string) (Project, error) {
	// A git repository in the home directory tracks dotfiles, and is not a project.
	if homeDir, _ := os.UserHomeDir(); projectRoot == homeDir {
		return Project{}, checkNoStrayLab(dir)
	}

	for _, start := range []string{dir, projectRoot} {
		repos := slices.DeleteFunc(course.FindLabsDirs(start), isLibraryRoot)
		if len(repos) == 1 {
			return Project{Kind: CourseRepo, Root: repos[0]}, nil
		}
		if len(repos) > 1 {
			return Project{}, errors.New("there are several copies of the labs here, such as " +
				repos[0] + " and " + repos[1])
		}
	}
	return Project{}, checkNoStrayLab(dir)
}

// checkNoStrayLab returns an error if dir, which belongs to no project, nevertheless seems to
// contain code for a lab.
func checkNoStrayLab(dir string) error {
	if name := course.LabPackageName(dir); name != "" {
		return errors.New("package " + name + " is here, but not in a folder src/" +
			name + " as in the course's repository")
	}
	return course.CheckNearbyLabs(dir)
}

// ChildProjects returns the immediate subdirectories of dir that are a user's module or a course
// repository, each in the form "./name".
func ChildProjects(dir string) []string {
	var projects []string
	entries, _ := os.ReadDir(dir) // an unreadable directory contains nothing to test
	for _, entry := range entries {
		subdir := filepath.Join(dir, entry.Name())
		if entry.Type().IsRegular() || isIgnoredByGo(entry.Name()) || isLibraryRoot(subdir) {
			continue
		}
		if requiresLibrary(subdir) || labsDirAt(subdir, subdir) != "" {
			projects = append(projects, "./"+entry.Name())
		}
	}
	return projects
}

func exists(dir, name string) bool {
	_, err := os.Stat(filepath.Join(dir, name))
	return err == nil
}
