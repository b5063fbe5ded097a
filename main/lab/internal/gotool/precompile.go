package gotool

import (
	"context"
	"os"
	"slices"
	"strings"
	"sync"
)

// Precompile leaves packages in Go's build cache as a test with the seeded runtime needs them.
// Nearly all of the standard library depends on the runtime, so no other build has compiled them.
// A pattern with "..." may match nothing.
func (t Tool) Precompile(ctx context.Context, patterns ...string) error {
	dir, err := os.MkdirTemp("", "lab-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	t, library, err := t.seededRuntime(ctx, dir)
	if err != nil {
		return err
	}
	base, err := t.readOverlay("")
	if err != nil {
		return err
	}
	var opt BuildOptions
	if opt.Overlay, err = base.write(dir, library); err != nil {
		return err
	}
	// The main package that go test generates imports testdeps.
	args := slices.Concat(opt.flags(), patterns, []string{"testing/internal/testdeps"})
	opt.packages = sync.OnceValues(func() ([]dependency, error) {
		return t.dependencies(ctx, args)
	})
	return t.compile(ctx, strings.Join(patterns, " "), dir, opt,
		append([]string{"build", withPaths}, args...))
}
