package home

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"

	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
)

// BundledModulesDir is the subdirectory in which a source tree may bundle its dependencies. It has
// the layout of a module proxy.
const BundledModulesDir = ".modules"

// fillModuleCache adds the dependencies bundled with the source tree at root to Go's module cache.
// The go command verifies them against go.sum. Afterwards no build needs the network, not even the
// user's own "go test".
func fillModuleCache(ctx context.Context, tool gotool.Tool, root string) error {
	dir := filepath.Join(root, BundledModulesDir)
	if !exists(dir) {
		return nil
	}

	dirURL := url.URL{Scheme: "file", Path: "/" + strings.TrimPrefix(filepath.ToSlash(dir), "/")}
	proxy := strings.ReplaceAll(dirURL.String(), ",", "%2C") // GOPROXY is a comma-separated list
	tool = tool.InIsolatedModule(root, "GONOPROXY=none", "GOPROXY="+proxy)
	if _, err := tool.Download(ctx); err != nil {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		return fmt.Errorf("can't fill Go's module cache: %w", err)
	}
	return nil
}

// copyOutOfModuleCache returns a copy of the source tree at root if root is in Go's module cache.
// Otherwise it returns root.
//
// A tree in the module cache is unusable for two reasons: the go command refuses overlays for its
// files, and it lacks the nested module 6.5840, which contains the labs added since 2024.
func copyOutOfModuleCache(ctx context.Context, tool gotool.Tool, root string) (string, error) {
	if !strings.Contains(filepath.Base(root), "@") { // cached modules are named path@version
		return root, nil
	}
	moduleCache, err := tool.Output(ctx, "env", "GOMODCACHE")
	if err != nil {
		return "", err
	}
	rel, err := filepath.Rel(moduleCache, root)
	if err != nil || !filepath.IsLocal(rel) {
		return root, nil
	}

	copyDir, err := unpack(os.DirFS(root), fmt.Sprintf("mod-%.8x", sha256.Sum256([]byte(root))))
	if err != nil {
		return "", err
	}
	return copyDir, addNestedModule(ctx, tool, unescapeModule(rel), copyDir)
}

var escapedCapital = regexp.MustCompile(`![a-z]`)

// unescapeModule converts a path within the module cache to the form path@version. For example,
// "github.com/!alice/labs@v1.0.0" becomes "github.com/Alice/labs@v1.0.0".
func unescapeModule(cachePath string) string {
	return escapedCapital.ReplaceAllStringFunc(filepath.ToSlash(cachePath),
		func(escaped string) string { return strings.ToUpper(escaped[1:]) })
}

var downloadWarningOnce sync.Once

// addNestedModule adds the nested module to copyDir, which is a copy of the module parent (given
// as path@version). A failed download only prints a warning, because the older labs still work.
func addNestedModule(ctx context.Context, tool gotool.Tool, parent, copyDir string) error {
	// Finding the nested module's version needs the network, so recordFile caches the directory of
	// the downloaded module for later runs.
	recordFile := copyDir + ".newer"
	record, _ := os.ReadFile(recordFile) // missing on the first run
	nestedDir := string(record)

	if !exists(nestedDir) {
		var err error
		nestedDir, err = downloadNestedModule(ctx, tool, parent)
		if err != nil {
			downloadWarningOnce.Do(func() {
				fmt.Fprintf(os.Stderr, "lab: the labs since 2024 are missing: %v\n", err)
			})
			return ctx.Err()
		}
		err = writeAtomically(recordFile, []byte(nestedDir), filepath.Dir(copyDir))
		if err != nil {
			return err
		}
	}

	_, err := unpack(os.DirFS(nestedDir),
		filepath.Join(filepath.Base(copyDir), suites.NestedModuleDir))
	return err
}

// downloadNestedModule downloads the nested module that belongs to parent (given as path@version),
// and returns its directory. It tries the parent's commit before the parent's version, because the
// nested module may have no tag.
func downloadNestedModule(ctx context.Context, tool gotool.Tool, parent string) (string, error) {
	parentPath, version, _ := strings.Cut(parent, "@")
	queries := []string{version}
	if commit := lookUpCommit(ctx, tool, parent); commit != "" {
		queries = []string{commit, version}
	}

	var firstErr error
	for _, query := range queries {
		downloads, err := tool.Download(ctx, parentPath+"/"+suites.NestedModuleDir+"@"+query)
		if err == nil {
			return downloads[0].Dir, nil
		}
		if firstErr == nil {
			firstErr = err
		}
	}
	return "", firstErr
}

// pseudoVersion captures the commit in a version such as v0.0.0-20260102150405-0123456789ab.
var pseudoVersion = regexp.MustCompile(`\d{14}-([0-9a-f]{12})$`)

// lookUpCommit returns the commit hash of module (given as path@version), or "" if it is unknown.
func lookUpCommit(ctx context.Context, tool gotool.Tool, module string) string {
	if match := pseudoVersion.FindStringSubmatch(module); match != nil {
		return match[1]
	}
	downloads, _ := tool.Download(ctx, module) // after an error, the commit stays unknown
	if len(downloads) != 1 {
		return ""
	}
	return downloads[0].Origin.Hash
}
