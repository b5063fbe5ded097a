package workspace

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"sync"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/build/instrument"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/run/testbin"
)

// openSuites creates a workspace and builds the suites that args name, or all labs if args is
// empty. The builds contain only the scenarios that args select.
func openSuites(ctx context.Context, args []string, opt gotool.BuildOptions,
	out screen.Screen) (*Workspace, []*BuiltSuite, error) {
	return buildInNewWorkspace(ctx, "", out, func(ws *Workspace) ([]*BuiltSuite, error) {
		selected, scenario, err := ws.SelectSuites(ctx, args)
		if err != nil {
			return nil, err
		}
		builds, err := ws.buildSuites(ctx, selected, opt)
		if err != nil {
			return nil, err
		}
		return filterBuilds(builds, scenario, args)
	})
}

// buildSuites builds the suites in order, and stops at the first error.
func (ws *Workspace) buildSuites(ctx context.Context, selected []suites.Suite,
	opt gotool.BuildOptions) ([]*BuiltSuite, error) {
	var builds []*BuiltSuite
	for i, suite := range selected {
		built, err := ws.buildSuite(ctx, i, suite, opt)
		if err != nil {
			return nil, err
		}
		builds = append(builds, built)
	}
	return builds, nil
}

// buildSuite builds the test binary of suite, and lists its scenarios. The binary is named after
// id, which must be unique among the workspace's builds. In a module created by "lab new", it also
// skips the scenarios for the parts of the lab that are not implemented yet.
func (ws *Workspace) buildSuite(ctx context.Context, id int, suite suites.Suite,
	opt gotool.BuildOptions) (*BuiltSuite, error) {
	if suite.IsReference() {
		if err := home.RequireSolutions(ws.Catalog.Root); err != nil {
			return nil, err
		}
	}
	meter := ws.ShowBuild(suite.Name)
	defer meter.Stop()

	opt = ws.completeOptions(suite, opt)
	opt.UseCache = !ws.bypassCache
	built := &BuiltSuite{Suite: suite, Binary: ws.describeBinary(id, suite, opt), Options: opt}
	if err := ws.compile(ctx, built); err != nil {
		return nil, err
	}
	if ws.inspect != nil {
		// A submission can change its source once it runs, so build and inspect all of it first.
		if build := built.Binary.BuildWithoutRace; build != nil {
			_, _ = build() // Later calls return the same error.
		}
		if err := ws.inspect(); err != nil {
			return nil, err
		}
	}

	scenarios, err := built.Binary.List(ctx, suite.TestFunctions())
	if err != nil {
		return nil, err
	}
	built.Scenarios = scenarios
	if built.skeletonLab() == "" {
		return built, nil
	}

	// The module was created by "lab new", so its author is writing the lab part by part.
	lab := scenarios[0].Suite
	built.Binary.LabNumber = syllabus.Of(lab).NumberIn(skeleton.YearOf(built.Binary.ModuleDir))
	unattempted, stubs := course.FindUnattemptedParts(lab, built.Binary.ModuleDir)
	return built, built.skipUnwrittenParts(ctx, unattempted, stubs)
}

// describeBinary returns the location and the settings of a test binary that is yet to be built.
func (ws *Workspace) describeBinary(id int, suite suites.Suite,
	opt gotool.BuildOptions) testbin.Binary {
	traceSubdir := strings.ReplaceAll(filepath.Clean(suite.Name), "/", "_")
	binary := testbin.Binary{
		Path:          filepath.Join(ws.Scratch, fmt.Sprintf("%d.test", id)),
		Dir:           suite.Dir,
		Package:       suite.ImportPath,
		Race:          opt.Race,
		Stalls:        opt.StallReferences,
		Scratch:       ws.Scratch,
		TraceDir:      filepath.Join(ws.Traces, traceSubdir),
		MemoryLimit:   ws.memoryLimit,
		Sandbox:       ws.sandbox,
		Sealed:        ws.sealed,
		ReproTemplate: suiteRerunCommand(suite, opt),
	}
	if ws.sandbox != nil {
		binary.Scratch = ws.sandbox.ResultDir()
	}
	if !suite.IsReference() {
		binary.ModuleDir = suite.BuildDir
	}
	return binary
}

// compile builds the test binary that built describes. It also stores in built the checksum of the
// sources, the coverage blocks, and a function that rebuilds without the race detector, where
// these apply.
func (ws *Workspace) compile(ctx context.Context, built *BuiltSuite) error {
	tool := ws.ToolOf(built.Suite)
	opt := built.Options
	if opt.WantSourceSum {
		// Ignore an error, since the build will report it more clearly.
		built.SourceSum, _ = tool.SourceSum(ctx, built.ImportPath)
	}

	opt.OnBlocks = func(blocks []instrument.Block) { built.Binary.Blocks = blocks }
	opt.OnRuntimeFallback = func(reason error) {
		built.Binary.StockRuntime = true
		warnAboutStockRuntime(reason)
	}
	if err := tool.BuildTest(ctx, built.ImportPath, built.Binary.Path, opt); err != nil {
		return err
	}

	// A second binary without the race detector runs faster, and can inspect the servers' fields
	// after a failure. Reference implementations don't need that binary, because they report their
	// state themselves.
	if opt.Race && !built.IsReference() {
		built.Binary.BuildWithoutRace = lazyBuildWithoutRace(ctx, tool, built)
	}
	return nil
}

// lazyBuildWithoutRace returns a function that returns the path of a variant of built without the
// race detector. The first call builds that variant.
func lazyBuildWithoutRace(ctx context.Context, tool gotool.Tool,
	built *BuiltSuite) func() (string, error) {
	opt := built.Options
	opt.Race = false
	path := strings.TrimSuffix(built.Binary.Path, ".test") + "-plain.test"
	return sync.OnceValues(func() (string, error) {
		return path, tool.BuildTest(ctx, built.ImportPath, path, opt)
	})
}

// completeOptions returns opt with the settings that depend on the suite.
//
// Most code needs the deterministic (seeded) runtime, and is instrumented so that the simulator
// can pause its goroutines. Reference implementations are deterministic by design, so they get the
// runtime and the instrumentation only if opt.StallReferences is set.
func (ws *Workspace) completeOptions(suite suites.Suite,
	opt gotool.BuildOptions) gotool.BuildOptions {
	if !suite.IsReference() {
		opt.StallReferences = false
	}
	opt.Instrumented = !suite.IsReference() || opt.StallReferences
	opt.Seeded = opt.Instrumented

	opt.OnRuntimeFallback = warnAboutStockRuntime
	opt.OnInstrumentFailure = func(reason error) {
		text := fmt.Sprintf("%s runs without stalls, as it can't be instrumented: %v",
			suite.Name, reason)
		printWarning(text)
		if ws.onBuildWarning != nil {
			ws.onBuildWarning(text)
		}
	}
	return opt
}

var stockRuntimeWarningOnce sync.Once

// warnAboutStockRuntime warns, at most once, that a build uses Go's unmodified runtime.
func warnAboutStockRuntime(reason error) {
	stockRuntimeWarningOnce.Do(func() {
		printWarning("using Go's stock runtime, so a seed may not repeat: " + reason.Error())
	})
}

// ToolOf returns the go command, set up to run in the module that contains suite.
func (ws *Workspace) ToolOf(suite suites.Suite) gotool.Tool {
	if suite.BuildDir != "" {
		return ws.Tool.In(suite.BuildDir)
	}
	return ws.Tool
}
