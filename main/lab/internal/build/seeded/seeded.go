// Package seeded patches the Go runtime so that a seed determines everything that happens in a
// [testing/synctest] bubble, including the order of goroutines. The result is a set of files for
// "go build -overlay"; the user's toolchain is only read. See main/docs/reference/determinism.md
// for the guarantee and its limits.
//
// The directory _added contains new files for the standard library. The file hooks.go lists the
// edits that make the existing files call the new code. At run time, package
// labrpc/labtest/internal/repeat sets the seed.
//
// To support another Go release, review what has changed around the hooks, add the release to
// releases, and run this package's tests with that release, with and without -race.
//
// With Go 1.27.5 on two cores of an AMD EPYC, 20 of 20 seeds of hashicorp/raft (main/foreign)
// repeat on this runtime, and none on the stock one (TestPersist22C with -lab.digest:
// -lab.seeds=20 in one process, against a traced process per seed with GOGC=20). The Raft in
// course/testdata/2022 needs 3.0 s of CPU time instead of 2.9 s (-test.run '/2[ABC]$' -lab.seeds=2
// with GOMAXPROCS=1, median of three).
package seeded

import (
	"embed"
	"fmt"
	"go/version"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"
)

//go:embed all:_added
var addedFiles embed.FS

// RuntimeFiles returns the contents of the changed and added files for the standard library in
// goroot, keyed by absolute path. goVersion is the output of "go env GOVERSION". RuntimeFiles
// returns an error if the release is not supported, or if a hook can't be applied to the source.
func RuntimeFiles(goroot, goVersion string) (map[string]string, error) {
	release, _, _ := strings.Cut(goVersion, " ") // drop a suffix such as "X:jsonv2"
	if !slices.Contains(releases, version.Lang(release)) {
		supported := strings.Join(releases, " and ")
		return nil, fmt.Errorf("lab can seed %s, but not %s", supported, goVersion)
	}

	hooksByFile := map[string][]hook{}
	for _, h := range hooks {
		path := filepath.Join(goroot, "src", h.file)
		hooksByFile[path] = append(hooksByFile[path], h)
	}

	files, err := readAddedFiles(goroot)
	if err != nil {
		return nil, err
	}
	for _, path := range slices.Sorted(maps.Keys(hooksByFile)) {
		text, err := applyHooks(path, hooksByFile[path])
		if err != nil {
			return nil, fmt.Errorf("lab can't seed this %s: %w", release, err)
		}
		files[path] = text
	}
	return files, nil
}

// readAddedFiles returns the contents of the files in _added, keyed by their paths in goroot.
func readAddedFiles(goroot string) (map[string]string, error) {
	const dir = "_added"
	files := map[string]string{}
	err := fs.WalkDir(addedFiles, dir, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := addedFiles.ReadFile(name)
		if err != nil {
			return err
		}
		files[filepath.Join(goroot, "src", strings.TrimPrefix(name, dir))] = string(text)
		return nil
	})
	return files, err
}
