package home

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// A handout is a reduced copy of this library's source tree for students. It contains what is
// needed to test one lab, but not that lab's solution. Package handout writes such trees.

// HandoutFile is the file that marks a source tree as a handout. It contains the name of the lab.
const HandoutFile = ".handout"

// EmbeddedHandoutDir is the subdirectory in which "lab new" puts a handout into a student's
// module, so that the module builds without any files outside it.
const EmbeddedHandoutDir = ".lab"

// HandoutLab returns the name of the lab if the source tree at root is a handout, and "" if the
// tree is complete.
func HandoutLab(root string) string {
	lab, _ := os.ReadFile(filepath.Join(root, HandoutFile)) // a complete tree has no such file
	return strings.TrimSpace(string(lab))
}

// IsEmbeddedHandout reports whether root is the handout inside a module created by "lab new".
func IsEmbeddedHandout(root string) bool {
	return filepath.Base(root) == EmbeddedHandoutDir && HandoutLab(root) != ""
}

// CanReplaceHandout reports whether the source tree at root can be used in place of the handout at
// handoutRoot. Callers then prefer root, which may include the reference solutions and has
// probably been compiled before.
func CanReplaceHandout(root, handoutRoot string) bool {
	return RequireLab(root, HandoutLab(handoutRoot)) == nil
}

// RequireSolutions returns an error if the source tree at root is a handout, and therefore lacks
// the reference solutions.
func RequireSolutions(root string) error {
	if IsEmbeddedHandout(root) {
		return fmt.Errorf("the library in %s has only what the lab %s needs, and no reference, "+
			"mutants, tours or other labs: for those, use a lab that make install has installed",
			root, HandoutLab(root))
	}
	if lab := HandoutLab(root); lab != "" {
		return fmt.Errorf("this is the handout of %s, which has no reference, mutants, tours or "+
			"other labs: use lab run, lab list . or lab grade . in the folder of your code", lab)
	}
	return nil
}

// RequireLab returns an error unless the source tree at root is complete or is the handout for the
// given lab.
func RequireLab(root, lab string) error {
	if HandoutLab(root) == lab {
		return nil
	}
	return RequireSolutions(root)
}
