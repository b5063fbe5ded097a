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

// replaceDirective matches a line of a go.mod that replaces one of this library's two modules with
// a directory, inside or outside a replace block:
//
//	replace 6.824 => "../my labs" // comment
//	6.5840 v0.0.0 => ./.lab/main/6.5840
//
// "go mod edit" can't be used instead, because it rejects a go.mod that contains a path from
// another operating system.
var replaceDirective = regexp.MustCompile(
	`(?m)^([ \t]*(?:replace[ \t]+)?"?(6\.824|6\.5840)"?(?:[ \t]+v\S+)?[ \t]*=>[ \t]*)` +
		`("[^"\n]*"|\S+)` +
		`([ \t]*(?://.*|\r)?)$`)

// Indexes of the capture groups in replaceDirective.
const (
	prefixGroup = 1 // everything before the directory
	moduleGroup = 2 // the module path
	dirGroup    = 3 // the directory, which may be quoted
	suffixGroup = 4 // everything after the directory
)

// ConfiguredLibraryDir returns the directory with which the go.mod in moduleDir replaces this
// library, or "" if there is no such directive. The result found reports whether the directory
// really contains the library.
func ConfiguredLibraryDir(moduleDir string) (dir string, found bool) {
	// If go.mod is unreadable, the go command reports the error later.
	goMod, _ := os.ReadFile(filepath.Join(moduleDir, "go.mod"))
	for _, match := range replaceDirective.FindAllStringSubmatch(string(goMod), -1) {
		if match[moduleGroup] != suites.Module {
			continue
		}
		dir = match[dirGroup]
		if strings.HasPrefix(dir, `"`) {
			dir, _ = strconv.Unquote(dir)
		}
		if strings.HasPrefix(dir, ".") {
			dir = filepath.Join(moduleDir, dir)
		}
	}
	return dir, dir != "" && isSourceTree(dir)
}

// Redirect returns new contents for the go.mod and go.sum in moduleDir that make the module use
// the library at root. The replace directives refer to the library as replacePath, which may be
// relative. The library's own requirements are not added to go.mod.
func Redirect(moduleDir, root, replacePath string) (goMod, goSum []byte, err error) {
	goMod, err = os.ReadFile(filepath.Join(moduleDir, "go.mod"))
	if err != nil {
		return nil, nil, err
	}
	goMod = replaceDirective.ReplaceAllFunc(goMod, func(line []byte) []byte {
		match := replaceDirective.FindSubmatch(line)
		dir := filepath.ToSlash(replacePath)
		if string(match[moduleGroup]) == suites.NestedModule {
			dir += "/" + suites.NestedModuleDir
		}
		return slices.Concat(match[prefixGroup], []byte(strconv.Quote(dir)), match[suffixGroup])
	})

	librarySums, err := os.ReadFile(filepath.Join(root, "go.sum"))
	if err != nil {
		return nil, nil, err
	}
	moduleSums, _ := os.ReadFile(filepath.Join(moduleDir, "go.sum")) // the file is optional
	return goMod, mergeLines(librarySums, moduleSums), nil
}

// mergeLines returns the non-empty lines of a and b, sorted and without duplicates.
func mergeLines(a, b []byte) []byte {
	isLineBreak := func(r rune) bool { return r == '\n' || r == '\r' }
	lines := strings.FieldsFunc(string(a)+"\n"+string(b), isLineBreak)
	slices.Sort(lines)
	return []byte(strings.Join(slices.Compact(lines), "\n") + "\n")
}
