package gotool

import (
	"context"
	"os"
	"path/filepath"
	"syscall"

	"6.824/main/lab/internal/build/cache"
)

// cacheLimit is the maximum total size of the cache in bytes. A test binary takes 10 to 20 MB.
const cacheLimit = 512 << 20

// CacheDir returns the cache directory of the lab command. It is $LAB_CACHE if that is set, and
// otherwise a subdirectory of the user's cache directory.
func CacheDir() (string, error) {
	if dir := os.Getenv("LAB_CACHE"); dir != "" {
		return filepath.Abs(dir)
	}
	dir, err := os.UserCacheDir()
	return filepath.Join(dir, "6.824-lab"), err
}

// openCache returns the cache for test binaries and package lists.
func openCache() (cache.Cache, error) {
	dir, err := CacheDir()
	return cache.Cache{Dir: filepath.Join(dir, "built"), Limit: cacheLimit}, err
}

// buildCached copies the test binary of pkg from the cache to the file out. On a cache miss, it
// calls build to create out, and stores the result. flags are the flags that build passes to the
// go command.
//
// Go's own build cache is not enough: it does not keep test binaries, and its keys include a
// package's directory, which changes on every run for a temporary module.
//
// Errors from the cache are ignored, because a broken cache only makes builds slower.
func (t Tool) buildCached(ctx context.Context, pkg, out string, opt BuildOptions, flags []string,
	build func() error) error {
	store, err := openCache()
	if err != nil {
		return build()
	}
	before, err := t.fingerprint(ctx, pkg, opt, flags)
	if err != nil {
		return build()
	}
	if binary, ok := store.Get(before.key); ok {
		return writeExecutable(out, binary)
	}

	if err := build(); err != nil {
		return err
	}

	// If a file changed during the build, the compiler may have read either version. So list and
	// hash the inputs again, and store the binary only if they are unchanged.
	opt.listDependencies = t.newDependencyLister(ctx, pkg, opt)
	after, err := t.fingerprint(ctx, pkg, opt, flags)
	if err != nil || after != before {
		return ctx.Err()
	}
	if binary, err := os.ReadFile(out); err == nil {
		_ = store.Put(before.key, binary)
	}
	return ctx.Err()
}

// writeExecutable writes data to a new executable file. Cached binaries are copied rather than
// linked, so that a test can't modify the cache through its own executable.
func writeExecutable(name string, data []byte) error {
	// A child process forked during the write would inherit the open file, and Linux refuses to
	// execute a file that is open for writing (ETXTBSY).
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()

	_ = os.Remove(name) // an old binary can't be overwritten while it is running
	return os.WriteFile(name, data, 0o755)
}
