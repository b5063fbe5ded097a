package gotool

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"6.824/main/internal/goenv"
	"6.824/main/lab/internal/build/cache"
)

// cacheLimit bounds the binaries and lists that lab keeps. A binary has 10 to 20 MB.
const cacheLimit = 512 << 20

// CacheDir returns lab's folder in the user's cache, or the one that LAB_CACHE names.
func CacheDir() (string, error) {
	if dir := os.Getenv("LAB_CACHE"); dir != "" {
		return filepath.Abs(dir)
	}
	dir, err := os.UserCacheDir()
	return filepath.Join(dir, "6.824-lab"), err
}

func openCache() (cache.Cache, error) {
	dir, err := CacheDir()
	return cache.Cache{Dir: filepath.Join(dir, "built"), Limit: cacheLimit}, err
}

// buildCached takes the binary that the go command makes with some flags from the cache. If it is
// not there, it calls build, and stores the result. Go's own cache would not do: it keeps no test
// binary, and knows a package by its directory, which is new each time for a temporary module.
//
// A cache that does not work only costs time, so its errors are dropped.
func (t Tool) buildCached(ctx context.Context, pkg, out string, opt BuildOptions, flags []string,
	build func() error) error {
	binaries, err := openCache()
	if err != nil {
		return build()
	}
	before, err := t.fingerprint(ctx, pkg, opt, flags)
	if err != nil {
		return build()
	}
	if binary, ok := binaries.Get(before.key); ok {
		return writeExecutable(out, binary)
	}
	if err := build(); err != nil {
		return err
	}
	// If an editor has saved a file meanwhile, nobody knows which text the compiler has read.
	opt.packages = t.lister(ctx, pkg, opt)
	if after, err := t.fingerprint(ctx, pkg, opt, flags); err == nil && after == before {
		if binary, err := os.ReadFile(out); err == nil {
			_ = binaries.Put(before.key, binary)
		}
	}
	return ctx.Err()
}

// writeExecutable writes a new file, and no link, so that no test can change the cache through it.
func writeExecutable(name string, data []byte) error {
	// A process that is forked now would hold the file open, and Linux would refuse to run it.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	_ = os.Remove(name) // an earlier binary may still run
	return os.WriteFile(name, data, 0o755)
}

// Frozen returns a tool that keeps what [Tool.List] finds in or below root, a folder whose name
// changes with its content.
func (t Tool) Frozen(root string) Tool {
	t.frozen = root
	return t
}

// listKey returns the key for the output of go list, and reports whether that may be kept.
func (t Tool) listKey(ctx context.Context, args []string) (key cache.Key, ok bool) {
	if !within(t.frozen, t.dir) || goenv.Read().Flag("overlay") != "" {
		return key, false
	}
	sum := sha256.New()
	fmt.Fprintf(sum, "%q\n", slices.Concat([]string{t.dir}, args))
	_, err := t.describeGo(ctx, sum)
	return cache.Key(sum.Sum(nil)), err == nil
}

// within reports whether dir is root or below it. Nothing is within "".
func within(root, dir string) bool {
	rel, err := filepath.Rel(root, dir)
	return root != "" && err == nil && filepath.IsLocal(rel)
}
