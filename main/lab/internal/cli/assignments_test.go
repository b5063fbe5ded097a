package cli

import (
	"io"
	"path"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/workspace"
	"6.824/main/lab/internal/workspace/grader"
)

func TestPlayOpensAScene(t *testing.T) {
	for arg, want := range map[string]string{
		"raft/story":       "#lab=raft&scene=story",
		"raft/two-leaders": "#lab=raft&setup=two-leaders",
	} {
		_, page, err := resolveStartPage([]string{arg}, false)
		require.NoError(t, err)
		require.Equal(t, "play/index.html"+want, page)
		_, _, err = resolveStartPage([]string{arg}, true)
		require.ErrorContains(t, err, "leave out -code")
	}
	_, page, err := resolveStartPage([]string{"raft/"}, true) // as a shell completes the folder
	require.NoError(t, err)
	require.Equal(t, "play/index.html#lab=raft", page)
	_, _, err = resolveStartPage([]string{"raft/stroy"}, false)
	require.ErrorContains(t, err, "story")
}

// A step names only scenarios that a new module has, and the steps reach all that earn points.
func TestStepsNameBuiltScenarios(t *testing.T) {
	tier.Long(t, "it builds the tests of twelve new modules")
	rubric, err := grade.Parse(grade.DefaultYAML)
	require.NoError(t, err)
	ws, err := workspace.InSourceTree(t.Context(), screen.Plain(io.Discard))
	require.NoError(t, err)
	defer ws.Close()
	for _, lab := range skeleton.Labs() {
		t.Run(lab, func(t *testing.T) {
			g, dir := &grader.Grader{}, filepath.Join(t.TempDir(), "mine")
			ws.NewHost(g)
			require.NoError(t, skeleton.WriteIn(words.Chinese, lab, dir, g.LibraryDir))
			graded := lab
			if lab == "raft1" {
				graded = "raft"
			}
			built, _, err := g.Open(t.Context(), dir, graded)
			require.NoError(t, err)
			scenarios, whole := built.Names(), map[string]bool{}
			for _, part := range skeleton.Parts(lab, words.English) {
				for _, step := range part.Steps {
					whole[part.Name] = step.NeedsWholePart
					for _, pattern := range step.Tests {
						assert.True(t, slices.ContainsFunc(scenarios, func(name string) bool {
							ok, _ := path.Match(pattern, name)
							return ok
						}), "%s, step %d: there is no %s", part.Name, step.Number, pattern)
					}
				}
			}
			require.NotEmpty(t, scenarios)
			for _, name := range scenarios {
				part, _ := rubric.PartOf(graded, name)
				assert.True(t, part.Points == 0 || whole[part.Name], "no step reaches %s", name)
			}
		})
	}
}
