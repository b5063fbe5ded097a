package browser

import (
	"fmt"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"
)

// TestPlayControls uses every control of Raft's playground with the mouse.
func TestPlayControls(t *testing.T) {
	p := openPlay(t, "lab=raft&setup=free")
	for _, part := range []struct {
		name string
		use  func(*testing.T, *player)
	}{
		{"time", useTime}, {"nodes", useNodes}, {"network", useNetwork},
		{"requests", useRequests}, {"messages", useMessages}, {"rewind", useRewind},
		{"page", usePage}, {"keyboard", useKeyboard},
	} {
		t.Run(part.name, func(t *testing.T) {
			p := p.in(t)
			p.click("#over")
			part.use(t, p)
		})
	}
}

// leaders returns the nodes that the stage shows as leaders.
func (p *player) leaders() []string {
	p.t.Helper()
	return eval[[]string](p.t, p.tab,
		"[...document.querySelectorAll('#stage .up.lead')].map(n => n.dataset.node)")
}

// elect lets two seconds pass, and returns the only leader and a follower.
func (p *player) elect() (leader, follower string) {
	p.t.Helper()
	p.goTo(p.now() + 2*time.Second)
	leaders := p.leaders()
	require.Len(p.t, leaders, 1)
	return leaders[0], eval[string](p.t, p.tab, find("#stage .node.up:not(.lead)")+".dataset.node")
}

// catch steps until a message is in flight.
func (p *player) catch() {
	p.t.Helper()
	for i := 0; !p.has("#stage .message"); i++ {
		require.Less(p.t, i, 50, "no message flies")
		p.click("#step")
	}
}

func (p *player) count(selector string) int {
	p.t.Helper()
	return eval[int](p.t, p.tab, fmt.Sprintf("document.querySelectorAll(%q).length", selector))
}

func (p *player) attribute(selector, name string) string {
	p.t.Helper()
	return eval[string](p.t, p.tab,
		fmt.Sprintf("document.querySelector(%q).getAttribute(%q)", selector, name))
}

// timerLeft returns the percentage of a node's ring that is drawn.
func (p *player) timerLeft(node string) float64 {
	p.t.Helper()
	var left float64
	_, err := fmt.Sscan(p.attribute(`[data-node="`+node+`"] .timer`, "stroke-dasharray"), &left)
	require.NoError(p.t, err)
	return left
}

// indexes returns the nextIndex and matchIndex that Raft's picture shows for a server.
func (p *player) indexes(node string) []string {
	p.t.Helper()
	return eval[[]string](p.t, p.tab, fmt.Sprintf(
		`[...document.querySelectorAll('.notebooks [data-key=%q] .index')]
			.map(e => e.textContent)`,
		node))
}

func useTime(t *testing.T, p *player) {
	full := p.timerLeft("raft/0")
	p.goTo(100 * time.Millisecond)
	require.Less(t, p.timerLeft("raft/0"), full, "the election timer runs down")

	p.catch()
	place, before := p.attribute("#stage .message", "transform"), p.now()
	p.goTo(before + 5*time.Millisecond)
	require.NotEqual(t, place, p.attribute("#stage .message", "transform"), "messages fly")
	before = p.now()
	p.click("#step")
	require.Greater(t, p.now(), before)
	p.click("#back")
	require.LessOrEqual(t, p.now(), before)

	p.fill("#speed", "10")
	p.click("#run")
	p.until("session.frame.now > 5e9")
	p.click("#run")
	require.Contains(t, p.text("#run"), "Run")
	require.Equal(t, fmt.Sprintf("%.1f", p.now().Seconds()),
		eval[string](t, p.tab, "Number("+find("#time")+".value).toFixed(1)"))
	p.fill("#speed", "0.1")

	p.fill("#time", "soon")
	p.keys(kb.Enter)
	require.Contains(t, p.text("#notice"), "“soon” is not a time")
	p.click("#dismiss")
	require.Empty(t, p.text("#notice"))
	p.fill("#time", "１，５") // from a Chinese keyboard, and with a decimal comma
	p.keys(kb.Enter)
	require.Equal(t, 1500*time.Millisecond, p.now())
}

func useNodes(t *testing.T, p *player) {
	p.choose("raft/3")
	p.operate("timeout", nil)
	first, _ := p.elect()
	require.Equal(t, "raft/3", first, "the first to time out wins")

	p.operate("crash", nil)
	require.Contains(t, p.text("#facts"), "crashed")
	require.False(t, p.has("[data-op=crash]"))
	second, _ := p.elect()
	require.NotEqual(t, first, second)
	p.operate("restart", nil)
	require.False(t, p.has("#stage .down"))

	p.choose(second)
	p.operate("pause", nil)
	require.True(t, p.has("#stage .paused"))
	third, _ := p.elect()
	p.operate("resume", nil)
	leader, _ := p.elect()
	require.Equal(t, third, leader, "the old leader has stepped down")
}

