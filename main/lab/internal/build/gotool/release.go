package gotool

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
)

// oldestRelease is the oldest release of the library whose test binaries lab can build and read.
const oldestRelease = 9

// releaseConstant matches the declaration of contract.Release.
var releaseConstant = regexp.MustCompile(`(?m)^const Release = (\d+)`)

// checkRelease returns an error if the packages of a test binary include the test kit of a release
// before [oldestRelease].
func checkRelease(packages []dependency) error {
	i := slices.IndexFunc(packages, func(pkg dependency) bool {
		return pkg.plainImportPath() == "6.824/labrpc/labtest" && pkg.Dir != ""
	})
	if i < 0 || releaseOf(packages[i].Dir) >= oldestRelease {
		return nil
	}
	library := filepath.Dir(filepath.Dir(packages[i].Dir))
	return fmt.Errorf("the library in %s is older than release %d, which lab needs: "+
		"point the \"replace 6.824\" of go.mod at the folder that \"lab version -source\" "+
		"prints, and run \"go mod tidy\"", library, oldestRelease)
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
