package tour

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/lang/translation"
)

const text = `# A tour

Some *text* with [a file](a.go), [another tour](../b/TOUR.md) and ` + "`a*b*c <d>`" + `.

<!-- run from=1s to=2s lines=5
{"case":"toy/TestX","package":"./toy","test":"TestX","seed":1,"check":"none"}
-->
` + "```text\nold\n```" + `

- one
- two,
  in two lines

| a | b |
|---|---|
| 1 | 2 |
`

// write writes a module with one tour and returns its root.
func write(t *testing.T, tour string) (root string) {
	t.Helper()
	root = t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(root, "toy"), 0o755))
	require.NoError(t, os.WriteFile(filepath.Join(root, "toy", File), []byte(tour), 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(root, "toy", "a.go"),
		[]byte("package a // <one>\n"), 0o644))
	return root
}

func recorded(at time.Duration, footer trace.Footer) *trace.Trace {
	return &trace.Trace{Header: trace.Header{Suite: "toy", Scenario: "TestX"},
		Events: []trace.Event{{At: at, Kind: "note", Text: "x"}}, Footer: &footer,
		Story: []trace.Told{{Who: "n", Text: "too early"}, {At: at, Who: "n", Text: "wakes up"}}}
}

func TestPageHasBothLanguages(t *testing.T) {
	root := write(t, "# A tour\n\n## Part\n\nSee [it](a.go).\n\nNew.\n\n"+
		"<details>\n<summary>Answer</summary>\n\n    code\n\n</details>\n")
	d, err := translation.Read(os.DirFS(root), "toy/"+File)
	require.NoError(t, err)
	require.NoError(t, d.Import(strings.NewReplacer("A tour", "导览", "Part", "一节", "See", "请看",
		"Answer", "答案").Replace(d.Worksheet())))
	file := filepath.Join(root, "toy", translation.ChineseName(File))
	require.NoError(t, os.WriteFile(file, []byte(d.TranslationFile()), 0o644))
	tour, err := Read(root, "toy", "toy")
	require.NoError(t, err)
	tour.Lang = words.Chinese
	page, err := tour.Page()
	require.NoError(t, err)
	for _, want := range []string{`data-lang="zh"`, `data-say="words.model"`,
		`<h2 id="part">` + bilingualElements("span", "Part", "一节") + "</h2>",
		`<a href="#part">` + bilingualElements("span", "Part", "一节"),
		`<div data-only="zh" hidden><p>请看 <a href="#src-`,
		"<summary>" + bilingualElements("span", "Answer", "答案") + "</summary>"} {
		require.Contains(t, string(page), want)
	}
	require.Equal(t, 1, strings.Count(string(page), "<code>code"))
}

func TestTour(t *testing.T) {
	root := write(t, text)
	tour, err := Read(root, "toy", "toy")
	require.NoError(t, err)
	require.Equal(t, text, string(tour.Markdown()), "reading changes nothing")

	require.NoError(t, tour.RecordRuns(1, func(recipe []byte) (*trace.Trace, error) {
		require.Contains(t, string(recipe), `"case":"toy/TestX"`)
		return recorded(1500*time.Millisecond, trace.Footer{OK: true}), nil
	}))
	require.Equal(t, strings.Replace(text, "old", "   1.500s  n        wakes up", 1),
		string(tour.Markdown()))

	page, err := tour.Page()
	require.NoError(t, err)
	for _, part := range []string{
		`Some <em>text</em> with <a href="#src-toy-a-go">a file</a>, another tour and ` +
			`<code>a*b*c &lt;d&gt;</code>.`,
		"<li>two,\nin two lines</li>", "<tr>\n<td>1</td>\n<td>2</td>\n</tr>", "wakes up",
		"<b>package</b> a <i>// &lt;one&gt;</i>", "<title>A tour</title>"} {
		require.Contains(t, string(page), part)
	}
}

func TestToursAreCommonMark(t *testing.T) {
	tour, err := Read(write(t, "# A tour\r\n2 * 3 * 4 in [a file][a]\n\n[a]: a.go\n\n"+
		"- one\n  - nested\n\n<!-- a remark -->\n\n~~~\n```\n~~~\n\n"+
		"Above.\n| a |\n|---|\n| `x\\|y` |\n"), "toy", "toy")
	require.NoError(t, err)
	page, err := tour.Page()
	require.NoError(t, err)
	for _, part := range []string{`<h1 id="a-tour">A tour</h1>`,
		`<p>2 * 3 * 4 in <a href="#src-toy-a-go">a file</a></p>`, "one\n<ul>\n<li>nested</li>",
		"</ul>\n<pre>```\n</pre>\n<p>Above.</p>", "<td><code>x|y</code></td>"} {
		require.Contains(t, string(page), part)
	}
}

