package workspace

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"6.824/labrpc/labtest/shell"
	"6.824/main/internal/goenv"
	"6.824/main/lab/internal/build/bundle"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/learn/skeleton"
)

// A libraryRedirector makes a user's module build against this program's own copy of the library.
// That is needed if the module's go.mod points to a directory that does not exist on this machine,
// or to the partial copy that "lab new" puts into a module.
//
// It writes an alternative go.mod for the go command's -modfile flag, and never changes the user's
// files.
type libraryRedirector struct {
	tool        gotool.Tool
	libraryRoot string
	scratchDir  string // where the alternative files are written
	warn        func(text string)

	mu       sync.Mutex
	modFiles map[string]string // the results of modFile, keyed by module directory
}

func newLibraryRedirector(tool gotool.Tool, libraryRoot, scratchDir string,
	warn func(text string)) *libraryRedirector {
	return &libraryRedirector{
		tool:        tool,
		libraryRoot: libraryRoot,
		scratchDir:  scratchDir,
		warn:        warn,
		modFiles:    map[string]string{},
	}
}

// modFile returns the alternative go.mod for the module that contains dir, or "" if the module's
// own go.mod should be used.
func (r *libraryRedirector) modFile(ctx context.Context, dir string) string {
	moduleDir := course.FindModuleRoot(dir)
	if moduleDir == "" {
		return ""
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	file, ok := r.modFiles[moduleDir]
	if !ok {
		file = r.redirect(ctx, moduleDir)
		r.modFiles[moduleDir] = file
	}
	return file
}

// redirect writes the alternative go.mod for a module and returns its path. It returns "" if that
// is unnecessary or impossible.
func (r *libraryRedirector) redirect(ctx context.Context, moduleDir string) string {
	if !r.needsRedirect(moduleDir) || !r.canUseModFileFlag(ctx, moduleDir) {
		return ""
	}
	file, err := r.writeModFile(ctx, moduleDir)
	if err != nil {
		r.warn(fmt.Sprintf("can't build %s with lab's own sources: %v", moduleDir, err))
		return ""
	}
	r.warnIfGoTestDiffers(moduleDir)
	return file
}

// needsRedirect reports whether the module's go.mod points to a library that is missing, or to a
// partial copy that this program's library can replace.
func (r *libraryRedirector) needsRedirect(moduleDir string) bool {
	configuredDir, exists := home.ConfiguredLibraryDir(moduleDir)
	if configuredDir == "" || suites.SameDir(configuredDir, r.libraryRoot) {
		return false
	}
	if !exists {
		return true
	}
	return home.IsEmbeddedHandout(configuredDir) &&
		home.CanReplaceHandout(r.libraryRoot, configuredDir)
}

// canUseModFileFlag reports whether -modfile is available. The flag is unavailable if the user has
// already set it. The go command also rejects the flag if a go.work file is in use.
func (r *libraryRedirector) canUseModFileFlag(ctx context.Context, moduleDir string) bool {
	if goenv.Read().Flag("modfile") != "" {
		return false
	}
	workFile, _ := r.tool.In(moduleDir).Output(ctx, "env", "GOWORK") // the build reports errors
	return workFile == "" || workFile == "off"
}

// writeModFile writes the alternative go.mod and its go.sum, and returns the path of the go.mod.
// The caller must hold r.mu.
func (r *libraryRedirector) writeModFile(ctx context.Context, moduleDir string) (string, error) {
	goMod, goSum, err := home.Redirect(moduleDir, r.libraryRoot, r.libraryRoot)
	if err != nil {
		return "", err
	}
	base := filepath.Join(r.scratchDir, fmt.Sprint("redirect", len(r.modFiles)))
	modFile := base + ".mod"
	if err := os.WriteFile(modFile, goMod, 0o644); err != nil {
		return "", err
	}
	if err := os.WriteFile(base+".sum", goSum, 0o644); err != nil {
		return "", err
	}

	// The module's vendor directory does not contain the redirected library, so the build can't
	// use it. Point to copies of the other vendored modules instead.
	kit := course.Kit{ModulePath: suites.Module, Dir: r.libraryRoot}
	vendorCopies, err := kit.CopyVendored(moduleDir, "", base)
	if err != nil {
		return "", err
	}
	var errs []error
	for modulePath, dir := range vendorCopies {
		replaceFlag := "-replace=" + modulePath + "=" + dir
		_, err := r.tool.In(moduleDir).Output(ctx, "mod", "edit", replaceFlag, modFile)
		errs = append(errs, err)
	}
	return modFile, errors.Join(errs...)
}

// warnIfGoTestDiffers warns the user if a plain "go test", which is not redirected, would fail or
// use a different version of the library.
func (r *libraryRedirector) warnIfGoTestDiffers(moduleDir string) {
	configuredDir, exists := home.ConfiguredLibraryDir(moduleDir)
	if !exists {
		r.warn(fmt.Sprintf("using lab's own sources, since go.mod names %s, where the library is "+
			"not. To mend that for go test and editors:\n    %s",
			configuredDir, r.fixCommand(moduleDir)))
		return
	}

	usedVersion := libraryVersion(r.libraryRoot)
	configuredVersion := libraryVersion(configuredDir)
	if usedVersion != "" && usedVersion != configuredVersion {
		r.warn(fmt.Sprintf("using version %s of the library, but go test uses %s. To use one:\n"+
			"    %s", usedVersion, configuredVersion, r.fixCommand(moduleDir)))
	}
}

// fixCommand returns a shell command that makes the module use this program's library permanently.
func (r *libraryRedirector) fixCommand(moduleDir string) string {
	lab := skeleton.Detect(moduleDir) // "" unless "lab new" created the module
	if lab != "" && home.RequireLab(r.libraryRoot, lab) == nil {
		return "lab new -update " + shell.Path(moduleDir)
	}

	command := fmt.Sprintf("go -C %s mod edit -replace %s",
		shell.Path(moduleDir), shell.Quote(suites.Module+"="+r.libraryRoot))
	goMod, err := os.ReadFile(filepath.Join(moduleDir, "go.mod"))
	if err == nil && strings.Contains(string(goMod), suites.NestedModule) {
		nestedDir := filepath.Join(r.libraryRoot, suites.NestedModuleDir)
		command += " -replace " + shell.Quote(suites.NestedModule+"="+nestedDir)
	}
	return command
}

// libraryVersion returns the version of the library at root, without the suffix that marks a
// partial copy. It returns "" for a git checkout, which has no version file.
func libraryVersion(root string) string {
	text, _ := os.ReadFile(filepath.Join(root, bundle.VersionFile))
	version, _, _ := strings.Cut(strings.TrimSpace(string(text)), "+handout.")
	return version
}
