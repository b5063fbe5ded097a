package course

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Holds reports whether dir is the repository that a user in the directory from is working in.
// from is dir, a directory below it, or "". An unrelated folder called raft above the user does
// not make a repository.
func Holds(dir, from string) bool {
	return hasLab(dir) && (from == "" || from == dir || (&Repo{dir: dir}).LabAt(from) != "" ||
		len(sources(filepath.Join(dir, "labrpc"))) > 0)
}

// PackageIn returns the name of the package in dir if it is a lab's, and otherwise "".
func PackageIn(dir string) string {
	for _, file := range parse(sources(dir)) {
		if Has(file.Name.Name) {
			return file.Name.Name
		}
	}
	return ""
}

// LabAt returns the lab that an absolute directory belongs to, "" if there is none.
func (r *Repo) LabAt(dir string) (name string) {
	longest := 0 // kvraft1/rsm is a lab of its own
	for _, l := range labs {
		at := r.Dir(l.name)
		if rel, err := filepath.Rel(at, dir); err == nil && filepath.IsLocal(rel) &&
			len(at) > longest {
			name = r.Lab(l.name)
			longest = len(at)
		}
	}
	return name
}

// Twin handles a second copy of a lab's package, such as src/raft-old. If dir is such a copy, Twin
// returns the folder that is tested instead, and otherwise "".
func (r *Repo) Twin(dir string) string {
	dir, err := filepath.Abs(dir)
	if name := PackageIn(dir); err == nil && name != "" && dir != r.dir && r.LabAt(dir) == "" {
		return cmp.Or(r.Dir(name), r.Dir(name+"1"))
	}
	return ""
}

// Meant resolves the argument of a user in the directory cwd to "lab", "lab/scenario", or "" for
// all labs. The argument may also be a folder (raft1, ./raft1), only a test, or empty. If own is
// set, the result names a package instead of a lab.
func (r *Repo) Meant(cwd, arg string, own bool) string {
	nameAt := r.LabAt
	if own {
		nameAt = r.ownAt
	}
	here := nameAt(cwd)
	if arg == "" {
		return here
	}
	lab, _, _ := strings.Cut(arg, "/")
	folder, test := filepath.Split(arg)
	for _, split := range [][2]string{{arg, ""}, {folder, "/" + test}} {
		if dir := r.folder(cwd, split[0]); dir != "" && nameAt(dir) != "" {
			return nameAt(dir) + split[1]
		}
	}
	if here != "" && folder == "" && !Has(Today(lab)) {
		return here + "/" + arg
	}
	return arg
}

// folder returns the directory of the package that a name stands for, "" if there is none.
func (r *Repo) folder(cwd, name string) string {
	if name == "" {
		return ""
	}
	dirs := []string{filepath.Join(r.dir, name), filepath.Join(r.dir, name) + "1",
		filepath.Join(cwd, name)}
	if filepath.IsAbs(name) {
		dirs = []string{filepath.Clean(name)}
	} else if strings.HasPrefix(name, ".") {
		dirs = dirs[2:]
	}
	for _, dir := range dirs {
		if len(sources(dir)) > 0 {
			return dir
		}
	}
	return ""
}

// ownAt returns the name that [Repo.Own] has for dir, or "" if dir has no tests.
func (r *Repo) ownAt(dir string) string {
	rel, _ := filepath.Rel(r.dir, dir)
	rel = filepath.ToSlash(rel)
	if slices.Contains(r.Own(), rel) {
		return rel
	}
	return ""
}

var partAtEnd = regexp.MustCompile(`\d[A-D]$`)

// PartLetter returns the letter of the part with which a test's name ends, "" if there is none.
func PartLetter(test string) string {
	return strings.TrimLeft(partAtEnd.FindString(test), "0123456789")
}

// SameTest reports whether two test names are equal apart from a suffix such as 2A, which changes
// between years.
func SameTest(a, b string) bool {
	return decoration.ReplaceAllString(a, "") == decoration.ReplaceAllString(b, "")
}
