package browser

import (
	"context"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"
)

// inFrame is the beginning of an expression about the first run in a tour.
const inFrame = "document.querySelector('.run iframe').contentWindow"

// tourOf makes the tour of a lab and returns its address.
func tourOf(t *testing.T, lab string) string {
	t.Helper()
	dir := t.TempDir()
	command(t, dir, "run", "./main/lab", "tour", lab, "-o", filepath.Join(dir, "tour.html"))
	return "file://" + filepath.Join(dir, "tour.html")
}

// ready waits for the program of the first run.
func ready(t *testing.T, tab context.Context) {
	t.Helper()
	require.Eventually(t, func() bool {
		return eval[bool](t, tab, "document.querySelector('.run iframe')?.contentDocument"+
			"?.documentElement?.dataset.ready === 'true'")
	}, 20*time.Second, 50*time.Millisecond)
}

// TestTour reads a tour on a laptop and on a phone: nothing is wider than the window, a run can be
// stepped through by keyboard, and a source file opens above the text.
func TestTour(t *testing.T) {
	url := tourOf(t, "raft")
	for _, size := range [][2]int{{1280, 720}, {390, 800}} {
		t.Run(fmt.Sprintf("%dx%d", size[0], size[1]), func(t *testing.T) {
			tab := start(t, size[0], size[1])
			said := listen(t, tab)
			require.NoError(t, chromedp.Do(tab, chromedp.Navigate(url)))
			require.LessOrEqual(t, eval[int](t, tab, "document.documentElement.scrollWidth"),
				eval[int](t, tab, "innerWidth"), "the page does not scroll sideways")
			run(t, tab, "document.querySelector('.run').scrollIntoView()")
			ready(t, tab)
			shoot(t, tab, fmt.Sprintf("tour-%d", size[0]))
			require.LessOrEqual(t,
				eval[int](t, tab, inFrame+".document.documentElement.scrollWidth"),
				eval[int](t, tab, inFrame+".innerWidth"), "nor does a run")
			require.Greater(t,
				eval[int](t, tab, inFrame+".document.getElementById('state').clientHeight"), 100,
				"the state table has room for its rows")

			run(t, tab, inFrame+".document.getElementById('scroll').focus()")
			const selected = inFrame + ".document.querySelector('#event h2').textContent"
			before := eval[string](t, tab, selected)
			require.NoError(t, chromedp.Do(tab, chromedp.KeyEvent(kb.ArrowRight)))
			require.NotEqual(t, before, eval[string](t, tab, selected))

			// The run follows the page's switch, and stays at its event.
			before = eval[string](t, tab, selected)
			require.NoError(t, chromedp.Do(tab, chromedp.Click(chromedp.CSS("button.language"))))
			require.Equal(t, "▶ 播放", eval[string](t, tab,
				inFrame+".document.getElementById('play').textContent"))
			require.Equal(t, before, eval[string](t, tab, selected))
			run(t, tab, inFrame+".document.getElementById('chats').click()")
			require.Positive(t, eval[int](t, tab,
				inFrame+".document.querySelectorAll('.bubble').length"))
			shoot(t, tab, fmt.Sprintf("tour-chat-%d", size[0]))

			run(t, tab, `document.querySelector('a[href^="#src-"]').click()`)
			require.True(t, eval[bool](t, tab, "document.getElementById('file').open"))
			shoot(t, tab, fmt.Sprintf("tour-source-%d", size[0]))
			require.NoError(t, chromedp.Do(tab, chromedp.KeyEvent(kb.Escape)))
			require.False(t, eval[bool](t, tab, "document.getElementById('file').open"))
			said.quiet(t)
		})
	}
}
