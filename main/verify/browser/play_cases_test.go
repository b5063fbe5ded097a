package browser

import (
	"maps"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"
)

// shared returns the link and the digest that the page offers.
func (p *player) shared() (link, digest string) {
	p.t.Helper()
	p.click("#share")
	link, digest = eval[string](p.t, p.tab, find("#link")+".value"), p.text("#digest")
	require.NotEmpty(p.t, digest)
	p.keys(kb.Escape)
	return link, digest
}

// upload opens a case file.
func (p *player) upload(name string, content []byte) {
	p.t.Helper()
	path := filepath.Join(p.t.TempDir(), name)
	require.NoError(p.t, os.WriteFile(path, content, 0o644))
	p.click("#share")
	p.do(chromedp.SetUploadFiles(chromedp.CSS("#file"), []string{path}))
	p.until("!document.getElementById('sharing').open")
	p.settle()
}

// TestPlayCases takes a run out of the page as a file and as a link, and back in.
func TestPlayCases(t *testing.T) {
	p := openPlay(t, "lab=raft&setup=free")
	leader, _ := p.elect()
	p.choose(leader)
	p.operate("put", map[string]any{"value": 7})
	p.catch()
	p.keys("m")
	p.operate("drop", nil)
	p.operate("crash", nil)
	p.fill("#speed", "3") // the length of its frames must not matter
	p.click("#run")
	p.until("session.frame.now > 4e9")
	p.click("#run")
	link, digest := p.shared()

	dir := t.TempDir()
	p.do(send(browser.SetDownloadBehavior,
		browser.SetDownloadBehaviorParams{Behavior: "allow", DownloadPath: dir}))
	p.click("#share")
	p.click("#copy")
	p.until(find("#shared") + "?.textContent")
	p.click("#export")
	p.keys(kb.Escape)
	path := filepath.Join(dir, "raft-free.case")
	var file []byte
	require.Eventually(t, func() bool {
		file, _ = os.ReadFile(path)
		return len(file) > 0
	}, time.Minute, 10*time.Millisecond)

	t.Run("native", func(t *testing.T) {
		replay := exec.Command("go", "run", "./main/lab", "replay", path)
		replay.Dir = "../../.."
		out, err := replay.CombinedOutput()
		require.NoError(t, err, "%s", out)
		require.Contains(t, string(out), digest)
	})
	same := func(p *player) {
		p.t.Helper()
		require.Empty(p.t, p.text("#notice"))
		require.True(p.t, p.has(`#stage .down[data-node="`+leader+`"]`))
		_, again := p.shared()
		require.Equal(p.t, digest, again)
	}
	t.Run("link", func(t *testing.T) {
		p := p.in(t)
		p.load(strings.TrimPrefix(link, p.page))
		same(p)
	})
	t.Run("file", func(t *testing.T) {
		p := p.in(t)
		p.visit("raft", "two-leaders") // which has an engine of its own
		p.upload("saved.txt", []byte("\ufeff"+strings.ReplaceAll(string(file), "\n", "\r\n")))
		same(p)
	})
	const markup = `<img src=x onerror=alert(1)>`
	t.Run("bad files", func(t *testing.T) {
		p := p.in(t)
		for name, c := range map[string]struct{ content, says string }{
			"empty":  {"", "empty"},
			"large":  {strings.Repeat("x", 2<<20), "too large"},
			"binary": {"\x00\x01\x02", "damaged"},
			"markup": {`{"case":"play/` + markup + `/free","seed":1}`, ""},
		} {
			p.upload(name, []byte(c.content))
			require.NotEmpty(t, p.text("#notice"), name)
			require.Contains(t, p.text("#notice"), c.says, name)
			require.Zero(t, p.count("img"))
			p.click("#dismiss")
		}
		same(p) // nothing is lost
	})
	t.Run("bad links", func(t *testing.T) {
		p := p.in(t)
		_, fragment, _ := strings.Cut(link, "#")
		for _, c := range []struct{ fragment, says string }{
			{fragment[:len(fragment)-9], "damaged"},
			{"lab=raft&case=" + url.QueryEscape(markup), "damaged"},
			{"lab=raft&case=%ff%", "damaged"},
			{"lab=raft&case=", "cut off"},
			{"lab=raft&case=" + strings.Repeat("A", 100_000), "too long"},
			{"lab=raft&case=" + strings.Repeat("A", 500_000), "too long"},
			{"lab=" + url.QueryEscape(markup), markup},
		} {
			run(t, p.tab, "location.hash = `"+c.fragment+"`")
			p.until(find("#notice p") + "&& !engine.busy()")
			require.Contains(t, p.text("#notice"), c.says)
			require.Zero(t, p.count("img"))
			require.Equal(t, 5, p.count("#stage .node.up"), "the lab has opened without it")
			p.click("#dismiss")
		}
	})
}

// TestPlayEngineFails gives the page a worker that dies of one action and hangs at another.
func TestPlayEngineFails(t *testing.T) {
	site := maps.Clone(playSite(t))
	site["play/worker.js"] = &fstest.MapFile{Data: []byte(string(site["play/worker.js"].Data) + `
		const healthy = onmessage;
		onmessage = e => {
			if (String(e.data).includes('"op":"isolate"')) throw new Error('<b>panic</b>');
			while (String(e.data).includes('"op":"pause"'));
			healthy(e);
		};`)}
	p := newPlayer(t, site)
	p.load("#lab=raft&setup=free")
	p.rest()
	p.choose("raft/1")
	p.operate("crash", nil)
	revive := func() {
		p.click("#remedy")
		require.Empty(t, p.text("#notice"))
		require.True(t, p.has(`#stage .down[data-node="raft/1"]`), "the user's actions are kept")
		p.choose("raft/0")
	}

	p.choose("raft/0")
	p.click("[data-op=isolate] button")
	require.Contains(t, p.text("#notice"), "The simulator has stopped")
	require.Contains(t, p.text("#notice pre"), "<b>panic</b>")
	revive()

	run(t, p.tab, "engine.patience.warn = 50, "+find("[data-op=pause] button")+".click()")
	p.until(find("#notice p") + "?.textContent.includes('not answered')")
	p.click("#remedy")
	require.Contains(t, p.text("#notice"), "was stopped")
	run(t, p.tab, "engine.patience.warn = 60000")
	revive()
}

// TestPlayDamagedProgram opens a site whose program was cut short.
func TestPlayDamagedProgram(t *testing.T) {
	site := maps.Clone(playSite(t))
	for name, file := range site {
		if strings.Contains(name, ".wasm") {
			site[name] = &fstest.MapFile{Data: file.Data[:1000]}
		}
	}
	p := newPlayer(t, site)
	p.do(chromedp.Navigate(p.page))
	p.until(find("#notice p"))
	require.Contains(t, p.text("#notice"), "could not load")
}
