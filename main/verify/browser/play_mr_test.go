package browser

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/require"
)

// TestPlayMapReduce follows the things to try, and counts texts that are hard to draw.
func TestPlayMapReduce(t *testing.T) {
	const firstPage = ".pages > :first-child "
	p := openPlay(t, "lab=mr&setup=free")
	finish := func() {
		t.Helper()
		p.goTo(p.now().Truncate(time.Millisecond) + 30*time.Second)
		require.Contains(t, p.text(".mr .result"), "gets the same counts")
	}

	p.click("#next")
	p.pressWords("#picture", "Count the words")
	p.runOn()
	require.Contains(t, p.text("#latest.held"), "Boss → AnnCount the words on page 1.")
	p.choose("mr/worker0")
	p.pressWords("#inspector", "Crash")
	finish()
	require.True(t, p.has(firstPage+".holder.lost + .holder.done"))
	require.Contains(t, p.text(".pile.pile0"), "sea3+3= 6")

	p.click("#next")
	p.pressWords("#picture", "Count the words")
	p.runOn()
	p.pressWords("#inspector", "Crash")
	p.pressWords("#inspector", "Restart")
	finish()
	require.Equal(t, 1, p.count(firstPage+".holder"), "the page is counted once")

	var numbers strings.Builder
	for i := 0; numbers.Len() < 15_990; i++ {
		fmt.Fprint(&numbers, i, " ")
	}
	p.do(chromedp.EmulateViewport(390, 844))
	for text, says := range map[string]string{
		"": "no words", "?!": "no words", strings.Repeat("字", 6000): "has 18000 bytes",
	} {
		p.fill("#picture textarea", text)
		p.pressWords("#picture", "Count the words")
		require.Contains(t, p.text("#notice"), says)
		p.click("#dismiss")
	}
	for _, c := range []struct{ text, shows string }{
		{"<img src=x> <img> 三三", "img1+1= 2"},
		{"one", "one1"},
		{strings.Repeat("w", 16_000), "w…1"},
		{strings.Repeat("a ", 8000), "= 8000"},
		{numbers.String(), " more"},
		{strings.Repeat("the cat and the dog ", 700), "= 1400"},
	} {
		p.fill("#picture textarea", c.text)
		p.pressWords("#picture", "Count the words")
		finish()
		require.Contains(t, p.text(".piles"), c.shows)
		require.Zero(t, p.count("#picture img"))
		require.Empty(t, eval[[]string](t, p.tab, flaws), c.shows)
	}

	require.False(t, eval[bool](t, p.tab,
		`[...document.querySelectorAll('.pile bdi')].some(e => e.scrollWidth > e.clientWidth)`),
		"no sum crowds out its word")

	run(t, p.tab, "location.hash = address.ofScene('mr', 'story')")
	p.until("Boolean(scene.current())")
	p.click("#onward")
	p.fill("#cue textarea", "too few words")
	p.pressWords("#cue", "Count the words")
	p.until("!scene.current()")
	require.Contains(t, p.text("#notice"), "six words or more")
}
