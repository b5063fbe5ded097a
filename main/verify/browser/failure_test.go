package browser

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"
)

// planted returns a copy of a Raft and a store for the course, with one text of a file replaced.
func planted(t *testing.T, file, right, wrong string) string {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir,
		os.DirFS("../../lab/internal/build/course/testdata/interleavings")))
	path := filepath.Join(dir, "src", file)
	code, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Contains(t, string(code), right)
	require.NoError(t,
		os.WriteFile(path, []byte(strings.Replace(string(code), right, wrong, 1)), 0o644))
	return dir
}

// labSays runs lab, which may find a failure, and returns what it prints.
func labSays(t *testing.T, args ...string) string {
	c := exec.Command("go", append([]string{"run", "./main/lab"}, args...)...)
	c.Dir, c.Env = "../../..", append(os.Environ(), "TMPDIR="+t.TempDir())
	out, _ := c.CombinedOutput()
	return string(out)
}

// fileIn returns the last file with an extension that a report names.
func fileIn(t *testing.T, report, ext string) string {
	files := regexp.MustCompile(`/\S+\.`+ext).FindAllString(report, -1)
	require.NotEmpty(t, files, report)
	return files[len(files)-1]
}

// looksRight checks the page on a laptop and a phone, in both themes.
func looksRight(t *testing.T, tab context.Context, name string) {
	for _, width := range []int64{390, 1366} {
		require.NoError(t, chromedp.Do(tab, send(emulation.SetDeviceMetricsOverride,
			emulation.SetDeviceMetricsOverrideParams{Width: width, Height: 900,
				DeviceScaleFactor: 1})))
		for range 2 {
			run(t, tab, `byId('theme').click()`)
			drawn(t, tab)
			require.Empty(t, eval[[]string](t, tab, faintTexts))
		}
		require.LessOrEqual(t, eval[int64](t, tab, "document.documentElement.scrollWidth"), width)
		require.NotRegexp(t, `\b(play|view|chat|failure)\.[a-z]|undefined|NaN`,
			text(t, tab, "#front"))
		if width < 1000 {
			name += "-phone"
		}
		shoot(t, tab, name)
		name = strings.TrimSuffix(name, "-phone")
	}
}

func TestFailurePageOfRaft(t *testing.T) {
	const markup = "</script><img src=x>"
	code := planted(t, "raft/raft.go", "&& fresh &&", `&& (fresh || "`+markup+`" != "") &&`)
	report := labSays(t, "run", "raft/TestRejoin2B", "-seeds", "1", "-v", "-code", code)
	tab := start(t, 1366, 900)
	said := listen(t, tab)
	opensOnTheVote := func(page string) {
		require.NoError(t, chromedp.Do(tab, open("file://"+page)))
		require.Equal(t, "a candidate with an outdated log got a vote", text(t, tab, "h1"))
		require.Contains(t, report, text(t, tab, "#fields dd:last-child"), "the harm")
		require.Contains(t, text(t, tab, "#moment"), "The step that broke the rule")
		require.Contains(t, text(t, tab, "#fields dd"), text(t, tab, "[data-blame] .name")+" votes")
		require.Contains(t, text(t, tab, "#latest"), "You have my vote")
		require.Contains(t, eval[string](t, tab,
			`[...document.querySelectorAll(".quoted")].map(e => e.textContent).join()`), markup)
		require.Zero(t, eval[int](t, tab, "document.images.length"))
	}
	other := filepath.Join(t.TempDir(), "page.html")
	labSays(t, "view", fileIn(t, report, "jsonl"), "-o", other)
	opensOnTheVote(other)
	require.NoError(t, os.Remove(other))
	labSays(t, "replay", fileIn(t, report, "case"), "-o", other)
	opensOnTheVote(other)
	opensOnTheVote(fileIn(t, report, "html"))

	require.Contains(t, text(t, tab, "#quotes"), "fresh := ", "the line before")
	require.Equal(t, "follower?", text(t, tab, "[data-blame] .role"), "a guess")
	require.Contains(t, text(t, tab, ".notebooks"), "103")
	require.NotContains(t, text(t, tab, ".notebooks"), "?", "the logs are from the fields")
	looksRight(t, tab, "failure-raft")

	term := text(t, tab, "[data-blame] .badge")
	press(t, tab, kb.ArrowLeft)
	require.NotContains(t, text(t, tab, "#moment"), "broke")
	require.NotEqual(t, term, text(t, tab, "[data-blame] .badge"), "before it saw the request")
	run(t, tab, `document.querySelector('#tale button').click()`)
	require.NotContains(t, text(t, tab, ".notebooks"), "103")
	press(t, tab, "v")
	require.Equal(t, term, text(t, tab, "[data-blame] .badge"))

	press(t, tab, kb.ArrowLeft)
	run(t, tab, `byId('dense').click()`)
	_, err := chromedp.Run(tab, chromedp.Evaluate[bool](`new Promise(done => setInterval(() =>
		byId('viewer').contentDocument.documentElement?.dataset.ready &&
		byId('viewer').contentDocument.readyState === 'complete' && done(true), 50))`,
		chromedp.EvalAwaitPromise))
	require.NoError(t, err)
	shoot(t, tab, "failure-dense")
	inner := func(js string) int { return eval[int](t, tab, "frames[0].eval('"+js+"')") }
	require.Positive(t, inner("diagram.drawn()"))
	require.Equal(t, eval[int](t, tab, "session.frame.now"), inner("run.at[view.sel]"))
	said.quiet(t)
}

