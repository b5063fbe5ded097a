package gotool

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/instrument"
)

// buildInstrumented is [Tool.BuildTest] for code in which goroutines may stall. If that fails, it
// builds the code as it is, whose errors are the ones to show.
func (t Tool) buildInstrumented(ctx context.Context, pkg, out string, opt BuildOptions) error {
	dir, err := os.MkdirTemp(filepath.Dir(out), "stalls-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	with := opt
	var why error
	var blocks []instrument.Block
	with.Overlay, why = t.instrument(dir, opt, &blocks)
	if why == nil {
		why = t.buildOnRuntime(ctx, pkg, out, with)
		if why == nil && blocks != nil {
			opt.OnBlocks(blocks)
		}
		broken, ok := errors.AsType[*BuildError](why)
		if !ok {
			return why
		}
		why = errors.New(broken.First())
	}
	if err = t.buildOnRuntime(ctx, pkg, out, opt); err == nil && opt.OnNoStalls != nil {
		opt.OnNoStalls(why)
	}
	return err
}

// instrument writes an overlay with the instrumented code into dir, and returns its file. It
// appends the blocks that it has marked.
func (t Tool) instrument(dir string, opt BuildOptions, blocks *[]instrument.Block) (string,
	error) {
	base, err := t.readOverlay(opt.Overlay)
	if err != nil {
		return "", err
	}
	packages, err := opt.editables()
	if err != nil {
		return "", err
	}
	texts := map[string]string{}
	usersCode := slices.ContainsFunc(packages, func(p dependency) bool {
		return underTest(p.ImportPath, false) && !IsTiny(p.ImportPath) && p.hasSource()
	})
	var all []string
	for _, p := range packages {
		for _, name := range p.GoFiles {
			if underTest(p.ImportPath, false) {
				all = append(all, base.actual(filepath.Join(p.Dir, name)))
			}
		}
	}
	for _, p := range packages {
		if !underTest(p.ImportPath, opt.StallReferences) {
			continue
		}
		sources := map[string][]byte{}
		for _, name := range p.GoFiles {
			if strings.HasSuffix(name, "_test.go") {
				continue
			}
			path := filepath.Join(p.Dir, name)
			if sources[path], err = os.ReadFile(base.actual(path)); err != nil {
				return "", err
			}
		}
		if underTest(p.ImportPath, false) {
			for path, text := range instrument.TellSaves(sources, instrument.SimulatedDisk, all...) {
				texts[path] = string(text)
			}
		}
		marked := blocks
		if !opt.marks(p.ImportPath) {
			marked = nil
		}
		detail := opt.detail()
		if usersCode && IsTiny(p.ImportPath) {
			detail = instrument.NoNotes
		}
		changed, err := instrument.Package(sources, marked, detail)
		if err != nil {
			return "", fmt.Errorf("%s: %w", p.ImportPath, err)
		}
		for path, text := range changed {
			texts[path] = string(text)
		}
	}
	return base.write(dir, texts)
}

// hasSource reports whether a package has more than tests.
func (p dependency) hasSource() bool {
	return slices.ContainsFunc(p.GoFiles,
		func(name string) bool { return !strings.HasSuffix(name, "_test.go") })
}

// marks reports whether the blocks of a package get marks. With -race they would hide data races,
// and the user's module may have a version of the kit that knows none.
func (opt BuildOptions) marks(importPath string) bool {
	all, _ := opt.packages() // the caller has seen the error
	return opt.OnBlocks != nil && !opt.Race && !opt.Debug && underTest(importPath, false) &&
		!IsTiny(importPath) && slices.ContainsFunc(all,
		func(p dependency) bool { return p.ImportPath == instrument.CoverPackage })
}

// detail returns the most that the module's version of the kit can record.
func (opt BuildOptions) detail() instrument.Detail {
	all, _ := opt.packages() // the caller has seen the error
	for _, p := range all {
		if p.ImportPath == instrument.JournalPackage &&
			slices.Contains(p.GoFiles, instrument.IndexFile) {
			return instrument.Indices
		}
	}
	return instrument.Notes
}

// ourFolders are the top-level folders of this module. Any other is the user's.
var ourFolders = []string{"kvraft", "labgob", "labrpc", "main", "mr", "pow", "raft", "shardctrler",
	"shardkv"}

// OurFolders returns the top-level folders of this module.
func OurFolders() []string { return slices.Clone(ourFolders) }

// IsTiny reports whether a package is one of our small solutions.
func IsTiny(importPath string) bool {
	return strings.Contains(importPath, "test/tiny") ||
		strings.Contains(importPath, "test/internal/tiny")
}

// underTest reports whether a package is the user's, a tiny implementation or, if these count, one
// of our references. The network and the suites are none of that.
func underTest(importPath string, references bool) bool {
	parts := strings.Split(importPath, "/")
	switch {
	case !slices.Contains(kitModules, parts[0]), IsTiny(importPath):
		return true
	case parts[0] == kitModules[0] && len(parts) > 1 && !slices.Contains(ourFolders, parts[1]):
		return true
	case strings.HasSuffix(importPath, "/agreement/auth"): // its cache outlives a run
		return false
	case strings.HasSuffix(importPath, "/labrpc/loop"):
		return references
	}
	return references && !slices.ContainsFunc(parts, func(part string) bool {
		return part == "labrpc" || part == "labgob" || strings.Contains(part, "test")
	})
}
