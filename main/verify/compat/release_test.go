package compat

import (
	"archive/zip"
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

// workTree is the root of the code under test.
const workTree = "../../.."

// releases lists all releases by commit, the oldest first.
var releases = []string{"b045d1c", "4ec09759", "184a5fc5", "599c6425", "33380b72", "3be58358",
	"08ad94e6", "fe66a795", "5710c6de"}

// Saved cases tell releases apart by this number.
func TestReleaseIsCounted(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(workTree, "labrpc/labtest/contract/stored.go"))
	require.NoError(t, err)
	require.Contains(t, string(text), fmt.Sprintf("const Release = %d\n", len(releases)+1))
}

// Users look up the number of their release on the upgrade page.
func TestReleasesAreDocumented(t *testing.T) {
	page := string(upgradePage(t, workTree))
	var want []string
	for i, commit := range releases {
		want = append(want, fmt.Sprintf("| %d | %s |", i+1, commit))
	}
	rows := regexp.MustCompile(`(?m)^[|] \d+ [|] \w+ [|]`)
	require.Equal(t, want, rows.FindAllString(page, -1))

	current := regexp.MustCompile(`describes release \d+`).FindString(page)
	require.Equal(t, fmt.Sprintf("describes release %d", len(releases)+1), current)
}

const upgradePath = "main/docs/reference/upgrading.md"

// upgradePage returns the text of a tree's page on upgrading.
func upgradePage(t *testing.T, root string) []byte {
	t.Helper()
	page, err := os.ReadFile(filepath.Join(root, upgradePath))
	require.NoError(t, err)
	return page
}

// lastRelease returns a directory with the source of the last release. It is kept in the user's
// cache, because Go reuses compiled packages only if their path stays the same.
func lastRelease(t *testing.T) string {
	t.Helper()
	release := releases[len(releases)-1]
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
