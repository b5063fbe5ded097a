package browser

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"
)

// holdDownloads makes the page's downloads of files with a suffix wait until release is called.
// The page then says when one is waiting, in window.held.
func (p *player) holdDownloads(suffix string) (release func()) {
	p.t.Helper()
	run(p.t, p.tab, fmt.Sprintf(`(() => {
		const real = fetch, open = new Promise(resolve => (window.release = resolve));
		window.fetch = async path => {
			if (path.endsWith(%q)) await ((window.held = true), open);
			return real(path);
		};
		window.held = false;
	})()`, suffix))
	return func() { run(p.t, p.tab, "release()") }
}

// holdEngine makes the worker's commands wait until release is called, as on a slow machine.
func (p *player) holdEngine() (release func()) {
	p.t.Helper()
	run(p.t, p.tab, `(() => {
		const post = Worker.prototype.postMessage;
		const open = new Promise(resolve => (window.release = resolve));
		Worker.prototype.postMessage = function (data) {
			window.held = true;
			open.then(() => post.call(this, data));
		};
		window.held = false;
	})()`)
	return func() { run(p.t, p.tab, "release()") }
}

// turnTo changes the page's fragment to one of the store's. The run is paused at its beginning.
func (p *player) turnTo(fragment string) {
	p.t.Helper()
	run(p.t, p.tab, fmt.Sprintf("byId('sharing').close(), location.hash = %q", fragment))
	drawn(p.t, p.tab)
	p.until("session.lab.id === 'store' && !engine.busy()")
	p.rest()
}

// poke clicks where an element is, whether or not it takes clicks, and does not wait.
func (p *player) poke(selector string) {
	p.t.Helper()
	at := eval[[]float64](p.t, p.tab, `(r => [r.x + r.width / 2, r.y + r.height / 2])(`+
		find(selector)+".getBoundingClientRect())")
	p.do(chromedp.MouseClickXY(at[0], at[1]))
}

// requireUntouched waits for a lab, which must be at the first step of its scene.
func (p *player) requireUntouched(lab string) {
	p.t.Helper()
	p.until("!engine.busy()")
	drawn(p.t, p.tab)
	require.Equal(p.t, map[string]any{"lab": lab, "step": "meet", "actions": 0.0, "moved": false,
		"address": "#lab=" + lab, "notice": "", "dialog": false},
		eval[map[string]any](p.t, p.tab, `({lab: session.lab.id, step: scene.step()?.id,
			actions: session.frame.actions.length, address: location.hash,
			moved: session.running || session.frame.now !== scene.began(),
			notice: byId('notice').textContent, dialog: byId('sharing').open})`))
}

// TestPlayLoading uses the controls of one lab while the next is loading. None may reach it.
func TestPlayLoading(t *testing.T) {
	p := openPlay(t, "lab=shards")
	const shards = `#labs a[href="#lab=shards"]`
	for name, c := range map[string]struct {
		from  string
		steps int // of its scene, before the other lab is chosen
		pokes []string
		keys  string
	}{
		"a step's action":  {from: "lab=store", steps: 1, pokes: []string{"#cue .primary"}},
		"next":             {from: "lab=store", pokes: []string{"#onward"}},
		"back":             {from: "lab=store", steps: 1, pokes: []string{"#previous", "#again"}},
		"a remote":         {from: "lab=store", steps: 1, keys: kb.ArrowRight},
		"share":            {from: "lab=store", pokes: []string{"#share"}},
		"time":             {from: "lab=store&setup=free", pokes: []string{"#step", "#run"}},
		"shortcuts":        {from: "lab=store&setup=free", keys: "lk"},
		"a node's control": {from: "lab=store&setup=free", pokes: []string{"[data-op=put] button"}},
	} {
		t.Run(name, func(t *testing.T) {
			p := p.in(t)
			p.turnTo(c.from)
			for range c.steps {
				p.obey("Next")
			}
			release := p.holdEngine()
			p.poke(shards)
			p.until("window.held")
			for _, selector := range c.pokes {
				p.poke(selector)
			}
			p.do(chromedp.KeyEvent(c.keys))
			release()
			p.requireUntouched("shards")
		})
	}

	t.Run("an action that is under way", func(t *testing.T) {
		p := p.in(t)
		p.turnTo("lab=store")
		p.obey("Next")
		release := p.holdEngine()
		p.poke("#cue .primary")
		p.until("window.held")
		p.poke(shards)
		drawn(t, p.tab)
		release()
		p.requireUntouched("shards")
	})

	t.Run("a solution that is on its way", func(t *testing.T) {
		p := p.in(t)
		p.turnTo("lab=store&setup=append-twice")
		for p.has("#hint") {
			p.click("#hint")
		}
		release := p.holdDownloads(".case")
		p.click("#watch")
		p.until("window.held")
		p.click(shards)
		p.until("session.lab.id === 'shards'")
		release()
		p.until("performance.getEntriesByType('resource').some(e => e.name.endsWith('.case'))")
		drawn(t, p.tab)
		p.requireUntouched("shards")
	})
}
