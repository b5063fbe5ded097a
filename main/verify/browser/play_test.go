package browser

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var builtSite = flag.String("site", "", "test the playground that lab site has written to `DIR`")

var playFiles struct {
	sync.Mutex
	fstest.MapFS
}

// playSite returns the files of lab site, which it builds once. They must not be changed.
func playSite(tb testing.TB) fstest.MapFS {
	tb.Helper()
	playFiles.Lock()
	defer playFiles.Unlock()
	if playFiles.MapFS == nil {
		dir, files := *builtSite, fstest.MapFS{}
		if dir == "" {
			dir = filepath.Join(tb.TempDir(), "site")
			command(tb, tb.TempDir(), "run", "./main/lab", "site", "-o", dir)
		}
		require.NoError(tb, fs.WalkDir(os.DirFS(dir), ".",
			func(name string, d fs.DirEntry, err error) error {
				if err != nil || d.IsDir() {
					return err
				}
				data, err := os.ReadFile(filepath.Join(dir, name))
				files[name] = &fstest.MapFile{Data: data}
				return err
			}))
		playFiles.MapFS = files
	}
	return playFiles.MapFS
}

// TestPlaySize bounds the program that a page loads, which the site has gzipped.
func TestPlaySize(t *testing.T) {
	files := playSite(t)
	programs, err := fs.Glob(files, "play/*.wasm.gz")
	require.NoError(t, err)
	require.NotEmpty(t, programs)
	for _, name := range programs {
		t.Log(name, len(files[name].Data))
		assert.LessOrEqual(t, len(files[name].Data), 5_000_000, name)
	}
}

// A player uses a playground as a person does, with mouse and keyboard.
type player struct {
	t    testing.TB
	tab  context.Context
	page string // the address without its fragment
	said *console
}

// newPlayer serves a site below a folder, as any host might, and starts a browser. When the test
// ends, the console must be silent, and no request must have gone elsewhere.
func newPlayer(tb testing.TB, site fs.FS) *player {
	tb.Helper()
	server := httptest.NewServer(http.StripPrefix("/some/folder", http.FileServerFS(site)))
	tb.Cleanup(server.Close)
	p := &player{t: tb, tab: start(tb, 1366, 768), page: server.URL + "/some/folder/play/"}
	p.said = listen(tb, p.tab)
	foreign := &console{}
	require.NoError(tb, chromedp.Listen(p.tab, func(event any) {
		if e, ok := event.(*network.EventRequestWillBeSent); ok {
			url := strings.TrimPrefix(e.Request.URL, "blob:")
			if !strings.HasPrefix(url, server.URL+"/") && !strings.HasPrefix(url, "data:") {
				foreign.mu.Lock()
				defer foreign.mu.Unlock()
				foreign.lines = append(foreign.lines, "a request for "+url)
			}
		}
	}))
	tb.Cleanup(func() {
		p.said.quiet(tb)
		foreign.quiet(tb)
	})
	p.do(chromedp.EmulateViewport(1366, 768))
	return p
}

// openPlay opens the playground with a fragment such as "lab=raft". It is paused at its beginning.
func openPlay(tb testing.TB, fragment string) *player {
	tb.Helper()
	p := newPlayer(tb, playSite(tb))
	p.load("#" + fragment)
	p.rest()
	return p
}

// in returns the player for a subtest.
func (p player) in(tb testing.TB) *player {
	p.t = tb
	return &p
}

// load loads the page anew with a query or a fragment, and waits for the first picture.
func (p *player) load(rest string) {
	p.t.Helper()
	p.do(chromedp.Navigate("about:blank"), open(p.page+rest))
}

// rest starts a run over that has begun by itself.
func (p *player) rest() {
	p.t.Helper()
	if eval[bool](p.t, p.tab, "session.running") {
		p.click("#over")
	}
	p.settle()
}

// visit goes to another setup by the page's links. It is paused at its beginning.
func (p *player) visit(lab, setup string) {
	p.t.Helper()
	if eval[string](p.t, p.tab, "session.lab.id") != lab {
		p.navigate(fmt.Sprintf(`#labs a[href="#lab=%s"]`, lab))
		p.until(fmt.Sprintf("session.lab.id === %q", lab))
	}
	there := fmt.Sprintf("session.setup.id === %q && !scene.current()", setup)
	if link := fmt.Sprintf(`#setups a[href$="setup=%s"]`, setup); !p.has(link) {
		// Only a switch leads to this setup.
		run(p.t, p.tab, fmt.Sprintf("location.hash = address.of(%q, %q)", lab, setup))
	} else if !eval[bool](p.t, p.tab, there) {
		p.navigate(link)
	}
	p.until(there + " && !engine.busy()")
	p.rest()
}

// navigate follows a link of the page's head, which a phone has in a menu.
func (p *player) navigate(link string) {
	p.t.Helper()
	if eval[bool](p.t, p.tab, "byId('menu').checkVisibility()") {
		p.click("#menu")
	}
	p.click(link)
}

// tabs opens the experts' panels, and returns the names of their tabs.
func (p *player) tabs() []string {
	p.t.Helper()
	if !p.has("#tablist") {
		p.click("#expert > summary")
		drawn(p.t, p.tab)
	}
	p.until(find("#tablist button"))
	return eval[[]string](p.t, p.tab, "[...byId('tablist').children].map(tab => tab.dataset.key)")
}

// expert opens one of the experts' panels.
func (p *player) expert(tab string) {
	p.t.Helper()
	require.Contains(p.t, p.tabs(), tab)
	p.click("#tab-" + tab)
}

