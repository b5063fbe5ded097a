package browser

import (
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"
)

// TestPlayWorkbench uses every control of the ledger.
func TestPlayWorkbench(t *testing.T) {
	const markup = "<img src=x>"
	p := openPlay(t, "lab=ledger&setup=free")
	states := func() string {
		return eval[string](t, p.tab,
			`[...document.querySelectorAll('.block')].map(e => e.dataset.state).join(' ')`)
	}
	actions := func() int { return eval[int](t, p.tab, "session.frame.done") }
	require.Equal(t, "valid valid valid valid", states())

	// Each key gives another hash. Only leaving the field is an action.
	original := p.text(card(12) + ".hash code")
	p.click(card(12) + "[name=note]")
	p.keys("a")
	require.NotEqual(t, original, p.text(card(12)+".hash code"))
	require.Equal(t, "valid high unlinked after", states())
	p.keys(kb.Backspace)
	require.Equal(t, original, p.text(card(12)+".hash code"))
	require.Equal(t, "valid valid valid valid", states())
	p.keys(markup)
	typed := p.text(card(12) + ".hash code")
	require.Zero(t, actions())
	p.keys(kb.Tab)
	require.Equal(t, 1, actions())
	require.Equal(t, typed, p.text(card(12)+".hash code"))
	require.Contains(t, p.text(".sums"), "Yours: 11 valid,")
	require.Zero(t, p.count("img"))
	p.shoot("workbench-broken")

	// By keyboard: try nonces until one fits.
	p.keys(kb.ArrowUp)
	require.NotEqual(t, typed, p.text(card(12)+".hash code"))
	p.keys(kb.Tab)
	for tries := 0; states() != "valid valid unlinked after"; tries++ {
		require.Less(t, tries, 300)
		p.keys(kb.Enter)
	}
	require.Equal(t, markup, eval[string](t, p.tab, find(card(12)+"[name=note]")+".value"))

	p.click(card(14) + "[data-op=search] button")
	require.Contains(t, p.text("#notice"), "Repair block 13")
	p.click("#dismiss")
	p.click(card(13) + "[data-op=search] button")
	require.Equal(t, p.text(card(12)+".hash code"), p.text(card(13)+".prev code"))
	require.Equal(t, p.text(card(13) + ".hash code")[:4], p.text(".guesses .fits code"))
	p.operate("truncate", map[string]any{"height": 13})
	require.False(t, p.has(card(14)))
	p.operate("add", nil)
	p.click(card(14) + "[data-op=search] button")
	p.operate("mine", map[string]any{"blocks": 4})
	p.click(`.strip [data-key="3"]`)
	require.True(t, p.has(card(3)))

	// With more work, the forged branch replaces three blocks.
	p.operate("publish", nil)
	require.True(t, p.has(".branches .tile.private"))
	p.goTo(4 * time.Second)
	require.False(t, p.has(".branches .tile.private"))
	require.True(t, p.has(".branches .tile:not(.best)"))
	require.Equal(t, "18", p.text(`[data-node="pow/0"] .badge`))

	p.operate("pay", nil)
	p.click("[data-view=sybil]")
	p.operate("identities", nil)
	p.goTo(3 * time.Minute)
	require.Contains(t, p.text(".shares"), "99.6 %")
	p.click("[data-view=tree]")
	require.Contains(t, p.text(".receipts"), "handed over")
	p.click("[data-view=copy]")
	p.operate("copy", nil)
	require.False(t, p.has(card(18)))
	p.click("[data-view=charts]")
	for op, says := range map[string]string{"halving": "20999999.9769", "retargeting": "×8.00"} {
		p.click("[data-chart=" + op + "]")
		require.Contains(t, p.text(".answer"), says)
		require.True(t, p.has(".answer .chart polyline"))
	}
	p.click("[data-chart=retargeting]")
	p.fill(".charts input", "-2")
	p.settle()
	require.Contains(t, p.text(".answer"), "×0.25")

	p.do(chromedp.EmulateViewport(390, 844))
	p.prefer("prefers-color-scheme", "dark")
	p.click(".language")
	for _, view := range []string{"copy", "tree", "sybil", "charts"} {
		p.click("[data-view=" + view + "]")
		drawn(t, p.tab)
		p.shoot("ledger-" + view)
		require.Empty(t, eval[[]string](t, p.tab, flaws), view)
		require.Empty(t, eval[[]string](t, p.tab, faintTexts), view)
	}
}

// TestPlayServices uses the controls of the stores, MapReduce and the protocols that no challenge
// needs.
func TestPlayServices(t *testing.T) {
	p := openPlay(t, "lab=store&setup=free")
	after := func(d time.Duration, shows string) {
		t.Helper()
		p.goTo(p.now().Truncate(time.Millisecond) + d)
		p.expert("overview")
		require.Contains(t, p.text("#lens"), shows)
		require.Empty(t, p.text("#verdict"))
		p.shoot("used-" + eval[string](t, p.tab, "session.lab.id"))
	}
	p.choose("client/0")
	p.operate("fill", nil)
	after(4*time.Second, `Put("n", "20")done`)
	require.Equal(t, "n20xa", p.text(`.lockers[data-key="kv/0"]`))
	require.Equal(t, 3, p.count(".store .snapshot"))
	p.operate("put", map[string]any{"key": "kv/1", "value": "<b>{x}"})
	p.goTo(p.now() + time.Millisecond)
	p.click(`#stage .message[aria-label^="Boss"]`)
	require.Equal(t, "Put “<b>{x}” in locker “kv/1”, please.", p.text("#latest .words"))

	p.visit("shards", "free")
	p.operate("join", nil)
	run(t, p.tab, `session.command({cmd: 'run', for: 1e9,
		until: [{kind: 'sent', method: 'ShardKV.Install', says: {Shard: 7}}]})`)
	p.until("!engine.busy() && session.message !== undefined")
	p.choose("client/0")
	require.Equal(t, 5, p.count(".g100 .box.closed"))
	p.click(`.parcel[data-shard="7"]`)
	require.Equal(t, 7, eval[int](t, p.tab, "session.message.says.Shard"))
	p.operate("drop", nil)
	after(time.Second, "5 6 7 8 9")
	require.Contains(t, p.text(".team.g101 .shelf"), "7a=1")
	require.NotContains(t, p.text("#bubbles"), "a request about the plan", "polls are folded")
	p.operate("move", map[string]any{"shard": 7})
	after(time.Second, "0 1 2 3 4 7")
	p.operate("leave", nil)
	p.choose("client/0")
	for _, op := range []string{"put", "append", "get"} {
		p.operate(op, map[string]any{"key": "k"})
		after(time.Second, strings.ToUpper(op[:1])+op[1:]+`("k"`)
	}
	require.Contains(t, p.text("#lens"), `"bb"`)

	p.visit("mr", "free")
	p.operate("count", map[string]any{"text": "<b>one two</b>\ntwo 三三三"})
	after(time.Second, "running")
	p.choose("mr/worker1")
	p.operate("crash", nil)
	after(30*time.Second, "三3b2two2one1")

	p.visit("generals", "signed")
	p.choose("general/2")
	p.operate("tell", map[string]any{"to": "general/1", "says": "silence"})
	after(7*time.Second, "general/1not a word")

	for _, lab := range []string{"paxos", "pbft"} {
		p.visit(lab, "free")
		p.choose("client/0")
		p.operate("read", nil)
		after(time.Second, `client/0Read("x")"a"`)
	}
}
