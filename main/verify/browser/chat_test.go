package browser

import (
	"context"
	"encoding/json"
	"fmt"
	"path"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/trace"
)

// chatTrace returns a run of a student's Raft in which each fate befalls a message.
func chatTrace() *trace.Trace {
	tr := &trace.Trace{Header: trace.Header{Suite: "raft", Scenario: "TestChat"},
		Footer: &trace.Footer{OK: true}, Contents: map[int]json.RawMessage{}}
	var now time.Duration
	var n uint64
	var to, method string
	event := func(after time.Duration, kind string, copy int, content string) {
		now += after * time.Millisecond
		if content != "" {
			tr.Contents[len(tr.Events)] = json.RawMessage(content)
		}
		tr.Events = append(tr.Events, trace.Event{Seq: len(tr.Events), At: now, Kind: kind,
			Node: "raft/0", To: to, Method: method, N: n, Copy: copy})
	}
	send := func(peer, name, content string) {
		n, to, method = n+1, peer, "Raft."+name
		event(1, "sent", 0, content)
	}
	answer := func(after time.Duration, content string) {
		event(after, "delivered", 0, "")
		event(0, "replied", 0, content)
		event(1, "returned", 0, "")
	}
	const vote, beat = `{"Term":3,"CandidateId":0}`, `{"Term":3,"Entries":null}`
	send("raft/1", "RequestVote", vote)
	answer(1, `{"Term":3,"VoteGranted":true}`)
	send("raft/2", "RequestVote", vote)
	event(0, "dropped", 0, "")
	for range 60 {
		send("raft/1", "AppendEntries", beat)
		answer(1, `{"Term":3,"Success":true}`)
	}
	const entry = `{"Term":3,"PrevLogIndex":4,"LeaderCommit":2,"Entries":[{"C":"<img src=x>"}]}`
	send("raft/1", "AppendEntries", entry)
	event(0, "duplicated", 1, entry)
	event(1, "delivered", 1, "")
	event(1, "delivered", 0, "")
	send("raft/2", "AppendEntries", beat)
	answer(1, `{"Term":5,"Success":false}`)
	send("raft/2", "Gossip<img src=x>", `{}`)
	event(400, "delivered", 0, "")
	return tr
}

// bubbles returns the texts of one part of the chat's bubbles that match a selector.
func bubbles(t *testing.T, tab context.Context, selector, part string) []string {
	t.Helper()
	return eval[[]string](t, tab, fmt.Sprintf(
		"[...document.querySelectorAll('.bubble%s .%s')].map(e => e.textContent)", selector, part))
}

func TestChatShowsWhatBecameOfMessages(t *testing.T) {
	tab := start(t, 1366, 768)
	said := listen(t, tab)
	require.NoError(t, chromedp.Do(tab, open(pageOf(t, chatTrace()))))
	press(t, tab, "c"+kb.End)
	const vote = "I'd like to lead, term 3. Will you back me?"
	const entry = "Term 3: after line 4 of your notebook, write 1 more line. " +
		"All up to line 2 is final."
	require.Equal(t, []string{vote, "You have my vote for term 3.", vote, entry, entry,
		"Haven't you heard? Term 3 is long over. We're in term 5.",
		"(A message of the kind Raft.Gossip<img src=x>. " +
			"There are no plain words for it: open it to read it.)"}, bubbles(t, tab, "", "words"))
	require.Equal(t, []string{"delivered", "delivered", "lost", "delivered",
		"a duplicate · delivered", "delivered", "late: it took 400 ms"},
		bubbles(t, tab, "", "fate"))
	require.Equal(t, "120 heartbeats", text(t, tab, ".fold"))
	legible(t, tab)
	shoot(t, tab, "chat-fates")
	press(t, tab, kb.ArrowLeft)
	require.Equal(t, []string{"on its way"}, bubbles(t, tab, ".here", "fate"))

	// By keyboard: open the heartbeats and close them, open the next bubble, keep to its chat.
	const count = "document.querySelectorAll('.bubble').length"
	until := func(expression string) {
		t.Helper()
		require.Eventually(t, func() bool { return eval[bool](t, tab, expression) },
			20*time.Second, 20*time.Millisecond, expression)
	}
	run(t, tab, "document.querySelector('.fold summary').focus()")
	press(t, tab, kb.Enter)
	until(count + " === 57")
	press(t, tab, kb.Enter)
	until(count + " === 7")
	press(t, tab, kb.Tab+kb.Enter)
	until("!!document.querySelector('.bubble[open] pre')?.textContent.includes('<img src=x>')")
	press(t, tab, kb.ArrowRight)
	require.True(t, eval[bool](t, tab, "document.activeElement.matches('.bubble[open] summary')"),
		"a step keeps the focus, and the bubble open")
	press(t, tab, kb.Tab+kb.Enter)
	require.Len(t, bubbles(t, tab, "", "words"), 4, "between raft/0 and raft/1")
	press(t, tab, kb.Tab+kb.Enter)
	require.Equal(t, "sent", eval[string](t, tab, "run.kind(view.sel)"))
	require.Equal(t, []string{entry}, bubbles(t, tab, ".here", "words"))
	require.Zero(t, eval[int](t, tab, "document.images.length"))

	require.NoError(t, chromedp.Do(tab, chromedp.Click(chromedp.CSS("button.language"))))
	require.Equal(t, "我想当第 3 任组长，投我一票好吗？", bubbles(t, tab, "", "words")[0])
	require.Equal(t, "▶ 播放", text(t, tab, "#play"))
	require.Contains(t, text(t, tab, "#legend"), "请求")
	reveal(t, tab, "event")
	require.Contains(t, text(t, tab, "#event"), "消息内容")
	require.Contains(t, text(t, tab, "footer"), "由模型生成")
	said.quiet(t)
}

