package browser

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/require"
)

// TestGate is the one browser test that every change must pass. It builds only Raft's playground,
// and uses its buttons for time and for nodes.
func TestGate(t *testing.T) {
	address, _, _ := strings.Cut(labPlay(t, "raft"), "#")
	p := &player{t: t, tab: start(t, 1366, 768)}
	defer listen(t, p.tab).quiet(t)
	p.do(chromedp.Navigate(address + "#lab=raft&setup=free"))
	p.until(find("html[data-ready], #notice p"))
	require.Empty(t, p.text("#notice"))
	p.rest()
	for _, use := range []func(*testing.T, *player){useTime, useNodes} {
		p.click("#over")
		use(t, p)
	}
}