func TestPageMarksExcerpts(t *testing.T) {
	const excerpt = "<!-- code a.go f -->\n```go\nfunc f() {} // <two>\n```\n"
	tour, err := Read(write(t, excerpt), "toy", "toy")
	require.NoError(t, err)
	require.Equal(t, excerpt, string(tour.Markdown()), "reading changes nothing")
	page, err := tour.Page()
	require.NoError(t, err)
	require.Contains(t, string(page), "<pre class=code><b>func</b> f() {} <i>// &lt;two&gt;</i>")
}

func TestHints(t *testing.T) {
	exercise := strings.Replace(text, `{"case`, "# mutant m.patch\n{\"case", 1) +
		"\n<details>\n<summary>Answer</summary>\n\nB.\n\n</details>\n"
	const hint = "\n<details>\n<summary>Hint</summary>\n\nLook at none.\n\n</details>\n"
	want := strings.Replace(exercise, "\n<details>", hint+"\n<details>", 1)
	for _, before := range []string{exercise, want, strings.Replace(want, "Look at", "Old", 1)} {
		tour, err := Read(write(t, before), "toy", "toy")
		require.NoError(t, err)
		tour.InsertHints(func(r *Run) string { return "Look at " + r.Check + "." })
		require.Equal(t, want, string(tour.Markdown()))
	}
	twice, err := Read(write(t, want+"\n"+want), "toy", "toy")
	require.NoError(t, err)
	twice.InsertHints(func(r *Run) string { return "Look at " + r.Check + "." })
	require.Equal(t, want+"\n"+exercise, string(twice.Markdown()), "a hint is given once")
}

func TestPageDoesNotSayHowToMakeIt(t *testing.T) {
	tour, err := Read(write(t, "# A tour\n\nBefore.\n\nAs a page:\n\n"+
		"```text\ngo run ./main/lab tour toy -o toy.html\n```\n\nAfter.\n"), "toy", "toy")
	require.NoError(t, err)
	page, err := tour.Page()
	require.NoError(t, err)
	require.Contains(t, string(page), "<p>Before.</p>\n<p>After.</p>")
}

func TestARunMustEndAsItsRecipeSays(t *testing.T) {
	mutant := strings.Replace(text, `{"case`, "# mutant m.patch\n{\"case", 1)
	for _, c := range []struct {
		name, text string
		footer     trace.Footer
		err        string
	}{
		{"a run fails", text, trace.Footer{Check: "safety", Text: "broken"},
			"toy/TOUR.md: line 5: the run fails: safety: broken"},
		{"too many faults break nothing", strings.Replace(text, "lines=5", "breaks", 1),
			trace.Footer{OK: true},
			`toy/TOUR.md: line 5: the faults must break the check "none", not ""`},
		{"a mutant passes", mutant, trace.Footer{OK: true},
			`toy/TOUR.md: line 5: the mutant must fail the check "none", not ""`},
		{"a mutant fails otherwise", mutant, trace.Footer{Check: "safety"},
			`toy/TOUR.md: line 5: the mutant must fail the check "none", not "safety"`},
	} {
		t.Run(c.name, func(t *testing.T) {
			tour, err := Read(write(t, c.text), "toy", "toy")
			require.NoError(t, err)
			require.EqualError(t, tour.RecordRuns(1, func([]byte) (*trace.Trace, error) {
				return recorded(time.Second, c.footer), nil
			}), c.err)
		})
	}
}

func TestMistakesInATour(t *testing.T) {
	for _, c := range []struct{ from, to, err string }{
		{"from=1s", "from=soon", `line 5: run: from=soon: time: invalid duration "soon"`},
		{"from=1s", "form=1s",
			"line 5: run: form=1s: unknown option; " +
				"known: from, to, select, lines, details, breaks"},
		{`"check":"none"`, `"check":""`, `line 5: run: line 1: "check" is missing`},
		{"```text\nold\n```", "", "line 5: a run needs a code block for its story"},
		{"old\n```", "", "line 8: the block has no end"},
	} {
		_, err := Read(write(t, strings.Replace(text, c.from, c.to, 1)), "toy", "toy")
		require.ErrorContains(t, err, c.err)
	}
}
