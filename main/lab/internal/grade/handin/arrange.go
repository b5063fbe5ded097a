package handin

import (
	"path"
	"slices"
	"strings"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/build/course"
)

// arrangeLoosePackages makes a submission buildable if it contains just a lab's package, without
// the surrounding repository or module. It considers only the given labs. The package of an MIT
// course lab is moved to its usual path, such as src/raft. The package of any other lab gets a
// go.mod.
func (c *Copy) arrangeLoosePackages(labs []string) error {
	for _, dir := range c.codeDirs() {
		lab := course.LabOf(c.diskPath(dir))
		if !slices.Contains(labs, lab) || belongsToNewerLab(dir, lab) {
			continue
		}

		var err error
		if syllabus.Of(lab).TakesCourseCode() {
			err = c.movePackage(dir, path.Join(dir, "src", syllabus.Of(lab).Dir()))
		} else {
			goMod := "module example.com/" + lab + "\n\ngo 1.27\n"
			err = c.writeFile(path.Join(dir, "go.mod"), strings.NewReader(goMod))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// belongsToNewerLab reports whether the package in dir is named like lab but is part of a newer
// lab. The course's newer labs reuse the package names of older ones.
func belongsToNewerLab(dir, lab string) bool {
	// For example, the package in the folder shardkv1 is called shardkv.
	if strings.Contains(dir+"/", lab+"1/") {
		return true
	}
	// A genuine older lab in a folder named after it would have been found without rearranging. So
	// such a folder must be a subpackage of a newer lab, such as shardkv1/shardctrler.
	return path.Base(dir) == lab && syllabus.Of(lab).TakesCourseCode() &&
		!syllabus.Of(lab).IsNested()
}

// movePackage moves all files except archives from srcDir to destDir. Files in subdirectories are
// copied instead of moved, because the package may embed them or import them by either path.
func (c *Copy) movePackage(srcDir, destDir string) error {
	for _, name := range c.fileNames() {
		relative, ok := relativeTo(srcDir, name)
		if !ok || IsArchive(name) {
			continue
		}

		var err error
		if path.Dir(name) == srcDir {
			err = c.moveFile(name, path.Join(destDir, relative))
		} else {
			err = c.duplicateFile(name, path.Join(destDir, relative))
		}
		if err != nil {
			return refuseIfBadName(name, err)
		}
	}
	return nil
}
