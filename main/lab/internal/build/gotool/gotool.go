// Package gotool runs the go command, to list packages and to build test binaries.
package gotool

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"6.824/main/internal/goenv"
	"6.824/main/internal/killed"
	"6.824/main/internal/procgroup"
	"6.824/main/lab/internal/build/instrument"
)

// ErrNoToolchain means that there is no go command.
var ErrNoToolchain = errors.New("no Go toolchain on PATH: " +
	"install Go from https://go.dev/dl and try again")

// BuildError means that a package's test binary does not build.
type BuildError struct {
	Package string
	Output  string // of the go command
}

func (e *BuildError) Error() string { return fmt.Sprintf("%s does not build", e.Package) }

// First returns the first message of the output, in one line. The go command indents the lines
// that continue a message, such as its advice.
func (e *BuildError) First() string {
	var message []string
	for line := range strings.Lines(e.Output) {
		if message != nil && !strings.HasPrefix(line, "\t") {
			break
		}
		if !strings.HasPrefix(line, "#") && !strings.HasPrefix(line, "go: downloading") {
			message = append(message, strings.TrimSpace(line))
		}
	}
	return strings.Join(message, " ")
}

// Package is the go command's description of a package.
type Package struct {
	ImportPath   string
	Dir          string
	Name         string
	Doc          string // its first sentence
	Imports      []string
	TestImports  []string // of test files in the package itself
	XTestImports []string // of test files in package name_test
	TestGoFiles  []string // relative to Dir
	XTestGoFiles []string
	Module       *Module
	Error        *PackageError
}

// Module is a package's module.
type Module struct{ Path, Dir string }

// PackageError is a problem with a package.
type PackageError struct{ Err string }

// HasTests reports whether the package has test files.
func (p Package) HasTests() bool { return len(p.TestGoFiles)+len(p.XTestGoFiles) > 0 }

// Tool is a go command.
type Tool struct {
	path   string
	dir    string       // "" means the current directory
	env    []string     // beside our own
	tree   string       // see [Tool.InTree]
	frozen string       // see [Tool.Frozen]
	module goenv.Module // whose module dir is in

	progress *Progress // may be nil

	modFile func(dir string) string // see [Tool.WithModFiles]
}

// WithModFiles returns a tool that lists and builds packages with the file that modFile returns
// for its directory, unless that is "", in place of go.mod. The go command may update the file.
func (t Tool) WithModFiles(modFile func(dir string) string) Tool {
	t.modFile = modFile
	return t
}

// In returns a tool that works in another directory, with further environment variables.
func (t Tool) In(dir string, env ...string) Tool {
	t.dir = dir
	t.env = env
	t.module = goenv.Users
	return t
}

// InOurs is [Tool.In] for a module to which the user's go.work, -mod and -modfile don't apply.
func (t Tool) InOurs(dir string, env ...string) Tool {
	t.dir = dir
	t.env = env
	t.module = goenv.Ours
	return t
}

// InWritten is [Tool.InOurs] for a temporary module, whose go.mod the go command completes.
func (t Tool) InWritten(dir string, env ...string) Tool {
	t.dir = dir
	t.env = env
	t.module = goenv.Written
	return t
}

// InTree returns a tool that works in our source tree. Whenever it works there or below, it
// is [Tool.InOurs], unless the tree has a go.work: one above the tree would not list it.
func (t Tool) InTree(root string) Tool {
	if _, err := os.Stat(filepath.Join(root, "go.work")); err != nil {
		t.tree = root
	}
	return t.In(root)
}

// Find finds the go command on PATH.
func Find() (Tool, error) {
	path, err := exec.LookPath("go")
	if err != nil {
		return Tool{}, ErrNoToolchain
	}
	return Tool{path: path}, nil
}

// List returns the packages that match the patterns. Broken packages are included, with their
// Error set. A pattern may match nothing.
func (t Tool) List(ctx context.Context, patterns ...string) ([]Package, error) {
	const fields = "ImportPath,Dir,Name,Doc,Imports,TestImports,XTestImports,TestGoFiles," +
		"XTestGoFiles,Module,Error"
	args := append([]string{"list", "-e", "-json=" + fields}, patterns...)
	lists, err := openCache()
	key, keep := t.listKey(ctx, args)
	keep = keep && err == nil
	if keep {
		if out, ok := lists.Get(key); ok {
			return decodeAll[Package](out)
		}
	}
	out, errOut, err := t.run(ctx, nil, args...)
	if err != nil {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		return nil, fmt.Errorf("go list: %s", complaint(errOut, err))
	}
	found, err := decodeAll[Package](out)
	broken := func(p Package) bool { return p.Error != nil }
	if keep && err == nil && len(found) > 0 && !slices.ContainsFunc(found, broken) {
		_ = lists.Put(key, out) // without a cache, lab only takes longer
	}
	return found, err
}

