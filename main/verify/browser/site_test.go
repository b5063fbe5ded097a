package browser

import (
	"bufio"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// labPlay starts lab play, and returns the address that it prints.
func labPlay(t *testing.T, args ...string) string {
	t.Helper()
	dir := t.TempDir()
	command(t, dir, "build", "-o", dir, "./main/lab")
	c := exec.CommandContext(t.Context(), filepath.Join(dir, "lab"),
		append([]string{"play", "-port", "0"}, args...)...)
	c.Dir, c.Env, c.Stderr = "../../..", append(os.Environ(), "TMPDIR="+dir, "LAB_LANG="), os.Stderr
	c.Cancel = func() error { return c.Process.Signal(os.Interrupt) } // so that it cleans up
	out, err := c.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, c.Start())
	t.Cleanup(func() { _ = c.Wait() }) // the end of the test cancels it

	for lines := bufio.NewScanner(out); lines.Scan(); {
		if strings.HasPrefix(lines.Text(), "http://") {
			return lines.Text()
		}
	}
	require.FailNow(t, "lab play has printed no address")
	return ""
}

// links returns the targets of the page's links as they are written. All must be relative.
func (p *player) links() (all []*url.URL) {
	p.t.Helper()
	for _, href := range eval[[]string](p.t, p.tab,
		"[...document.links].map(a => a.getAttribute('href'))") {
		link, err := url.Parse(href)
		require.NoError(p.t, err)
		require.False(p.t, link.IsAbs() || strings.HasPrefix(href, "/"), href)
		all = append(all, link)
	}
	return all
}

// looks checks a page on a laptop and a phone, in both languages and themes. Its titles are the
// English and the Chinese one. It begins and ends in English, with the details closed.
func (p *player) looks(name string, titles ...string) {
	p.t.Helper()
	for _, size := range [][2]int64{{390, 844}, {1366, 768}} {
		p.do(chromedp.EmulateViewport(size[0], size[1]))
		for i, lang := range []string{"en", "zh"} {
			require.Equal(p.t, titles[i], p.text("h1"))
			require.Equal(p.t, titles[i], eval[string](p.t, p.tab, "document.title"))
			text := eval[string](p.t, p.tab, "document.body.innerText")
			assert.NotRegexp(p.t, `\b(site|play|words)\.[a-z]|undefined|NaN`, text)
			if lang == "zh" {
				assert.Contains(p.t, text, "由模型生成")
				assert.NotRegexp(p.t, `(?i)\b(the|and)\b`, text)
			}
			const toggle = "document.querySelectorAll('details').forEach(d => d.open = !d.open)"
			for range 2 {
				assert.Empty(p.t, eval[[]string](p.t, p.tab, flaws), "%s %v %s", name, size, lang)
				run(p.t, p.tab, toggle)
			}
			for _, theme := range []string{"dark", "light"} {
				p.prefer("prefers-color-scheme", theme)
				view := fmt.Sprintf("%s-%d-%s-%s", name, size[0], lang, theme)
				p.shoot(view)
				assert.LessOrEqual(p.t,
					eval[int64](p.t, p.tab, "document.documentElement.scrollWidth"), size[0], view)
				assert.Empty(p.t, eval[[]string](p.t, p.tab, faintTexts), view)
			}
			p.enter("button.language")
		}
	}
}

// enter uses a link or a button with the keyboard.
func (p *player) enter(selector string) {
	p.t.Helper()
	run(p.t, p.tab, find(selector)+".focus()")
	p.do(chromedp.KeyEvent(kb.Enter))
}

// reach waits for the page with a title, through whatever pages come before it.
func (p *player) reach(title string) {
	p.t.Helper()
	require.Eventually(p.t, func() bool {
		now, _ := chromedp.Run(p.tab, chromedp.Evaluate[string]( // it fails between two pages
			"document.readyState === 'complete' ? "+find("h1")+"?.textContent ?? '' : ''"))
		return now == title
	}, 6*time.Minute, 100*time.Millisecond, title)
}

const (
	frontTitle   = "Bitcoin has no boss. How do its machines agree on one ledger?"
	chineseTitle = "比特币没有老板，机器怎么记成同一本账？"
)

// TestSiteFrontPage follows the links of the front page of a site without tours.
func TestSiteFrontPage(t *testing.T) {
	site := playSite(t)
	p := newPlayer(t, site)
	p.do(chromedp.Navigate(p.page + "../index.html"))
	p.looks("front", frontTitle, chineseTitle)

	missing := map[string]bool{} // playgrounds and challenges
	for _, lab := range playLabs(t) {
		missing["lab="+lab.ID] = true
		for _, setup := range lab.Setups {
			if setup.Solution != "" {
				missing["lab="+lab.ID+"&setup="+setup.ID] = true
			}
		}
	}
	known := maps.Clone(missing)
	for _, link := range p.links() {
		if link.Path == "" {
			require.True(t, p.has("#"+link.Fragment), link)
			continue
		}
		_, err := fs.Stat(site, link.Path)
		require.NoError(t, err)
		require.True(t, link.Fragment == "" || known[link.Fragment], link)
		delete(missing, link.Fragment)
	}
	require.Empty(t, missing)

	// The language goes along, to a challenge and back.
	p.enter("button.language")
	p.enter("#raft summary")
	p.enter(`a[href$="setup=two-leaders"]`)
	p.reach("Raft")
	p.until(`session.setup?.id === "two-leaders" && language.current() === "zh"`)
	p.enter("#home")
	p.reach(chineseTitle)
}

// TestSiteOnDemand opens the table of protocols under lab play, which measures it only then.
func TestSiteOnDemand(t *testing.T) {
	front := labPlay(t)
	p := &player{t: t, tab: start(t, 1366, 768)}
	said := listen(t, p.tab)
	p.do(chromedp.Navigate(front))
	p.looks("path", frontTitle, chineseTitle)
	for _, link := range p.links() {
		answer, err := http.Head(front + link.Path) // which begins no recording
		require.NoError(t, err)
		require.NoError(t, answer.Body.Close())
		require.Contains(t, []int{http.StatusOK, http.StatusAccepted}, answer.StatusCode, link)
	}

	const table = `a[href^="tours/table.html"]`
	// With a fragment, as in the assignments' links to the tours.
	run(t, p.tab, find(table)+".setAttribute('href', 'tours/table.html#somewhere')")
	p.enter(table)
	p.reach("How machines agree")
	p.looks("table", "How machines agree", "机器如何达成一致")
	require.Regexp(t, `pbft\s+4\s+24\s`, eval[string](t, p.tab, "document.body.innerText"),
		"2n(n-1) messages")
	require.EqualValues(t, 5*7, eval[int64](t, p.tab,
		"document.querySelectorAll('main:not([hidden]) .compare span:has(a)').length"),
		"each protocol's answer to each question has a link")
	p.enter(`a[href="#en-pbft-7-lies"]`)
	p.until(find(".again b") + `?.textContent === "pbft, n = 7 · lies 2"`)
	for _, watch := range []string{"Watch it here", "在此观看"} {
		run(t, p.tab, find("td[data-run]")+".focus()")
		p.until("Boolean(" + find(".again a") + ")")
		require.Equal(t, watch, p.text(".again a"))
		require.Contains(t, p.text(".again"), "go run ./main/agreement -protocols om -n 4 -break")
		p.enter("button.language")
	}
	p.enter(".home a")
	p.reach(frontTitle)
	said.quiet(t)
}
