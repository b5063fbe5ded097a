package gotool

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"6.824/main/lab/internal/build/instrument"
)

// buildInstrumented builds a test binary in which package instrument has rewritten the code under
// test. If the rewriting fails or its result does not compile, it builds the original code.
func (t Tool) buildInstrumented(ctx context.Context, pkg, out string, opt BuildOptions) error {
	packages, _ := opt.listDependencies() // The rewriting reports the error.
	detail := instrument.Values
	if requireKit(packages, oldestForValues) != nil {
		detail = instrument.Notes
	}
	reason, err := t.buildWithDetail(ctx, pkg, out, opt, detail)
	if reason != nil && detail == instrument.Values {
		reason, err = t.buildWithDetail(ctx, pkg, out, opt, instrument.Notes)
	}
	if reason != nil {
		return t.buildUninstrumented(ctx, pkg, out, opt, reason)
	}
	return err
}

// buildWithDetail is one attempt of [Tool.buildInstrumented]. reason says why the rewritten code
// can't be built, and err is any other error.
func (t Tool) buildWithDetail(ctx context.Context, pkg, out string, opt BuildOptions,
	detail instrument.Detail) (reason, err error) {
	tempDir, err := os.MkdirTemp(filepath.Dir(out), "stalls-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(tempDir)

	overlayFile, blocks, reason := t.writeInstrumentedOverlay(tempDir, opt, detail)
	if reason != nil {
		return reason, nil
	}
	opt.Overlay = overlayFile
	err = t.buildWithRuntime(ctx, pkg, out, opt)
	if buildErr, ok := errors.AsType[*BuildError](err); ok {
		return errors.New(buildErr.FirstMessage()), nil
	}
	if err == nil && blocks != nil {
		opt.OnBlocks(blocks)
	}
	return nil, err
}

// buildUninstrumented builds the original code after instrumentation has failed for the given
// reason. If the original code does not compile either, only that error is reported, and reason is
// dropped.
func (t Tool) buildUninstrumented(ctx context.Context, pkg, out string, opt BuildOptions,
	reason error) error {
	if err := t.buildWithRuntime(ctx, pkg, out, opt); err != nil {
		return err
	}
	if opt.StallReferences {
		return fmt.Errorf("%s can't be built with stalls: %w", pkg, reason)
	}
	if opt.OnInstrumentFailure != nil {
		opt.OnInstrumentFailure(reason)
	}
	return nil
}

// writeInstrumentedOverlay writes an overlay with the instrumented code into dir. It returns the
// overlay's JSON file, and the blocks of code that have coverage marks.
func (t Tool) writeInstrumentedOverlay(dir string, opt BuildOptions, detail instrument.Detail) (
	string, []instrument.Block, error) {
	overlay, err := t.readOverlay(opt.Overlay)
	if err != nil {
		return "", nil, err
	}
	packages, err := opt.localPackages()
	if err != nil {
		return "", nil, err
	}

	inst := newInstrumenter(packages, overlay, opt)
	for _, pkg := range packages {
		if !isUnderTest(pkg.ImportPath, opt.StallReferences) {
			continue
		}
		if err := inst.instrumentPackage(pkg, detail); err != nil {
			return "", nil, err
		}
	}
	overlayFile, err := overlay.write(dir, inst.texts)
	return overlayFile, inst.blocks, err
}

// An instrumenter instruments the packages of one test binary. It distinguishes three kinds of
// implementation of a lab: the user's code, the library's minimal ("tiny") solutions, and the
// library's full reference implementations.
type instrumenter struct {
	opt           BuildOptions
	overlay       overlay
	hasUserCode   bool     // whether the binary contains user code other than tests
	solutionFiles []string // all Go files of the user code and the tiny solutions

	texts  map[string]string  // the rewritten files, keyed by path
	blocks []instrument.Block // the blocks that have coverage marks
}

func newInstrumenter(packages []dependency, overlay overlay, opt BuildOptions) *instrumenter {
	inst := &instrumenter{opt: opt, overlay: overlay, texts: map[string]string{}}
	for _, pkg := range packages {
		if !isUserCodeOrTiny(pkg.ImportPath) {
			continue
		}
		if isUserCode(pkg.ImportPath) && len(withoutTestFiles(pkg.GoFiles)) > 0 {
			inst.hasUserCode = true
		}
		for _, name := range pkg.GoFiles {
			path := overlay.resolve(filepath.Join(pkg.Dir, name))
			inst.solutionFiles = append(inst.solutionFiles, path)
		}
	}
	return inst
}

// instrumentPackage rewrites the non-test files of pkg, and adds the results to inst.texts.
func (inst *instrumenter) instrumentPackage(pkg dependency, detail instrument.Detail) error {
	sources, err := inst.overlay.readSources(pkg)
	if err != nil {
		return err
	}
	if isUserCodeOrTiny(pkg.ImportPath) {
		// Connect the package's own Persister (the course's in-memory disk), if it has one, to the
		// simulated disk. The call also updates sources.
		changed := instrument.HookSaves(sources, instrument.SimulatedDisk, inst.solutionFiles...)
		inst.addTexts(changed)
	}

	var blocks *[]instrument.Block
	if inst.opt.wantsCoverage(pkg.ImportPath) {
		blocks = &inst.blocks
	}
	if inst.hasUserCode && IsTinySolution(pkg.ImportPath) {
		detail = instrument.NoNotes // failure reports should quote only the user's code
	}
	changed, err := instrument.Package(sources, blocks, detail)
	if err != nil {
		return fmt.Errorf("%s: %w", pkg.ImportPath, err)
	}
	inst.addTexts(changed)
	return nil
}

func (inst *instrumenter) addTexts(files map[string][]byte) {
	for path, text := range files {
		inst.texts[path] = string(text)
	}
}

// wantsCoverage reports whether a package gets coverage marks. Builds with the race detector get
// none, because the marks would hide data races.
func (opt BuildOptions) wantsCoverage(importPath string) bool {
	return opt.OnBlocks != nil && !opt.Race && !opt.Debug && isUserCode(importPath)
}
