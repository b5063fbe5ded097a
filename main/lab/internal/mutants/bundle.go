package mutants

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/patch"
)

// A Bundle is a test binary that contains many mutants. An environment variable selects one of
// them at run time; without it, the binary runs the reference implementation. Bundling saves time,
// because building a mutant takes much longer than running the tests that detect it.
type Bundle struct {
	Path string
	// selectors maps [Mutant.File] to the "NAME=value" setting that activates the mutant. Mutants
	// that [patch.Merge] could not merge have no entry, and must be built separately.
	selectors map[string]string
}

// Merge writes a file for "go build -overlay" that merges mutants into the module at root. The
// file goes into the directory scratch. The caller builds the binary, and sets the bundle's Path.
func Merge(root, scratch string, mutants []*Mutant) (bundle *Bundle, overlay string, err error) {
	patches := make([]*patch.Patch, len(mutants))
	for i, mutant := range mutants {
		patches[i] = mutant.Patch
	}
	bundle = &Bundle{selectors: map[string]string{}}
	overlay, isMerged, err := patch.Merge(root, scratch, patches)
	if err != nil {
		return bundle, "", err
	}
	for i, mutant := range mutants {
		if isMerged[i] {
			bundle.selectors[mutant.File] = fmt.Sprintf("%s=%d", patch.SelectorEnvVar, i+1)
		}
	}
	return bundle, overlay, nil
}

// BuildBundle builds as many of mutants as possible into one binary, which is stored in the
// scratch directory of t.Reference.
func (t *Tester) BuildBundle(ctx context.Context, mutants []*Mutant) (*Bundle, error) {
	scratch, err := os.MkdirTemp(t.Reference.Scratch, "mutants-")
	if err != nil {
		return nil, err
	}
	bundle, overlay, err := Merge(t.Suite.Root, scratch, mutants)
	if err != nil || len(bundle.selectors) == 0 {
		return bundle, err
	}

	bundle.Path = filepath.Join(scratch, "mutants.test")
	err = t.Build(ctx, overlay, bundle.Path)
	if _, isCompileError := errors.AsType[*gotool.BuildError](err); isCompileError {
		// With an empty bundle, each mutant is built separately, which reveals the broken one.
		return &Bundle{}, nil
	}
	if err != nil {
		return nil, err
	}
	return bundle, nil
}
