package site

import (
	"context"
	"path/filepath"

	"6.824/main/lab/internal/build/cache"
	"6.824/main/lab/internal/build/gotool"
)

// maxCacheBytes limits the disk cache of a [Store]. It is enough for about five whole websites.
const maxCacheBytes = 256 << 20

// A Store caches the files of the website that are slow to generate: programs and tour pages.
type Store struct {
	Root     string // root of the source tree
	Prebuilt Files  // optional files of a prebuilt website; see [ReadPrebuilt]
}

// Get returns the named file. It tries the prebuilt files first, and then the disk cache. If
// neither has the file, Get calls build and caches the result. A cached file is only used while
// the sources, the lab executable and the Go toolchain are unchanged.
func (s Store) Get(ctx context.Context, name string,
	build func() ([]byte, error)) ([]byte, error) {
	if data, ok := s.Prebuilt[name]; ok {
		return data, nil
	}
	cacheDir, err := gotool.CacheDir()
	if err != nil {
		return build()
	}
	before, isCacheable := s.fingerprint(ctx, name)
	if !isCacheable {
		return build()
	}

	diskCache := cache.Cache{Dir: filepath.Join(cacheDir, "site"), Limit: maxCacheBytes}
	if data, ok := diskCache.Get(before.key); ok {
		return data, nil
	}
	data, err := build()
	if err != nil {
		return nil, err
	}

	// If a source file changed during the build, it is unknown which version the build read.
	after, isCacheable := s.fingerprint(ctx, name)
	if isCacheable && after == before {
		_ = diskCache.Put(before.key, data) // a failure only makes the next call slower
	}
	return data, nil
}
