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

// A lender lets a user's module build with lab's own copy of this library. A module needs that if
// its go.mod names a copy that is not on this machine, or the partial copy from lab new. The
// lender writes a replacement go.mod to the scratch directory, and changes none of the module's
// files.
type lender struct {
	tool          gotool.Tool
	root, scratch string
	warn          func(text string)

	mu    sync.Mutex
	files map[string]string // the results of modFile, by module
}

// modFile returns the go.mod to build with in a directory, "" for the module's own.
func (l *lender) modFile(ctx context.Context, dir string) string {
	module := course.ModuleAround(dir)
	if module == "" {
		return ""
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	file, known := l.files[module]
	if !known {
		var err error
		if file, err = l.lend(ctx, module); err != nil {
			l.warn(fmt.Sprintf("can't build %s with lab's own sources: %v", module, err))
		}
		l.files[module] = file
	}
	return file
}

// lend writes a go.mod for a module that needs one, and returns its path.
func (l *lender) lend(ctx context.Context, module string) (string, error) {
	named, found := home.Named(module)
	if named == "" || suites.SameDir(named, l.root) ||
		(found && !(home.IsCarried(named) && home.Covers(l.root, named))) {
		return "", nil
	}
	if goenv.Read().Flag("modfile") != "" { // the user has chosen another go.mod
		return "", nil
	}
	// With a go.work file, the go command refuses -modfile.
	if work, _ := l.tool.In(module).Output(ctx, "env", "GOWORK"); work != "" && work != "off" {
		return "", nil
	}
	mod, sum, err := home.Redirect(module, l.root, l.root)
	if err != nil {
		return "", err
	}
	base := filepath.Join(l.scratch, fmt.Sprint("lent", len(l.files)))
	if err := errors.Join(os.WriteFile(base+".mod", mod, 0o644),
		os.WriteFile(base+".sum", sum, 0o644)); err != nil {
		return "", err
	}
	// The lent library is not among the vendored modules, so the go command must not look there.
	copies, err := course.Kit{Path: suites.Module, Dir: l.root}.CopyVendored(module, "", base)
	for path, dir := range copies {
		_, failed := l.tool.In(module).Output(ctx, "mod", "edit", "-replace="+path+"="+dir,
			base+".mod")
		err = errors.Join(err, failed)
	}
	if err != nil {
		return "", err
	}
	if ours, theirs := versionOf(l.root), versionOf(named); !found {
		l.warn(fmt.Sprintf("using lab's own sources, since go.mod names %s, where the library is "+
			"not. To mend that for go test and editors:\n    %s", named, l.remedy(module)))
	} else if ours != "" && ours != theirs {
		l.warn(fmt.Sprintf("using version %s of the library, but go test uses %s. To use one:\n"+
			"    %s", ours, theirs, l.remedy(module)))
	}
	return base + ".mod", nil
}

// remedy returns the command that makes a module use lab's library permanently.
func (l *lender) remedy(module string) string {
	if lab := skeleton.ChoiceOf(module); lab != "" && home.RequireLab(l.root, lab) == nil {
		return "lab new -update " + shell.Path(module)
	}
	command := fmt.Sprintf("go -C %s mod edit -replace %s", shell.Path(module),
		shell.Quote(suites.Module+"="+l.root))
	if mod, _ := os.ReadFile(filepath.Join(module, "go.mod")); strings.Contains(string(mod),
		suites.Newer) {
		command += " -replace " +
			shell.Quote(suites.Newer+"="+filepath.Join(l.root, suites.NewerDir))
	}
	return command
}

// versionOf returns the version of a tree or of its handout, "" for a checkout.
func versionOf(root string) string {
	text, _ := os.ReadFile(filepath.Join(root, bundle.VersionFile))
	version, _, _ := strings.Cut(strings.TrimSpace(string(text)), "+handout.")
	return version
}
