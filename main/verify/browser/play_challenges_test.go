package browser

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestPlayChallenges solves each challenge: it does what the stored solution does, by the page's
// controls.
func TestPlayChallenges(t *testing.T) {
	p, solved := openPlay(t, ""), 0
	for _, lab := range playLabs(t) {
		for _, setup := range lab.Setups {
			if setup.Solution == "" {
				continue
			}
			solved++
			t.Run(lab.ID+"/"+setup.ID, func(t *testing.T) {
				p := p.in(t)
				p.visit(lab.ID, setup.ID)
				require.Empty(t, p.text("#verdict"))
				require.Contains(t, playSite(t), "play/"+setup.Solution)
				p.follow(string(playSite(t)["play/"+setup.Solution].Data))
				p.shoot(lab.ID + "-" + setup.ID)
				require.Equal(t, "You solved it!", p.text("#verdict h2"), p.text("#verdict"))
				require.Contains(t, p.text("#setups [aria-current]"), "★")
				if setup.ID == "append-twice" {
					require.Contains(t, p.text("#latest"), "abb", "the answer that has won")
				}
				if p.has("#verdict summary") {
					p.click("#verdict summary")
				}
				for range 2 {
					require.Empty(t, eval[[]string](t, p.tab, flaws))
					p.click("button.language")
				}
			})
		}
	}
	require.GreaterOrEqual(t, solved, 8)
}

// follow does the actions of a case, and then lets time pass.
func (p *player) follow(file string) {
	p.t.Helper()
	lines := json.NewDecoder(strings.NewReader(file))
	lines.UseNumber()
	var header struct{ Until string }
	require.NoError(p.t, lines.Decode(&header))
	reach := func(when string) {
		at, err := time.ParseDuration(when)
		require.NoError(p.t, err)
		if at > p.now() {
			p.goTo(at)
		}
	}
	for lines.More() {
		var a struct {
			At, Op, Node string
			Arg          map[string]any
		}
		require.NoError(p.t, lines.Decode(&a))
		reach(a.At)
		if a.Node != "" {
			p.choose(a.Node)
		} else if message, ok := a.Arg["message"]; ok {
			delete(a.Arg, "message")
			p.expert("flight")
			p.click(fmt.Sprintf("#view-flight [data-message=%q]", message))
		}
		p.operate(a.Op, a.Arg)
	}
	reach(header.Until)
}

// TestPlayHints asks for every hint of a challenge, and then watches the solution.
func TestPlayHints(t *testing.T) {
	p := openPlay(t, "lab=raft&setup=two-leaders")
	require.NotContains(t, p.text("#task"), "Hint 1")
	for n := 1; p.has("#hint"); n++ {
		p.click("#hint")
		require.Contains(t, p.text("#task"), fmt.Sprintf("Hint %d", n))
	}
	p.fill("#speed", "1")
	p.click("#watch")
	p.until(find("#verdict .won"))
	require.Len(t, p.leaders(), 2)
	require.Contains(t, p.text("#verdict"), "Election Safety")
	require.Contains(t, p.text("#verdict"), "Two servers lead in the same term")
	require.Contains(t, p.text("#setups [aria-current]"), "☆", "watching is not solving")
	p.click("#verdict summary")
	require.Contains(t, p.text("#verdict pre"), "raft/")

	p.click("#rewind")
	require.Empty(t, p.text("#verdict"))
	require.Contains(t, p.text("#checks"), "all checks hold")
}
