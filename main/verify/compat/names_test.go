package compat

import (
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

// names is a set of names, as a page of the manual would write them.
type names map[string]bool

// add adds a name with each part of it that a page may write alone. The parts of raft.Config.Host
// are raft.Config, Config.Host, raft, Config and Host. A flag such as -lab.seed has no parts.
func (n names) add(name string) {
	n[name] = true
	if strings.HasPrefix(name, "-") {
		return
	}
	parts := strings.Split(name, ".")
	for from := range parts {
		for to := from; to < len(parts); to++ {
			n[strings.Join(parts[from:to+1], ".")] = true
		}
	}
}

// eachFile calls f with the contents of the files in a tree that are chosen, outside of test data.
func eachFile(t *testing.T, root string, chosen func(name string) bool, f func([]byte)) {
	tree := os.DirFS(root)
	require.NoError(t, fs.WalkDir(tree, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if e.IsDir() && name != "." && (e.Name() == "testdata" || e.Name()[0] == '.') {
			return fs.SkipDir
		}
		if e.IsDir() || !chosen(name) {
			return nil
		}
		contents, err := fs.ReadFile(tree, name)
		f(contents)
		return err
	}))
}

// lostNames returns the names that a release declares and shows in its user docs, and that a later
// tree neither declares nor shows on its page on upgrading.
func lostNames(t *testing.T, release, later string, modules ...string) (lost []string) {
	shown := names{}
	eachFile(t, release, isUserDoc, shown.addShown)
	promised := declared(t, release, modules)
	maps.DeleteFunc(promised, func(name string, _ bool) bool { return !shown[name] })
	require.NotEmpty(t, promised)
	t.Logf("the release's user docs show %d of its names", len(promised))

	kept := declared(t, later, modules)
	kept.addShown(upgradePage(t, later))
	maps.DeleteFunc(promised, func(name string, _ bool) bool { return kept[name] })
	return slices.Sorted(maps.Keys(promised))
}

func TestNamesAreKeptOrHaveAnUpgradeStep(t *testing.T) {
	require.Empty(t, lostNames(t, lastRelease(t), workTree, ".", "main/6.5840", "main/foreign"),
		"the last release's user docs show these names: keep each, or show it in a step of %s",
		upgradePath)
}

func TestLostNamesAreFound(t *testing.T) {
	const source = `package p
		type Config struct{ *shared; Join bool }
		type shared struct{ Size int }
		type Client struct{ Size int }
		func (*Client) Join() {}
		func Make() {}
		func Spare() {}
		func Toured() {}
		const secret = "LAB_SECRET"
		var flags interface{ IntVar(*int, string, int) }
		func init() { flags.IntVar(nil, "print-parts", 1) }`
	tree := func(folder, source, upgrading string) string {
		dir := t.TempDir()
		require.NoError(t, os.CopyFS(dir, fstest.MapFS{
			"go.mod":         {Data: []byte("module 6.824")},
			folder + "/p.go": {Data: []byte(source)},
			upgradePath:      {Data: []byte(upgrading)},
			"TOUR.md":        {Data: []byte("`p.Toured`")},
			"README.md": {Data: []byte("Spare `6.824/a/p`, `Config.Join`, `p.Config.Size`\n\n" +
				"    LAB_SECRET=1 lab -print-parts=2\n\n```go\nc := Make()\n```\n")},
		}))
		return dir
	}
	release := tree("a/p", source, "")
	for _, c := range []struct {
		from, to, upgrading string
		lost                []string
	}{
		{from: "Spare", to: "spare"},
		{from: "Toured", to: "toured"},
		{from: "Make", to: "New", lost: []string{"Make"}},
		{from: "Make", to: "New", upgrading: "Call `New`, not `p.Make`."},
		{from: "Join bool", to: "Joins bool", lost: []string{"Config.Join"}},
		{from: "*shared;", lost: []string{"Config.Size", "p.Config.Size"}},
		{from: "print-parts", to: "parts", lost: []string{"-print-parts"}},
		{from: "LAB_SECRET", to: "LAB_KEY", lost: []string{"LAB_SECRET"}},
	} {
		later := tree("a/p", strings.Replace(source, c.from, c.to, 1), c.upgrading)
		require.Equal(t, c.lost, lostNames(t, release, later, "."), c.from)
	}
	require.Equal(t, []string{"a/p"}, lostNames(t, release, tree("b/p", source, ""), "."))
}
