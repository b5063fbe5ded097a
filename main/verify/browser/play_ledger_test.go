package browser

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"
)

// card returns the beginning of a selector within the card of a block.
func card(height int) string { return fmt.Sprintf(`.block[data-height="%d"] `, height) }

// TestPlayLedgerAdvice follows the ledger's things to try and its hints, by the words that they
// quote.
func TestPlayLedgerAdvice(t *testing.T) {
	p := openPlay(t, "lab=ledger&setup=free")
	press := func(label string) {
		t.Helper()
		require.Contains(t, p.text("#task"), "“"+label+"”")
		p.pressWords("#picture, #world", label)
		require.Empty(t, p.text("#notice"), label)
	}
	waitFor := func(condition func() bool) {
		t.Helper()
		for i := 0; !condition(); i++ {
			require.Less(t, i, 50)
			p.goTo(p.now().Truncate(time.Millisecond) + 10*time.Second)
		}
	}
	split := func() {
		t.Helper()
		p.click(`#world [value="pow/0"]`)
		p.click(`#world [value="pow/1"]`)
		press("Split the network")
	}
	challenge := func(setup string) {
		t.Helper()
		p.visit("ledger", setup)
		for p.has("#hint") {
			p.click("#hint")
		}
	}

	// The cards move on to the block that needs mining next.
	press("Your copy")
	p.click(`.strip [data-key="8"]`)
	p.click(card(8) + "[name=note]")
	p.keys("old")
	for height := 8; height <= 14; height++ {
		p.click(card(height) + "[data-op=search] button")
	}
	require.Equal(t, 14, p.count(".strip [data-state=valid]"))
	p.click("#over")

	p.click("#next")
	split()
	waitFor(func() bool { return p.has(".branches .tile.rival") })
	press("Heal the network")
	waitFor(func() bool { return p.has(".branches .tile.lost") && !p.has(".tile.rival") })
	require.Contains(t, p.text("#bubbles"), "My newest is block ")

	p.click("#next")
	press("Identities")
	press("Mine under these names")
	require.Contains(t, p.text(".shares"), "with 1000 identities")

	challenge("double-spend")
	for p.has("#world :checked[type=checkbox]") {
		p.click("#world :checked[type=checkbox]")
	}
	split()
	for _, shop := range []string{"alice", "bob"} {
		p.fill("#world [name=shop]", shop)
		press("Pay")
	}
	waitFor(func() bool { return strings.Count(p.text(".receipts"), "goods handed over") == 2 })
	press("Heal the network")
	waitFor(func() bool { return p.has("#verdict .won") })

	challenge("most-work")
	p.fill(".tools [name=height]", "8")
	press("Drop the rest")
	p.fill(".tools [name=blocks]", "7")
	press("Mine more")
	press("Publish my chain")
	waitFor(func() bool { return p.has("#verdict .won") })
}

// TestPlayLedgerNotes writes a note with an input method, and publishes an invalid block.
func TestPlayLedgerNotes(t *testing.T) {
	p := openPlay(t, "lab=ledger&setup=free")
	hash := func() string { return p.text(card(12) + ".hash code") }
	compose := func(text string) {
		t.Helper()
		p.do(send(input.ImeSetComposition, input.ImeSetCompositionParams{Text: text}))
		p.settle()
	}
	original := hash()
	p.click(card(12) + "[name=note]")
	compose("ni'hao")
	require.NotEqual(t, original, hash())
	compose(strings.Repeat("ni'hao'", 20))
	require.Empty(t, p.text("#notice"), "what is being composed may be longer than a note")
	p.do(send(input.InsertText, input.InsertTextParams{Text: "🎂" + strings.Repeat("你好", 20)}))
	p.settle()
	typed := hash()
	p.keys(kb.Enter)
	require.Empty(t, p.text("#notice"))
	require.Equal(t, typed, hash())
	require.Equal(t, "🎂"+strings.Repeat("你好", 14),
		eval[string](t, p.tab, "ledger.state().blocks[11].note"))
	p.do(chromedp.EmulateViewport(390, 844))
	drawn(t, p.tab)
	require.Empty(t, eval[[]string](t, p.tab, flaws))

	p.operate("copy", nil)
	require.Equal(t, original, hash())
	p.operate("add", nil)
	p.operate("publish", nil)
	p.goTo(3 * time.Second)
	require.Contains(t, p.text(".tree p.bad"), "invalid from block 15 on")
	require.Contains(t, p.text(".tree p.bad"), "Its hash is above the target.")
	require.Equal(t, "14", p.text(`[data-node="pow/0"] .badge`))
	for i := 0; i < 60 && !p.has(".rebuke.banned"); i++ {
		p.pass(time.Second)
	}
	require.Regexp(t, `^\w.* banned you .* hash is above the target`, p.text(".rebuke.banned"))
	require.True(t, p.has("[data-refuses]"))
	require.Empty(t, eval[[]string](t, p.tab, flaws))
}

// TestPlayLedgerForgery types amounts into the first scene, and compares the hashes' colours.
func TestPlayLedgerForgery(t *testing.T) {
	p := openPlay(t, "lab=ledger")
	for !p.has(".save.primary") {
		p.obey("Next")
	}
	require.Contains(t, p.text(card(13)+".records"), "Ann pays Cleo")
	require.Equal(t, "00", p.text(card(12)+".hash b"))
	hash := func() string { return p.text(card(12) + ".hash code") }
	seen := map[string]bool{hash(): true}
	for amount := 1; amount <= 12; amount++ {
		p.fill(card(12)+"[name=amount]", fmt.Sprint(amount))
		p.settle()
		require.NotContains(t, seen, hash())
		seen[hash()] = true
		colours := eval[map[string]string](t, p.tab, `Object.fromEntries(
			[...document.querySelectorAll('.line:is(.prev, .hash) code')].map(e =>
				[getComputedStyle(e).backgroundColor, e.textContent]))`)
		require.Len(t, colours, 6, "four cards show six hashes")
		require.Equal(t, hash(), colours[eval[string](t, p.tab,
			"getComputedStyle("+find(card(12)+".hash code")+").backgroundColor")])
	}
	typed := hash()
	p.click(".save.primary")
	p.until("scene.step().id === 'damage'")
	drawn(t, p.tab)
	require.Equal(t, typed, hash())
	require.Contains(t, p.text(card(12)+".says"), "No 00")
}
