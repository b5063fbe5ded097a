package gotool

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
)

const (
	// oldestRelease is the oldest release of the library whose tests lab can build and read.
	oldestRelease = 9
	// oldestForGrades is the first release whose suites sign their results.
	oldestForGrades = 10
	// oldestForValues is the first release whose reports show the values of a line.
	oldestForValues = 10
)

// releaseConstant matches the declaration of contract.Release.
var releaseConstant = regexp.MustCompile(`(?m)^const Release = (\d+)`)

// checkRelease returns an error if the packages of a test binary include the test kit of a release
// before [oldestRelease].
func checkRelease(packages []dependency) error { return requireKit(packages, oldestRelease) }

// requireKit is [checkRelease] for any release.
func requireKit(packages []dependency, oldest int) error {
	i := slices.IndexFunc(packages, func(pkg dependency) bool {
		return pkg.plainImportPath() == "6.824/labrpc/labtest" && pkg.Dir != ""
	})
	if i < 0 {
		return nil
	}
	return requireRelease(filepath.Dir(filepath.Dir(packages[i].Dir)), oldest)
}

// CheckCanGrade returns an error if the library in dir is too old to grade with.
func CheckCanGrade(dir string) error { return requireRelease(dir, oldestForGrades) }

func requireRelease(libraryDir string, oldest int) error {
	if releaseOf(filepath.Join(libraryDir, "labrpc", "labtest")) >= oldest {
		return nil
	}
	return fmt.Errorf("this needs release %d of the library, and the one in %s is older: "+
		"update it, or point the \"replace 6.824\" of your go.mod at a newer one",
		oldest, libraryDir)
}

// releaseOf returns the release of the test kit in dir, or 0 if the kit does not state it.
func releaseOf(dir string) int {
	source, _ := os.ReadFile(filepath.Join(dir, "contract", "stored.go"))
	match := releaseConstant.FindSubmatch(source)
	if match == nil {
		return 0
	}
	release, _ := strconv.Atoi(string(match[1]))
	return release
}
