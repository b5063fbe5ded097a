package gotool

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/main/internal/killed"
)

// keepPathsFlag overrides a -trimpath in GOFLAGS. Failure reports need full paths to quote the
// source, and the deterministic runtime needs them to recognize the standard library.
const keepPathsFlag = "-trimpath=false"

// A BuildError reports that the go command could not build a package's test binary.
type BuildError struct {
	Package string
	Output  string // everything that the go command printed
}

func (e *BuildError) Error() string { return fmt.Sprintf("%s does not build", e.Package) }

// FirstMessage returns the first error message in the output, joined with its indented
// continuation lines into a single line.
func (e *BuildError) FirstMessage() string {
	var message []string
	for line := range strings.Lines(e.Output) {
		if len(message) > 0 && !strings.HasPrefix(line, "\t") {
			break
		}
		isPackageHeading := strings.HasPrefix(line, "#")
		if !isPackageHeading && !strings.HasPrefix(line, downloadNotice) {
			message = append(message, strings.TrimSpace(line))
		}
	}
	return strings.Join(message, " ")
}

// BuildTest builds the test binary of pkg, and writes it to the file out. Temporary files go into
// the directory of out. If the package does not compile, the error is a [*BuildError].
func (t Tool) BuildTest(ctx context.Context, pkg, out string, opt BuildOptions) error {
	opt.listDependencies = t.newDependencyLister(ctx, pkg, opt)
	// If "go list" fails, the steps below fall back to a plain build. But if it was killed, for
	// example for lack of memory, the failure is transient, so report it instead.
	packages, err := opt.listDependencies()
	if errors.Is(err, killed.Err) {
		return err
	}
	if err := checkRelease(packages); err != nil {
		return err
	}

	if err := t.checkConfined(ctx, pkg, opt); err != nil {
		return err
	}
	if opt.Instrumented {
		return t.buildInstrumented(ctx, pkg, out, opt)
	}
	return t.buildWithRuntime(ctx, pkg, out, opt)
}

// buildBinary is the last stage of [Tool.BuildTest], at which all source changes are in
// opt.Overlay. It runs "go test -c", unless the binary can be taken from the cache.
func (t Tool) buildBinary(ctx context.Context, pkg, out string, opt BuildOptions) error {
	flags := []string{"-vet=off", keepPathsFlag}
	if opt.Debug {
		debuggerFlags, err := opt.debuggerFlags()
		if err != nil {
			return err
		}
		flags = append(flags, debuggerFlags...)
	} else {
		flags = append(flags, opt.stripFlags()...)
	}
	args := slices.Concat([]string{"test", "-c", "-o", out}, flags, opt.sourceFlags())
	args = append(args, pkg)

	build := func() error {
		if err := t.compile(ctx, pkg, filepath.Dir(out), opt, args); err != nil {
			return err
		}
		// For a package without tests, "go test -c" succeeds but writes nothing.
		if _, err := os.Stat(out); err != nil {
			return fmt.Errorf("%s has no tests", pkg)
		}
		return nil
	}
	if !opt.UseCache || opt.Debug {
		return build()
	}
	return t.buildCached(ctx, pkg, out, opt, append(flags, opt.raceFlag()), build)
}

// compile runs the go command with args, which must build pkg, and tracks its progress. The
// command keeps its temporary files below scratchDir.
func (t Tool) compile(ctx context.Context, pkg, scratchDir string, opt BuildOptions,
	args []string) error {
	tempDir, err := os.MkdirTemp(scratchDir, "go-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tempDir)
	stopTracking := t.progress.track(tempDir, opt.listDependencies)
	defer stopTracking()

	stdout, stderr, err := t.run(ctx, []string{"GOTMPDIR=" + tempDir}, args...)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if killed.GoCommand(err, string(stderr)) {
		// This is not a BuildError, because the code may be correct. The message is truncated,
		// since it may contain a long crash dump.
		return fmt.Errorf("building %s: %w: %.2000s", pkg, killed.Err, failureMessage(stderr, err))
	}
	if err != nil {
		output := strings.TrimSpace(string(stderr) + string(stdout))
		return &BuildError{Package: pkg, Output: output}
	}
	return nil
}
