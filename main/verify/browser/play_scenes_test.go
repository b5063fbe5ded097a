package browser

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestPlayScenes plays every guided scene as it is worded: in English on a laptop, and in Chinese
// on a phone. Both must have the same history.
func TestPlayScenes(t *testing.T) {
	p := openPlay(t, "")
	p.prefer("prefers-reduced-motion", "reduce") // so that time leaps to the end of each step
	scenes := eval[[]string](t, p.tab,
		"session.site.labs.flatMap(l => scene.allOf(l).map(s => l.id + '/' + s.id))")
	steps := eval[[]string](t, p.tab, `session.site.labs.flatMap(l =>
		scene.allOf(l).flatMap(s => s.steps.map(step => [l.id, s.id, step.id].join('/'))))`)
	require.Subset(t, steps, slices.Collect(maps.Keys(claims)))
	require.Subset(t, steps, slices.Collect(maps.Keys(eventClaims)))
	for _, name := range scenes {
		t.Run(name, func(t *testing.T) {
			p := p.in(t)
			lab, id, _ := strings.Cut(name, "/")
			run(t, p.tab, fmt.Sprintf("location.hash = address.ofScene(%q, %q)", lab, id))
			p.until(fmt.Sprintf("session.lab.id === %q && scene.current()?.id === %q", lab, id))
			p.settle()
			var digests []string
			for _, reader := range []struct {
				lang, next    string
				width, height int64
			}{{"en", "Next", 1366, 768}, {"zh", "下一步", 390, 664}} {
				p.do(chromedp.EmulateViewport(reader.width, reader.height))
				run(t, p.tab, fmt.Sprintf("language.set(%q)", reader.lang))
				p.click("#again")
				for n := 1; ; n++ {
					drawn(t, p.tab)
					view := fmt.Sprintf("%s-%s-%s-%02d", lab, id, reader.lang, n)
					p.shoot(view)
					assert.Empty(t, eval[[]string](t, p.tab, flaws), view)
					assert.Empty(t, eval[[]string](t, p.tab, faintTexts), view)
					for _, part := range eval[[]string](t, p.tab, "scene.step().look ?? []") {
						assert.True(t, p.has("#picture "+part), "%s lacks %s", view, part)
					}
					step := eval[string](t, p.tab, "scene.step().id")
					p.checkClaims(name + "/" + step)
					if step == "outside" {
						assert.True(t, p.has("#latest.missed"), "the village's messages are lost")
					}
					if p.has("#leave") {
						break
					}
					p.obey(reader.next)
				}
				_, digest := p.shared()
				digests = append(digests, digest)
			}
			if !eval[bool](t, p.tab, "scene.current().steps.some(s => s.edit)") {
				require.Equal(t, digests[0], digests[1])
			}
		})
	}
}

var quotation = regexp.MustCompile(`“([^”]+)”`)

// obey does what a scene's sentence says: it presses the button whose words the sentence quotes,
// or else the one that says next. Then it waits for the next sentence.
func (p *player) obey(next string) {
	p.t.Helper()
	sentence, progress := p.text("#sentence"), p.text("#progress")
	labels := []string{next}
	for _, quoted := range quotation.FindAllStringSubmatch(sentence, -1) {
		labels = append(labels, quoted[1])
	}
	// In a form of the picture, the reader types what the sentence says.
	form := fmt.Sprintf("#picture [data-op=%q] ",
		eval[string](p.t, p.tab, "scene.step().do?.op ?? ''"))
	for name, value := range eval[map[string]any](p.t, p.tab, "scene.step().do?.arg ?? {}") {
		if field := form + fmt.Sprintf("[name=%q]", name); p.has(field) {
			require.Contains(p.t, sentence, fmt.Sprint(value))
			p.fill(field, fmt.Sprint(value))
		}
	}
	p.pressWords("#cue, #picture", labels...)
	p.until(fmt.Sprintf("byId('progress').textContent !== %q || !scene.current() || %s", progress,
		find("#notice p")))
	require.Empty(p.t, p.text("#notice"), sentence)
	require.True(p.t, p.has("#sentence"), "the scene has ended at: %s", sentence)
}

// pressWords clicks the one visible button within some elements that has one of the labels.
func (p *player) pressWords(within string, labels ...string) {
	p.t.Helper()
	n := eval[int](p.t, p.tab, fmt.Sprintf(`[...document.querySelectorAll('button')].filter(b =>
		b.toggleAttribute('data-meant', b.checkVisibility() && b.closest(%q) !== null &&
			%q.split('|').includes(b.textContent))).length`, within, strings.Join(labels, "|")))
	require.Equal(p.t, 1, n, "buttons that say one of %q", labels)
	p.click("[data-meant]")
}

// TestPlaySceneControls lets time run through some steps of Raft's scene, goes back, and leaves
// it.
func TestPlaySceneControls(t *testing.T) {
	p := openPlay(t, "lab=raft")
	at := func(n int) {
		t.Helper()
		p.until(fmt.Sprintf("byId('progress').innerText.startsWith('%d of') && !engine.busy()", n))
	}
	require.False(t, p.has("#inspector") || p.has("#lens") || p.has("#transport"))
	p.click("#onward")
	p.keys(kb.ArrowRight)
	at(3)
	require.Contains(t, p.text("#latest"), "I'd like to lead, term 1.")
	require.Equal(t, 1, p.count(".votes .term1"), "her own vote")
	for n := 4; n <= 8; n++ {
		p.keys(kb.ArrowRight)
		p.until("!engine.busy() || session.running")
		run(t, p.tab, "byId('skip')?.click()")
		at(n)
	}
	stopped := p.now()
	require.Contains(t, p.text("#latest.held"), "Dev → Cleo")
	p.pressWords("#cue", "Drop")
	at(9)
	require.Equal(t, []string{"1", "0"}, p.indexes("raft/3"), "the leader has not heard from Dev")
	require.Equal(t, 1, p.count(".notebooks .committed"))

	p.click("#previous")
	at(8)
	require.Equal(t, stopped, p.now())
	require.Contains(t, p.text("#latest.held"), "Dev → Cleo")
	require.Zero(t, p.count(".notebooks .committed"))

	link, _ := p.shared()
	p.load(strings.TrimPrefix(link, p.page))
	require.Equal(t, stopped, p.now())
	require.True(t, p.has("#inspector"), "a link opens the run as free play")
	p.click("#switch input")
	p.until("session.setup.id === 'free'")
}