func (p *player) do(actions ...chromedp.Action[chromedp.Void]) {
	p.t.Helper()
	require.NoError(p.t, chromedp.Do(p.tab, chromedp.Steps(actions...)))
}

// prefer sets a preference of the user's system, such as prefers-color-scheme.
func (p *player) prefer(name, value string) {
	p.t.Helper()
	p.do(send(emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
		Features: []*emulation.MediaFeature{{Name: name, Value: value}}}))
}

// until waits until a JavaScript expression is true.
func (p *player) until(expression string) {
	p.t.Helper()
	late, err := chromedp.Run(p.tab, chromedp.Evaluate[string](`(async () => {
		for (const end = Date.now() + 240000; Date.now() < end; ) {
			if (`+expression+`) return '';
			await new Promise(wake => setTimeout(wake, 5));
		}
		return 'the page says: ' + document.getElementById('notice').textContent;
	})()`, chromedp.EvalAwaitPromise))
	require.NoError(p.t, err, expression)
	require.Empty(p.t, late, expression)
}

// settle waits until the engine has done what it was asked, unless time is running.
func (p *player) settle() {
	p.t.Helper()
	p.until("session.running || !engine.busy() && session.target === undefined")
}

// find returns JavaScript for the first visible element that a selector matches.
func find(selector string) string {
	quoted, _ := json.Marshal(selector) // a string can't fail
	return fmt.Sprintf("[...document.querySelectorAll(%s)].find(e => e.checkVisibility())", quoted)
}

// has reports whether an element is visible.
func (p *player) has(selector string) bool {
	p.t.Helper()
	return eval[bool](p.t, p.tab, "Boolean("+find(selector)+")")
}

// click clicks the middle of an element with the mouse. Nothing may cover it.
func (p *player) click(selector string) {
	p.t.Helper()
	at := eval[[]float64](p.t, p.tab, `(e => {
		if (!e) return [];
		e.scrollIntoView({ block: 'nearest', inline: 'nearest' });
		const r = e.getBoundingClientRect(), at = [r.x + r.width / 2, r.y + r.height / 2];
		return e.contains(document.elementFromPoint(...at)) ? at : [];
	})(`+find(selector)+")")
	require.NotEmpty(p.t, at, "%s is missing or covered", selector)
	p.do(chromedp.MouseClickXY(at[0], at[1]))
	p.settle()
}

// keys types.
func (p *player) keys(keys string, options ...chromedp.KeyOption) {
	p.t.Helper()
	p.do(chromedp.KeyEvent(keys, options...))
	p.settle()
}

// fill gives a field or a menu the focus and a value.
func (p *player) fill(selector, value string) {
	p.t.Helper()
	quoted, _ := json.Marshal(value)
	require.Equal(p.t, value, eval[string](p.t, p.tab, fmt.Sprintf(`(e => {
		e.focus();
		e.value = %s;
		for (const type of ['input', 'change'])
			e.dispatchEvent(new Event(type, { bubbles: true }));
		return e.value;
	})(%s)`, quoted, find(selector))), selector)
}

func (p *player) text(selector string) string {
	p.t.Helper()
	return eval[string](p.t, p.tab, find(selector)+"?.textContent ?? ''")
}

// now returns the virtual time.
func (p *player) now() time.Duration {
	p.t.Helper()
	return eval[time.Duration](p.t, p.tab, "session.frame.now")
}

// goTo types a virtual time into the page.
func (p *player) goTo(at time.Duration) {
	p.t.Helper()
	p.fill("#time", fmt.Sprintf("%.6f", at.Seconds()))
	p.keys(kb.Enter)
}

// choose clicks a node.
func (p *player) choose(node string) {
	p.t.Helper()
	figure := fmt.Sprintf(`#stage [data-node=%q]`, node)
	if !p.has(figure + "[aria-pressed=true]") {
		p.click(figure + " .body")
	}
}

// operate fills in the form of a control and sends it. The engine must take it.
func (p *player) operate(op string, arg map[string]any) {
	p.t.Helper()
	form := fmt.Sprintf("form[data-op=%q] ", op)
	for name, value := range arg {
		field := form + fmt.Sprintf("[name=%q]", name)
		nodes, several := value.([]any)
		if !several {
			p.fill(field, fmt.Sprint(value))
			continue
		}
		for p.has(field + ":checked") {
			p.click(field + ":checked")
		}
		for _, node := range nodes {
			p.click(field + fmt.Sprintf("[value=%q]", node))
		}
	}
	p.click(form + "button")
	require.Empty(p.t, p.text("#notice"), "%s %v", op, arg)
}

// shoot takes a screenshot of the whole page if -shots is set.
func (p *player) shoot(name string) {
	p.t.Helper()
	if *shots == "" {
		return
	}
	run(p.t, p.tab, "scrollTo(0, 0)")
	png, err := chromedp.Run(p.tab, chromedp.FullScreenshot(100))
	require.NoError(p.t, err)
	require.NoError(p.t, os.MkdirAll(*shots, 0o755))
	require.NoError(p.t, os.WriteFile(filepath.Join(*shots, "play-"+name+".png"), png, 0o644))
}

// playLab is a lab in labs.json.
type playLab struct {
	ID     string
	Setups []struct{ ID, Solution string }
}

func playLabs(tb testing.TB) []playLab {
	tb.Helper()
	var manifest struct{ Labs []playLab }
	require.NoError(tb, json.Unmarshal(playSite(tb)["play/labs.json"].Data, &manifest))
	require.NotEmpty(tb, manifest.Labs)
	return manifest.Labs
}
