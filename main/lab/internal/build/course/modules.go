package course

import (
	"bytes"
	"fmt"
	"go/version"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/main/internal/goenv"
)

var modToken = regexp.MustCompile(`//.*|"[^"]*"|[()]|[^\s()]+`)

// directives returns the arguments of each directive such as "require" in a go.mod or go.work.
func directives(file, verb string) (all [][]string) {
	text, _ := readText(file) // a missing file has none
	var block []string
	for line := range strings.Lines(string(text)) {
		words := slices.Clone(block)
		for _, word := range modToken.FindAllString(line, -1) {
			switch {
			case word == "(":
				block = words
			case word == ")":
				block = nil
			case !strings.HasPrefix(word, "//"):
				words = append(words, strings.Trim(word, `"`))
			}
		}
		if len(words) > 1 && words[0] == verb {
			all = append(all, words[1:])
		}
	}
	return all
}

// ModulePath returns the path of the module in a directory, "" if there is none.
func ModulePath(dir string) string {
	if found := directives(filepath.Join(dir, "go.mod"), "module"); len(found) > 0 {
		return found[0][0]
	}
	return ""
}

// ModuleAround returns the root of the module in or above a directory, "" if there is none.
func ModuleAround(dir string) string {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return ""
	}
	return nearest("go.mod", dir, "")
}

// modules lists the kit's modules and those that it requires.
func (k Kit) modules() []string {
	all := []string{k.Path, today}
	for _, words := range directives(filepath.Join(k.Dir, "go.mod"), "require") {
		all = append(all, words[0])
	}
	return all
}

// Replacements returns the replace directives that let another main module find the dependencies
// of the module in root. It collects them from that module's go.mod, from a go.work at or below
// the directory top, and from the vendor directory, whose modules it copies to scratch. It never
// replaces the kit or the kit's dependencies. If top is "", the code is the user's own rather than
// a submission, so GOWORK, -mod and -modfile apply.
func (k Kit) Replacements(root, top, scratch string) (string, error) {
	ours := append(k.modules(), ModulePath(root), "")
	targets := map[string]string{}
	readReplaces(targets, root, modFile(root, top))
	if work := workFile(root, top); work != "" {
		readReplaces(targets, filepath.Dir(work), work)
		for _, words := range directives(work, "use") {
			dir := resolve(filepath.Dir(work), words[0])
			targets[ModulePath(dir)] = fmt.Sprintf("%q", dir)
		}
	}
	copies, err := k.CopyVendored(root, top, scratch)
	if err != nil {
		return "", err
	}
	for module, dir := range copies {
		targets[module] = fmt.Sprintf("%q", dir)
	}
	var text strings.Builder
	for _, module := range slices.Sorted(maps.Keys(targets)) {
		if !slices.Contains(ours, module) {
			fmt.Fprintf(&text, "\nreplace %s => %s\n", module, targets[module])
		}
	}
	return text.String(), nil
}

// CopyVendored makes a module below scratch of each that root has vendored, except the kit's, and
// returns their directories by path. See [Kit.Replacements] for top.
func (k Kit) CopyVendored(root, top, scratch string) (map[string]string, error) {
	copies := map[string]string{}
	mode := goenv.Read().Flag("mod")
	for module, version := range vendored(root) {
		if slices.Contains(k.modules(), module) || top == "" && mode != "" && mode != "vendor" {
			continue
		}
		from := filepath.Join(root, "vendor", module)
		to := filepath.Join(scratch, "vendored", strings.ReplaceAll(module, "/", "+"))
		if err := copyMissing(os.DirFS(from), ".", to); err != nil {
			return nil, err
		}
		mod := withGenerics(fmt.Appendf(nil, "module %s\n\ngo %s\n", module, version))
		if err := os.WriteFile(filepath.Join(to, "go.mod"), mod, 0o644); err != nil {
			return nil, err
		}
		copies[module] = to
	}
	return copies, nil
}