// wordless lists the messages of a run that have no sentence, or one with a hole.
const wordless = `[...new Set(messagesOf(run).all.map(m => chat.words(run, m.i)))]
	.filter(s => /^[(（].*(plain words|白话)|chat\.|\{\w+\}|\[object|undefined/.test(s))`

// Real runs have words for all their messages, in the language of the browser, and fit a phone.
func TestChatOfEveryLab(t *testing.T) {
	pages := map[string]string{}
	for pkg, scenario := range map[string]string{"kvraft": "TestSwarm", "mr": "TestSwarm",
		"shardkv": "TestJoinLeave", "pow": "TestPartition", today + "shardkv1": "TestJoinBasic5A",
		"main/agreement/generals": "TestOralTraitors", "main/agreement/paxos": "TestLostMessages",
		"main/agreement/pbft": "TestLostMessages"} {
		pages[pkg], _ = page(t, record(t, pkg, scenario, 1))
	}
	tab := start(t, 390, 844)
	said := listen(t, tab)
	require.NoError(t, chromedp.Do(tab,
		send(emulation.SetDeviceMetricsOverride, emulation.SetDeviceMetricsOverrideParams{
			Width: 390, Height: 844, DeviceScaleFactor: 1}),
		send(emulation.SetUserAgentOverride,
			emulation.SetUserAgentOverrideParams{UserAgent: "test", AcceptLanguage: "zh-CN,en"})))
	for pkg, url := range pages {
		require.NoError(t, chromedp.Do(tab, open(url)))
		require.Equal(t, "zh-CN", eval[string](t, tab, "document.documentElement.lang"))
		press(t, tab, "c"+kb.End)
		require.Empty(t, eval[[]string](t, tab, wordless), pkg)
		require.NotRegexp(t, `[a-z]{4}`, eval[string](t, tab,
			"[...document.querySelectorAll('#lens th')].map(e => e.textContent).join()"), pkg)
		rows := eval[int](t, tab, "document.querySelector('.bubbles').childElementCount")
		require.True(t, rows > 0 && rows <= 51, "%s: %d rows", pkg, rows)
		require.LessOrEqual(t, eval[int](t, tab, "document.documentElement.scrollWidth"), 390, pkg)
		shoot(t, tab, "chat-"+path.Base(pkg))
	}
	said.quiet(t)
}

// BenchmarkChat steps through 50,000 events without the chat and with it.
func BenchmarkChat(b *testing.B) {
	tab := start(b, 1400, 1000)
	url, _ := page(b, long(b))
	require.NoError(b, chromedp.Do(tab, open(url)))
	const steps = `(() => {
		choose(run.n - 100);
		const t = performance.now();
		for (let i = 0; i < 50; i++) step(1);
		const each = (performance.now() - t) / 50;
		toggleChat();
		return each;
	})()`
	var sums [2]float64
	for b.Loop() {
		for i := range sums {
			ms, err := chromedp.Run(tab, chromedp.Evaluate[float64](steps))
			require.NoError(b, err)
			sums[i] += ms
		}
	}
	b.ReportMetric(sums[1]/float64(b.N), "ms/step")
	b.ReportMetric(sums[1]/sums[0], "times-without")
}
