package browser

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// buggyRaft returns a student's repository whose Raft votes for any log, and has further bugs
// that are each set off by writing a number.
func buggyRaft(t *testing.T) string {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("../../lab/internal/build/course/testdata/2022")))
	file := filepath.Join(dir, "src/raft/raft.go")
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	const mischief = `
func (rf *Raft) mischief(command string) {
	fmt.Println("got", command)
	switch command[len(command)-2:] {
	case "11":
		rf.log[100].Term++
	case "12":
		for n := 1; n > 0; n++ {}
	case "13":
		rf.mu.Lock()
		rf.GetState()
	case "14":
		deeper()
	}
}

func deeper() { deeper() }
`
	require.NoError(t, os.WriteFile(file, []byte(strings.NewReplacer(
		`"bytes"`, `"bytes"; "fmt"`, "newer := ", "newer := true || ",
		"return len(rf.log) - 1,", "go rf.mischief(fmt.Sprint(command)); return len(rf.log) - 1,",
	).Replace(string(text))+mischief), 0o644))
	return dir
}

// TestPlayOwnRaft plays with lab play -code.
func TestPlayOwnRaft(t *testing.T) {
	address := labPlay(t, "raft", "-code", buggyRaft(t))
	p := &player{t: t, tab: start(t, 1366, 768)}
	defer listen(t, p.tab).quiet(t)
	p.do(chromedp.Navigate(address))
	p.until(find("html[data-ready], #notice p"))
	require.Empty(t, p.text("#notice"))
	wait := func(d time.Duration) { p.goTo(p.now().Truncate(time.Millisecond) + d) }
	// write starts over, isolates raft/4, and writes at the leader.
	write := func(value int) (leader string) {
		p.click("#over")
		p.choose("raft/4")
		p.operate("isolate", nil)
		wait(2 * time.Second)
		leader = eval[string](t, p.tab, find("#stage .lead")+".dataset.node")
		p.choose(leader)
		p.fill("[data-op=put] input", fmt.Sprint(value))
		p.click("[data-op=put] button")
		return leader
	}

	leader := write(7)
	wait(time.Second)
	require.Equal(t, "7", p.text(fmt.Sprintf(".notebooks [data-key=%q] .committed", leader)))
	require.Equal(t, 4, p.count(".notebooks .entry"), "all but raft/4 have the entry")
	p.expert("Fields")
	require.Equal(t, []bool{true, true, true, true, false}, eval[[]bool](t, p.tab,
		`[...[...byId('lens').querySelectorAll('tr')]
			.find(row => row.cells[0].innerText === 'Raft.log').cells]
			.slice(1).map(cell => /\b7\b/.test(cell.textContent))`))
	p.click("#expert > summary")
	require.Contains(t, p.text("#printed"), leader+" got #1 put 0=7")
	require.Contains(t, p.text("#unchecked"), "no goroutine stalls here")
	require.Equal(t, "no check has failed so far", p.text("#checks"))
	p.operate("crash", nil)
	p.operate("heal", nil)
	wait(3 * time.Second)
	require.Contains(t, p.text("#verdict"), "A leader lacks an entry")
	require.Contains(t, p.text("#code"), "rf.role = leader")
	p.ownLooks("vote")

	for value, want := range map[int]string{
		11: `has panicked at raft.go:\d+\..*Term\+\+\s+runtime error: index out of range`,
		12: `never leaves the loop at raft.go:\d+\..*for n := 1`,
	} {
		write(value)
		require.Regexp(t, leader+" "+want, p.text("#verdict"))
		p.ownLooks(fmt.Sprint(value))
		p.click("#rewind")
		require.Empty(t, p.text("#verdict"))
	}

	write(13)
	wait(800 * time.Millisecond)
	require.Equal(t, "stuck", p.text(fmt.Sprintf("#stage [data-node=%q] .role", leader)))
	require.Contains(t, p.text("#warnings"), leader+" is stuck")
	p.ownLooks("stuck")
	wait(time.Second)
	require.Regexp(t, `waits for itself in GetState\s+raft.go:\d+ +rf.mu.Lock`, p.text("#code"))
	p.ownLooks("deadlock")

	write(14)
	require.Equal(t, "Your function deeper calls itself without end.", p.text("#notice p"))
	p.ownLooks("recursion")
	before := p.now()
	p.click("#remedy")
	p.until(fmt.Sprintf("engine.alive() && !engine.busy() && session.frame.now === %d", before))
	require.Empty(t, p.text("#notice"))
}

// ownLooks checks the page of the user's own Raft on a phone and a laptop, in both languages. It
// names the servers as the code does.
func (p *player) ownLooks(name string) {
	p.t.Helper()
	for _, size := range [][2]int64{{390, 844}, {1366, 768}} {
		p.do(chromedp.EmulateViewport(size[0], size[1]))
		for _, lang := range []string{"en", "zh"} {
			drawn(p.t, p.tab)
			view := fmt.Sprintf("own-%s-%d-%s", name, size[0], lang)
			p.shoot(view)
			assert.Empty(p.t, slices.DeleteFunc(eval[[]string](p.t, p.tab, flaws),
				func(flaw string) bool { return strings.HasPrefix(flaw, "for experts") }), view)
			assert.Empty(p.t, eval[[]string](p.t, p.tab, faintTexts), view)
			p.enter("button.language")
		}
	}
}
