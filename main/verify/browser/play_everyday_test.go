package browser

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// actions returns the names of the run's actions, with those that lie ahead.
func (p *player) actions() []string {
	p.t.Helper()
	return eval[[]string](p.t, p.tab, "session.frame.actions.map(a => a.op)")
}

// doubleClick clicks twice where an element is at first. The page changes in between.
func (p *player) doubleClick(selector string) {
	p.t.Helper()
	at := eval[[]float64](p.t, p.tab, "(r => [r.x + r.width / 2, r.y + r.height / 2])("+
		find(selector)+".getBoundingClientRect())")
	for _, n := range []int{1, 2} {
		p.do(chromedp.MouseClickXY(at[0], at[1], chromedp.ClickCount(n)))
		p.settle()
	}
}

func TestPlayDoubleClickReachesOneControl(t *testing.T) {
	p := openPlay(t, "lab=raft&setup=free")
	p.do(chromedp.EmulateViewport(1280, 800))
	leader, _ := p.elect()
	p.choose(leader)
	p.doubleClick("[data-op=put] button")
	p.doubleClick("[data-op=crash] button")
	p.shoot("double-click")
	require.Equal(t, []string{"put", "put", "crash"}, p.actions())
	require.Empty(t, p.text("#notice"))
}

func TestPlaySharingKeepsLaterActions(t *testing.T) {
	p := openPlay(t, "lab=raft&setup=free")
	all := []string{"crash", "restart", "isolate"}
	for _, op := range all {
		p.pass(700 * time.Millisecond)
		p.operate(op, nil)
	}
	p.goTo(time.Second)
	link, _ := p.shared()
	p.reload()
	p.settle()
	p.shoot("later-actions")
	require.Equal(t, all, p.actions())
	require.Equal(t, link, eval[string](t, p.tab, "location.href"))
	require.Empty(t, p.text("#notice"))

	p.goTo(time.Second)
	p.operate("isolate", nil) // which discards the later actions
	p.reload()
	require.Equal(t, []string{"crash", "isolate"}, p.actions())
}

func TestPlayReloadKeepsTheStep(t *testing.T) {
	p := openPlay(t, "lab=raft")
	p.prefer("prefers-reduced-motion", "reduce")
	requireSameAfterReload := func(step string) {
		t.Helper()
		p.settle()
		const shown = "['sentence', 'latest', 'cue'].map(id => byId(id).textContent)"
		now, before := p.now(), eval[[]string](t, p.tab, shown)
		p.reload()
		p.settle()
		require.Regexp(t, "^"+step+" of", p.text("#progress"))
		require.Equal(t, now, p.now())
		require.Equal(t, before, eval[[]string](t, p.tab, shown))
		require.Empty(t, p.text("#notice"))
	}
	for range 7 {
		p.obey("Next")
	}
	requireSameAfterReload("8") // which is about a message in flight
	p.shoot("reloaded-step")
	p.obey("Next")
	require.Contains(t, p.actions(), "drop")
	p.click("#previous")
	p.click("#previous")
	requireSameAfterReload("7")
	p.click("#again")
	requireSameAfterReload("1")
}

func TestPlayRefusalsExplainAndEnd(t *testing.T) {
	p := openPlay(t, "lab=store&setup=free")
	p.click("[data-op=partition] button")
	p.shoot("nobody-ticked")
	assert.Contains(t, p.text("#notice"), "Tick at least one name")

	p.choose("client/0")
	p.operate("append", nil)
	p.click("[data-op=append] button")
	require.Contains(t, p.text("#notice"), "still waiting")
	require.Eventually(t, func() bool { return !p.has("#notice p") }, 20*time.Second,
		100*time.Millisecond)
}

func TestPlayLockersAreReadable(t *testing.T) {
	p := openPlay(t, "lab=store&setup=free")
	p.choose("client/0")
	for _, key := range []string{"list", "a", "b", "c"} {
		p.operate("put", map[string]any{"key": key, "value": "milk and eggs"})
		p.pass(time.Second)
	}
	for _, width := range []int64{1366, 390} {
		p.do(chromedp.EmulateViewport(width, 768))
		drawn(t, p.tab)
		p.shoot(fmt.Sprint("lockers-", width))
		assert.Contains(t, p.text(".lockers"), "milk and eggs")
		assert.Zero(t, eval[int](t, p.tab, "(e => e.scrollHeight - e.clientHeight + "+
			"e.scrollWidth - e.clientWidth)("+find(".lockers")+")"), "hidden at %d px", width)
	}
}

func TestPlayNamesAreDistinctAndExplained(t *testing.T) {
	p := openPlay(t, "lab=raft&setup=free")
	leader, _ := p.elect()
	p.choose(leader)
	for range 3 {
		p.operate("put", nil)
		p.pass(time.Second)
	}
	names := texts(t, p.tab, "select.whose option")
	assert.ElementsMatch(t, slices.Compact(slices.Sorted(slices.Values(names))), names)

	p.click("#share")
	p.click("#diagram-open")
	p.until("byId('viewer').contentDocument.documentElement?.dataset.ready")
	p.shoot("names")
	assert.Contains(t, strings.Join(texts(t, p.tab, "#recorded p"), ""), "raft/0 = Ann")
	p.keys(kb.Escape)
}