// runOn lets time run until the page stops it.
func (p *player) runOn() {
	p.t.Helper()
	before := p.now()
	p.click("#run")
	p.until(fmt.Sprintf("!session.running && !engine.busy() && session.frame.now > %d", before))
}

// selected returns the selected node.
func (p *player) selected() string {
	p.t.Helper()
	return p.attribute("#stage .node[aria-pressed=true]", "data-node")
}

// pressAt selects a node, and presses the buttons with these labels.
func (p *player) pressAt(node string, labels ...string) {
	p.t.Helper()
	p.choose(node)
	for _, label := range labels {
		p.pressWords("#inspector", label)
		require.Empty(p.t, p.text("#notice"), "%s %s", label, node)
	}
}

// pass lets time pass.
func (p *player) pass(d time.Duration) {
	p.t.Helper()
	p.goTo(p.now() + d)
}

// TestPlayAdvice follows the hints and things to try that depend on a moment, word by word. No
// step needs a quick hand: time stands still unless it is told to run.
func TestPlayAdvice(t *testing.T) {
	p := openPlay(t, "")
	on, wait := (*player).pressAt, (*player).pass
	others := func(of ...string) (rest []any) {
		for k := range 5 {
			if name := fmt.Sprint("raft/", k); !strings.Contains(strings.Join(of, " "), name) {
				rest = append(rest, name)
			}
		}
		return rest
	}
	for name, follow := range map[string]func(p *player){
		"raft/lost-commit": func(p *player) {
			leader, behind := p.elect()
			on(p, behind, "Isolate")
			on(p, leader, "Write")
			wait(p, 200*time.Millisecond)
			on(p, leader, "Crash")
			on(p, others(leader, behind)[0].(string), "Crash", "Restart")
			on(p, behind, "Reconnect", "Time out")
			p.runOn()
			require.Equal(p.t, "✗", p.text(`.notebooks [data-key="`+behind+`"] .lost`))
		},
		"raft/stale-read": func(p *player) {
			old, _ := p.elect()
			p.choose(old)
			p.operate("put", map[string]any{"value": 1}) // the form keeps what other tests typed
			wait(p, 200*time.Millisecond)
			on(p, old, "Freeze", "Isolate")
			leader, _ := p.elect()
			p.choose(leader)
			p.operate("put", map[string]any{"value": 2})
			wait(p, 200*time.Millisecond)
			on(p, old, "Read", "Resume")
			require.Contains(p.t, p.text(".orders :last-child.slip"), "saw “1”")
		},
		"raft/two-leaders": func(p *player) {
			p.pressWords("#transport", "Start over")
			p.choose("raft/0")
			p.operate("cut", map[string]any{"to": "raft/1"})
			on(p, "raft/0", "Time out")
			on(p, "raft/1", "Time out")
			p.runOn()
			p.operate("delay", nil)
			for len(p.leaders()) == 0 {
				p.runOn()
			}
			on(p, p.selected(), "Isolate")
			on(p, "raft/2", "Crash", "Restart")
			for i := 0; i < 5 && !p.has("#verdict .outcome"); i++ {
				p.runOn()
			}
		},
		"raft/figure-8": func(p *player) {
			first, second := p.elect()
			p.operate("partition", map[string]any{"side": []any{first, second}})
			p.choose(first)
			p.operate("put", map[string]any{"value": 1})
			p.runOn()
			rival := p.selected()
			on(p, rival, "Isolate")
			p.operate("put", map[string]any{"value": 2})
			on(p, rival, "Crash")
			third := others(first, second, rival)[0]
			p.operate("partition", map[string]any{"side": []any{first, second, third}})
			wait(p, 2*time.Second)
			on(p, first, "Crash")
			on(p, second, "Crash")
			p.pressWords("#world", "Heal the network")
			on(p, rival, "Restart")
			for i := 0; i < 5 && !p.has("#verdict .outcome"); i++ {
				on(p, rival, "Time out")
				wait(p, 100*time.Millisecond)
			}
		},
		"store/stale-read": func(p *player) {
			old := p.leaders()[0]
			on(p, old, "Freeze")
			p.operate("partition", map[string]any{"side": []any{old, "client/1"}})
			on(p, "client/0", "Put")
			wait(p, 3*time.Second)
			require.Contains(p.t, p.text(".customer .slip"), "done")
			on(p, "client/1", "Get")
			on(p, old, "Resume")
			wait(p, time.Second)
		},
		"store/append-twice": func(p *player) {
			on(p, "client/0", "Append")
			p.runOn()
			require.Contains(p.t, p.text("#latest.held"), "→ BossDone.")
			p.pressWords("#inspector", "Drop")
			wait(p, 3*time.Second)
			on(p, "client/0", "Get")
			wait(p, time.Second)
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := p.in(t)
			lab, setup, _ := strings.Cut(name, "/")
			p.visit(lab, setup)
			p.fill("#speed", "1")
			for p.has("#hint") {
				p.click("#hint")
			}
			follow(p)
			require.Equal(t, "You solved it!", p.text("#verdict h2"))
		})
	}
}
