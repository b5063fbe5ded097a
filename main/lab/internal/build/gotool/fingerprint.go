package gotool

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/main/internal/goenv"
	"6.824/main/lab/internal/build/cache"
)

// A fingerprint identifies the inputs of a test binary.
type fingerprint struct {
	// key is a hash of the toolchain, its settings, the build flags and all source files.
	key cache.Key
	// modTimes is a hash of the files' modification times. Comparing it before and after a build
	// detects a file that was edited and then restored.
	modTimes [sha256.Size]byte
}

// errUnknownInputs means that a build may read files that "go list" does not report.
var errUnknownInputs = errors.New("not all inputs are known")

// flagsWithUnknownInputs are the build flags that make the go command read files that "go list"
// does not report.
var flagsWithUnknownInputs = []string{"toolexec", "pgo", "pkgdir", "linkshared", "compiler"}

// fingerprint hashes the inputs of the test binary of pkg, including the standard library and the
// overlay. The overlay contains the code after all rewriting, so the key also changes if another
// version of this program rewrites the code differently.
func (t Tool) fingerprint(ctx context.Context, pkg string, opt BuildOptions, flags []string) (
	fingerprint, error) {
	for _, name := range flagsWithUnknownInputs {
		if goenv.Read().Flag(name) != "" {
			return fingerprint{}, errUnknownInputs
		}
	}
	overlay, err := t.readOverlay(opt.Overlay)
	if err != nil {
		return fingerprint{}, err
	}
	packages, err := opt.listDependencies()
	if err != nil {
		return fingerprint{}, err
	}
	// The list was made before the code was rewritten, so it may lack newly imported packages.
	if overlay.addsDependencies(packages) {
		packages, err = t.listTestDependencies(ctx, pkg, opt)
		if err != nil {
			return fingerprint{}, err
		}
	}
	if slices.ContainsFunc(packages, hasUnknownInputs) {
		return fingerprint{}, errUnknownInputs
	}

	keyHash := sha256.New()
	fmt.Fprintf(keyHash, "test %q %q\n", pkg, flags)
	goroot, err := t.describeToolchain(ctx, keyHash)
	if err != nil {
		return fingerprint{}, err
	}
	packages = normalizePackages(packages, goroot)
	for _, dep := range packages {
		t.describePackage(keyHash, dep)
	}

	timeHash := sha256.New()
	if err := hashFiles(t.inputFiles(packages, overlay), keyHash, timeHash); err != nil {
		return fingerprint{}, err
	}
	return fingerprint{
		key:      cache.Key(keyHash.Sum(nil)),
		modTimes: [sha256.Size]byte(timeHash.Sum(nil)),
	}, nil
}

// hasUnknownInputs reports whether pkg could not be loaded, or is a package outside the standard
// library that uses C. C code can include and link arbitrary files.
func hasUnknownInputs(pkg dependency) bool {
	usesC := len(pkg.CgoFiles) > 0 || len(pkg.SwigFiles) > 0 || len(pkg.SwigCXXFiles) > 0
	return pkg.Error != nil || (usesC && !pkg.Standard)
}

// normalizePackages returns a sorted copy of packages in which the standard library lies below
// goroot. The packages may have been listed before [linkToolchain] changed GOROOT.
func normalizePackages(packages []dependency, goroot string) []dependency {
	packages = slices.Clone(packages)
	slices.SortFunc(packages, func(a, b dependency) int {
		return strings.Compare(a.ImportPath, b.ImportPath)
	})
	for i, pkg := range packages {
		if pkg.Standard {
			packages[i].Dir = filepath.Join(goroot, "src", pkg.plainImportPath())
		}
	}
	return packages
}

// inputFiles maps the [Tool.stablePath] of each source file to the file that holds its contents. A
// file that the overlay deletes maps to "".
func (t Tool) inputFiles(packages []dependency, overlay overlay) map[string]string {
	files := map[string]string{}
	for _, pkg := range packages {
		for _, name := range append(pkg.sourceFiles(), pkg.SysoFiles...) {
			if filepath.IsAbs(name) {
				continue // the test's main file, which is generated from the other files
			}
			path := filepath.Join(pkg.Dir, name)
			files[t.stablePath(path)] = path
		}
	}
	for path, replacement := range overlay.Replace {
		files[t.stablePath(path)] = replacement
	}
	return files
}

