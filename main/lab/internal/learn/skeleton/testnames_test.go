package skeleton

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/syllabus"
	"6.824/labrpc/labtest/tier"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/grade"
)

// Under plain go test -run, each name of a part or of a step's test selects tests of its own, and
// the skeleton does not pass them.
func TestNamesSelectTests(t *testing.T) {
	tier.Long(t, "it builds the tests of twelve new modules")
	for _, lab := range Labs() {
		t.Run(lab, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "mine")
			require.NoError(t, Write(lab, dir, root))
			if lab == "mr" {
				require.NoError(t, os.WriteFile(filepath.Join(dir, "die.go"), []byte(die), 0o644))
			}
			build := exec.Command("go", "test", "-vet=off", "-c", "-o", "mine.exe")
			build.Dir, build.Env = dir, append(os.Environ(), "GOFLAGS=-mod=mod")
			out, err := build.CombinedOutput()
			require.NoError(t, err, "%s", out)
			for _, part := range Parts(lab, words.English) {
				requireSelects(t, lab, dir, part.DisplayName, func(test string) bool {
					return part.Name == "beyond" ||
						grade.PartOf(syllabus.Base(lab), test) == part.Name
				})
				for _, step := range part.Steps {
					for _, name := range step.Tests {
						pattern := strings.ReplaceAll(grade.GradedName(lab, name), "*", ".*")
						requireSelects(t, lab, dir, Renumber(lab, name),
							regexp.MustCompile(pattern).MatchString)
					}
				}
			}
		})
	}
}

// die ends the processes of a MapReduce at their start. The skeleton's would fail only when their
// time is over.
const die = `package mr

import "os"

func init() {
	if os.Getenv("MRTEST_ROLE") != "" {
		// The test waits for these two files.
		_ = os.WriteFile("sock", nil, 0o644)
		_ = os.WriteFile("../started", nil, 0o644)
		os.Exit(1)
	}
}
`

var (
	listedTest = regexp.MustCompile(`"scenario":"(\w+)"`)
	ranTest    = regexp.MustCompile(`=== RUN +TestMR/(\w+)`)
)

// requireSelects requires that a name, with and without a slash, selects some tests and only those
// that belong to it, and that the module in dir fails them.
func requireSelects(t *testing.T, lab, dir, name string, belongs func(test string) bool) {
	run := func(args ...string) (string, error) {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
		defer cancel()
		c := exec.CommandContext(ctx, filepath.Join(dir, "mine.exe"), args...)
		c.Dir = dir
		out, err := c.CombinedOutput()
		require.NoError(t, ctx.Err(), name)
		return string(out), err
	}
	args, selected := []string{"-test.v"}, ranTest
	if lab != "mr" {
		args, selected = []string{"-lab.list"}, listedTest
		out, err := run("-test.run", name, "-test.failfast", "-test.parallel=1", "-lab.seeds=1",
			"-lab.trace="+os.DevNull)
		require.Error(t, err, "the skeleton passes %s", name)
		assert.NotContains(t, out, sim.TimeGoesOn, "the skeleton has no loop to blame")
	}
	_, onlyLab := resolveTestNames(lab)
	for _, pattern := range []string{name, "/" + name} {
		out, err := run(append(args, "-test.run", pattern)...)
		if slices.Contains(onlyLab, name) || name == "TestStalls" {
			require.Error(t, err, pattern)
			require.Contains(t, out, "but lab run can", pattern)
			continue
		}
		require.Equal(t, lab == "mr", err != nil, "%s\n%s", pattern, out)
		require.Regexp(t, selected, out, pattern)
		for _, m := range selected.FindAllStringSubmatch(out, -1) {
			test := strings.ReplaceAll(m[1], "_", " ")
			require.True(t, belongs(test), "%s selects %s", pattern, test)
		}
	}
}
