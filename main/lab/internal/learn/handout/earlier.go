package handout

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"go/format"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/build/bundle"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/learn/skeleton"
)

// A module builds on the learner's earlier labs by copies of them, so that it is whole when it is
// cloned or handed in. Each copy is a folder below [course.Earlier].

// ourImports has the import paths of our solutions that the learner's can replace, by lab.
var ourImports = map[string]string{"raft": "6.824/raft", "shardctrler": "6.824/shardctrler",
	"raft1": "6.5840/raft1", "rsm": "6.5840/kvraft1/rsm"}

// buildsOn has the labs whose solutions the skeleton of a lab imports.
var buildsOn = map[string][]string{"kvraft": {"raft"}, "shardctrler": {"raft"},
	"shardkv": {"raft", "shardctrler"}, "rsm": {"raft1"}, "kvraft1": {"rsm"},
	"shardkv1": {"rsm"}}

// sumFile is in each copy. It has the checksum of the other files, which shows later edits.
const sumFile = ".copied"

// fromFile is in each copy, too. It names the module that the copy was taken from, and ends in
// editMark if that module had a copy with edits, which the original may lack.
const fromFile, editMark = ".from", " (edited)"

// Earlier is what a lab takes from another module of the learner's.
type Earlier struct {
	path string // of that module
	dir  string
	lab  string                  // that it was begun for
	code map[string]bundle.Files // by lab

	// Kept has the folders that CopyTo has left alone, since they may have the later code.
	Kept []string
}

// Labs returns the labs that are taken.
func (e *Earlier) Labs() []string { return slices.Sorted(maps.Keys(e.code)) }

// ReadEarlier reads the solutions in the module from that a lab can use. into is that lab's
// module, which need not exist.
func ReadEarlier(from, lab, into string) (*Earlier, error) {
	e := &Earlier{path: course.ModulePath(from), dir: from, lab: skeleton.LabOf(from),
		code: map[string]bundle.Files{}}
	if e.path == "" || e.lab == "" {
		return nil, contract.Errorf("%s is not a module that lab new has begun", from)
	}
	for wanted := slices.Clone(buildsOn[lab]); len(wanted) > 0; wanted = wanted[1:] {
		name, dir := wanted[0], from
		if name != e.lab {
			dir = filepath.Join(from, course.Earlier, name)
		}
		files, err := readCode(dir)
		if err != nil {
			return nil, err
		} else if len(files) > 0 {
			e.code[name] = files
		}
		if len(files) > 0 || home.IsDir(filepath.Join(into, course.Earlier, name)) {
			wanted = append(wanted, buildsOn[name]...)
		}
	}
	switch needs := buildsOn[lab]; {
	case needs == nil:
		return nil, contract.Errorf("%s builds on no other lab's code: leave out -from", lab)
	case len(e.code) == 0:
		return nil, contract.Errorf("%s builds on %s, but %s is your %s", lab,
			strings.Join(needs, ", "), from, e.lab)
	}
	return e, nil
}

// CopyTo puts the solutions into a module, and makes its code import them in place of ours. It
// changes nothing if that would overwrite edits of an earlier copy.
func (e *Earlier) CopyTo(module string) error {
	below := course.ModulePath(module) + "/" + course.Earlier + "/"
	all := map[string]bundle.Files{}
	renames := []string{`"` + e.path + "/" + course.Earlier + "/", `"` + below,
		`"` + e.path + "/", `"` + below + e.lab + "/",
		`"` + e.path + `"`, `"` + below + e.lab + `"`}
	var imports []string
	edited := map[string]bool{}
	for lab, ours := range ourImports {
		dir := filepath.Join(module, course.Earlier, lab)
		old, err := readCode(dir)
		if err != nil {
			return err
		} else if len(old)+len(e.code[lab]) == 0 {
			continue
		}
		all[lab], edited[lab] = old, isEdited(dir, old)
		imports = append(imports, `"`+ours+`"`, `"`+below+lab+`"`)
	}
	for _, lab := range e.Labs() {
		files := renamed(renamed(e.code[lab], renames), imports)
		dir := filepath.Join(module, course.Earlier, lab)
		differs := len(all[lab]) > 0 && sumOf(formatted(files)) != sumOf(formatted(all[lab]))
		if differs && edited[lab] {
			return contract.Errorf("%s has changes that a new copy would overwrite: make them in "+
				"the original too, or delete that folder", dir)
		}
		if differs && !e.supersedes(lab, dir) {
			e.Kept = append(e.Kept, dir)
			delete(e.code, lab)
		}
		edited[lab] = false
	}
	for lab, old := range all {
		dir := filepath.Join(module, course.Earlier, lab)
		files := old
		if e.code[lab] != nil {
			files = renamed(e.code[lab], renames)
		}
		files = renamed(files, imports)
		if !edited[lab] {
			files[sumFile] = []byte(sumOf(formatted(files)))
		}
		if code := e.code[lab]; code != nil {
			files[fromFile] = []byte(e.path)
			source := filepath.Join(e.dir, course.Earlier, lab)
			if _, marked := originOf(source); lab != e.lab && (marked || isEdited(source, code)) {
				files[fromFile] = []byte(e.path + editMark)
			}
		}
		if err := rewrite(dir, old, files); err != nil {
			return err
		}
	}
	own, err := readCode(module)
	if err != nil {
		return err
	}
	files := renamed(own, imports)
	// The test of shardkv starts a controller, whose Raft changes only with the controller.
	const test = "shardkv_test.go"
	if text, err := os.ReadFile(filepath.Join(module, test)); err == nil {
		pairs := []string{".RunCourse(", ".RunCourseMixed("}
		if _, has := all["shardctrler"]; has {
			pairs = append(pairs, imports...)
		}
		files[test] = renamed(bundle.Files{test: text}, pairs)[test]
	}
	if err := rewrite(module, own, files); err != nil {
		return err
	}
	return course.Inherit(module, e.dir)
}

