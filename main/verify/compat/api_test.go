package compat

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

// loadAPI returns the packages of the module in dir that other modules can import.
func loadAPI(t *testing.T, dir string) *apidiff.Module {
	t.Helper()
	if module := loadedAPIs[dir]; module != nil {
		return module
	}
	// With NeedDeps, the types come from the source. Without it, Go compiles the whole release.
	mode := packages.NeedName | packages.NeedTypes | packages.NeedModule |
		packages.NeedImports | packages.NeedDeps
	loaded, err := packages.Load(&packages.Config{Dir: dir, Mode: mode}, "./...")
	require.NoError(t, err)
	require.NotEmpty(t, loaded)
	module := &apidiff.Module{Path: loaded[0].Module.Path}
	for _, p := range loaded {
		require.Empty(t, p.Errors)
		require.False(t, p.IllTyped, "%s imports a package with errors", p.PkgPath)
		if p.Name != "main" && !strings.Contains(p.PkgPath+"/", "/internal/") {
			module.Packages = append(module.Packages, p.Types)
		}
	}
	loadedAPIs[dir] = module
	return module
}

// loadedAPIs has the results of loadAPI by folder, since loading takes seconds.
var loadedAPIs = map[string]*apidiff.Module{}

// apiBreaks returns the incompatible changes between two versions of a module.
func apiBreaks(before, after *apidiff.Module) (breaks []string) {
	for _, c := range apidiff.ModuleChanges(before, after).Changes {
		if !c.Compatible {
			breaks = append(breaks, c.Message)
		}
	}
	for symbol, change := range changedSymbols(before, after) {
		breaks = append(breaks, symbol+": "+change)
	}
	slices.Sort(breaks)
	return breaks
}

// libraries lists the modules that users import, by their folders.
var libraries = []string{".", "main/6.5840", "main/foreign"}

// The latest release has all of the API since the second, so this test covers those too.
func TestAPIOfLatestRelease(t *testing.T) {
	// The one constant whose meaning is to change with every release.
	counted := []string{
		fmt.Sprintf("./labrpc/labtest/contract.Release: value changed from %d to %d",
			len(releases), len(releases)+1),
		fmt.Sprintf("labrpc/labtest/contract.Release: changed from const untyped int = %d to "+
			"const untyped int = %d", len(releases), len(releases)+1)}
	for _, module := range libraries {
		before := loadAPI(t, filepath.Join(checkout(t, latest), module))
		for _, b := range apiBreaks(before, loadAPI(t, filepath.Join(workTree, module))) {
			if !slices.Contains(counted, b) {
				t.Errorf("%s: %s", before.Path, b)
			}
		}
	}
}

// brokenSymbols is apiBreaks by symbol, for versions between which types have moved. apidiff
// reports every use of those as changed or removed, so that part is left to changedSymbols.
func brokenSymbols(before, after *apidiff.Module) map[string]string {
	broken := changedSymbols(before, after)
	for _, c := range apidiff.ModuleChanges(before, after).Changes {
		symbol, change, _ := strings.Cut(strings.TrimPrefix(c.Message, "./"), ": ")
		if !c.Compatible && change != "removed" && !strings.HasPrefix(change, "changed from") {
			broken[symbol] = change
		}
	}
	return broken
}

// documentedBreaks returns the symbols in the tables of the upgrade page. Each row has a package,
// names in it, and their replacement.
func documentedBreaks(t *testing.T) (symbols []string) {
	t.Helper()
	rows := regexp.MustCompile("(?m)^[|] `([a-z/]+)` [|] (`[A-Z][^|]+) [|] [^|]+ [|]")
	for _, row := range rows.FindAllStringSubmatch(upgradePage(t), -1) {
		for name := range strings.SplitSeq(row[2], ", ") {
			symbols = append(symbols, row[1]+"."+strings.Trim(name, "`"))
		}
	}
	return symbols
}

// The upgrade page lists exactly what has broken since the first release.
func TestAPIOfFirstRelease(t *testing.T) {
	broken := brokenSymbols(loadAPI(t, checkout(t, first)), loadAPI(t, workTree))
	for _, symbol := range documentedBreaks(t) {
		if broken[symbol] == "" {
			t.Errorf("%s: works, or is on the upgrade page twice", symbol)
		}
		delete(broken, symbol)
	}
	for _, symbol := range slices.Sorted(maps.Keys(broken)) {
		t.Errorf("%s: %s", symbol, broken[symbol])
	}
}

func TestAPIBreaksAreFound(t *testing.T) {
	const source = `package p
		import "m/q"
		var _ q.Same
		const Limit = 1
		func Make(n int) *Moved { return nil }
		type Moved struct{ A, B int }
		type Store interface{ Get() }
		type Key struct{ N int }
		type Handle struct{ *shared }
		type shared struct{ Size int }`
	load := func(source string) *apidiff.Module {
		dir := t.TempDir()
		require.NoError(t, os.CopyFS(dir, fstest.MapFS{
			"go.mod": {Data: []byte("module m")},
			"p/p.go": {Data: []byte(source)},
			"q/q.go": {Data: []byte("package q; type (Same struct{A,B int}; Less struct{A int})")},
		}))
		return loadAPI(t, dir)
	}
	before := load(source)
	require.Equal(t, "package m/p\nHandle: Size\nKey: N\nLimit\nMake\nMoved: A B\nStore: Get\n\n"+
		"package m/q\nLess: A\nSame: A B\n", listAPI(before))
	for symbol, edit := range map[string][2]string{
		"p.Limit":       {"= 1", "= 2"},
		"p.Make":        {"n int", "n int64"},
		"p.Moved.B":     {"struct{ A, B int }", "= q.Less"},
		"p.Store.Put":   {"Get()", "Get(); Put()"},
		"p.Key":         {"N int", "N int; List []int"},
		"p.Handle":      {"Handle", "Renamed"},
		"p.Handle.Size": {"Size", "size"},
	} {
		after := load(strings.Replace(source, edit[0], edit[1], 1))
		require.Contains(t, strings.Join(apiBreaks(before, after), "\n"), symbol+":")
		require.Equal(t, []string{symbol}, slices.Sorted(maps.Keys(brokenSymbols(before, after))))
	}
	require.Empty(t, apiBreaks(before, load(source+"; func Added() {}")))
	moved := load(strings.Replace(source, "struct{ A, B int }", "= q.Same", 1))
	require.Empty(t, brokenSymbols(before, moved))
}
