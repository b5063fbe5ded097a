package home

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"6.824/main/lab/internal/build/suites"
)

// Carried is the folder in which a module from lab new carries the tree of its lab's handout, so
// that the go command needs nothing outside the module.
const Carried = ".lab"

// IsCarried reports whether a tree is the one that a module carries.
func IsCarried(root string) bool { return filepath.Base(root) == Carried && Handout(root) != "" }

// Covers reports whether the tree at root has all that a carried one has. It is the better choice
// then: lab's own tree has the references, and other modules have compiled it already.
func Covers(root, carried string) bool { return RequireLab(root, Handout(carried)) == nil }

// replacement matches a directive that replaces one of our modules by a directory. The go command
// can't do this job: it refuses a go.mod with a path of another operating system.
var replacement = regexp.MustCompile(`(?m)^([ \t]*(?:replace[ \t]+)?"?(6\.824|6\.5840)"?` +
	`(?:[ \t]+v\S+)?[ \t]*=>[ \t]*)("[^"\n]*"|\S+)([ \t]*(?://.*|\r)?)$`)

// Named returns the directory that a module's go.mod names for this library, and whether a tree is
// there. The directory is "" if go.mod names none.
func Named(module string) (dir string, found bool) {
	mod, _ := os.ReadFile(filepath.Join(module, "go.mod")) // the go command reports the error
	for _, m := range replacement.FindAllStringSubmatch(string(mod), -1) {
		if m[2] != suites.Module {
			continue
		}
		dir = m[3]
		if strings.HasPrefix(dir, `"`) {
			dir, _ = strconv.Unquote(dir)
		}
		if strings.HasPrefix(dir, ".") {
			dir = filepath.Join(module, dir)
		}
	}
	return dir, dir != "" && isTree(dir)
}

// Redirect returns a module's go.mod and go.sum for the tree at root. The go.mod calls that tree
// name, and may still lack some of its requirements.
func Redirect(module, root, name string) (mod, sum []byte, err error) {
	if mod, err = os.ReadFile(filepath.Join(module, "go.mod")); err != nil {
		return nil, nil, err
	}
	mod = replacement.ReplaceAllFunc(mod, func(line []byte) []byte {
		m := replacement.FindSubmatch(line)
		dir := filepath.ToSlash(name)
		if string(m[2]) == suites.Newer {
			dir += "/" + suites.NewerDir
		}
		return slices.Concat(m[1], []byte(strconv.Quote(dir)), m[4])
	})
	ours, err := os.ReadFile(filepath.Join(root, "go.sum"))
	theirs, _ := os.ReadFile(filepath.Join(module, "go.sum")) // there may be none
	lines := strings.FieldsFunc(string(ours)+"\n"+string(theirs),
		func(r rune) bool { return r == '\n' || r == '\r' })
	slices.Sort(lines)
	return mod, []byte(strings.Join(slices.Compact(lines), "\n") + "\n"), err
}
