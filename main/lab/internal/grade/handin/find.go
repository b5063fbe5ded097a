package handin

import (
	"maps"
	"path"
	"slices"
	"strings"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/build/course"
)

// Code is the location of a lab's code within a [Copy].
type Code struct {
	// Dir is the root of the code, as a slash-separated path relative to the copy.
	Dir string
	// IsModule is true if Dir is a standalone module, as created by "lab new". Otherwise Dir is
	// laid out like the src directory of the course's repository.
	IsModule bool
	// OtherDirs lists the directories with other versions of the lab, which are not graded.
	OtherDirs []string
}

// Find locates the code of lab, and returns nil if there is none. If the copy has several versions
// that differ, Find takes the one in the usual place: the src directory of their common ancestor,
// or that ancestor itself. If neither holds a version, it returns a [Refusal].
func (c *Copy) Find(lab string) (*Code, error) {
	versions := c.findVersions(lab)
	if len(versions) == 0 {
		return nil, nil
	}

	isSource := func(name string) bool { return path.Ext(name) == ".go" || name == "go.mod" }
	var dirs []string
	digests := map[string]bool{}
	for _, version := range versions {
		dirs = append(dirs, version.Dir)
		digests[c.digestDir(version.Dir, isSource)] = true
	}
	if len(digests) == 1 {
		return &versions[0], nil
	}

	ancestor := commonAncestor(dirs)
	for _, usualDir := range []string{path.Join(ancestor, "src"), ancestor} {
		if i := slices.Index(dirs, usualDir); i >= 0 {
			versions[i].OtherDirs = slices.Delete(dirs, i, i+1)
			return &versions[i], nil
		}
	}
	return nil, Refuse("it has %d versions of %s; keep one of: %.500s",
		len(dirs), lab, strings.Join(dirs, ", "))
}

// commonAncestor returns the deepest directory that is or contains each of dirs.
func commonAncestor(dirs []string) string {
	ancestor := dirs[0]
	for _, dir := range dirs {
		for !isWithin(ancestor, dir) {
			ancestor = path.Dir(ancestor)
		}
	}
	return ancestor
}

// findVersions returns every module and course repository in the copy that contains lab.
func (c *Copy) findVersions(lab string) []Code {
	var versions []Code
	for _, dir := range c.codeDirs() {
		if course.IsStandaloneModule(c.diskPath(dir), lab) {
			versions = append(versions, Code{Dir: dir, IsModule: true})
			continue
		}
		if len(syllabus.Of(path.Base(dir)).Subpackages()) > 0 {
			continue // shardkv1/shardctrler is not the shardctrler lab.
		}
		packageDir := course.PackageDir(c.diskPath(dir), lab)
		if packageDir != "" && !course.IsStandaloneModule(packageDir, lab) {
			versions = append(versions, Code{Dir: dir})
		}
	}
	return versions
}

// hasAnyLab reports whether the copy contains at least one of labs.
func (c *Copy) hasAnyLab(labs []string) bool {
	return slices.ContainsFunc(labs, func(lab string) bool { return len(c.findVersions(lab)) > 0 })
}

// HasCode reports whether the copy contains Go code that the student may have written.
func (c *Copy) HasCode() bool { return len(c.codeDirs()) > 0 }

// CheckPackaging is called when [Copy.Find] found none of labs. It returns a [Refusal] if the
// student may just have packaged the work wrongly: the copy has a package named like one of labs,
// or it has files but no Go code, as when a link was handed in. Otherwise it returns nil.
func (c *Copy) CheckPackaging(labs []string) error {
	if len(c.fileHashes) > 0 && !c.HasCode() {
		return Refuse("it has no Go code, only %.200s", strings.Join(c.fileNames(), ", "))
	}
	for _, dir := range c.codeDirs() {
		// The package of a newer lab such as kvraft1 is named without the digit.
		name := course.PackageName(c.diskPath(dir))
		if slices.Contains(labs, name) || slices.Contains(labs, name+"1") {
			return Refuse("its package %s is of another year or can't be tested alone: hand in "+
				"the course's whole src", name)
		}
	}
	return nil
}

// codeDirs returns, in sorted order, the directories that contain Go code at any depth. It omits
// dependencies, test data and copies of this library.
func (c *Copy) codeDirs() []string {
	dirs := map[string]bool{}
	libraryRoots := map[string]bool{}
	for name := range c.fileHashes {
		// A copy of this library is recognized by its directory labrpc/labtest.
		if root, _, ok := strings.Cut("/"+name, "/labrpc/labtest/"); ok {
			libraryRoots[path.Join(".", root)] = true
		}
		if path.Ext(name) != ".go" {
			continue
		}
		for dir := path.Dir(name); !dirs[dir]; dir = path.Dir(dir) {
			dirs[dir] = true
		}
	}

	return slices.DeleteFunc(slices.Sorted(maps.Keys(dirs)), func(dir string) bool {
		for root := range libraryRoots {
			if c.isLibraryDir(root, dir) {
				return true
			}
		}
		return c.isSupportDir(dir)
	})
}

// isSupportDir reports whether dir holds vendored code, test data, or a module's copies of the
// student's earlier labs.
func (c *Copy) isSupportDir(dir string) bool {
	elements := strings.Split(dir, "/")
	if slices.Contains(elements, "vendor") || slices.Contains(elements, "testdata") {
		return true
	}
	i := slices.Index(elements, course.EarlierLabsDir)
	return i >= 0 && c.hasGoMod(path.Join(elements[:i]...))
}

// isLibraryDir reports whether dir belongs to the copy of this library at root. A nested module
// belongs to the student, except in the directory main/, where the library has modules of its own.
func (c *Copy) isLibraryDir(root, dir string) bool {
	relative, ok := relativeTo(root, dir)
	if !ok {
		return false
	}
	if strings.HasPrefix(relative, "main/") {
		return true
	}
	for ; dir != root; dir = path.Dir(dir) {
		if c.hasGoMod(dir) {
			return false
		}
	}
	return true
}

func (c *Copy) hasGoMod(dir string) bool { return c.hasFile(path.Join(dir, "go.mod")) }
