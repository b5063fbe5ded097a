// Package home finds the source tree of this library, from which the lab command builds its test
// binaries.
//
// The tree is either a checkout or a copy in the user's cache directory. A copy is unpacked from
// the archive embedded in an installed lab command (see package bundle), or from Go's module
// cache.
package home

import (
	"archive/zip"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"

	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
)

// archive is the source tree as a zip file, and archiveID is its hash. Package bundle sets both
// when it builds a self-contained lab command. In other builds they are empty.
var archive, archiveID string

// Find returns the root of the source tree that this program was built from, prepared for builds.
// If that tree no longer exists, Find returns the tree that the current module depends on.
func Find(ctx context.Context) (string, error) {
	dir, _ := OwnTree() // FindForModule reports this error if it finds no other tree
	return FindForModule(ctx, dir)
}

// FindForModule returns the root of the source tree to use for the module that contains dir. It
// also prepares the tree for builds: it checks the Go version, copies the tree out of the module
// cache if necessary, and adds the tree's bundled dependencies to that cache.
func FindForModule(ctx context.Context, dir string) (string, error) {
	tool, err := gotool.Find()
	if err != nil {
		return "", err
	}
	root, err := chooseTree(ctx, tool, dir)
	if err != nil {
		return "", err
	}

	tool = tool.InIsolatedModule(root)
	if err := tool.CheckVersion(ctx); err != nil {
		return "", err
	}
	root, err = copyOutOfModuleCache(ctx, tool, root)
	if err != nil {
		return "", err
	}
	return root, fillModuleCache(ctx, tool, root)
}

// chooseTree returns the source tree that the module containing dir depends on. It returns this
// program's own tree instead if the module depends on none, or only on a partial copy that this
// program's tree can replace.
func chooseTree(ctx context.Context, tool gotool.Tool, dir string) (string, error) {
	root := requiredTree(ctx, tool, dir)
	if root == "" {
		return OwnTree()
	}
	if IsEmbeddedHandout(root) {
		if ownRoot, err := OwnTree(); err == nil && CanReplaceHandout(ownRoot, root) {
			return ownRoot, nil
		}
	}
	return root, nil
}

// OwnTree returns the root of the source tree that this program was built from. If the program
// embeds its sources, the first call unpacks them.
func OwnTree() (string, error) { return findOwnTreeOnce() }

var findOwnTreeOnce = sync.OnceValues(findOwnTree)

func findOwnTree() (string, error) {
	if archive != "" {
		files, err := zip.NewReader(strings.NewReader(archive), int64(len(archive)))
		if err != nil {
			return "", err
		}
		return unpack(files, "src-"+archiveID)
	}

	// Derive the root of the checkout from the path at which this file was compiled.
	_, file, _, _ := runtime.Caller(0)
	root := filepath.FromSlash(strings.TrimSuffix(file, "/main/lab/internal/build/home/home.go"))
	const advice = "run make install in a clone for a lab that carries its sources"
	if !filepath.IsAbs(root) {
		return "", errors.New("built with -trimpath, so the checkout is unknown: " + advice)
	}
	if !isSourceTree(root) {
		return "", fmt.Errorf("built from %s, which is gone: %s", root, advice)
	}
	return root, nil
}

// requiredTree returns the directory to which the go command resolves this library's module when
// it runs in dir, or "" if there is none.
func requiredTree(ctx context.Context, tool gotool.Tool, dir string) string {
	if abs, err := filepath.Abs(dir); err == nil && isSourceTree(abs) {
		return abs
	}
	root, err := tool.In(dir, "GOPROXY=off").Output(ctx, "list", "-m", "-e", "-mod=readonly",
		"-f={{.Dir}}", suites.Module)
	if err != nil || root == "" || !isSourceTree(root) {
		return ""
	}
	return root
}

// isSourceTree reports whether dir is the root of this library. Checking the module path is not
// enough, because students' repositories have the same module path.
func isSourceTree(dir string) bool {
	return exists(filepath.Join(dir, "go.mod")) && exists(filepath.Join(dir, "labrpc", "labtest"))
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// IsDir reports whether path is an existing directory.
func IsDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
