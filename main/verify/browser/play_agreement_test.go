package browser

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// tell makes a traitor tell some others one of the choices of its form.
func (p *player) tell(from, says string, to ...string) {
	p.t.Helper()
	p.choose(from)
	for _, other := range to {
		p.operate("tell", map[string]any{"to": other, "says": says})
	}
}

// letBossWrite writes x=b, and lets five seconds pass.
func (p *player) letBossWrite() {
	p.t.Helper()
	p.choose("client/0")
	p.operate("write", map[string]any{"key": "x", "value": "b"})
	p.pass(5 * time.Second)
}

// row begins a selector for something in a node's row of the board.
func row(node string) string { return `.slate [data-key="` + node + `"] ` }

// TestPlayLies follows the last hint of each challenge with traitors. The picture must then show
// the moment that has won, and mark the lies and nothing else.
func TestPlayLies(t *testing.T) {
	p := openPlay(t, "")
	won := func(p *player) {
		p.t.Helper()
		require.Equal(p.t, "You solved it!", p.text("#verdict h2"))
	}

	t.Run("generals", func(t *testing.T) {
		p := p.in(t)
		p.visit("generals", "three")
		p.tell("general/2", "retreat", "general/0", "general/1")
		p.goTo(5 * time.Second)
		won(p)
		require.Contains(t, p.text(".slate h3"), "Battle 1:")
		require.Equal(t, "general/0", p.attribute("#stage .node.lead", "data-node"))
		require.Equal(t, "retreat", p.text(row("general/1")+".wrong span"))
		require.Equal(t, "attack", p.text(row("doubt")+".suspect span"))
		require.Equal(t, 1, p.count(".slate .lie"))
		require.Zero(t, p.count("#stage .message"), "of the next battle")
		require.NotContains(t, p.text("#bubbles"), "My order: retreat")
	})
	t.Run("paxos", func(t *testing.T) {
		p := p.in(t)
		p.visit("paxos", "one-liar")
		p.tell("paxos/0", "forged", "paxos/2")
		require.Equal(t, "BenCleo", p.text("[data-op=tell] [name=to]"), "no client can be told")
		p.letBossWrite()
		won(p)
		require.Contains(t, p.text(row("paxos/2")+".final.lie"), "x=fake")
		require.Contains(t, p.text(row("paxos/1")+"td:last-child .final"), "x=b")
		require.Equal(t, 1, p.count(".slate .lie"))
	})
	t.Run("pbft", func(t *testing.T) {
		p := p.in(t)
		p.visit("pbft", "two-traitors")
		p.tell("pbft/0", "null", "pbft/3")
		p.tell("pbft/1", "null", "pbft/3")
		p.letBossWrite()
		won(p)
		require.Equal(t, "pbft/0", p.attribute("#stage .node.bad.lead", "data-node"))
		require.Equal(t, "x=b", p.text(row("pbft/2")+".slip"))
		require.Equal(t, "nothing", p.text(row("pbft/3")+".slip.lie span"))
		for _, loyal := range []string{"pbft/2", "pbft/3"} {
			require.True(t, p.has(row(loyal)+".enough"), loyal)
		}
		require.Equal(t, p.count(row("pbft/3")+".lie"), p.count(".slate .lie"))
	})
}

// TestPlayTraitorTips does the things to try of the labs with traitors, in their order, and looks
// for what each promises.
func TestPlayTraitorTips(t *testing.T) {
	p := openPlay(t, "")
	answered := func(p *player) {
		p.t.Helper()
		require.Equal(p.t, "x=b ✓", p.text(`[data-node="client/0"] .note`))
		require.False(p.t, p.has("#verdict .outcome"))
	}
	// A battle takes two seconds, and its result stays until the next order arrives.
	generals := func(traitor string, others ...string) []func(*player) {
		return []func(*player){func(p *player) {
			p.tell(traitor, "retreat", others...)
			p.goTo(2010 * time.Millisecond)
			require.Equal(p.t, len(others)-1, p.count(".slate .lie"))
			require.Equal(p.t, len(others)-1, p.count(".deed .attack"))
		}, func(p *player) {
			p.tell(traitor, "attack", others[0])
			p.tell(traitor, "retreat", others[1])
			p.goTo(time.Duration(len(others)+1)*2*time.Second + 10*time.Millisecond)
			require.Contains(p.t, p.text(".slate h3"), "you are meant to order")
			require.Equal(p.t, len(others), p.count(".deed .retreat"))
		}}
	}
	for name, tips := range map[string][]func(*player){
		"generals/free":   generals("general/3", "general/0", "general/1", "general/2"),
		"generals/signed": generals("general/2", "general/0", "general/1"),
		"paxos/free": {func(p *player) {
			p.choose("paxos/0")
			p.pressWords("#inspector", "Crash")
			p.letBossWrite()
			answered(p)
			require.NotEqual(p.t, "1.0", p.text(".node.lead .badge"))
			require.Contains(p.t, p.text("#bubbles"), "Done. It's in locker “x”.")
		}, func(p *player) {
			p.tell("paxos/0", "silence", "paxos/1", "paxos/2")
			p.letBossWrite()
			answered(p)
		}, func(p *player) {
			p.tell("paxos/0", "forged", "paxos/1")
			p.letBossWrite()
			require.True(p.t, p.has("#verdict .broken"))
		}},
		"pbft/free": {func(p *player) {
			p.tell("pbft/0", "forged", "pbft/1", "pbft/2", "pbft/3")
			p.letBossWrite()
			answered(p)
			require.Equal(p.t, []string{"pbft/1"}, p.leaders())
		}, func(p *player) {
			p.tell("pbft/0", "null", "pbft/3")
			p.letBossWrite()
			answered(p)
			require.Equal(p.t, "x=b", p.text(row("pbft/2")+".final"))
			require.False(p.t, p.has(".slate .final.lie"), "nobody has carried out the lie")
		}},
	} {
		t.Run(name, func(t *testing.T) {
			p := p.in(t)
			lab, setup, _ := strings.Cut(name, "/")
			p.visit(lab, setup)
			require.Len(t, tips, eval[int](t, p.tab, "numbered('play."+lab+".try').length"))
			for _, follow := range tips {
				follow(p)
				p.click("#over")
			}
		})
	}
}
