package browser

import (
	_ "embed"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestPlayLooks looks at every playground on a laptop and a phone, in both languages and themes.
func TestPlayLooks(t *testing.T) {
	p := openPlay(t, "")
	for _, lab := range playLabs(t) {
		t.Run(lab.ID, func(t *testing.T) {
			p := p.in(t)
			p.visit(lab.ID, lab.Setups[0].ID)
			// What a visitor sees after 15 seconds, and a message.
			p.goTo(p.now() + eval[time.Duration](t, p.tab, "Math.round(session.lab.speed * 15e9)"))
			for i := 0; i < 4 && !p.has("#stage .message"); i++ {
				p.click("#step")
			}
			for _, size := range [][2]int64{{390, 844}, {1366, 768}} {
				p.do(chromedp.EmulateViewport(size[0], size[1]))
				for _, lang := range []string{"en", "zh"} {
					for _, theme := range []string{"dark", "light"} {
						p.prefer("prefers-color-scheme", theme)
						drawn(t, p.tab)
						name := fmt.Sprintf("%s-%d-%s-%s", lab.ID, size[0], lang, theme)
						p.shoot(name)
						assert.Empty(t, eval[[]string](t, p.tab, flaws), name)
						assert.Empty(t, eval[[]string](t, p.tab, faintTexts), name)
					}
					p.click("button.language")
				}
			}
			p.click("button.language")
			for _, tab := range p.tabs() {
				p.expert(tab)
				assert.Empty(t, eval[[]string](t, p.tab, flaws), tab)
				assert.Empty(t, eval[[]string](t, p.tab, faintTexts), tab)
			}
			p.click("#expert > summary")
			p.click("button.language")
		})
	}
}

// TestPlayOnAPhone goes to every setup by the menu, and selects each node.
func TestPlayOnAPhone(t *testing.T) {
	p := openPlay(t, "")
	p.do(chromedp.EmulateViewport(390, 844))
	for _, lab := range playLabs(t) {
		for _, setup := range lab.Setups {
			p.visit(lab.ID, setup.ID)
			for _, node := range eval[[]string](t, p.tab, "session.frame.nodes.map(n => n.id)") {
				p.choose(node)
				drawn(t, p.tab)
				assert.Empty(t, eval[[]string](t, p.tab, flaws), "%s %s", setup.ID, node)
			}
		}
	}
}

// flaws lists what is wrong with the looks of a page of the site: labels that overlap, a picture
// and actions that don't fit on a phone's screen, IDs outside the experts' panels, and English
// sentences on a Chinese page.
//
//go:embed testdata/flaws.js
var flaws string

// TestPlayFlawsAreFound spoils the page in each way that flaws looks for.
func TestPlayFlawsAreFound(t *testing.T) {
	p := openPlay(t, "lab=raft")
	p.do(chromedp.EmulateViewport(390, 844))
	p.click("button.language")
	require.Empty(t, eval[[]string](t, p.tab, flaws))
	run(t, p.tab, `byId('latest').replaceChildren(h('p', {}, 'raft/2'),
		h('p', {}, 'this is English'),
		h('p', {style: 'height:50vh'}), h('p', {style: 'margin-left:-3rem'}, '重叠'))`)
	found := strings.Join(eval[[]string](t, p.tab, flaws), "\n")
	for _, flaw := range []string{"experts: raft/2", "in English", "overlaps “重叠”", "take"} {
		require.Contains(t, found, flaw)
	}
}
