package gotool

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"slices"

	"6.824/main/internal/goenv"
	"6.824/main/lab/internal/build/cache"
)

// A Package describes a Go package. The fields are those of "go list -json".
type Package struct {
	ImportPath   string
	Dir          string
	Name         string
	Doc          string // the first sentence of the package comment
	Imports      []string
	TestGoFiles  []string // test files in the package itself, relative to Dir
	TestImports  []string // imports of TestGoFiles
	XTestGoFiles []string // test files in the external _test package, relative to Dir
	XTestImports []string // imports of XTestGoFiles
	Module       *Module
	Error        *PackageError
	DepOnly      bool // whether no pattern matches the package

	// The names of the files that are not tests, by kind.
	GoFiles, CgoFiles, SFiles, HFiles, SysoFiles, SwigFiles, SwigCXXFiles []string
}

// packageFields lists the fields of [Package] for the -json flag of "go list".
const packageFields = "ImportPath,Dir,Name,Doc,Imports,TestImports,XTestImports,TestGoFiles," +
	"XTestGoFiles,Module,Error,DepOnly,GoFiles,CgoFiles,SFiles,HFiles,SysoFiles,SwigFiles," +
	"SwigCXXFiles"

// A Module identifies the module that contains a package.
type Module struct {
	Path, Dir string
	Version   string  // "" for the main module
	Replace   *Module // the module that takes its place, or nil
}

// A PackageError says why a package could not be loaded.
type PackageError struct {
	Pos string // the position of the import, or ""
	Err string
}

// HasTests reports whether the package has test files.
func (p Package) HasTests() bool { return len(p.TestGoFiles)+len(p.XTestGoFiles) > 0 }

// MachineCodeFiles returns the names of the package's files of assembly, objects and SWIG.
func (p Package) MachineCodeFiles() []string {
	return slices.Concat(p.SFiles, p.SysoFiles, p.SwigFiles, p.SwigCXXFiles)
}

// WithImmutableRoot returns a tool that caches the results of [Tool.List] on disk whenever it runs
// in or below root. The files below root must never change, as in a directory that is named after
// a hash of its contents.
func (t Tool) WithImmutableRoot(root string) Tool {
	t.immutableRoot = root
	return t
}

// List returns the packages that match the patterns. Packages that can't be loaded are included,
// with their Error field set. It is not an error if a pattern matches nothing.
func (t Tool) List(ctx context.Context, patterns ...string) ([]Package, error) {
	args := append([]string{"list", "-e", "-json=" + packageFields}, patterns...)

	store, cacheErr := openCache()
	key, cacheable := t.listCacheKey(ctx, args)
	useCache := cacheable && cacheErr == nil
	if useCache {
		if output, ok := store.Get(key); ok {
			return decodeList[Package](output)
		}
	}

	stdout, stderr, err := t.run(ctx, nil, args...)
	if err != nil {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		return nil, fmt.Errorf("go list: %s", failureMessage(stderr, err))
	}
	packages, err := decodeList[Package](stdout)
	if err != nil {
		return nil, err
	}

	hasError := func(p Package) bool { return p.Error != nil }
	if useCache && len(packages) > 0 && !slices.ContainsFunc(packages, hasError) {
		_ = store.Put(key, stdout) // a failure only makes the next call slower
	}
	return packages, nil
}

// listCacheKey returns the cache key for the output of the go command with the given arguments,
// and reports whether the output may be cached.
func (t Tool) listCacheKey(ctx context.Context, args []string) (cache.Key, bool) {
	if !IsWithin(t.immutableRoot, t.dir) || goenv.Read().Flag("overlay") != "" {
		return cache.Key{}, false
	}
	digest := sha256.New()
	fmt.Fprintf(digest, "%q\n", append([]string{t.dir}, args...))
	if _, err := t.describeToolchain(ctx, digest); err != nil {
		return cache.Key{}, false
	}
	return cache.Key(digest.Sum(nil)), true
}

// decodeList decodes the output of "go list -json", which is a stream of JSON objects.
func decodeList[T any](output []byte) ([]T, error) {
	var items []T
	decoder := json.NewDecoder(bytes.NewReader(output))
	for {
		var item T
		err := decoder.Decode(&item)
		if err == io.EOF {
			return items, nil
		}
		if err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		items = append(items, item)
	}
}
