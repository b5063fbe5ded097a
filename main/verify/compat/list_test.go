package compat

import (
	"cmp"
	"flag"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/exp/apidiff"
)

var update = flag.Bool("update", false, "write api.txt")

// listAPI returns the exported names of a module, package by package and one to a line. A type is
// followed by its fields and methods, promoted ones too.
func listAPI(module *apidiff.Module) string {
	byPath := func(a, b *types.Package) int { return cmp.Compare(a.Path(), b.Path()) }
	var sections []string
	for _, p := range slices.SortedFunc(slices.Values(module.Packages), byPath) {
		section := "package " + p.Path() + "\n"
		for _, name := range p.Scope().Names() {
			if object := p.Scope().Lookup(name); object.Exported() {
				section += listObject(object)
			}
		}
		sections = append(sections, section)
	}
	return strings.Join(sections, "\n")
}

// listObject returns the entry of one name, in lines of less than 100 columns.
func listObject(object types.Object) string {
	var names []string
	if _, isType := object.(*types.TypeName); isType {
		names = slices.Sorted(maps.Keys(members(object.Type())))
	}
	if len(names) == 0 {
		return object.Name() + "\n"
	}
	entry, line := "", object.Name()+":"
	for _, name := range names {
		if len(line)+1+len(name) >= 100 {
			entry, line = entry+line+"\n", " "
		}
		line += " " + name
	}
	return entry + line + "\n"
}

// An exported name has to stay for ever, so adding one must be a decision that shows in a commit.
func TestAPIIsListed(t *testing.T) {
	var modules []string
	for _, module := range libraries {
		modules = append(modules, listAPI(loadAPI(t, filepath.Join(workTree, module))))
	}
	current := strings.Join(modules, "\n")
	if *update {
		require.NoError(t, os.WriteFile("api.txt", []byte(current), 0o644))
	}
	listed, err := os.ReadFile("api.txt")
	require.NoError(t, err)
	if diff := lineDiff(strings.ReplaceAll(string(listed), "\r\n", "\n"), current); diff != "" {
		t.Errorf("the public API differs from main/verify/compat/api.txt:\n%s"+
			"Unexport a new name, or move it into an internal package. If users need it, run\n"+
			"\tmake compat TESTFLAGS='-run=APIIsListed -update'", diff)
	}
}

// lineDiff returns the lines that only one of two lists has, each with its package.
func lineDiff(listed, current string) (diff string) {
	qualified := func(list string) (lines []string) {
		var path string
		for line := range strings.Lines(list) {
			if name, isHeading := strings.CutPrefix(line, "package "); isHeading {
				path, line = strings.TrimSpace(name), "(the package)\n"
			}
			if line != "\n" {
				lines = append(lines, path+" "+line)
			}
		}
		return lines
	}
	before, after := qualified(listed), qualified(current)
	for _, line := range lost(before, after) {
		diff += "- " + line
	}
	for _, line := range lost(after, before) {
		diff += "+ " + line
	}
	return diff
}

func TestAPIGrowthIsFound(t *testing.T) {
	const listed = "package m/p\nKey: N\n\npackage m/q\nMake\n"
	require.Empty(t, lineDiff(listed, listed))
	require.Equal(t, "- m/p Key: N\n+ m/p Key: M N\n+ m/p Make\n",
		lineDiff(listed, strings.Replace(listed, "N\n", "M N\nMake\n", 1)))
	require.Equal(t, "+ m/r (the package)\n", lineDiff(listed, listed+"\npackage m/r\n"))
}
