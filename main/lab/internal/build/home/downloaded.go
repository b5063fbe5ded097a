package home

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"

	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
)

var (
	escapedCapital = regexp.MustCompile(`![a-z]`) // in a path of the module cache
	pseudoVersion  = regexp.MustCompile(`\d{14}-([0-9a-f]{12})$`)
	newerWarning   sync.Once
)

// outsideModuleCache returns root, or a copy if it is in the module cache. There the go command
// takes no overlay, which mutants and tours need, and nested modules are missing.
func outsideModuleCache(ctx context.Context, tool gotool.Tool, root string) (string, error) {
	if !strings.Contains(filepath.Base(root), "@") {
		return root, nil
	}
	cache, err := tool.Output(ctx, "env", "GOMODCACHE")
	if err != nil {
		return "", err
	}
	rel, err := filepath.Rel(cache, root)
	if err != nil || !filepath.IsLocal(rel) {
		return root, nil
	}
	name := fmt.Sprintf("mod-%.8x", sha256.Sum256([]byte(root)))
	dir, err := unpack(os.DirFS(root), name)
	if err != nil {
		return "", err
	}
	module := escapedCapital.ReplaceAllStringFunc(filepath.ToSlash(rel),
		func(s string) string { return strings.ToUpper(s[1:]) })
	note := dir + ".newer" // remembers the download, since looking up a commit needs the network
	known, _ := os.ReadFile(note)
	newer := string(known)
	if !exists(newer) {
		if newer, err = downloadNewer(ctx, tool, module); err != nil {
			newerWarning.Do(func() {
				fmt.Fprintf(os.Stderr, "lab: the labs since 2024 are missing: %v\n", err)
			})
			return dir, ctx.Err()
		}
		if err := writeAtomically(note, []byte(newer), filepath.Dir(dir)); err != nil {
			return "", err
		}
	}
	_, err = unpack(os.DirFS(newer), filepath.Join(name, suites.NewerDir))
	return dir, err
}

// downloadNewer downloads the nested module of the newer labs that belongs to a module, given as
// path@version, and returns its directory. It asks for the commit, so that it needs no tag.
func downloadNewer(ctx context.Context, tool gotool.Tool, module string) (string, error) {
	path, version, _ := strings.Cut(module, "@")
	queries := []string{version}
	if m := pseudoVersion.FindStringSubmatch(version); m != nil {
		queries = []string{m[1], version}
	} else if found, _ := tool.Download(ctx, module); len(found) == 1 &&
		found[0].Origin.Hash != "" {
		queries = []string{found[0].Origin.Hash, version}
	}
	var first error
	for _, query := range queries {
		found, err := tool.Download(ctx, path+"/"+suites.NewerDir+"@"+query)
		if err == nil {
			return found[0].Dir, nil
		}
		if first == nil {
			first = err
		}
	}
	return "", first
}