// decodeAll decodes the output of go list -json.
func decodeAll[P any](out []byte) (found []P, err error) {
	for dec := json.NewDecoder(bytes.NewReader(out)); ; {
		var p P
		switch err := dec.Decode(&p); {
		case err == io.EOF:
			return found, nil
		case err != nil:
			return nil, fmt.Errorf("go list: %w", err)
		}
		found = append(found, p)
	}
}

// BuildOptions configure a build.
type BuildOptions struct {
	Race    bool
	Overlay string // file for go build -overlay
	// Seeded adds the runtime of package seeded to the overlay. If that is impossible, the build
	// uses the stock runtime and tells OnStock why, unless that is nil.
	Seeded  bool
	OnStock func(why error)
	// Instrumented lets the goroutines of the code under test stall: see package instrument. Our
	// references count as such code only with StallReferences. If it is impossible, the build goes
	// without and tells OnNoStalls why, unless that is nil.
	Instrumented, StallReferences bool
	OnNoStalls                    func(why error)
	// OnBlocks, if not nil, makes an instrumented build mark the blocks of the user's code. It is
	// called with them if the binary has these marks.
	OnBlocks func([]instrument.Block)
	// Debug keeps the debug information, and does not optimize the code under test.
	Debug bool
	// Cached takes the binary from lab's cache if its inputs are the same, and otherwise leaves it
	// there. It is ignored with Debug: a debugger needs the files where the binary says they are.
	Cached bool
	// Summed makes package workspace take the [Tool.SourceSum] before it builds.
	Summed bool

	// packages lists the packages once per build: instrumenting adds only imports of the kit.
	packages func() ([]dependency, error)
}

// raceFlag returns the flag that overrides the -race of GOFLAGS.
func (opt BuildOptions) raceFlag() string { return fmt.Sprint("-race=", opt.Race) }

func (opt BuildOptions) flags() (args []string) {
	args = []string{opt.raceFlag()}
	if opt.Overlay != "" {
		args = append(args, "-overlay", opt.Overlay)
	}
	return args
}

// debugFlags returns the flags that suit a build to a debugger, or to none. Most of the kit and
// the standard library stay optimized, so they come from the build cache.
func (opt BuildOptions) debugFlags() (args []string, err error) {
	if !opt.Debug {
		// Without debug information, links take a third less time, and compilers a fifth. But only
		// a seeded build shares no packages with go test. Our flags would replace the user's.
		if goenv.Read().Flag("ldflags") == "" {
			args = append(args, "-ldflags=-w")
		}
		if opt.Seeded && goenv.Read().Flag("gcflags") == "" {
			args = append(args, "-gcflags=all=-dwarf=false")
		}
		return args, nil
	}
	packages, err := opt.editables()
	for _, p := range packages {
		// The run stops in package labtest, and Delve warns of each stop in optimized code.
		if underTest(p.ImportPath, !opt.Instrumented || opt.StallReferences) ||
			strings.HasSuffix(p.ImportPath, "/labrpc/labtest") {
			args = append(args, "-gcflags="+p.ImportPath+"=-N -l")
		}
	}
	return args, err
}

// BuildTest builds a package's test binary as the file out. The go command keeps its temporary
// files in the same directory. If the package does not build, the error is a *BuildError.
func (t Tool) BuildTest(ctx context.Context, pkg, out string, opt BuildOptions) error {
	opt.packages = t.lister(ctx, pkg, opt)
	if opt.Instrumented || opt.Seeded { // after other errors of this listing, the build falls back
		if _, err := opt.packages(); errors.Is(err, killed.Err) {
			return err
		}
	}
	if opt.Instrumented {
		return t.buildInstrumented(ctx, pkg, out, opt)
	}
	return t.buildOnRuntime(ctx, pkg, out, opt)
}

// buildOnRuntime builds with the seeded runtime if that is asked for and possible.
func (t Tool) buildOnRuntime(ctx context.Context, pkg, out string, opt BuildOptions) error {
	if !opt.Seeded {
		return t.build(ctx, pkg, out, opt)
	}
	err := t.buildSeeded(ctx, pkg, out, opt)
	if why, ok := errors.AsType[stockError](err); ok {
		opt.Seeded = false
		if err = t.build(ctx, pkg, out, opt); err == nil && opt.OnStock != nil {
			opt.OnStock(why)
		}
	}
	return err
}

