package browser

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/labrpc/labtest/trace"
)

// onBothScreens opens a page on a laptop and on a phone, and calls check for each.
func onBothScreens(t *testing.T, tab context.Context, url string, check func(width int64)) {
	t.Helper()
	for _, width := range []int64{1366, 390} {
		screen := emulation.SetDeviceMetricsOverrideParams{Width: width, Height: 800,
			DeviceScaleFactor: 1}
		require.NoError(t, chromedp.Do(tab, chromedp.Navigate("about:blank"),
			send(emulation.SetDeviceMetricsOverride, screen), open(url)))
		drawn(t, tab)
		check(width)
	}
}

// requireInView requires that each element is inside the window, and neither clipped nor covered.
func requireInView(t *testing.T, tab context.Context, selectors ...string) {
	t.Helper()
	const isInView = `(e => {
		const { left, top, right, bottom } = e.getClientRects()[0];
		return [[left + 3, top + 3], [right - 3, bottom - 3]]
			.every(([x, y]) => e.contains(document.elementFromPoint(x, y)));
	})(document.querySelector(%q))`
	for _, selector := range selectors {
		require.True(t, eval[bool](t, tab, fmt.Sprintf(isInView, selector)), selector)
	}
}

// textsInView returns the texts that a reader sees on the diagram. It watches what is painted, and
// does not ask the page where its lanes are.
func textsInView(t *testing.T, tab context.Context) []string {
	t.Helper()
	drawn(t, tab)
	return eval[[]string](t, tab, `(() => {
		const canvas = at('diagram'), pen = canvas.getContext('2d'), { fillText, fillRect } = pen;
		let texts = [];
		const cover = (x, y, width, height) => texts = texts.filter(t =>
			t.x < x || t.x > x + width || t.y + 5 <= y || t.y - 5 >= y + height);
		pen.fillRect = (...box) => { cover(...box); fillRect.apply(pen, box); };
		pen.fillText = (text, x, y) => {
			cover(x, y - 5, pen.measureText(text).width, 10);
			texts.push({ text, x, y });
			fillText.call(pen, text, x, y);
		};
		diagram.drawNow();
		delete pen.fillText;
		delete pen.fillRect;
		const { left, top } = canvas.getBoundingClientRect();
		const shows = (x, y) => document.elementFromPoint(left + x, top + y) === canvas;
		return texts.filter(t => shows(t.x, t.y - 5) && shows(t.x, t.y + 5)).map(t => t.text);
	})()`)
}

// clickPlot clicks the plot's time scale, at a fraction of the plot's width.
func clickPlot(t *testing.T, tab context.Context, fraction float64) {
	t.Helper()
	box := eval[map[string]float64](t, tab, "at('latency').getBoundingClientRect().toJSON()")
	click := chromedp.MouseClickXY(box["left"]+fraction*box["width"], box["bottom"]-3)
	require.NoError(t, chromedp.Do(tab, click))
}

// requireFirstView requires that the verdict, the plot, the story and the given lanes are in view,
// and that the other panels are closed.
func requireFirstView(t *testing.T, tab context.Context, lanes []string) {
	t.Helper()
	require.Subset(t, textsInView(t, tab), lanes)
	requireInView(t, tab, ".verdict", "#plot", "#story")
	require.Empty(t, eval[[]string](t, tab,
		"['state', 'event', 'list', 'chat', 'more'].filter(id => at(id).checkVisibility())"))
	require.True(t, eval[bool](t, tab, "document.documentElement.scrollWidth <= innerWidth"))
}

// numbered returns n names for each prefix, such as raft/0, raft/1 and raft/2.
func numbered(n int, prefixes ...string) []string {
	var names []string
	for _, prefix := range prefixes {
		for i := range n {
			names = append(names, fmt.Sprint(prefix, i))
		}
	}
	return names
}

// startedServers returns the machines that the simulator has started in a run.
func startedServers(tr *trace.Trace) []string {
	var names []string
	for _, e := range tr.Events {
		if e.Kind == trace.KindStart && !slices.Contains(names, e.Node) {
			names = append(names, e.Node)
		}
	}
	return names
}

