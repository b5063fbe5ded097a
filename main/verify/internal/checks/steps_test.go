package main

import (
	"io/fs"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const root = "../../../.."

// find returns the folders that have an entry with the name, outside of test data.
func find(t *testing.T, name string) (dirs []string) {
	err := fs.WalkDir(os.DirFS(root), ".", func(p string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.IsDir() && p != "." && (e.Name() == "testdata" || e.Name()[0] == '.'):
			return fs.SkipDir
		case e.Name() == name:
			dirs = append(dirs, path.Dir(p))
		}
		return nil
	})
	require.NoError(t, err)
	require.NotEmpty(t, dirs)
	return dirs
}

func TestEachPackageIsInOneRaceStep(t *testing.T) {
	list := exec.Command("go", "list", "-find", "./...")
	list.Dir = root
	out, err := list.Output()
	require.NoError(t, err)
	flags := regexp.MustCompile(`make race PKG='([^']*)'(?: EXCEPT='([^']*)')?`)
	for pkg := range strings.FieldsSeq(strings.ReplaceAll(string(out), "6.824/", "./")) {
		matches := func(patterns string) bool {
			return slices.ContainsFunc(strings.Fields(patterns), func(pattern string) bool {
				dir, below := strings.CutSuffix(pattern, "/...")
				return pkg == dir || below && strings.HasPrefix(pkg, dir+"/")
			})
		}
		var in []string
		for _, s := range long {
			m := flags.FindStringSubmatch(s.command)
			isEarlierPart := strings.Contains(s.command, "-run=")
			if m != nil && matches(m[1]) && !matches(m[2]) && !isEarlierPart {
				in = append(in, s.name)
			}
		}
		if path.Base(pkg) != "traps" { // it has no code, and its tests only start other programs
			assert.Len(t, in, 1, pkg)
		}
	}
}

// A lab keeps its mutants in its suite's folder, one below its own. lab mutants -foreign finds
// those of the small implementations by itself.
func TestEachLabHasAStepForItsMutants(t *testing.T) {
	for _, dir := range find(t, "mutants") {
		if dir == "main/lab/internal" || strings.HasPrefix(path.Base(dir), "tiny") {
			continue
		}
		assert.True(t, slices.ContainsFunc(long, func(s step) bool {
			return strings.HasPrefix(s.name, "mutants-") && s.inputs[0] == path.Dir(dir)
		}), dir)
	}
}

func TestEachNestedModuleIsLintedAndTested(t *testing.T) {
	makefile, err := os.ReadFile(path.Join(root, "Makefile"))
	require.NoError(t, err)
	var scripts string
	for _, s := range long {
		scripts += s.command + "\n"
		if m := regexp.MustCompile(`make (\S+)`).FindStringSubmatch(s.command); m != nil {
			recipe := regexp.MustCompile(`(?m)^` + m[1] + `:.*##.*\n(\t.*\n)+`).Find(makefile)
			assert.NotEmpty(t, recipe, "%s: no such target", s.name)
			scripts += string(recipe)
		}
	}
	for _, dir := range find(t, "go.mod") {
		if dir != "." {
			assert.Contains(t, scripts, "cd "+dir+" && ")
			assert.True(t, slices.ContainsFunc(gate, func(s step) bool {
				return strings.HasSuffix(s.command, "MODULES="+dir)
			}), dir)
		}
	}
}

func TestEachPlatformIsVetted(t *testing.T) {
	makefile, err := os.ReadFile(path.Join(root, "Makefile"))
	require.NoError(t, err)
	platforms := regexp.MustCompile(`(?m)^PLATFORMS = (.+)`).FindSubmatch(makefile)
	require.NotNil(t, platforms)
	for platform := range strings.FieldsSeq(string(platforms[1])) {
		assert.True(t, slices.ContainsFunc(optional, func(s step) bool {
			return strings.HasSuffix(s.command, "PLATFORMS="+platform)
		}), platform)
	}
}

func TestStepsHaveTheirOwnNamesAndInputsThatExist(t *testing.T) {
	names := map[string]bool{}
	for _, s := range slices.Concat(gate, long, optional) {
		assert.False(t, names[s.name], s.name)
		names[s.name] = true
		for _, input := range s.inputs {
			ofLabs, err := fs.Glob(os.DirFS(root), "*/testdata/"+input) // which find skips
			require.NoError(t, err)
			if _, err := os.Stat(path.Join(root, input)); err != nil && len(ofLabs) == 0 {
				find(t, input)
			}
		}
	}
}

func TestPatternsOfPartsHaveNoDollarSign(t *testing.T) {
	for _, s := range long {
		for _, pattern := range s.parts {
			assert.NotContains(t, pattern, "$", "make would expand it in %s", s.name)
		}
	}
}

func TestEachLongStepFitsBesideTheGate(t *testing.T) {
	spare := defaultBudget
	for _, s := range gate {
		if len(s.inputs) == 0 {
			spare -= s.takes
		}
	}
	for _, s := range slices.Concat(gate, long) {
		assert.LessOrEqual(t, s.takes, spare, "CI would never choose %s: split it", s.name)
	}
}

func TestFullRunsWhatRepeatsAStep(t *testing.T) {
	all := slices.Concat(gate, long, optional)
	for _, s := range all {
		if s.repeatedBy != "" {
			assert.True(t, slices.ContainsFunc(all,
				func(o step) bool { return o.name == s.repeatedBy && o.repeatedBy == "" }), s.name)
		}
	}
}