// isEdited reports whether the copy in dir, which has these files, has changed since it was made.
func isEdited(dir string, files bundle.Files) bool {
	sum, _ := os.ReadFile(filepath.Join(dir, sumFile))
	return len(files) > 0 && string(sum) != sumOf(formatted(files)) &&
		string(sum) != sumOf(files) // as earlier releases computed it
}

// supersedes reports whether e's code of a lab is known to be no older than the copy in dir.
func (e *Earlier) supersedes(lab, dir string) bool {
	from, edited := originOf(dir)
	return from == e.path || (lab == e.lab && !edited)
}

// originOf returns the module that the copy in dir came from, and whether it was edited on the
// way.
func originOf(dir string) (module string, edited bool) {
	text, _ := os.ReadFile(filepath.Join(dir, fromFile))
	return strings.CutSuffix(string(text), editMark)
}

// rewrite turns the old files of a folder into the new ones, and touches no others.
func rewrite(dir string, old, files bundle.Files) error {
	for name, text := range old {
		if now, stays := files[name]; stays && bytes.Equal(now, text) {
			delete(files, name)
		} else if !stays {
			if err := os.Remove(filepath.Join(dir, name)); err != nil {
				return err
			}
		}
	}
	return writeFiles(dir, files)
}

// renamed returns files whose import paths are replaced, by pairs of old and new. Those that
// were formatted stay so.
func renamed(files bundle.Files, pairs []string) bundle.Files {
	files = maps.Clone(files)
	for name, text := range files {
		if path.Ext(name) == ".go" {
			files[name] = []byte(strings.NewReplacer(pairs...).Replace(string(text)))
		}
		if bytes.Equal(text, gofmt(name, text)) {
			files[name] = gofmt(name, files[name])
		}
	}
	return files
}

// formatted returns files as go fmt leaves them.
func formatted(files bundle.Files) bundle.Files {
	files = maps.Clone(files)
	for name, text := range files {
		files[name] = gofmt(name, text)
	}
	return files
}

func gofmt(name string, text []byte) []byte {
	if tidy, err := format.Source(text); err == nil && path.Ext(name) == ".go" {
		return tidy
	}
	return text
}

// notCode matches the paths in a module that are no part of its packages.
var notCode = regexp.MustCompile(`(^|/)(\..+|testdata|.*_test\.go|.*\.(test|log|case|jsonl))$|` +
	`^(vendor|` + course.Earlier + `|go\.(mod|sum|work.*)|README.*)$`)

// readCode returns the files of the packages in a folder, none if it does not exist.
func readCode(dir string) (bundle.Files, error) {
	files := bundle.Files{}
	if !home.IsDir(dir) {
		return files, nil
	}
	return files, fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		switch skip := notCode.MatchString(name); {
		case err != nil:
		case skip && d.IsDir():
			err = fs.SkipDir
		case !skip && !home.IsDir(filepath.Join(dir, name)):
			files[name], err = os.ReadFile(filepath.Join(dir, name))
		}
		return err
	})
}

// sumOf returns a checksum of files that does not depend on their line endings.
func sumOf(files bundle.Files) string {
	sum := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		fmt.Fprintf(sum, "%q %q\n", name, bytes.ReplaceAll(files[name], []byte("\r"), nil))
	}
	return fmt.Sprintf("%x", sum.Sum(nil))
}
