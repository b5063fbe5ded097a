package gotool

import (
	"context"
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"text/scanner"

	"6.824/main/internal/killed"
)

// The go command executes nothing of the code that it builds, but that code can make it read
// files, and put them into the binary or into an error message. This file finds such code before
// anything is compiled.

// An EscapeError means that building some code could read files that do not belong to it.
type EscapeError struct{ Reason string }

func (e *EscapeError) Error() string { return e.Reason }

func escapef(format string, args ...any) error {
	return &EscapeError{Reason: fmt.Sprintf(format, args...)}
}

// ConfinedTo returns a tool for untrusted code that lies in dir. Its [Tool.BuildTest] returns an
// [*EscapeError] unless the build reads only dir, Go, downloaded modules and this library, whose
// source is in libraryDir.
func (t Tool) ConfinedTo(dir, libraryDir string) Tool {
	t.untrustedDir = dir
	t.trustedDir = libraryDir
	return t
}

// CheckConfined makes the check of [Tool.ConfinedTo] for "go build" of pkg.
func (t Tool) CheckConfined(ctx context.Context, pkg string) error {
	return t.checkConfined(ctx, pkg, BuildOptions{listDependencies: func() ([]dependency, error) {
		return t.listDependencies(ctx, []string{pkg})
	}})
}

// checkConfined checks all packages of a build. If one can't be found, it returns a [*BuildError],
// since the build might download it after all, and would compile it unchecked.
func (t Tool) checkConfined(ctx context.Context, target string, opt BuildOptions) error {
	if t.untrustedDir == "" {
		return nil
	}
	packages, err := opt.listDependencies()
	if ctx.Err() != nil || errors.Is(err, killed.Err) {
		return errors.Join(ctx.Err(), err)
	}
	if err != nil {
		output := strings.Replace(err.Error(), "go list:", "go:", 1)
		return &BuildError{Package: target, Output: output}
	}
	files, err := t.readOverlay(opt.Overlay)
	if err != nil {
		return err
	}

	var missing []string
	for _, pkg := range packages {
		if pkg.Dir == "" && pkg.Error != nil {
			missing = append(missing, strings.TrimPrefix(pkg.Error.Pos+": "+pkg.Error.Err, ": "))
		} else if err := t.checkPackage(pkg, files); err != nil {
			return err
		}
	}
	if missing != nil {
		return &BuildError{Package: target, Output: strings.Join(missing, "\n")}
	}
	return nil
}

// checkPackage returns an [*EscapeError] if compiling pkg could read a file that is not ours to
// give to the untrusted code.
func (t Tool) checkPackage(pkg dependency, files overlay) error {
	if pkg.Standard {
		return nil
	}
	// An overlay can add the untrusted code's files even to a package of the library.
	for _, name := range pkg.GoFiles {
		if err := t.checkLineDirective(filepath.Join(pkg.Dir, name), files); err != nil {
			return err
		}
	}

	isDownloaded := pkg.Module != nil && !pkg.Module.isLocal()
	isLibrary := pkg.Module != nil && isLibraryModule(pkg.Module.Path) &&
		IsWithin(t.trustedDir, pkg.Dir)
	if !isDownloaded && !isLibrary && !IsWithin(t.untrustedDir, pkg.Dir) {
		return escapef("it takes %s from outside of the submission", pkg.plainImportPath())
	}
	if names := slices.Concat(pkg.CgoFiles, pkg.SwigFiles, pkg.SwigCXXFiles); len(names) > 0 {
		return escapef("%s uses cgo, and a C compiler can read any file",
			filepath.Join(pkg.Dir, names[0]))
	}
	if len(pkg.SFiles) == 0 {
		return nil
	}
	return checkIncludes(pkg.Dir)
}

// checkLineDirective returns an [*EscapeError] if an untrusted Go file claims to be a copy of a
// file elsewhere. Package instrument would quote the lines of that file in reports.
func (t Tool) checkLineDirective(path string, files overlay) error {
	if !IsWithin(t.untrustedDir, files.resolve(path)) {
		return nil
	}
	// A file that can't be read or parsed is not instrumented, and the compiler reports it.
	text, _ := os.ReadFile(files.resolve(path))
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, path, text, parser.PackageClauseOnly)
	if err != nil {
		return nil
	}
	original := fset.Position(file.Package).Filename
	if original != path && !IsWithin(t.untrustedDir, original) {
		return escapef("%s has a //line directive that names a file outside of the submission",
			path)
	}
	return nil
}

// plainHeader matches the quoted name of a header in a package's own folder or in that of Go.
var plainHeader = regexp.MustCompile(`^"[\w-]+\.h"$`)

// checkIncludes returns an [*EscapeError] if the assembly in dir, or any header that it may
// include, includes a file from elsewhere.
func checkIncludes(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if extension := filepath.Ext(entry.Name()); extension != ".s" && extension != ".h" {
			continue
		}
		path := filepath.Join(dir, entry.Name())
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		if line := findForeignInclude(string(text)); line > 0 {
			return escapef("%s:%d includes a file from outside of its package", path, line)
		}
	}
	return nil
}

// findForeignInclude returns the line of the first word "include" that no [plainHeader] follows,
// or 0. It scans text as the assembler does.
func findForeignInclude(text string) int {
	var tokens scanner.Scanner
	tokens.Init(strings.NewReader(text))
	tokens.Mode = scanner.GoTokens &^ scanner.ScanRawStrings
	tokens.Error = func(*scanner.Scanner, string) {} // The assembler reports errors.
	for tokens.Scan() != scanner.EOF {
		if tokens.TokenText() != "include" {
			continue
		}
		line := tokens.Line
		tokens.Scan()
		if !plainHeader.MatchString(tokens.TokenText()) {
			return line
		}
	}
	return 0
}