func TestFailurePageOfAStoreInChinese(t *testing.T) {
	code := planted(t, "kvraft/server.go", " && kv.last[op.Client] < op.Seq", "")
	report := labSays(t, "run", "kvraft/TestUnreliable3A", "-seeds", "1", "-lang", "zh",
		"-code", code)
	tab := start(t, 1366, 900)
	said := listen(t, tab)
	require.NoError(t, chromedp.Do(tab, open("file://"+fileIn(t, report, "html"))))
	require.Contains(t, report, text(t, tab, "h1"))
	require.Contains(t, text(t, tab, "#moment"), "违反规则的那一步")
	require.Contains(t, text(t, tab, ".slip .fate"),
		strings.TrimPrefix(text(t, tab, ".locker b"), "…"), "what it read")
	for _, part := range []string{"#report", "#theater", "#quotes h3", "#tale"} {
		require.NotRegexp(t, `[a-z]{2,} [a-z]+ [a-z]{2,}`, text(t, tab, part), "in English")
	}
	looksRight(t, tab, "failure-store")
	said.quiet(t)
}

func TestFailurePageWithoutProgress(t *testing.T) {
	// A server keeps its vote in later terms. That breaks a rule, which the row "seen" shows.
	code := planted(t, "raft/raft.go", "= term, -1, follower", "= term, rf.votedFor, follower")
	report := labSays(t, "run", "raft/TestReElection2A", "-seeds", "1", "-code", code)
	tab := start(t, 1366, 900)
	said := listen(t, tab)
	require.NoError(t, chromedp.Do(tab, open("file://"+fileIn(t, report, "html"))))
	require.Contains(t, text(t, tab, "#moment"), "The end of the run")
	require.Equal(t, "true", eval[string](t, tab, "byId('step').ariaDisabled"))
	require.Contains(t, report, "  seen ")
	require.Contains(t, text(t, tab, "#fields"), "seen")
	said.quiet(t)
}