func useNetwork(t *testing.T, p *player) {
	leader, follower := p.elect()
	p.choose(leader)
	p.operate("cut", map[string]any{"to": follower})
	require.Equal(t, 2, p.count("#stage .cut"), "both directions")
	p.operate("isolate", nil)
	require.Equal(t, 8, p.count("#stage .cut"))
	next, _ := p.elect()
	require.NotEqual(t, leader, next)
	require.Positive(t, p.count("#bubbles .lost, #bubbles .some-lost"), "the chat shows losses")
	p.operate("rejoin", nil)
	require.Zero(t, p.count("#stage .cut"))

	p.operate("partition", map[string]any{"side": []any{"raft/0", "raft/1"}})
	require.Equal(t, 12, p.count("#stage .cut"))
	p.operate("heal", nil)
	require.Zero(t, p.count("#stage .cut"))
}

func useRequests(t *testing.T, p *player) {
	leader, follower := p.elect()
	p.expert("Raft")
	committed := p.count("#lens .committed")
	p.choose(leader)
	p.operate("put", map[string]any{"value": 4711})
	p.elect()
	require.Equal(t, committed+5, p.count("#lens .committed"), "the viewer's table of logs")
	require.Equal(t, 5, p.count(".notebooks .committed"))
	require.Equal(t, "4711", p.text(".notebooks .committed"))
	require.Equal(t, []string{"2", "1"}, p.indexes(follower))
	p.operate("get", nil)
	p.operate("transfer", map[string]any{"to": follower})
	leader, _ = p.elect()
	require.Equal(t, follower, leader)
	p.expert("Operations")
	require.Contains(t, p.text("#lens"), "4711")
	p.expert("Raft")
}

func useMessages(t *testing.T, p *player) {
	p.catch()
	p.goTo(p.now() + 5*time.Millisecond)
	flying := p.count("#stage .message")
	p.click("#stage .message .dot")
	require.Contains(t, p.text("#facts"), "Cleo → Ann")
	require.Contains(t, p.text("#latest .words"), "would you back me?")
	p.expert("Raft")
	require.Contains(t, p.text("#content h3"), "RequestVote")
	require.Contains(t, p.text("#content pre"), "Term: ")

	due := eval[time.Duration](t, p.tab, "session.message.due")
	p.operate("delay", map[string]any{"ms": 70})
	later := eval[time.Duration](t, p.tab, "session.message.due")
	require.InDelta(t, due+70*time.Millisecond, later, float64(time.Millisecond))
	p.operate("duplicate", nil)
	require.Equal(t, 1, p.count("#stage .message.copy"))
	p.operate("drop", nil)
	require.Equal(t, flying, p.count("#stage .message"))

	p.expert("flight")
	require.Equal(t, flying, p.count("#view-flight button"))
	p.click("#view-flight button")
	require.True(t, p.has("[data-op=drop]"))
	p.expert("Raft")

	// The page gives the viewer's panels the same run as the viewer's own page has.
	p.goTo(time.Second)
	p.click("#share")
	p.click("#diagram-open")
	const viewer = "document.getElementById('viewer').contentWindow"
	p.until(viewer + ".document.documentElement?.dataset.ready")
	run(t, p.tab, viewer+".document.body.append(h('script', {}, 'window.recorded = run'))")
	const events = `(run => [...run.seq].map((seq, i) => JSON.stringify([seq, run.at[i],
		run.kind(i), run.lanes[run.lane[i]], run.lanes[run.peer[i]], run.seq[run.cause[i]],
		run.isReply(i), run.content(i), run.state(i)])))`
	require.Equal(t, eval[[]string](t, p.tab, events+"("+viewer+".recorded)"),
		eval[[]string](t, p.tab, events+"(record.view().run)"))
	p.click("#recorded button")
}

func useRewind(t *testing.T, p *player) {
	leader, _ := p.elect()
	p.choose(leader)
	p.operate("crash", nil)
	next, _ := p.elect()
	require.Equal(t, 1, p.count("#marks i"))
	p.expert("Raft")
	end, table := p.now(), p.text("#lens")

	p.fill("#scrub", "50") // a quarter of the way
	p.settle()
	require.InDelta(t, end/4, p.now(), float64(time.Millisecond))
	require.Equal(t, []string{leader}, p.leaders())
	p.click("#scrub") // the middle
	require.InDelta(t, end/2, p.now(), float64(end/50))
	p.goTo(end)
	require.Equal(t, []string{next}, p.leaders(), "the crash has happened again")
	require.Equal(t, table, p.text("#lens"))

	p.goTo(end / 4)
	p.expert("actions")
	require.Contains(t, p.text("#view-actions"), "Crash · "+leader)
	p.operate("get", nil)
	require.NotContains(t, p.text("#view-actions"), "Crash", "another action discards the future")
	p.goTo(end)
	require.Equal(t, []string{leader}, p.leaders())

	p.operate("crash", nil)
	p.click("#undo")
	require.False(t, p.has("#stage .down"))
	p.click("#view-actions button")
	require.Equal(t, end/4/time.Millisecond, p.now()/time.Millisecond)
	require.Zero(t, p.count("#marks i"))
	p.expert("Raft")
}

