package compat

import (
	"archive/zip"
	"bytes"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// workTree is the root of the code under test.
const workTree = "../../.."

// The releases that a test names, by commit.
const (
	first  = "b045d1c"
	second = "4ec09759"
	third  = "184a5fc5"
	fourth = "599c6425"
	fifth  = "33380b72"
	sixth  = "3be58358"
)

// releases lists all releases, the oldest first.
var releases = []string{first, second, third, fourth, fifth, sixth,
	"08ad94e6",
	"fe66a795",
}

var latest = releases[len(releases)-1]

var treeFlag = flag.String("tree", "", "run the programs and the release's tests with this "+
	"`code` instead of the working tree: a release's number, a commit, or an absolute path")

// treeUnderTest returns the folder of the code whose behavior is compared with the releases.
func treeUnderTest(t *testing.T) string {
	t.Helper()
	if *treeFlag == "" {
		return workTree
	}
	if filepath.IsAbs(*treeFlag) {
		return *treeFlag
	}
	for i, commit := range releases {
		if *treeFlag == strconv.Itoa(i+1) {
			return checkout(t, commit)
		}
	}
	// The cache of checkout must not keep a commit under the name of a branch.
	commit, err := exec.Command("git", "rev-parse", "--verify", "--short=8", *treeFlag).Output()
	require.NoError(t, err, "-tree=%s is not a release, a commit or an absolute path", *treeFlag)
	return checkout(t, strings.TrimSpace(string(commit)))
}

// Saved cases tell releases apart by this number.
func TestReleaseIsCounted(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(workTree, "labrpc/labtest/contract/stored.go"))
	require.NoError(t, err)
	require.Contains(t, string(text), fmt.Sprintf("const Release = %d\n", len(releases)+1))
}

// Users look up the number of their release on the upgrade page.
func TestReleasesAreDocumented(t *testing.T) {
	page := upgradePage(t)
	var want []string
	for i, commit := range releases {
		want = append(want, fmt.Sprintf("| %d | %s |", i+1, commit))
	}
	rows := regexp.MustCompile(`(?m)^[|] \d+ [|] \w+ [|]`)
	require.Equal(t, want, rows.FindAllString(page, -1))

	current := regexp.MustCompile(`describes release \d+`).FindString(page)
	require.Equal(t, fmt.Sprintf("describes release %d", len(releases)+1), current)
}

// upgradePage returns the text of the manual's page on upgrading.
func upgradePage(t *testing.T) string {
	t.Helper()
	page, err := os.ReadFile(filepath.Join(workTree, "main/docs/reference/upgrading.md"))
	require.NoError(t, err)
	return string(page)
}

// checkout returns a directory with the source of a release. It is kept in the user's cache,
// because Go reuses compiled packages only if their path stays the same.
func checkout(t *testing.T, release string) string {
	t.Helper()
	cache, err := os.UserCacheDir()
	require.NoError(t, err)
	cache = filepath.Join(cache, "6.824-releases")
	dir := filepath.Join(cache, release)
	if exists(dir) {
		return dir
	}

	git := exec.Command("git", "-C", workTree, "archive", "--format=zip", "-0", release)
	git.Stderr = os.Stderr
	archive, err := git.Output()
	require.NoError(t, err, "release %s must be in the git history; "+
		"in a shallow clone, run git fetch --unshallow", release)
	files, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	require.NoError(t, err)

	require.NoError(t, os.MkdirAll(cache, 0o777))
	partial, err := os.MkdirTemp(cache, "partial")
	require.NoError(t, err)
	defer os.RemoveAll(partial)
	require.NoError(t, os.CopyFS(partial, files))
	err = os.Rename(partial, dir) // fails if another process was faster
	require.DirExists(t, dir, "%v", err)
	return dir
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
