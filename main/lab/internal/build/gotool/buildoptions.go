package gotool

import (
	"fmt"
	"strings"

	"6.824/main/internal/goenv"
	"6.824/main/lab/internal/build/instrument"
)

// BuildOptions configures [Tool.BuildTest].
type BuildOptions struct {
	Race    bool   // enable the race detector
	Overlay string // the file for "go build -overlay", or ""

	// Seeded builds with the deterministic runtime of package seeded. If that is impossible, the
	// build falls back to Go's unmodified runtime.
	Seeded bool
	// OnRuntimeFallback, if not nil, is called with the reason for a fallback to the unmodified
	// runtime.
	OnRuntimeFallback func(reason error)

	// Instrumented rewrites the code under test so that the simulator can stall (pause) its
	// goroutines; see package instrument. If that is impossible, the code is built unchanged.
	Instrumented bool
	// StallReferences, if true, extends the instrumentation to this library's reference
	// implementations. The build then fails if the instrumentation does.
	StallReferences bool
	// OnInstrumentFailure, if not nil, is called with the reason why the code could not be
	// instrumented.
	OnInstrumentFailure func(reason error)
	// OnBlocks, if not nil, enables coverage recording in an instrumented build. After the build,
	// it is called with the blocks of the user's code whose execution is recorded, if there are
	// any.
	OnBlocks func([]instrument.Block)

	// Debug keeps the debug information, and disables optimization for the code under test.
	Debug bool
	// UseCache reuses a cached binary that was built from the same inputs, and caches a new
	// binary. Debug builds are never cached, because a debugger needs the source files at the
	// paths recorded in the binary.
	UseCache bool
	// WantSourceSum requests a checksum of the sources. BuildTest ignores this field; package
	// workspace reads it, and calls [Tool.SourceSum] before the build.
	WantSourceSum bool

	// listDependencies returns the packages in the test binary. It runs "go list" only once per
	// build, which suffices because instrumentation adds only imports of the test framework.
	listDependencies func() ([]dependency, error)
}

// raceFlag returns -race=true or -race=false. The explicit value overrides GOFLAGS.
func (opt BuildOptions) raceFlag() string { return fmt.Sprint("-race=", opt.Race) }

// sourceFlags returns the flags that affect which source files the go command reads.
func (opt BuildOptions) sourceFlags() []string {
	flags := []string{opt.raceFlag()}
	if opt.Overlay != "" {
		flags = append(flags, "-overlay", opt.Overlay)
	}
	return flags
}

// stripFlags returns the flags that omit debug information, which saves a third of the link time
// and a fifth of the compile time. It leaves out any flag that the user has set in GOFLAGS,
// because the command line would override the user's value.
func (opt BuildOptions) stripFlags() []string {
	var flags []string
	if goenv.Read().Flag("ldflags") == "" {
		flags = append(flags, "-ldflags=-w")
	}
	// A compiler flag prevents sharing compiled packages with "go test". A build with the
	// deterministic runtime can't share them anyway.
	if opt.Seeded && goenv.Read().Flag("gcflags") == "" {
		flags = append(flags, "-gcflags=all=-dwarf=false")
	}
	return flags
}

// debuggerFlags returns the flags that disable optimization for the code under test. Most other
// packages stay optimized, so that they come from the build cache.
func (opt BuildOptions) debuggerFlags() ([]string, error) {
	packages, err := opt.localPackages()
	if err != nil {
		return nil, err
	}

	var flags []string
	includeReferences := !opt.Instrumented || opt.StallReferences
	for _, pkg := range packages {
		// The debugger also stops in package labtest, and Delve warns about every stop in
		// optimized code.
		isLabtest := strings.HasSuffix(pkg.ImportPath, "/labrpc/labtest")
		if isLabtest || isUnderTest(pkg.ImportPath, includeReferences) {
			flags = append(flags, "-gcflags="+pkg.ImportPath+"=-N -l")
		}
	}
	return flags, nil
}
