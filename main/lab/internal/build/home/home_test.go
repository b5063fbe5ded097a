package home

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/build/gotool"
)

func someFiles() fstest.MapFS {
	files := fstest.MapFS{}
	for i := range 40 {
		files[fmt.Sprintf("%d/%d", i%4, i)] = &fstest.MapFile{Data: fmt.Append(nil, "text ", i)}
	}
	return files
}

// unpackAll unpacks files and checks them at once.
func unpackAll(t *testing.T, files fstest.MapFS) string {
	dir, err := unpack(files, "tree")
	assert.NoError(t, err)
	for name, file := range files {
		text, _ := os.ReadFile(filepath.Join(dir, name))
		assert.Equal(t, string(file.Data), string(text))
	}
	return dir
}

func TestConcurrentStartsSeeAWholeTree(t *testing.T) {
	t.Setenv("LAB_CACHE", t.TempDir())
	var starts sync.WaitGroup
	for range 8 {
		starts.Go(func() { unpackAll(t, someFiles()) })
	}
	starts.Wait()
}

func TestUnpackRepairsOnlyWhatIsDamaged(t *testing.T) {
	t.Setenv("LAB_CACHE", t.TempDir())
	t.Chdir(unpackAll(t, someFiles()))
	before, err := os.Stat("3/3")
	require.NoError(t, err)
	require.NoError(t, os.RemoveAll("0"))
	require.NoError(t, os.Truncate("1/1", 0))
	// As after a power failure.
	require.NoError(t, os.Chtimes("1/1", unpackedModTime, unpackedModTime))
	require.NoError(t, os.WriteFile("2/2", []byte("edit 2"), 0o644))
	unpackAll(t, someFiles())
	after, err := os.Stat("3/3")
	require.NoError(t, err)
	require.True(t, os.SameFile(before, after), "an intact file was written again")
}

func TestUnusableCacheIsNamed(t *testing.T) {
	t.Setenv("LAB_CACHE", "home_test.go")
	_, err := unpack(someFiles(), "tree")
	require.ErrorContains(t, err, "LAB_CACHE")
}

func TestCourseRepositoryIsNotOurTree(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, fstest.MapFS{"go.mod": {Data: []byte("module 6.824\n")},
		"labrpc/labrpc.go": {Data: []byte("package labrpc\n")}}))
	root, err := FindForModule(t.Context(), dir)
	require.NoError(t, err)
	require.FileExists(t, filepath.Join(root, "main/lab/main.go"))
}

func TestOldGoIsOneLine(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the fake go command is a shell script")
	}
	mod, err := os.ReadFile("../../../../../go.mod")
	require.NoError(t, err)
	require.Contains(t, string(mod), "\ngo "+gotool.MinVersion[len("go"):]+".0")
	fake := filepath.Join(t.TempDir(), "go")
	t.Setenv("PATH", filepath.Dir(fake))
	t.Setenv("GOTOOLCHAIN", "auto") // whose download fails
	require.NoError(t, os.WriteFile(fake, []byte("#!/bin/sh\n"+
		"test $GOTOOLCHAIN = local && echo go version go1.22.2 linux/amd64\n"), 0o755))
	_, err = Find(t.Context())
	require.EqualError(t, err,
		fake+" is go1.22.2, which is too old: install Go 1.27 or later from https://go.dev/dl")
}

func TestRedirectTakesAnyMachinesGoMod(t *testing.T) {
	root, err := filepath.Abs("../../../../..")
	require.NoError(t, err)
	for mod, want := range map[string]string{
		"replace 6.824 => \"/Users/li/my cache/src-1\"\n": "replace 6.824 => \"./x\"\n",
		"replace 6.824 => C:\\Users\\li\\src-1\r\n":       "replace 6.824 => \"./x\"\r\n",
		"replace (\n\t6.824 v0.0.0 => ../gone // ours\n\t6.5840 => ../a\n\tb => ../b\n)": "" +
			"replace (\n\t6.824 v0.0.0 => \"./x\" // ours\n\t6.5840 => \"./x/main/6.5840\"\n" +
			"\tb => ../b\n)",
		"replace 6.824 => example.com/labs v0.1.0\n": "replace 6.824 => example.com/labs v0.1.0\n",
	} {
		module := t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(module, "go.mod"), []byte(mod), 0o644))
		got, sum, err := Redirect(module, root, "./x")
		require.NoError(t, err)
		require.Equal(t, want, string(got))
		require.Contains(t, string(sum), "porcupine")
		named, found := ConfiguredLibraryDir(module)
		require.Equal(t, mod != want, named != "", mod)
		require.False(t, found)
	}
}
