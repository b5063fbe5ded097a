package gotool

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"6.824/main/lab/internal/build/seeded"
)

// The environment variable with which a user selects the runtime, and its values.
const (
	runtimeEnvVar = "LAB_RUNTIME"
	seededRuntime = "seeded" // the deterministic runtime of package seeded; the default
	stockRuntime  = "stock"  // Go's unmodified runtime
)

// A fallbackError wraps the reason why a build must fall back to the stock runtime.
type fallbackError struct{ error }

// buildWithRuntime builds a test binary with the seeded runtime if opt requests it and it is
// usable, and with the stock runtime otherwise.
func (t Tool) buildWithRuntime(ctx context.Context, pkg, out string, opt BuildOptions) error {
	if !opt.Seeded {
		return t.buildBinary(ctx, pkg, out, opt)
	}
	err := t.buildSeeded(ctx, pkg, out, opt)
	reason, mustFallBack := errors.AsType[fallbackError](err)
	if !mustFallBack {
		return err
	}

	opt.Seeded = false
	if err := t.buildBinary(ctx, pkg, out, opt); err != nil {
		return err
	}
	if opt.OnRuntimeFallback != nil {
		opt.OnRuntimeFallback(reason)
	}
	return nil
}

// buildSeeded builds a test binary with the seeded runtime. It returns a [fallbackError] if that
// runtime is disabled or unusable.
func (t Tool) buildSeeded(ctx context.Context, pkg, out string, opt BuildOptions) error {
	choice := os.Getenv(runtimeEnvVar)
	if choice == stockRuntime {
		return fallbackError{errors.New("LAB_RUNTIME is stock")}
	}
	if choice != "" && choice != seededRuntime {
		return fmt.Errorf("LAB_RUNTIME is %q, but must be seeded or stock", choice)
	}

	tempDir, err := os.MkdirTemp(filepath.Dir(out), "seeded-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tempDir)

	tool, runtimeFiles, err := t.prepareSeededRuntime(ctx, tempDir)
	if err != nil {
		return fallbackError{err}
	}
	overlay, err := tool.readOverlay(opt.Overlay)
	if err != nil {
		return err
	}
	packages, err := opt.localPackages()
	if err != nil {
		return fallbackError{err}
	}

	files := generateVariableFiles(packages, overlay)
	maps.Copy(files, runtimeFiles)
	opt.Overlay, err = overlay.write(tempDir, files)
	if err != nil {
		return err
	}

	err = tool.buildBinary(ctx, pkg, out, opt)
	if buildErr, ok := errors.AsType[*BuildError](err); ok && buildErr.isInRuntime(runtimeFiles) {
		return fallbackError{fmt.Errorf("the seeded runtime does not build: %s",
			buildErr.FirstMessage())}
	}
	return err
}

// isInRuntime reports whether a standard package containing one of runtimeFiles failed to compile.
// The go command prints a heading such as "# runtime" for each package with errors.
func (e *BuildError) isInRuntime(runtimeFiles map[string]string) bool {
	for line := range strings.Lines(e.Output) {
		pkg, isHeading := strings.CutPrefix(strings.TrimSpace(line), "# ")
		if !isHeading {
			continue
		}
		for path := range runtimeFiles {
			if strings.HasSuffix(filepath.ToSlash(filepath.Dir(path)), "/src/"+pkg) {
				return true
			}
		}
	}
	return false
}

// A toolchainEnv holds the values of "go env" that identify a toolchain.
type toolchainEnv struct{ GOROOT, GOVERSION, GOMODCACHE string }

// runtimeFilesCache maps a toolchainEnv to the result of [seeded.RuntimeFiles] for that toolchain.
var runtimeFilesCache sync.Map

// prepareSeededRuntime returns the tool with which to build the seeded runtime, and the contents
// of the runtime's files, keyed by path. The caller must not modify the map.
func (t Tool) prepareSeededRuntime(ctx context.Context, tempDir string) (
	Tool, map[string]string, error) {
	var env toolchainEnv
	if _, err := t.readGoEnv(ctx, &env, "GOROOT", "GOVERSION", "GOMODCACHE"); err != nil {
		return t, nil, err
	}

	// A downloaded toolchain lies in the module cache, where the go command refuses overlays. Use
	// such a toolchain through a symbolic link.
	if IsWithin(env.GOMODCACHE, env.GOROOT) {
		link, err := linkToolchain(env.GOROOT, tempDir)
		if err != nil {
			return t, nil, err
		}
		env.GOROOT = link
		t.path = filepath.Join(link, "bin", filepath.Base(t.path))
		t.env = append(slices.Clone(t.env), "GOROOT="+link, "GOTOOLCHAIN=local")
	}

	if files, ok := runtimeFilesCache.Load(env); ok {
		return t, files.(map[string]string), nil
	}
	files, err := seeded.RuntimeFiles(env.GOROOT, env.GOVERSION)
	if err != nil {
		return t, nil, err
	}
	runtimeFilesCache.Store(env, files)
	return t, files, nil
}

// linkToolchain returns the path of a symbolic link to goroot. It prefers a permanent link in
// [CacheDir], because the build cache and tracebacks identify files by path. Failing that, it
// creates the link in tempDir.
func linkToolchain(goroot, tempDir string) (string, error) {
	if cacheDir, err := CacheDir(); err == nil {
		link := filepath.Join(cacheDir, fmt.Sprintf("go-%.8x", sha256.Sum256([]byte(goroot))))
		// The link usually exists already, so ignore errors and check the outcome.
		_ = os.MkdirAll(cacheDir, 0o755)
		_ = os.Symlink(goroot, link)
		if target, _ := os.Readlink(link); target == goroot {
			return link, nil
		}
	}
	link := filepath.Join(tempDir, "go")
	return link, os.Symlink(goroot, link)
}

// generateVariableFiles returns the files, keyed by path, that let the seeded runtime reset the
// packages' variables between runs; see [seeded.GenerateVariablesFile]. It skips imported packages
// of this library, because the state of the suites and the simulator must outlive a run.
func generateVariableFiles(packages []dependency, overlay overlay) map[string]string {
	files := map[string]string{}
	for _, pkg := range packages {
		if pkg.DepOnly && isLibraryModule(pkg.Module.Path) {
			continue
		}
		var paths []string
		for _, name := range withoutTestFiles(slices.Concat(pkg.GoFiles, pkg.CgoFiles)) {
			paths = append(paths, overlay.resolve(filepath.Join(pkg.Dir, name)))
		}
		if text := seeded.GenerateVariablesFile(pkg.ImportPath, paths); text != "" {
			files[filepath.Join(pkg.Dir, seeded.VariablesFile)] = text
		}
	}
	return files
}