func (t Tool) build(ctx context.Context, pkg, out string, opt BuildOptions) error {
	debug, err := opt.debugFlags()
	if err != nil {
		return err
	}
	flags := append([]string{
		"-vet=off", // the compiler's errors suffice
		withPaths}, debug...)
	build := func() error {
		err := t.compile(ctx, pkg, filepath.Dir(out), opt,
			slices.Concat([]string{"test", "-c", "-o", out}, flags, opt.flags(), []string{pkg}))
		if _, missing := os.Stat(out); err == nil && missing != nil { // go test -c succeeds then
			return fmt.Errorf("%s has no tests", pkg)
		}
		return err
	}
	if !opt.Cached || opt.Debug {
		return build()
	}
	return t.buildCached(ctx, pkg, out, opt, append(flags, opt.raceFlag()), build)
}

// withPaths overrides GOFLAGS: reports quote the source by its path, and the seeded runtime tells
// the standard library from other code by its directory.
const withPaths = "-trimpath=false"

// compile runs a go command that builds, with its temporary files below scratch.
func (t Tool) compile(ctx context.Context, pkg, scratch string, opt BuildOptions,
	args []string) error {
	temp, err := os.MkdirTemp(scratch, "go-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(temp)
	defer t.progress.follow(temp, opt.packages)()
	stdout, stderr, err := t.run(ctx, []string{"GOTMPDIR=" + temp}, args...)
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case killed.GoCommand(err, string(stderr)): // which says nothing about the code
		return fmt.Errorf("building %s: %w: %.2000s", pkg, killed.Err, complaint(stderr, err))
	case err != nil:
		return &BuildError{Package: pkg,
			Output: strings.TrimSpace(string(stderr) + string(stdout))}
	}
	return nil
}

// Output runs the go command and returns its standard output, trimmed, even if it fails.
func (t Tool) Output(ctx context.Context, args ...string) (string, error) {
	out, errOut, err := t.run(ctx, nil, args...)
	if err != nil {
		reason := cmp.Or(strings.TrimSpace(string(errOut)), err.Error())
		err = cmp.Or(ctx.Err(), fmt.Errorf("go %s: %s", args[0], reason))
	}
	return strings.TrimSpace(string(out)), err
}

func (t Tool) run(ctx context.Context, env []string, args ...string) (stdout, stderr []byte,
	err error) {
	args, remove, err := t.withUsersOverlay(args)
	if err != nil {
		return nil, []byte(err.Error()), err
	}
	defer remove()
	if t.modFile != nil && slices.Contains([]string{"list", "build", "test"}, args[0]) {
		if file := t.modFile(t.dir); file != "" {
			args = slices.Concat(args[:1], []string{"-modfile=" + file, "-mod=mod"}, args[1:])
		}
	}
	killed.Retry(ctx, func() bool {
		stdout, stderr, err = t.runOnce(ctx, env, args)
		return killed.GoCommand(err, string(stderr))
	})
	return stdout, stderr, err
}

func (t Tool) runOnce(ctx context.Context, env, args []string) (stdout, stderr []byte, err error) {
	cmd := exec.CommandContext(ctx, t.path, args...)
	cmd.Env = t.environ(env)
	if t.dir != "" {
		cmd.Dir = t.dir
		cmd.Env = append(cmd.Env, "PWD="+t.dir)
	}
	// Unlike a kill, an interrupt lets it remove its work directory. Windows can't send one.
	cmd.Cancel = func() error {
		if runtime.GOOS == "windows" {
			return procgroup.Kill(cmd.Process)
		}
		return cmd.Process.Signal(os.Interrupt)
	}
	var out, errOut bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errOut
	err = cmd.Run()
	return out.Bytes(), errOut.Bytes(), err
}

// environ returns the environment of a go command, with further variables.
func (t Tool) environ(more []string) []string {
	module := t.module
	if within(t.tree, t.dir) {
		module = max(module, goenv.Ours)
	}
	// The compiler takes a tenth less time if it collects less garbage. A GOGC of the user's wins.
	return slices.Concat([]string{"GOGC=400"}, os.Environ(), more,
		goenv.Read().Env(module, t.env...))
}

// complaint returns all that the go command has said about a failure, since its advice comes last.
func complaint(out []byte, err error) string {
	var text string
	for line := range strings.Lines(string(out)) {
		if !strings.HasPrefix(line, "go: downloading") {
			text += line
		}
	}
	return cmp.Or(strings.TrimPrefix(strings.TrimSpace(text), "go: "), err.Error())
}
