package site

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"6.824/main/internal/goenv"
	"6.824/main/lab/internal/build/cache"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/home"
)

// storeLimit bounds the cache of a [Store]. A whole site has about a fifth of it.
const storeLimit = 256 << 20

// A Store has the files of the site that take long to make: programs and recorded pages.
type Store struct {
	Root    string // of the source tree
	Carried Files  // see [ReadCarried]; may be nil
}

// Get returns a file: the carried one, or the one that an earlier call has left in lab's cache
// while the sources, lab and Go were the same. Otherwise it calls build.
func (s Store) Get(ctx context.Context, name string, build func() ([]byte, error)) ([]byte, error) {
	if data, ok := s.Carried[name]; ok {
		return data, nil
	}
	dir, err := gotool.CacheDir()
	before, known := s.fingerprint(ctx, name)
	if err != nil || !known {
		return build()
	}
	kept := cache.Cache{Dir: filepath.Join(dir, "site"), Limit: storeLimit}
	if data, ok := kept.Get(before.key); ok {
		return data, nil
	}
	data, err := build()
	if err != nil {
		return nil, err
	}
	// If a file was saved meanwhile, nobody knows which text the build has read.
	if after, known := s.fingerprint(ctx, name); known && after == before {
		_ = kept.Put(before.key, data) // without a cache, lab only takes longer
	}
	return data, nil
}

// A fingerprint identifies all that a file of the site is made from.
type fingerprint struct {
	key   cache.Key
	times [sha256.Size]byte // of the sources, which reveal an edit that was undone
}

// fingerprint returns that of a file, and reports whether all its inputs are known.
func (s Store) fingerprint(ctx context.Context, name string) (f fingerprint, known bool) {
	tool, noGo := gotool.Find()
	lab, noLab := labSum()
	if noGo != nil || noLab != nil || takesOtherSources(s.Root) {
		return f, false
	}
	settings, err := tool.InOurs(s.Root).Output(ctx, "env", "GOVERSION", "GOFLAGS", "GOEXPERIMENT",
		"GOWASM", "GOOS", "GOARCH")
	key := sha256.New()
	times := sha256.New()
	fmt.Fprintf(key, "%q %x %q\n", name, lab, settings)
	if home.IsCached(s.Root) { // its name is a hash
		fmt.Fprintln(key, filepath.Base(s.Root))
	} else if err == nil {
		err = hashTree(os.DirFS(s.Root), key, times)
	}
	return fingerprint{cache.Key(key.Sum(nil)), [sha256.Size]byte(times.Sum(nil))}, err == nil
}

// takesOtherSources reports whether a build in a tree may read sources that [hashTree] does not.
func takesOtherSources(root string) bool {
	has := func(name string) bool {
		_, err := os.Stat(filepath.Join(root, name))
		return err == nil
	}
	module, _ := os.ReadFile(filepath.Join(root, "go.mod")) // without it, the build fails
	return has("go.work") || has("vendor") || bytes.Contains(module, []byte("=>")) ||
		goenv.Read().Flag("overlay") != ""
}

// labSum returns a hash of this executable, which has the pages' templates and the build's flags.
var labSum = sync.OnceValues(func() (sum [sha256.Size]byte, err error) {
	path, err := os.Executable()
	if err != nil {
		return sum, err
	}
	lab, err := os.ReadFile(path)
	return sha256.Sum256(lab), err
})

// hashTree writes the module's files to key, and their modification times to times. It leaves out
// hidden files, and what users keep beside our top-level folders.
func hashTree(tree fs.FS, key, times io.Writer) error {
	ours := append(gotool.OurFolders(), "go.mod", "go.sum")
	return fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		top, _, _ := strings.Cut(name, "/")
		skip := !slices.Contains(ours, top) || strings.HasPrefix(entry.Name(), ".")
		if skip && entry.IsDir() {
			return fs.SkipDir
		} else if skip {
			return nil
		}
		info, err := fs.Stat(tree, name) // which follows a link
		if err == nil && info.IsDir() && !entry.IsDir() {
			return fmt.Errorf("%s is a link to a folder", name)
		}
		if err != nil || !info.Mode().IsRegular() {
			return err
		}
		text, err := fs.ReadFile(tree, name)
		fmt.Fprintf(key, "%q %x\n", name, sha256.Sum256(text))
		fmt.Fprintln(times, info.ModTime().UnixNano())
		return err
	})
}
