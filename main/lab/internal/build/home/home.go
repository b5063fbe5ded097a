// Package home finds the source tree of this module, from which lab builds its test binaries.
//
// The tree is a checkout, or a copy in the user's cache. The copy is made from the archive in an
// installed lab (see package bundle) or from a module that the go command has downloaded.
package home

import (
	"archive/zip"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"

	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
)

// Modules is the folder in which a tree may carry its dependencies, laid out as a module proxy.
const Modules = ".modules"

// archive is a tree as a zip file, and archiveID its hash. Package bundle sets them, in a file
// that it adds to the build.
var archive, archiveID string

// Find returns the tree that lab was built from, ready for builds. If that is gone, it returns
// the one that the current module uses.
func Find(ctx context.Context) (string, error) {
	dir, _ := Own() // From reports the error, unless it finds another tree
	return From(ctx, dir)
}

// From returns the tree that the module in or above dir uses, or else lab's own, ready for builds.
// It also prefers lab's own to one that the module carries: see [Covers].
func From(ctx context.Context, dir string) (string, error) {
	tool, err := gotool.Find()
	if err != nil {
		return "", err
	}
	root := usedIn(ctx, tool, dir)
	if root == "" {
		if root, err = Own(); err != nil {
			return "", err
		}
	} else if IsCarried(root) {
		if own, err := Own(); err == nil && Covers(own, root) {
			root = own
		}
	}
	tool = tool.InOurs(root)
	if err := tool.CheckVersion(ctx); err != nil {
		return "", err
	}
	if root, err = outsideModuleCache(ctx, tool, root); err != nil {
		return "", err
	}
	return root, fillModuleCache(ctx, tool, root)
}

// Own returns the tree that lab was built from. An installed lab unpacks it if necessary.
func Own() (string, error) { return own() }

var own = sync.OnceValues(func() (string, error) {
	if archive != "" {
		files, err := zip.NewReader(strings.NewReader(archive), int64(len(archive)))
		if err != nil {
			return "", err
		}
		return unpack(files, "src-"+archiveID)
	}
	_, file, _, _ := runtime.Caller(0)
	root := filepath.FromSlash(strings.TrimSuffix(file, "/main/lab/internal/build/home/home.go"))
	const advice = "run make install in a clone for a lab that carries its sources"
	switch {
	case !filepath.IsAbs(root):
		return "", errors.New("built with -trimpath, so the checkout is unknown: " + advice)
	case !isTree(root):
		return "", fmt.Errorf("built from %s, which is gone: %s", root, advice)
	}
	return root, nil
})

// usedIn returns the tree that the go command uses in a directory, "" if there is none.
func usedIn(ctx context.Context, tool gotool.Tool, dir string) string {
	if abs, err := filepath.Abs(dir); err == nil && isTree(abs) {
		return abs
	}
	root, err := tool.In(dir, "GOPROXY=off").Output(ctx, "list", "-m", "-e", "-mod=readonly",
		"-f={{.Dir}}", suites.Module)
	if err != nil || root == "" || !isTree(root) {
		return ""
	}
	return root
}

// isTree tells our module from a repository of the course, which has the same module path.
func isTree(dir string) bool {
	return exists(filepath.Join(dir, "go.mod")) && exists(filepath.Join(dir, "labrpc", "labtest"))
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// fillModuleCache hands the dependencies that a tree carries to the go command, which checks them
// against go.sum. After that no build needs a network, not even the user's own go test.
func fillModuleCache(ctx context.Context, tool gotool.Tool, root string) error {
	dir := filepath.Join(root, Modules)
	if !exists(dir) {
		return nil
	}
	proxy := url.URL{Scheme: "file", Path: "/" + strings.TrimPrefix(filepath.ToSlash(dir), "/")}
	_, err := tool.InOurs(root, "GONOPROXY=none",
		"GOPROXY="+strings.ReplaceAll(proxy.String(), ",", "%2C")).Download(ctx)
	if err != nil {
		return cmp.Or(ctx.Err(), fmt.Errorf("can't fill Go's module cache: %w", err))
	}
	return nil
}

// IsDir reports whether a path names a directory that exists.
func IsDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
