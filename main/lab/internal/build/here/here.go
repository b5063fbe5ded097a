// Package here finds out whose code a user means, from the directory that the user is in.
package here

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
)

// Kind is a kind of place.
type Kind int

const (
	Elsewhere Kind = iota // there is no code for a lab
	Kit                   // the source of this library
	Course                // a repository of the course's labs
	Module                // a module that requires this library, as lab new makes one
)

// A Place is the nearest body of code in or above a directory.
type Place struct {
	Kind Kind
	Root string // "" for Elsewhere
}

var requiresKit = regexp.MustCompile(`(?m)^\s*(require\s+)?"?6\.(824|5840)"?\s+v\d`)

// Find returns the place that an absolute directory is in. It fails where there is code for a lab,
// but no telling which is meant, and where there are only labs without a suite.
func Find(dir string) (Place, error) {
	var labs string // the nearest directory with packages that are named as the course's
	for at := dir; ; at = filepath.Dir(at) {
		mod, err := os.ReadFile(filepath.Join(at, "go.mod"))
		isModule := err == nil
		isClone := exists(at, ".git")
		switch {
		case isModule && isKit(at):
			return Place{Kit, at}, nil
		case requiresKit.Match(mod) && !(exists(at, "labrpc") && course.Holds(at, dir)):
			return Place{Module, at}, nil
		case labs != "":
		case course.Holds(at, dir):
			labs = at
		case at == dir && course.Holds(filepath.Join(at, "src"), ""):
			labs = filepath.Join(at, "src")
		}
		if labs != "" && exists(labs, "labrpc") && !isKit(labs) { // whatever is around it
			return Place{Course, labs}, nil
		}
		if isModule || isClone || at == filepath.Dir(at) {
			if labs != "" {
				return Place{Course, labs}, nil
			}
			if isModule || isClone {
				return search(dir, at)
			}
			return elsewhere(dir)
		}
	}
}

// JustBelow returns the folders of a directory that are a user's module or a repository of the
// course, as "./name".
func JustBelow(dir string) (found []string) {
	entries, _ := os.ReadDir(dir) // what can't be read can't be tested either
	for _, e := range entries {
		at := filepath.Join(dir, e.Name())
		if e.Type().IsRegular() || foreign.MatchString(e.Name()) || isKit(at) {
			continue
		}
		mod, _ := os.ReadFile(filepath.Join(at, "go.mod"))
		if requiresKit.Match(mod) || course.Holds(at, "") ||
			course.Holds(filepath.Join(at, "src"), "") {
			found = append(found, "./"+e.Name())
		}
	}
	return found
}

// search looks for the labs further down in a project: below dir, or else below its root.
func search(dir, root string) (Place, error) {
	if home, _ := os.UserHomeDir(); root == home { // a repository of dotfiles
		return elsewhere(dir)
	}
	for _, from := range []string{dir, root} {
		var found []string
		for _, labs := range course.Below(from) {
			if !isKit(labs) {
				found = append(found, labs)
			}
		}
		if len(found) == 1 {
			return Place{Course, found[0]}, nil
		}
		if len(found) > 1 {
			return Place{}, errors.New("there are several copies of the labs here, such as " +
				found[0] + " and " + found[1])
		}
	}
	return elsewhere(dir)
}

func elsewhere(dir string) (Place, error) {
	if name := course.PackageIn(dir); name != "" {
		return Place{}, errors.New("package " + name + " is here, but not in a folder src/" +
			name + " as in the course's repository")
	}
	return Place{}, course.UnknownAround(dir)
}

// isKit reports whether a directory is the root of one of this library's two modules.
func isKit(dir string) bool {
	return exists(dir, "labrpc/labtest") ||
		(filepath.Base(dir) == suites.Newer && exists(dir, "../../labrpc/labtest"))
}

// InLibrary reports whether a directory has code of this library: it is a copy of the library, or
// in one of its folders. Test data and the folders that users add beside ours don't count.
func InLibrary(dir string) bool {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return false
	}
	for at, top := dir, ""; top != "testdata"; at, top = filepath.Dir(at), filepath.Base(at) {
		if exists(at, "go.mod") && exists(at, "labrpc/labtest") {
			return top == "" || slices.Contains(gotool.OurFolders(), top)
		}
		if at == filepath.Dir(at) {
			break
		}
	}
	return false
}

func exists(dir, name string) bool {
	_, err := os.Stat(filepath.Join(dir, name))
	return err == nil
}

// Implements reports whether a module has a package with the name of a lab; "" means any lab.
func Implements(root, lab string) (found bool) {
	_ = filepath.WalkDir(root+"/.", func(dir string, d fs.DirEntry, err error) error {
		if err != nil || !d.IsDir() { // what can't be read can't be tested either
			return nil
		}
		if filepath.Clean(dir) != root &&
			(exists(dir, "go.mod") || foreign.MatchString(d.Name())) {
			return fs.SkipDir
		}
		name := course.PackageIn(dir)
		found = name != "" && (lab == "" || lab == name || lab == name+"1")
		if found {
			return fs.SkipAll
		}
		return nil
	})
	return found
}

// foreign matches the folders that have no packages of the module around them.
var foreign = regexp.MustCompile(`^[._]|^(vendor|testdata)$`)
