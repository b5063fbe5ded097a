package gotool

import (
	"context"
	"crypto/sha256"
	"encoding/json"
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

// kitModules have the suites and the simulator, whose variables outlive a run.
var kitModules = []string{"6.824", "6.5840"}

// A stockError says why a build must do with the stock runtime.
type stockError struct{ error }

// buildSeeded is [Tool.BuildTest] with the seeded runtime.
func (t Tool) buildSeeded(ctx context.Context, pkg, out string, opt BuildOptions) error {
	switch choice := os.Getenv("LAB_RUNTIME"); choice {
	case "", "seeded":
	case "stock":
		return stockError{errors.New("LAB_RUNTIME is stock")}
	default:
		return fmt.Errorf("LAB_RUNTIME is %q, but must be seeded or stock", choice)
	}
	dir, err := os.MkdirTemp(filepath.Dir(out), "seeded-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	t, library, err := t.seededRuntime(ctx, dir)
	if err != nil {
		return stockError{err}
	}
	base, err := t.readOverlay(opt.Overlay)
	if err != nil {
		return err
	}
	packages, err := opt.editables()
	if err != nil {
		return stockError{err}
	}
	files := variables(packages, base)
	maps.Copy(files, library)
	if opt.Overlay, err = base.write(dir, files); err != nil {
		return err
	}
	err = t.build(ctx, pkg, out, opt)
	if broken, ok := errors.AsType[*BuildError](err); ok && broken.isIn(library) {
		return stockError{fmt.Errorf("the seeded runtime does not build: %s", broken.First())}
	}
	return err
}

// isIn reports whether a package with one of these files of the standard library failed to build.
func (e *BuildError) isIn(library map[string]string) bool {
	for line := range strings.Lines(e.Output) {
		pkg, ok := strings.CutPrefix(strings.TrimSpace(line), "# ")
		for path := range library {
			if ok && strings.HasSuffix(filepath.ToSlash(filepath.Dir(path)), "/src/"+pkg) {
				return true
			}
		}
	}
	return false
}

// seededRuntime returns the files of the seeded runtime, and the tool that accepts them.
func (t Tool) seededRuntime(ctx context.Context, scratch string) (Tool, map[string]string, error) {
	out, errOut, err := t.run(ctx, nil, "env", "-json", "GOROOT", "GOVERSION", "GOMODCACHE")
	var env struct{ GOROOT, GOVERSION, GOMODCACHE string }
	if err == nil {
		err = json.Unmarshal(out, &env)
	}
	if err != nil {
		return t, nil, fmt.Errorf("go env: %s", complaint(errOut, err))
	}
	if within(env.GOMODCACHE, env.GOROOT) {
		if env.GOROOT, err = linkTo(env.GOROOT, scratch); err != nil {
			return t, nil, err
		}
		t.path = filepath.Join(env.GOROOT, "bin", filepath.Base(t.path))
		t.env = append(slices.Clone(t.env), "GOROOT="+env.GOROOT, "GOTOOLCHAIN=local")
	}
	if files, ok := runtimes.Load(env); ok {
		return t, files.(map[string]string), nil
	}
	files, err := seeded.Runtime(env.GOROOT, env.GOVERSION)
	if err == nil {
		runtimes.Store(env, files)
	}
	return t, files, err
}

// runtimes caches the files of the seeded runtime by toolchain. Nobody may change them.
var runtimes sync.Map

// linkTo returns a link to a toolchain in the module cache, below which the go command takes no
// overlay. The build cache and tracebacks know files by their paths, so the link stays in the
// user's cache directory if possible.
func linkTo(goroot, scratch string) (string, error) {
	if cache, err := CacheDir(); err == nil {
		sum := sha256.Sum256([]byte(goroot))
		link := filepath.Join(cache, fmt.Sprintf("go-%x", sum[:8]))
		_ = os.MkdirAll(filepath.Dir(link), 0o755)
		_ = os.Symlink(goroot, link) // it usually exists
		if target, _ := os.Readlink(link); target == goroot {
			return link, nil
		}
	}
	link := filepath.Join(scratch, "go")
	return link, os.Symlink(goroot, link)
}

// variables returns the files that register the variables of the code under test: of the test's
// package, and of all that it imports from directories of the user.
func variables(packages []dependency, base overlay) map[string]string {
	files := map[string]string{}
	for _, p := range packages {
		if p.DepOnly && slices.Contains(kitModules, p.Module.Path) {
			continue
		}
		var paths []string
		for _, name := range slices.Concat(p.GoFiles, p.CgoFiles) {
			if !strings.HasSuffix(name, "_test.go") {
				paths = append(paths, base.actual(filepath.Join(p.Dir, name)))
			}
		}
		if text := seeded.Variables(p.ImportPath, paths); text != "" {
			files[filepath.Join(p.Dir, seeded.VariablesFile)] = text
		}
	}
	return files
}
