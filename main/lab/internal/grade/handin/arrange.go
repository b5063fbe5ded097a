package handin

import (
	"path"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/course"
)

// arrangeLoosePackages makes a submission testable that has only the package of one of labs, as
// loose files or in a folder of any name. A lab of the course is moved to its place in the
// course's repository, such as src/raft. Any other lab gets a go.mod.
func (c *Copy) arrangeLoosePackages(labs []string) error {
	for _, dir := range c.codeDirs() {
		lab := course.LabOf(c.diskPath(dir))
		if !slices.Contains(labs, lab) || belongsToNewerLab(dir, lab) {
			continue
		}

		var err error
		if course.IsLab(lab) {
			err = c.movePackage(dir, path.Join(dir, "src", course.ExpectedLabDir(lab)))
		} else {
			goMod := "module example.com/" + lab + "\n\ngo 1.26\n"
			err = c.writeFile(path.Join(dir, "go.mod"), strings.NewReader(goMod))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// belongsToNewerLab reports whether the package in dir merely shares its name with lab. The newer
// labs of the course reuse the package names of older ones.
func belongsToNewerLab(dir, lab string) bool {
	// For example, the package in the folder shardkv1 is called shardkv.
	if strings.Contains(dir+"/", lab+"1/") {
		return true
	}
	// An older lab in a folder of its own name needs no arranging. If it has not been recognized,
	// it is a subpackage such as shardkv1/shardctrler.
	return path.Base(dir) == lab && course.IsLab(lab) && !course.IsLabSince2024(lab)
}

// movePackage moves the files of the directory from, except archives, to the directory to.
// Subdirectories are duplicated, because the package may embed them or import them by either path.
func (c *Copy) movePackage(from, to string) error {
	for _, name := range c.fileNames() {
		relative, ok := relativeTo(from, name)
		if !ok || IsArchive(name) {
			continue
		}

		var err error
		if path.Dir(name) == from {
			err = c.moveFile(name, path.Join(to, relative))
		} else {
			err = c.duplicateFile(name, path.Join(to, relative))
		}
		if err != nil {
			return refuseIfBadName(name, err)
		}
	}
	return nil
}