// modFile returns the go.mod of the module in root; see [Kit.Replacements] for top.
func modFile(root, top string) string {
	if file := goenv.Read().Flag("modfile"); file != "" && top == "" {
		return file
	}
	return filepath.Join(root, "go.mod")
}

// workFile returns the go.work of the module in root, "" if it has none.
func workFile(root, top string) string {
	switch file := goenv.Read().WorkFile(); {
	case top == "" && file == "off":
		return ""
	case top == "" && file != "":
		return file
	}
	if dir := nearest("go.work", root, top); dir != "" {
		return filepath.Join(dir, "go.work")
	}
	return ""
}

// readReplaces adds the right-hand sides of a file's replace directives to targets, by module.
// Their paths are relative to dir.
func readReplaces(targets map[string]string, dir, file string) {
	for _, words := range directives(file, "replace") {
		switch right := words[slices.Index(words, "=>")+1:]; len(right) {
		case 1:
			targets[words[0]] = fmt.Sprintf("%q", resolve(dir, right[0]))
		case 2:
			targets[words[0]] = strings.Join(right, " ")
		}
	}
}

// resolve returns the absolute form of a path in a go.mod or go.work in dir. It accepts
// backslashes.
func resolve(dir, name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(dir, strings.ReplaceAll(name, `\`, "/"))
}

// vendored returns the language version of each module that has a package in root/vendor.
func vendored(root string) map[string]string {
	text, _ := readText(filepath.Join(root, "vendor", "modules.txt")) // most have none
	versions := map[string]string{}
	var module, version string
	for line := range strings.Lines(string(text)) {
		switch words := strings.Fields(line); {
		case len(words) > 1 && words[0] == "#":
			module, version = words[1], "1.16"
		case len(words) > 2 && words[len(words)-2] == "go":
			version = words[len(words)-1]
		case len(words) == 1 && filepath.IsLocal(module) &&
			len(sources(filepath.Join(root, "vendor", words[0]))) > 0:
			versions[module] = version
		}
	}
	return versions
}

// withGenerics raises the language version of a go.mod to one that instrumented code can use.
func withGenerics(mod []byte) []byte {
	if sinceGenerics.Match(mod) {
		return mod
	}
	return append(goLine.ReplaceAll(mod, nil), "\ngo 1.18\n"...)
}

// Standalone returns the go.mod of the module in dir with only its name, its Go version and its
// requirements, since the rest may depend on its author's machine. It lists the kit's requirements
// instead of the kit, so that the go command has nothing to look up.
func (k Kit) Standalone(dir string) []byte {
	var mod []byte
	ours := k.modules()
	for _, verb := range []string{"module", "go", "require"} {
		for _, words := range directives(filepath.Join(dir, "go.mod"), verb) {
			switch {
			case !slices.Contains(ours, words[0]):
				mod = fmt.Appendln(mod, verb, strings.Join(words, " "))
			case verb == "module":
				mod = fmt.Appendln(mod, verb, theirs)
			}
		}
	}
	for _, words := range directives(filepath.Join(k.Dir, "go.mod"), "require") {
		mod = fmt.Appendln(mod, "require", strings.Join(words, " "))
	}
	return withGenerics(mod)
}

// Inherit gives a module the requirements of another one that it lacks, and its newer go line.
func Inherit(module, from string) error {
	file := filepath.Join(module, "go.mod")
	theirs := filepath.Join(from, "go.mod")
	mod, err := readText(file)
	if err != nil {
		return err
	}
	for _, words := range directives(theirs, "require") {
		if words[0] != today && !bytes.Contains(mod, []byte(words[0]+" ")) {
			mod = fmt.Appendln(mod, "\nrequire", strings.Join(words, " "))
		}
	}
	if a, b := directives(file, "go"), directives(theirs, "go"); a != nil && b != nil &&
		version.Compare("go"+a[0][0], "go"+b[0][0]) < 0 {
		mod = goLine.ReplaceAll(mod, []byte("go "+b[0][0]))
	}
	return os.WriteFile(file, mod, 0o644)
}