func TestFirstViewOfEveryLab(t *testing.T) {
	tier.Long(t, "it builds six labs, and a mutant of each")
	const faults = "-lab.inject=partition=4s,crash=3s"
	for _, lab := range []struct {
		name, scenario, mutant string
		plotted                string   // a pattern for the plot's legend
		servers                []string // which both runs have, at least
	}{
		{"raft", "TestBackup2B", "old-term-committed-by-counting", "to commit|of an operation",
			numbered(5, "raft/")},
		{"kvraft", "TestConcurrent3A", "leader-local", "operation", numbered(3, "kv/")},
		{"shardctrler", "TestLinearizable", "retry-not-deduplicated", "operation",
			numbered(3, "ctrler/")},
		{"shardkv", "TestConcurrent1", "served-before-arrival", "operation",
			numbered(3, "ctrler/", "g100/", "g101/", "g102/")},
		{"mr", "TestWordCount", "reduce-starts-early", "task",
			[]string{"mr/coordinator", "mr/worker0"}},
		{"pow", "TestPartition", "reorg-without-rollback", "block", numbered(3, "pow/")},
	} {
		check := func(t *testing.T, tracePath, color string) {
			tr, err := trace.Read(tracePath)
			require.NoError(t, err)
			require.Equal(t, color == "green", tr.Footer.OK)
			servers := slices.Concat(lab.servers, startedServers(tr))
			tab := start(t, 1366, 800)
			defer listen(t, tab).quiet(t)
			onBothScreens(t, tab, pageOf(t, tr), func(width int64) {
				shoot(t, tab, fmt.Sprintf("first-%s-%s-%d", lab.name, color, width))
				requireFirstView(t, tab, servers)
				requireInView(t, tab, "#story a[aria-current]")
				require.Equal(t, cmp.Or(tr.Footer.Check, "No violation"),
					text(t, tab, ".verdict h2"))
				if !tr.Footer.OK {
					require.Contains(t, text(t, tab, "#story a[aria-current]"), tr.Footer.Check)
				}
				require.Greater(t, eval[int](t, tab, "story.lines.length"), 5)
				require.Regexp(t, lab.plotted, text(t, tab, "#plot-legend"))
				require.NotRegexp(t,
					`crash \S+ lose|partition \S+/|dropRequest|client/1000|view\.`,
					text(t, tab, "#app"))
				legible(t, tab)
				for _, fraction := range []float64{0.3, 0.6, 0.9} {
					clickPlot(t, tab, fraction)
					requireFirstView(t, tab, servers)
				}
			})
		}
		t.Run(lab.name+"/green", func(t *testing.T) {
			check(t, record(t, lab.name, lab.scenario, 1, faults), "green")
		})
		t.Run(lab.name+"/red", func(t *testing.T) {
			check(t, recordMutant(t, lab.name, lab.mutant), "red")
		})
	}
}

// If there is no room for all servers, those that the violation names are in view.
func TestFirstViewOfALargeCluster(t *testing.T) {
	var events []trace.Event
	for _, name := range numbered(80, "raft/") {
		events = append(events, trace.Event{Kind: trace.KindStart, Node: name})
	}
	tr := traceOf(events...)
	tr.Footer = &trace.Footer{Check: "one vote per term", Seq: 79,
		Text: "raft/79 has voted for both raft/3 and raft/40."}
	url := pageOf(t, tr)
	tab := start(t, 1366, 800)
	defer listen(t, tab).quiet(t)
	onBothScreens(t, tab, url, func(int64) {
		requireFirstView(t, tab, []string{"raft/3", "raft/40", "raft/79"})
	})
	onBothScreens(t, tab, url+"#35", func(int64) {
		requireFirstView(t, tab, []string{"raft/35"})
		run(t, tab, "at('scroll').scrollTo(0, 200), refilter()")
		reveal(t, tab, "more")
		drawn(t, tab)
		require.Equal(t, []int{0, 200},
			eval[[]int](t, tab, "[at('scroll').scrollLeft, at('scroll').scrollTop]"),
			"the diagram stays where the reader has scrolled to")
	})
}
