package browser

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestPlayTips does each thing to try of Raft and the stores as it is worded, from the start of
// free play, and finds in the picture what it promises.
func TestPlayTips(t *testing.T) {
	p := openPlay(t, "")
	for name, tips := range map[string][]func(*player){
		"raft/plain":  {crashLeader, writeAtLeader, writeToBothSides, loseMajority, harmMessages},
		"store/free":  {loseReply, catchUpBySnapshot, findNextLeader},
		"shards/free": {joinTeam, replaceTeam, joinCrashedTeam},
	} {
		lab, setup, _ := strings.Cut(name, "/")
		keys := eval[[]string](t, p.tab, fmt.Sprintf("numbered('play.%s.try')", lab))
		require.Len(t, tips, len(keys))
		for k, follow := range tips {
			t.Run(fmt.Sprint(lab, "/", k+1), func(t *testing.T) {
				p := p.in(t)
				p.visit(lab, setup)
				p.click("#over")
				tip := eval[string](t, p.tab, fmt.Sprintf("told(%q)", keys[k]))
				for i := 0; !strings.Contains(p.text("#task"), tip); i++ {
					require.Less(t, i, len(tips))
					p.click("#next")
				}
				follow(p)
				require.Contains(t, p.text("#checks"), "all checks hold")
			})
		}
	}
}

// followers returns the servers that are up and don't lead.
func (p *player) followers() []string {
	p.t.Helper()
	return slices.DeleteFunc(eval[[]string](p.t, p.tab,
		"[...document.querySelectorAll('#stage .node.up:not(.lead)')].map(n => n.dataset.node)"),
		func(node string) bool { return strings.HasPrefix(node, "client/") })
}

func crashLeader(p *player) {
	old, _ := p.elect()
	p.pressAt(old, "Crash")
	leader, _ := p.elect()
	require.NotEqual(p.t, old, leader)
}

func writeAtLeader(p *player) {
	leader, _ := p.elect()
	p.pressAt(leader, "Write")
	require.Equal(p.t, 1, p.count(".notebooks .pencil"))
	require.Contains(p.t, p.text(".slip"), " at "+p.text(".lead .name")+"no answer")
	p.pass(time.Second)
	require.Equal(p.t, 5, p.count(".notebooks .committed"))
	require.Contains(p.t, p.text(".slip"), "done")
}

func writeToBothSides(p *player) {
	old, _ := p.elect()
	p.pressAt(old, "Isolate")
	p.operate("put", map[string]any{"value": 1})
	p.pass(2 * time.Second)
	require.Len(p.t, p.leaders(), 2)
	p.click("#stage .lead:not(.away) .body")
	p.operate("put", map[string]any{"value": 2})
	p.pressAt(old, "Reconnect")
	p.elect()
	require.Equal(p.t, 5, p.count(".notebooks .committed.term2"))
	require.Equal(p.t, 5, p.count(".notebooks .entry"))
}

func loseMajority(p *player) {
	leader, _ := p.elect()
	three := p.followers()[:3]
	for _, follower := range three {
		p.pressAt(follower, "Crash")
	}
	p.pressAt(leader, "Write")
	p.pass(2 * time.Second)
	require.Equal(p.t, 2, p.count(".notebooks .pencil"))
	p.pressAt(three[0], "Restart")
	p.pass(2 * time.Second)
	require.Equal(p.t, 3, p.count(".notebooks .committed"))
}

func harmMessages(p *player) {
	for _, label := range []string{"Duplicate", "Delay", "Drop"} {
		p.catch()
		p.click("#stage .message:last-of-type")
		require.NotEmpty(p.t, p.text("#latest.held .words"))
		p.pressWords("#inspector", label)
	}
	p.elect()
}

func loseReply(p *player) {
	p.pressAt("client/0", "Append")
	p.runOn()
	require.Contains(p.t, p.text("#latest.held"), "→ BossDone.")
	p.pressWords("#inspector", "Drop")
	p.pass(2 * time.Second)
	require.Equal(p.t, 3, p.count(".log .again"))
	require.Equal(p.t, "ab", p.text(".locker b"))
}

func catchUpBySnapshot(p *player) {
	follower := p.followers()[0]
	p.pressAt(follower, "Crash")
	p.pressAt("client/0", "Write 20 values")
	p.pass(3 * time.Second)
	require.Equal(p.t, 2, p.count(".snapshot"))
	p.pressAt(follower, "Restart")
	p.pass(time.Second)
	require.Equal(p.t, 3, p.count(".snapshot"))
	require.Equal(p.t, "n20xa", p.text(`.lockers[data-key="`+follower+`"]`))
}

func findNextLeader(p *player) {
	p.pressAt("client/0", "Put")
	p.pressAt(p.leaders()[0], "Crash")
	p.pass(3 * time.Second)
	require.Contains(p.t, p.text(".slip.done"), "put “b”")
}

func joinTeam(p *player) {
	p.pressWords(".g101.team", "Join")
	p.pass(1500 * time.Millisecond)
	require.Equal(p.t, 5, p.count(".g101 .box.serving"))
}

func replaceTeam(p *player) {
	joinTeam(p)
	p.pressWords("#world", "Leave")
	p.pass(1500 * time.Millisecond)
	require.True(p.t, p.has(".g100 .vacancy"))
	p.choose("client/0")
	p.operate("get", map[string]any{"key": "a"})
	p.pass(time.Second)
	require.Contains(p.t, p.text(".slip.done"), "saw “1”")
}

func joinCrashedTeam(p *player) {
	p.pressAt("g102/0", "Crash")
	p.pressAt("g102/1", "Crash")
	p.pressWords(".g102.team", "Join")
	p.pass(2 * time.Second)
	require.Equal(p.t, 5, p.count(".g100 .box.closed"))
	require.Equal(p.t, 5, p.count(".g100 .box.serving"))
}
