package compat

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

// loadAPI returns the packages of the module in dir that other modules can import.
func loadAPI(t *testing.T, dir string) *apidiff.Module {
	t.Helper()
	mode := packages.NeedName | packages.NeedTypes | packages.NeedModule
	loaded, err := packages.Load(&packages.Config{Dir: dir, Mode: mode}, "./...")
	require.NoError(t, err)
	require.NotEmpty(t, loaded)
	module := &apidiff.Module{Path: loaded[0].Module.Path}
	for _, p := range loaded {
		require.Empty(t, p.Errors)
		if p.Name != "main" && !strings.Contains(p.PkgPath+"/", "/internal/") {
			module.Packages = append(module.Packages, p.Types)
		}
	}
	return module
}

// apiBreaks returns the incompatible changes between two versions of a module.
func apiBreaks(before, after *apidiff.Module) (breaks []string) {
	for _, c := range apidiff.ModuleChanges(before, after).Changes {
		if !c.Compatible {
			breaks = append(breaks, c.Message)
		}
	}
	return breaks
}

func TestAPIOfLatestRelease(t *testing.T) {
	for _, module := range []string{".", "main/6.5840"} {
		before := loadAPI(t, filepath.Join(checkout(t, latest), module))
		for _, b := range apiBreaks(before, loadAPI(t, filepath.Join(workTree, module))) {
			t.Errorf("%s: %s", before.Path, b)
		}
	}
}
