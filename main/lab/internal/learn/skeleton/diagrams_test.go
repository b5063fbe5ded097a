package skeleton_test

import (
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/explain/steps"
	"6.824/main/lab/internal/learn/labpages"
	"6.824/main/lab/internal/learn/skeleton"
)

const (
	sourceTree     = "../../../../.."
	diagramColumns = 72
	diagramRows    = 12
)

// published returns the blocks of an assignment as a reader gets them.
func published(t *testing.T, lab string, lang words.Language) []string {
	blocks, err := skeleton.RenderForSite(lab, sourceTree, false, lang)
	require.NoError(t, err)
	return blocks
}

// below returns the blocks of the first section whose heading has a prefix.
func below(t *testing.T, blocks []string, prefix string) []string {
	t.Helper()
	i := slices.IndexFunc(blocks, func(b string) bool { return strings.HasPrefix(b, prefix) })
	require.NotEqual(t, -1, i, "there is no section %q", prefix)
	level, _, _ := strings.Cut(prefix, " ")
	next := regexp.MustCompile("^" + level + " ")
	if end := slices.IndexFunc(blocks[i+1:], next.MatchString); end >= 0 {
		blocks = blocks[:i+1+end]
	}
	require.NotEmpty(t, blocks[i+1:], "section %q is empty", prefix)
	return blocks[i+1:]
}

func isFenced(block string) bool { return strings.HasPrefix(block, "```text\n") }

// fenced returns the content of each diagram or sample among blocks.
func fenced(blocks []string) (all []string) {
	for _, b := range blocks {
		if isFenced(b) {
			all = append(all, strings.TrimSuffix(strings.TrimPrefix(b, "```text\n"), "```"))
		}
	}
	return all
}

func TestEachPartHasDifficultyAndDiagram(t *testing.T) {
	for _, lab := range skeleton.Labs() {
		blocks := published(t, lab, words.English)
		for _, part := range skeleton.Parts(lab, words.English) {
			t.Run(lab+"/"+part.DisplayName, func(t *testing.T) {
				text := below(t, blocks, "## Part "+part.DisplayName+": ")
				assert.Regexp(t, `^This part is \*\*(easy|moderate|hard)\*\*: \S`, text[0])

				// In the contract or a step, it would be taken for claims or hide the commands.
				problem := below(t, text, "### The problem")
				require.Len(t, fenced(problem), 1, "diagrams in the problem")
				assert.Greater(t, slices.IndexFunc(problem, isFenced), 1,
					"the story and a caption come first")
				rows := strings.Split(strings.TrimSuffix(fenced(problem)[0], "\n"), "\n")
				assert.Greater(t, len(rows), 1)
				assert.LessOrEqual(t, len(rows), diagramRows)
				for _, row := range rows {
					assert.Regexp(t, `^[ -~]*$`, row, "plain ASCII, without tabs")
					assert.LessOrEqual(t, len(row), diagramColumns, row)
				}
			})
		}
	}
}

// passing returns the first two lines of the progress that lab run prints if all parts are green.
// Only a first part can be green without a run, so each is printed alone.
func passing(t *testing.T, lab string) string {
	var names []string
	var label, verdict string
	for _, part := range skeleton.Parts(lab, words.English) {
		progress := steps.New([]skeleton.Part{part}, nil)
		progress.MarkPassedAsProcesses()
		var out strings.Builder
		progress.Print(screen.Plain(&out), steps.Module{Lab: lab})
		m := regexp.MustCompile(`(.+?: )(.+)\n+(.+)`).FindStringSubmatch(out.String())
		require.NotNil(t, m, out.String())
		label, names, verdict = m[1], append(names, m[2]), m[3]
	}
	return label + strings.Join(names, ", ") + "\n" + verdict + "\n"
}

func TestEachLabShowsPassingAndTwoIdeas(t *testing.T) {
	for _, lab := range skeleton.Labs() {
		t.Run(lab, func(t *testing.T) {
			blocks := published(t, lab, words.English)
			assert.Equal(t, []string{passing(t, lab)},
				fenced(below(t, blocks, "## When all parts are green")))
			further := below(t, blocks, "## Going further")
			assert.Equal(t, 2, strings.Count("\n"+further[len(further)-1], "\n- "), "ideas")
		})
	}
}

func TestSiteKeepsDiagramsPreformatted(t *testing.T) {
	pages, err := labpages.RenderAll(sourceTree, false, words.English)
	require.NoError(t, err)
	for _, lab := range skeleton.Labs() {
		diagrams := fenced(published(t, lab, words.English))
		assert.NotEmpty(t, diagrams, lab)
		assert.Equal(t, diagrams, fenced(published(t, lab, words.Chinese)), lab)
		page := string(pages["labs/"+lab+".html"])
		for _, diagram := range diagrams {
			assert.Equal(t, 1, strings.Count(page, "<pre>"+html.EscapeString(diagram)+"</pre>"),
				"%s:\n%s", lab, diagram)
		}
	}
}