func TestFailurePageOfALongShardedRun(t *testing.T) {
	const shown = `"kind":"shown","node":"g1/0","text":`
	events := []string{`"kind":"crash","node":"g2/0"`,
		`"kind":"shown","node":"writer 1","text":"stalled","state":"stalls here"`,
		`"kind":"shown","node":"g3/0","text":"guessed from AppendEntries",` +
			`"state":{"Role":"leader","Term":1,"LastIndex":0}`,
		shown + `"owners","state":{"Owners":[1,2],"Frozen":[false,true]}`}
	for range 30_000 { // more than a page keeps of what precedes its first event
		events = append(events, shown+`"other","state":{}`)
	}
	events = append(events, shown+`"fields","state":{"Raft.currentTerm":1}`,
		shown+`"printed","state":"hello"`)
	lines := []byte(`{"version":2,"suite":"shardkv1","scenario":"Test","seed":1}` + "\n")
	for i, e := range events {
		lines = fmt.Appendf(lines, `{"seq":%d,"at":%[1]d,%s}`+"\n", i+1, e)
	}
	lines = append(lines, `{"told":2,"text":"stalls here","minor":true}`+"\n"...)
	lines = append(lines, `{"digest":"1","check":"a","failure":{"check":"a"}}`+"\n"...)
	file := filepath.Join(t.TempDir(), "run.jsonl")
	require.NoError(t, os.WriteFile(file, lines, 0o644))
	page := fileIn(t, labSays(t, "view", file, "-events", "5"), "html")
	tab := start(t, 1366, 900)
	said := listen(t, tab)
	require.NoError(t, chromedp.Do(tab, open("file://"+page)))
	require.Regexp(t, `g1\s*g2\*`, text(t, tab, "#picture"))
	require.Contains(t, text(t, tab, "#picture"), "crashed")
	require.Contains(t, text(t, tab, "#picture"), "leader?")
	require.NotRegexp(t, `[^r]\?|writer`, text(t, tab, "#picture"))
	require.NotContains(t, text(t, tab, "#tale"), "stalls here")
	require.Contains(t, text(t, tab, "#logged"), "g1/0 hello")
	looksRight(t, tab, "failure-shards")
	said.quiet(t)
}

func TestFailurePageOfAnOwnProtocol(t *testing.T) {
	const partition = `"text":"0.000000s for 1s partition b | a c"`
	history := "no order explains what the clients saw." +
		strings.Repeat(`\n  client 0      0.018918s – 0.033855s     put 1001 → 0`, 14)
	lines := []byte(`{"version":2,"suite":"protocol","scenario":"Test","seed":1}` + "\n")
	for i, e := range []string{`"start","node":"a"`, `"start","node":"b"`, `"start","node":"c"`,
		`"began",` + partition} {
		lines = fmt.Appendf(lines, `{"seq":%d,"at":%[1]d,"kind":%s}`+"\n", i+1, e)
	}
	lines = fmt.Appendf(lines, `{"digest":"1","check":"a","text":"%s",`+
		`"failure":{"check":"a","what":{"text":"%[1]s"}}}`+"\n", history)
	file := filepath.Join(t.TempDir(), "run.jsonl")
	require.NoError(t, os.WriteFile(file, lines, 0o644))
	page := fileIn(t, labSays(t, "view", file), "html")
	tab := start(t, 1366, 900)
	defer listen(t, tab).quiet(t)
	require.NoError(t, chromedp.Do(tab, open("file://"+page)))

	requireInView(t, tab, "#fields pre")
	require.Zero(t, eval[int](t, tab,
		"(e => e.scrollHeight - e.clientHeight)(document.querySelector('#fields pre'))"))
	const sides = `[...document.querySelectorAll('.sides > *')]
		.map(side => [...side.querySelectorAll('.name')].map(name => name.textContent).join())`
	require.Equal(t, []string{"a,c", "b"}, eval[[]string](t, tab, sides))
	require.Contains(t, text(t, tab, "#moment"), "the network splits")
	looksRight(t, tab, "failure-own")
	press(t, tab, kb.ArrowLeft)
	require.Equal(t, []string{"a,b,c"}, eval[[]string](t, tab, sides), "before the partition")
}
