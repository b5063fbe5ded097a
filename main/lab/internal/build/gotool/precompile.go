package gotool

import (
	"context"
	"os"
	"slices"
	"strings"
	"sync"

	"6.824/main/internal/goenv"
)

// Precompile warms Go's build cache for tests that use the deterministic runtime of package
// seeded. It compiles the packages that match the patterns against that runtime.
//
// Without this step the first such test is slow to build, because a change to the runtime forces
// nearly all of the standard library to be recompiled.
func (t Tool) Precompile(ctx context.Context, patterns ...string) error {
	if os.Getenv(runtimeEnvVar) == stockRuntime {
		return nil // the user has disabled the deterministic runtime
	}
	tempDir, err := goenv.MkdirTemp("lab-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tempDir)

	tool, runtimeFiles, err := t.prepareSeededRuntime(ctx, tempDir)
	if err != nil {
		return err
	}
	userOverlay, err := tool.readOverlay("")
	if err != nil {
		return err
	}
	overlayFile, err := userOverlay.write(tempDir, runtimeFiles)
	if err != nil {
		return err
	}

	opt := BuildOptions{Race: goenv.Read().Race(), Seeded: true, Overlay: overlayFile}
	// Include testdeps, because the generated main package of every test imports it.
	listArgs := slices.Concat(opt.sourceFlags(), patterns, []string{"testing/internal/testdeps"})
	opt.listDependencies = sync.OnceValues(func() ([]dependency, error) {
		return tool.listDependencies(ctx, listArgs)
	})
	buildArgs := slices.Concat([]string{"build", keepPathsFlag}, opt.stripFlags(), listArgs)
	return tool.compile(ctx, strings.Join(patterns, " "), tempDir, opt, buildArgs)
}
