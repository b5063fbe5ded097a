package browser

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/trace"
)

func TestPlotOfLatencies(t *testing.T) {
	tr := &trace.Trace{Header: trace.Header{Version: trace.Version, Suite: "raft",
		Scenario: "TestX"}, Footer: &trace.Footer{OK: true}}
	for i, e := range [][3]string{
		{"start", "raft/0", ""},
		{"report", "raft/0", `{"Role":"leader","Term":2,"LastIndex":0,"CommitIndex":0}`},
		{"invoke", "client/0", `"put"`},
		{"report", "raft/0", `{"Role":"leader","Term":2,"LastIndex":1,"CommitIndex":0}`},
		{"report", "raft/0", `{"Role":"leader","Term":2,"LastIndex":1,"CommitIndex":1}`},
		{"return", "client/0", `1`},
		{"invoke", "client/1", `"get"`},
	} {
		tr.Events = append(tr.Events, trace.Event{Seq: i, At: time.Duration(i) * time.Second,
			Kind: e[0], Node: e[1], State: json.RawMessage(e[2])})
	}
	tab := start(t, 1400, 1000)
	console := listen(t, tab)
	require.NoError(t, chromedp.Do(tab, open(pageOf(t, tr))))
	require.ElementsMatch(t, [][]int{{3, 4}, {2, 5}, {6, -1}},
		eval[[][]int](t, tab, "latency.ops.map(op => [op.from, op.to])"))
	require.Equal(t, []int{1}, eval[[]int](t, tab, "latency.leaders.map(l => l.i)"))
	clickPlot(t, tab, 0.6)
	require.Equal(t, 4, eval[int](t, tab, "view.sel"))
	console.quiet(t)
}

// TestReadmePicture plots the run of the README's command. With -shots, it writes latency.png.
func TestReadmePicture(t *testing.T) {
	readme, err := os.ReadFile("../../../README.md")
	require.NoError(t, err)
	match := regexp.MustCompile(`go (test ./kvraft .* -lab.page=)`).FindSubmatch(readme)
	require.NotNil(t, match, "the README's command")
	dir := t.TempDir()
	args := strings.Fields(string(match[1]))
	args[len(args)-1] += dir
	command(t, dir, args...)

	tab := start(t, 1366, 800)
	require.NoError(t, chromedp.Do(tab,
		send(emulation.SetDeviceMetricsOverride, emulation.SetDeviceMetricsOverrideParams{
			Width: 390, Height: 160, DeviceScaleFactor: 2}),
		open("file://"+only(t, filepath.Join(dir, "*.html"))+"?lang=en")))
	const onlyThePlot = `html { overflow: hidden; } header, .tools { display: none; }
		#plot { margin-bottom: 100vh; } #latency { height: 7rem; }
		#plot figcaption { padding-left: 44px; font-size: 12px; }`
	run(t, tab, "document.head.append(element('style', {}, `"+onlyThePlot+"`))")
	run(t, tab, "view.sel = -1, latency.draw()") // without the line at the selected event
	require.Regexp(t, `(?s)latency.*new leader.*down.*faults`, text(t, tab, "#plot"))
	requireInView(t, tab, "#plot")
	shoot(t, tab, "latency")
}
