package handin

import (
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/course"
)

// Code is where a submission has a lab.
type Code struct {
	Dir    string   // relative to the copy, with slashes
	Module bool     // Dir is a module that lab new has begun, not a repository of the course
	Others []string // further directories with the lab, which are not graded
}

// Find returns the code of a lab, nil if there is none. Of several that differ it takes the one in
// the usual place, which is the folder that holds them all or its src. Otherwise it refuses.
func (c *Copy) Find(lab string) (*Code, error) {
	found := c.candidates(lab)
	if len(found) == 0 {
		return nil, nil
	}
	var dirs, digests []string
	top := found[0].Dir
	for _, code := range found {
		dirs = append(dirs, code.Dir)
		digests = append(digests, c.digest(code.Dir, func(name string) bool {
			return path.Ext(name) == ".go" || name == "go.mod"
		}))
		for _, ok := below(top, code.Dir); !ok; _, ok = below(top, code.Dir) {
			top = path.Dir(top)
		}
	}
	if len(slices.Compact(digests)) == 1 {
		return &found[0], nil
	}
	for _, usual := range []string{path.Join(top, "src"), top} {
		if i := slices.Index(dirs, usual); i >= 0 {
			found[i].Others = slices.Delete(dirs, i, i+1)
			return &found[i], nil
		}
	}
	return nil, Refuse("it has %d versions of %s; keep one of: %.500s", len(dirs), lab,
		strings.Join(dirs, ", "))
}

func (c *Copy) candidates(lab string) (found []Code) {
	for _, dir := range c.folders() {
		pkg := course.PackageDir(c.path(dir), lab)
		switch {
		case course.IsModule(c.path(dir), lab):
			found = append(found, Code{Dir: dir, Module: true})
		case pkg != "" && !course.IsModule(pkg, lab) && path.Base(dir) != "shardkv1":
			found = append(found, Code{Dir: dir}) // shardkv1/shardctrler is not the lab of 2022
		}
	}
	return found
}

// HasCode reports whether the copy has Go code that may be the student's.
func (c *Copy) HasCode() bool { return len(c.folders()) > 0 }

// folders lists the directories in or below which there is Go code that may be the student's.
func (c *Copy) folders() []string {
	var all, kits []string
	for name := range c.sums {
		if kit, _, ok := strings.Cut("/"+name, "/labrpc/labtest/"); ok {
			kits = append(kits, path.Join(".", kit))
		}
		for isGo := path.Ext(name) == ".go"; isGo && name != "."; {
			name = path.Dir(name)
			all = append(all, name)
		}
	}
	slices.Sort(all)
	slices.Sort(kits)
	kits = slices.Compact(kits)
	return slices.DeleteFunc(slices.Compact(all), func(dir string) bool {
		parts := strings.Split(dir, "/")
		if i := slices.Index(parts, course.Earlier); i >= 0 { // copies, if they are in a module
			if _, ok := c.sums[path.Join(path.Join(parts[:i]...), "go.mod")]; ok {
				return true
			}
		}
		return slices.Contains(parts, "vendor") || slices.Contains(parts, "testdata") ||
			slices.ContainsFunc(kits, func(kit string) bool { return c.isOurs(kit, dir) })
	})
}

// isOurs reports whether dir belongs to the copy of this library in kit, not to a module that a
// student has put there.
func (c *Copy) isOurs(kit, dir string) bool {
	rest, inside := below(kit, dir)
	for ; inside && dir != kit && !strings.HasPrefix(rest, "main/"); dir = path.Dir(dir) {
		if _, ok := c.sums[path.Join(dir, "go.mod")]; ok {
			return false
		}
	}
	return inside
}

// arrange reports whether the copy has one of the labs. If it only has the files of a lab's
// package, loose or in a folder of another name, it moves them to where the course has them. A
// lab that the course does not have becomes a module.
func (c *Copy) arrange(labs []string) (bool, error) {
	has := func(lab string) bool { return c.candidates(lab) != nil }
	if slices.ContainsFunc(labs, has) {
		return true, nil
	}
	for _, dir := range c.folders() {
		var err error
		switch lab := course.LabOf(c.path(dir)); {
		case !slices.Contains(labs, lab) || strings.Contains(dir+"/", lab+"1/"):
		case path.Base(dir) == lab && course.Has(lab) && !course.Newer(lab): // of shardkv1, say
		case course.Has(lab):
			err = c.movePackage(dir, path.Join(dir, "src", course.Place(lab)))
		default:
			err = c.write(path.Join(dir, "go.mod"),
				strings.NewReader("module example.com/"+lab+"\n\ngo 1.26\n"))
		}
		if err != nil {
			return false, err
		}
	}
	return slices.ContainsFunc(labs, has), nil
}

// movePackage moves the files of a directory and copies its subdirectories, which the package may
// embed, or import by either path.
func (c *Copy) movePackage(from, to string) (err error) {
	for _, name := range c.names() {
		switch rest, inside := below(from, name); {
		case !inside || IsArchive(name):
		case path.Dir(name) == from:
			err = c.move(name, path.Join(to, rest))
		default:
			err = c.copyLink(path.Join(to, rest), name, []string{name})
		}
		if err != nil {
			return blameName(name, err)
		}
	}
	return nil
}

// Misplaced returns a refusal if the copy has a package with the name of one of the labs, or only
// files that are no Go, such as a link to the code. It is for a copy in which [Copy.Find] finds
// none of the labs.
func (c *Copy) Misplaced(labs []string) error {
	if len(c.sums) > 0 && !c.HasCode() {
		return Refuse("it has no Go code, only %.200s", strings.Join(c.names(), ", "))
	}
	for _, dir := range c.folders() {
		name := course.PackageName(c.path(dir))
		if slices.Contains(labs, name) || slices.Contains(labs, name+"1") {
			return Refuse("its package %s is of another year or can't be tested alone: hand in "+
				"the course's whole src", name)
		}
	}
	return nil
}

func (c *Copy) move(from, to string) error {
	if err := os.MkdirAll(c.path(path.Dir(to)), 0o755); err != nil {
		return err
	}
	c.sums[to], c.Moved = c.sums[from], true
	delete(c.sums, from)
	return os.Rename(c.path(from), c.path(to))
}

// Enclosing returns the folder to copy if a user names dir: the whole repository if dir is the
// package of a lab, or a src whose go.mod is beside it.
func Enclosing(dir string) string {
	abs, err := filepath.Abs(dir)
	if err != nil || course.ModulePath(abs) != "" {
		return dir
	}
	parent := filepath.Dir(abs)
	for _, src := range []string{parent, filepath.Dir(parent)} { // src/raft, src/kvraft1/rsm
		if course.PackageName(abs) == "" || !course.Holds(src, abs) {
			continue
		}
		repo, err := course.OpenAt(src, src) // grading reports the error
		if err != nil || repo.LabAt(abs) != "" || (src == parent && repo.Twin(abs) == "") {
			abs = src
		}
		break
	}
	if above := filepath.Dir(abs); filepath.Base(abs) == "src" && course.ModulePath(abs) == "" &&
		course.ModulePath(above) != "" {
		return above
	}
	return abs
}
