package course

import (
	"bytes"
	"fmt"
	"go/version"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// This file reads and edits go.mod and go.work files as text. Unlike the go command, it tolerates
// errors and settings that work only on the author's machine.

var (
	// modFileToken matches a comment, a quoted string, a parenthesis or a word.
	modFileToken = regexp.MustCompile(`//.*|"[^"]*"|[()]|[^\s()]+`)

	// moduleLine matches a line such as "module 6.824".
	moduleLine = regexp.MustCompile(`(?m)^module[ \t]+"?([^\s"]+)"?.*$`)

	// goLine matches a line such as "go 1.15".
	goLine = regexp.MustCompile(`(?m)^[ \t]*go[ \t]+1\..*$`)

	// goLineWithGenerics matches a go line with version 1.18 or later.
	goLineWithGenerics = regexp.MustCompile(`(?m)^[ \t]*go[ \t]+1\.(1[89]|[2-9]\d)`)
)

// readDirectives returns the arguments of every directive in file that has the given verb. Each
// directive in the result has at least one argument. For the verb "require", both of these forms
// yield the arguments [example.com/m v1.0.0]:
//
//	require example.com/m v1.0.0
//
//	require (
//		example.com/m v1.0.0 // indirect
//	)
func readDirectives(file, verb string) [][]string {
	text, _ := readText(file) // a missing file has no directives

	var directives [][]string
	var blockPrefix []string // inside a block, the words before its opening parenthesis
	for line := range strings.Lines(string(text)) {
		words := slices.Clone(blockPrefix)
		for _, word := range modFileToken.FindAllString(line, -1) {
			switch {
			case word == "(":
				blockPrefix = words
			case word == ")":
				blockPrefix = nil
			case !strings.HasPrefix(word, "//"):
				words = append(words, strings.Trim(word, `"`))
			}
		}
		// No module's path has a space. Without its quotes, "6.824 " would name the library.
		isValid := len(words) > 1 && (verb == "use" || !strings.ContainsAny(words[1], " \t\r"))
		if isValid && words[0] == verb {
			directives = append(directives, words[1:])
		}
	}
	return directives
}

// readDirectiveValue returns the first argument of the first directive in file that has the given
// verb, or "" if there is none.
func readDirectiveValue(file, verb string) string {
	directives := readDirectives(file, verb)
	if len(directives) == 0 {
		return ""
	}
	return directives[0][0]
}

// ModulePath returns the module path that the go.mod in dir declares, or "" if there is none.
func ModulePath(dir string) string {
	return readDirectiveValue(filepath.Join(dir, "go.mod"), "module")
}

// FindModuleRoot returns the closest directory at or above dir that has a go.mod, or "" if there
// is none.
func FindModuleRoot(dir string) string {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return ""
	}
	return findUpwards("go.mod", dir, "")
}

// setModulePath returns goMod with a new module path.
func setModulePath(goMod []byte, modulePath string) []byte {
	return moduleLine.ReplaceAll(goMod, []byte("module "+modulePath))
}

// setGoVersion returns goMod with a new go line for a version such as "1.26".
func setGoVersion(goMod []byte, goVersion string) []byte {
	return fmt.Appendf(goLine.ReplaceAll(goMod, nil), "\ngo %s\n", goVersion)
}

// enableGenerics raises the version in goMod to at least Go 1.18, because instrumented code calls
// generic functions.
func enableGenerics(goMod []byte) []byte {
	if goLineWithGenerics.Match(goMod) {
		return goMod
	}
	return setGoVersion(goMod, "1.18")
}

// PortableGoMod returns a portable version of the go.mod in dir. It keeps only the module path,
// the Go version and the requirements, because other directives may depend on the author's
// machine. The requirement on the library is replaced by the library's own requirements, so that
// the go command need not resolve any versions. The Go version is raised to at least 1.18.
func (k Kit) PortableGoMod(dir string) []byte {
	libraryModules := k.modulePaths()

	var goMod []byte
	for _, verb := range []string{"module", "go", "require"} {
		for _, args := range readDirectives(filepath.Join(dir, "go.mod"), verb) {
			if !slices.Contains(libraryModules, args[0]) {
				goMod = fmt.Appendln(goMod, verb, strings.Join(args, " "))
			} else if verb == "module" {
				goMod = fmt.Appendln(goMod, verb, copyModule) // avoid a clash with the library
			}
		}
	}
	for _, args := range readDirectives(k.goModFile(), "require") {
		goMod = fmt.Appendln(goMod, "require", strings.Join(args, " "))
	}
	return enableGenerics(goMod)
}

// MergeRequirements updates the go.mod in destDir so that its module can contain code from the
// module in srcDir. It adds the missing requirements, and raises the Go version if necessary.
func MergeRequirements(destDir, srcDir string) error {
	destFile := filepath.Join(destDir, "go.mod")
	srcFile := filepath.Join(srcDir, "go.mod")
	goMod, err := readText(destFile)
	if err != nil {
		return err
	}

	for _, args := range readDirectives(srcFile, "require") {
		modulePath := args[0]
		if modulePath != module5840 && !bytes.Contains(goMod, []byte(modulePath+" ")) {
			goMod = fmt.Appendln(goMod, "\nrequire", strings.Join(args, " "))
		}
	}

	destVersion := readDirectiveValue(destFile, "go")
	srcVersion := readDirectiveValue(srcFile, "go")
	haveBoth := destVersion != "" && srcVersion != ""
	if haveBoth && version.Compare("go"+destVersion, "go"+srcVersion) < 0 {
		goMod = goLine.ReplaceAll(goMod, []byte("go "+srcVersion))
	}
	return os.WriteFile(destFile, goMod, 0o644)
}
