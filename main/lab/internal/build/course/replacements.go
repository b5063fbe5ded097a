package course

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"6.824/main/internal/goenv"
)

// The go command honors replace directives, go.work files and vendor directories only for the main
// module. A student's module is built as a dependency of a generated module, so this file converts
// all three into replace directives for the generated module.
//
// Several functions take a boundary. For a submission that is being graded, it is the directory
// above which nothing may be read. For the user's own code it is "", and then the user's settings
// GOWORK, -mod and -modfile apply.

// Replacements returns the replace directives that another main module needs in order to find the
// dependencies of the module at root. It copies vendored modules into scratchDir. It never
// replaces the library or the library's dependencies.
func (k Kit) Replacements(root, boundary, scratchDir string) (string, error) {
	targets := readReplaceTargets(effectiveModFile(root, boundary), root)

	if workFile := effectiveWorkFile(root, boundary); workFile != "" {
		workDir := filepath.Dir(workFile)
		maps.Copy(targets, readReplaceTargets(workFile, workDir))
		for _, args := range readDirectives(workFile, "use") {
			dir := resolveModuleDir(workDir, args[0])
			targets[ModulePath(dir)] = strconv.Quote(dir)
		}
	}

	vendorCopies, err := k.CopyVendored(root, boundary, scratchDir)
	if err != nil {
		return "", err
	}
	for module, dir := range vendorCopies {
		targets[module] = strconv.Quote(dir)
	}

	excluded := append(k.modulePaths(), ModulePath(root))
	var text strings.Builder
	for _, module := range slices.Sorted(maps.Keys(targets)) {
		if module != "" && !slices.Contains(excluded, module) {
			fmt.Fprintf(&text, "\nreplace %s => %s\n", module, targets[module])
		}
	}
	return text.String(), nil
}

// effectiveModFile returns the path of the go.mod that applies to the module at root.
func effectiveModFile(root, boundary string) string {
	if file := goenv.Read().Flag("modfile"); file != "" && boundary == "" {
		return file
	}
	return filepath.Join(root, "go.mod")
}

// effectiveWorkFile returns the path of the go.work that applies to the module at root, or "" if
// there is none.
func effectiveWorkFile(root, boundary string) string {
	if setting := goenv.Read().WorkFile(); setting != "" && boundary == "" {
		if setting == "off" {
			return ""
		}
		return setting
	}
	if dir := findUpwards("go.work", root, boundary); dir != "" {
		return filepath.Join(dir, "go.work")
	}
	return ""
}

// readReplaceTargets returns the right-hand side of each replace directive in file, keyed by the
// replaced module. It resolves relative directories against baseDir.
func readReplaceTargets(file, baseDir string) map[string]string {
	targets := map[string]string{}
	for _, args := range readDirectives(file, "replace") {
		module := args[0]
		target := args[slices.Index(args, "=>")+1:]
		switch len(target) {
		case 1: // a directory
			targets[module] = strconv.Quote(resolveModuleDir(baseDir, target[0]))
		case 2: // a module path and a version
			targets[module] = strings.Join(target, " ")
		}
	}
	return targets
}

// resolveModuleDir resolves a directory from a go.mod or go.work against baseDir. The file may
// have been written on Windows, so backslashes are accepted.
func resolveModuleDir(baseDir, dir string) string {
	if filepath.IsAbs(dir) {
		return dir
	}
	return filepath.Join(baseDir, strings.ReplaceAll(dir, `\`, "/"))
}

// CopyVendored copies each module in root/vendor to a directory below scratchDir, and gives the
// copy a go.mod. It skips the library and the library's dependencies. It returns the directories
// of the copies, keyed by module path.
func (k Kit) CopyVendored(root, boundary, scratchDir string) (map[string]string, error) {
	copies := map[string]string{}
	if mode := goenv.Read().Flag("mod"); boundary == "" && mode != "" && mode != "vendor" {
		return copies, nil // the user has disabled vendoring
	}

	for module, goVersion := range readVendoredModules(root) {
		if slices.Contains(k.modulePaths(), module) {
			continue
		}
		srcDir := filepath.Join(root, "vendor", module)
		destDir := filepath.Join(scratchDir, "vendored", strings.ReplaceAll(module, "/", "+"))
		if err := copyMissingFiles(os.DirFS(srcDir), ".", destDir); err != nil {
			return nil, err
		}
		goMod := enableGenerics(fmt.Appendf(nil, "module %s\n\ngo %s\n", module, goVersion))
		if err := os.WriteFile(filepath.Join(destDir, "go.mod"), goMod, 0o644); err != nil {
			return nil, err
		}
		copies[module] = destDir
	}
	return copies, nil
}

// readVendoredModules returns the Go version of each module that has a package in root/vendor,
// keyed by module path. It reads vendor/modules.txt, whose entries look like this:
//
//	# example.com/m v1.0.0
//	## explicit; go 1.20
//	example.com/m/pkg
func readVendoredModules(root string) map[string]string {
	const defaultGoVersion = "1.16" // the go command's assumption for a module without a go line
	vendorDir := filepath.Join(root, "vendor")
	text, _ := readText(filepath.Join(vendorDir, "modules.txt")) // usually missing

	goVersions := map[string]string{}
	var module, goVersion string
	for line := range strings.Lines(string(text)) {
		words := strings.Fields(line)
		switch {
		case len(words) > 1 && words[0] == "#":
			module = words[1]
			goVersion = defaultGoVersion
		case len(words) > 2 && words[len(words)-2] == "go":
			goVersion = words[len(words)-1]
		case len(words) == 1:
			if filepath.IsLocal(module) && hasSources(filepath.Join(vendorDir, words[0])) {
				goVersions[module] = goVersion
			}
		}
	}
	return goVersions
}
