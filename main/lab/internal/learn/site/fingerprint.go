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

// A fingerprint identifies all inputs from which a file of the website is generated.
type fingerprint struct {
	// key is a hash of the contents of the inputs.
	key cache.Key

	// modTimes is a hash of the sources' modification times. Unlike key, it changes if a file is
	// edited and then restored during a build.
	modTimes [sha256.Size]byte
}

// fingerprint computes the fingerprint for the named file. It reports false if some inputs cannot
// be determined, in which case the file must not be cached.
func (s Store) fingerprint(ctx context.Context, name string) (fingerprint, bool) {
	if mayUseExternalSources(s.Root) {
		return fingerprint{}, false
	}
	executableHash, err := hashExecutable()
	if err != nil {
		return fingerprint{}, false
	}
	tool, err := gotool.Find()
	if err != nil {
		return fingerprint{}, false
	}
	goSettings, err := tool.InIsolatedModule(s.Root).Output(ctx,
		"env", "GOVERSION", "GOFLAGS", "GOEXPERIMENT", "GOWASM", "GOOS", "GOARCH")
	if err != nil {
		return fingerprint{}, false
	}

	contents := sha256.New()
	modTimes := sha256.New()
	fmt.Fprintf(contents, "%q %x %q\n", name, executableHash, goSettings)
	if home.IsCached(s.Root) {
		// The lab command unpacked this tree into its cache, under a directory name that contains
		// a hash of the tree. There is no need to hash the files again.
		fmt.Fprintln(contents, filepath.Base(s.Root))
	} else if err := hashTree(os.DirFS(s.Root), contents, modTimes); err != nil {
		return fingerprint{}, false
	}
	return fingerprint{
		key:      cache.Key(contents.Sum(nil)),
		modTimes: [sha256.Size]byte(modTimes.Sum(nil)),
	}, true
}

// mayUseExternalSources reports whether a build in root may read files that [hashTree] does not
// cover: through a workspace, a vendor directory, a replace directive or an overlay.
func mayUseExternalSources(root string) bool {
	for _, name := range []string{"go.work", "vendor"} {
		if _, err := os.Stat(filepath.Join(root, name)); err == nil {
			return true
		}
	}
	goMod, _ := os.ReadFile(filepath.Join(root, "go.mod")) // the build reports a missing go.mod
	return bytes.Contains(goMod, []byte("=>")) || goenv.Read().Flag("overlay") != ""
}

// hashExecutable returns a hash of the running executable. The executable is an input because it
// contains the page templates and the build flags.
var hashExecutable = sync.OnceValues(func() ([sha256.Size]byte, error) {
	path, err := os.Executable()
	if err != nil {
		return [sha256.Size]byte{}, err
	}
	binary, err := os.ReadFile(path)
	return sha256.Sum256(binary), err
})

// hashTree writes the name and hash of each source file to contents, and its modification time to
// modTimes. It skips hidden files, and top-level entries that are not part of the project.
func hashTree(tree fs.FS, contents, modTimes io.Writer) error {
	projectEntries := append(gotool.LibraryDirs(), "go.mod", "go.sum")
	return fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		topLevel, _, _ := strings.Cut(name, "/")
		if !slices.Contains(projectEntries, topLevel) || strings.HasPrefix(entry.Name(), ".") {
			if entry.IsDir() {
				return fs.SkipDir
			}
			return nil
		}

		info, err := fs.Stat(tree, name) // unlike entry.Info, this follows symbolic links
		if err != nil {
			return err
		}
		if info.IsDir() && !entry.IsDir() { // WalkDir would miss the files behind this link
			return fmt.Errorf("%s is a link to a folder", name)
		}
		if !info.Mode().IsRegular() {
			return nil
		}

		text, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		fmt.Fprintf(contents, "%q %x\n", name, sha256.Sum256(text))
		fmt.Fprintln(modTimes, info.ModTime().UnixNano())
		return nil
	})
}