// stablePath replaces the random directory of a temporary module in path with a fixed placeholder,
// so that equal code gets equal keys.
//
// A cached binary may therefore mention a directory that no longer exists. That affects only
// generated files, because the copies of a user's files begin with a //line directive.
func (t Tool) stablePath(path string) string {
	const placeholder = "\x00" // can't occur in a real path
	isTemporaryModule := t.moduleKind == goenv.Written
	if isTemporaryModule && IsWithin(t.dir, path) {
		return placeholder + strings.TrimPrefix(path, t.dir)
	}
	return path
}

// hashFiles hashes the result of [Tool.inputFiles] in a fixed order.
func hashFiles(files map[string]string, keyHash, timeHash io.Writer) error {
	const bufferSize = 64 << 10
	buffer := make([]byte, bufferSize)
	for _, path := range slices.Sorted(maps.Keys(files)) {
		fmt.Fprintf(keyHash, "file %q\n", path)
		if files[path] == "" {
			fmt.Fprintln(keyHash, "deleted")
			continue
		}
		if err := hashFile(files[path], keyHash, timeHash, buffer); err != nil {
			return err
		}
	}
	return nil
}

// hashFile writes a file's size and contents to keyHash, and its modification time to timeHash.
func hashFile(name string, keyHash, timeHash io.Writer, buffer []byte) error {
	file, err := os.Open(name)
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}

	fmt.Fprintln(keyHash, info.Size())
	fmt.Fprintln(timeHash, info.ModTime().UnixNano())
	_, err = io.CopyBuffer(keyHash, io.LimitReader(file, info.Size()), buffer)
	return err
}

// describePackage writes to w the properties of pkg that affect how it is compiled and linked.
func (t Tool) describePackage(w io.Writer, pkg dependency) {
	fmt.Fprintf(w, "package %q %q %q\n", pkg.ImportPath, t.stablePath(pkg.Dir), pkg.DefaultGODEBUG)
	module := pkg.Module
	if module == nil {
		return
	}
	fmt.Fprintf(w, "module %q %q %q\n", module.Path, module.Version, module.GoVersion)
	if module.Replace != nil {
		// The replacement may be a temporary copy of a vendored module. Its real path is part of
		// the key, because failure reports read source lines from there.
		fmt.Fprintf(w, "replace %q\n", *module.Replace)
	}
}

// buildVariable matches the environment entries that the go command or a compiler may read.
var buildVariable = regexp.MustCompile(`(?i)^(GO|CGO_|CC=)`)

// describeToolchain writes to w the identity and the settings of the toolchain, and returns
// GOROOT.
func (t Tool) describeToolchain(ctx context.Context, w io.Writer) (goroot string, err error) {
	var env struct{ GOROOT, GOTOOLDIR, GOENV, CC string }
	output, err := t.readGoEnv(ctx, &env,
		"GOROOT", "GOVERSION", "GOTOOLDIR", "GOENV", "GOOS", "GOARCH", "CGO_ENABLED", "CC")
	if err != nil {
		return "", err
	}
	fmt.Fprintf(w, "env %q\n", output)

	variables := map[string]string{}
	for _, entry := range t.environ(nil) {
		if buildVariable.MatchString(entry) {
			name, value, _ := strings.Cut(entry, "=")
			variables[name] = value
		}
	}
	fmt.Fprintf(w, "variables %q\n", variables) // fmt prints maps in key order

	for _, name := range []string{env.GOENV, filepath.Join(env.GOROOT, "go.env")} {
		text, _ := os.ReadFile(name) // both files are optional
		fmt.Fprintf(w, "settings %q\n", text)
	}

	// Identify the programs by size and modification time. That is already stricter than the go
	// command, which identifies a released compiler only by its version.
	programs, _ := filepath.Glob(filepath.Join(env.GOTOOLDIR, "*"))
	cCompiler, _ := exec.LookPath(env.CC) // may not be installed
	for _, name := range append(programs, t.path, cCompiler) {
		if info, err := os.Stat(name); err == nil {
			fmt.Fprintf(w, "program %q %d %d\n", name, info.Size(), info.ModTime().UnixNano())
		}
	}
	return env.GOROOT, nil
}
