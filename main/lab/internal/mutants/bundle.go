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

// Bundle is a test binary with many mutants, of which each process chooses one. A process that
// chooses none runs the reference. To compile and link a mutant takes many times as long as to kill
// it.
type Bundle struct {
	Path   string
	chosen map[string]string // the environment variable that chooses a mutant, by its file
}

// Merge writes an overlay to the directory scratch, with which a test binary contains the mutants,
// as far as that is possible: see [patch.Merge]. The caller builds it as the bundle's Path. root is
// the directory that the patches apply to.
func Merge(root, scratch string, all []*Mutant) (b *Bundle, overlay string, err error) {
	patches := make([]*patch.Patch, len(all))
	for i, m := range all {
		patches[i] = m.Patch
	}
	overlay, merged, err := patch.Merge(root, scratch, patches)
	b = &Bundle{chosen: map[string]string{}}
	for i, m := range all {
		if err == nil && merged[i] {
			b.chosen[m.File] = fmt.Sprintf("%s=%d", patch.Chosen, i+1)
		}
	}
	return b, overlay, err
}

// Bundle builds the mutants in one binary, as far as that is possible: see [patch.Merge]. The
// binary exists as long as the reference's directory for temporary files.
func (t *Tester) Bundle(ctx context.Context, all []*Mutant) (*Bundle, error) {
	scratch, err := os.MkdirTemp(t.Reference.Scratch, "mutants-")
	if err != nil {
		return nil, err
	}
	b, overlay, err := Merge(t.Suite.Root, scratch, all)
	if err != nil || len(b.chosen) == 0 {
		return b, err
	}
	b.Path = filepath.Join(scratch, "mutants.test")
	var broken *gotool.BuildError
	if err := t.Build(ctx, overlay, b.Path); errors.As(err, &broken) {
		return &Bundle{}, nil // built alone, the broken mutant will show
	} else if err != nil {
		return nil, err
	}
	return b, nil
}
