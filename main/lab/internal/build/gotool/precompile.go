package gotool

import (
	"context"
	"os"
	"slices"
	"strings"
	"sync"

	"6.824/main/internal/goenv"
)

// Precompile leaves packages in Go's build cache as a test with the seeded runtime needs them.
// Nearly all of the standard library depends on the runtime, so no other build has compiled them.
func (t Tool) Precompile(ctx context.Context, patterns ...string) error {
	if os.Getenv("LAB_RUNTIME") == "stock" {
		return nil
	}
	dir, err := goenv.MkdirTemp("lab-")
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
	opt := BuildOptions{Race: goenv.Read().Race(), Seeded: true}
	if opt.Overlay, err = base.write(dir, library); err != nil {
		return err
	}
	// The main package that go test generates imports testdeps.
	args := slices.Concat(opt.flags(), patterns, []string{"testing/internal/testdeps"})
	opt.packages = sync.OnceValues(func() ([]dependency, error) {
		return t.dependencies(ctx, args)
	})
	lean, _ := opt.debugFlags() // which fails only for a debugger
	return t.compile(ctx, strings.Join(patterns, " "), dir, opt,
		slices.Concat([]string{"build", withPaths}, lean, args))
}