func usePage(t *testing.T, p *player) {
	tip := p.text("#task")
	p.click("#next")
	require.NotEqual(t, tip, p.text("#task"))

	p.click("#theme")
	require.Equal(t, "dark", p.attribute("html", "data-theme"))
	p.click("#theme")
	p.click("#help")
	require.Contains(t, p.text("#manual"), "Go code")
	p.click("#manual form button")

	p.elect()
	p.fill("[data-op=put] input", "42")
	p.click("button.language")
	require.Contains(t, p.text("#stage"), "领导者")
	require.Equal(t, "42", eval[string](t, p.tab, find("[data-op=put] input")+".value"))
	p.click("button.language")
}

// tabTo presses Tab until an element has the focus, which must show.
func (p *player) tabTo(selector string) {
	p.t.Helper()
	for i := 0; !eval[bool](p.t, p.tab,
		fmt.Sprintf("document.activeElement.matches(%q)", selector)); i++ {
		require.Less(p.t, i, 200, "Tab does not reach %s", selector)
		p.do(chromedp.KeyEvent(kb.Tab))
	}
	require.True(p.t, eval[bool](p.t, p.tab, `(e => e.matches(':focus-visible') &&
		(e.querySelector('.halo') ? getComputedStyle(e.querySelector('.halo')).stroke
			: getComputedStyle(e.querySelector('.body') ?? e).outlineStyle) !== 'none')(
		document.activeElement)`), selector)
}

func useKeyboard(t *testing.T, p *player) {
	focus := func() string {
		return eval[string](t, p.tab, "document.activeElement.closest('form')?.dataset.op ?? ''")
	}
	p.tabTo(`[data-node="raft/2"]`)
	p.keys(kb.Enter)
	require.Equal(t, "get", focus())
	p.tabTo("[data-op=crash] button")
	p.keys(kb.Enter)
	require.Equal(t, "restart", focus(), "the focus passes to the button that takes its place")
	p.keys(" ")
	require.False(t, p.has("#stage .down"))
	p.keys("n")
	require.Equal(t, "Dev", p.text("#facts h2"))
	p.tabTo("[data-op=timeout] button")
	p.keys(kb.Enter)

	for i := 0; i < 20 && !p.has("#stage .message"); i++ {
		p.keys("l")
	}
	flying := p.count("#stage .message")
	p.keys("m")
	require.Equal(t, "drop", focus())
	p.keys(kb.Enter)
	require.Equal(t, flying-1, p.count("#stage .message"))
	p.keys("u")
	require.Equal(t, flying, p.count("#stage .message"))

	p.tabTo("[data-op=partition] input")
	p.keys(" ")
	p.tabTo("[data-op=partition] button")
	p.keys(kb.Enter)
	require.Positive(t, p.count("#stage .cut"))

	p.keys("+++k")
	require.Equal(t, "3", eval[string](t, p.tab, find("#speed")+".value"))
	p.until("session.frame.now > 1e9")
	p.keys("k---")
	end := p.now()
	p.keys("j")
	require.Less(t, p.now(), end)
	p.tabTo("#scrub")
	p.keys(kb.Home + kb.ArrowRight)
	require.Less(t, p.now(), end/100)
	p.tabTo("#time")
	p.keys("0.002" + kb.Enter)
	require.Equal(t, 2*time.Millisecond, p.now())

	p.tabTo("#stage .message")
	p.keys(kb.Enter)
	require.Equal(t, "drop", focus())
	p.tabs()
	p.tabTo("[role=tab]")
	p.keys(kb.ArrowLeft)
	require.True(t, p.has("#view-actions"))
	p.keys("?")
	require.True(t, p.has("#manual"))
	p.keys(kb.Escape)
	p.tabTo("#share")
	p.keys(kb.Enter)
	p.tabTo("#export")
}

// TestPlayFollowsTheBrowser opens the page for a reader of Chinese who wants no motion.
func TestPlayFollowsTheBrowser(t *testing.T) {
	p := newPlayer(t, playSite(t))
	p.load("#lab=raft&setup=free")
	p.until("session.frame.now > 1e7") // it runs by itself

	p.do(send(emulation.SetUserAgentOverride,
		emulation.SetUserAgentOverrideParams{UserAgent: "Chromium", AcceptLanguage: "zh-CN"}))
	p.prefer("prefers-reduced-motion", "reduce")
	p.load("#lab=raft&setup=free")
	p.settle()
	require.Equal(t, "▶ 运行", p.text("#run"))
	p.catch()
	place := p.attribute("#stage .message", "transform")
	p.goTo(p.now() + 5*time.Millisecond)
	require.Equal(t, place, p.attribute("#stage .message", "transform"))
}

// TestPlayLongRun runs Raft to the limit. The page keeps a bounded part of it.
func TestPlayLongRun(t *testing.T) {
	p := openPlay(t, "lab=raft&setup=free")
	p.goTo(time.Hour)
	require.Contains(t, p.text("#verdict"), "limit")
	require.Greater(t, eval[int](t, p.tab, "session.frame.seq"), 70_000)
	require.Less(t, eval[int](t, p.tab, "session.events.length"), 55_000)
	require.Less(t, p.count("*"), 2_000)
	require.Contains(t, p.text("#stage"), "leader", "the last state outlives the messages")
}
