package home

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// HandoutFile marks a tree that package handout has written, and names its lab.
const HandoutFile = ".handout"

// Handout returns the lab whose handout a tree is, or "" if the tree is complete.
func Handout(root string) string {
	lab, _ := os.ReadFile(filepath.Join(root, HandoutFile))
	return strings.TrimSpace(string(lab))
}

// RequireSolutions returns an error if a tree is a handout.
func RequireSolutions(root string) error {
	if IsCarried(root) {
		return fmt.Errorf("the library in %s has only what the lab %s needs, and no reference, "+
			"mutants, tours or other labs: for those, use a lab that make install has installed",
			root, Handout(root))
	}
	if lab := Handout(root); lab != "" {
		return fmt.Errorf("this is the handout of %s, which has no reference, mutants, tours or "+
			"other labs: use lab run, lab list . or lab grade . in the folder of your code", lab)
	}
	return nil
}

// RequireLab returns an error if a tree is the handout of another lab.
func RequireLab(root, lab string) error {
	if Handout(root) == lab {
		return nil
	}
	return RequireSolutions(root)
}
