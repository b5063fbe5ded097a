package labtest

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

func TestAStoryCanBeTranslated(t *testing.T) {
	var suite Suite
	suite.Narrate(func() func(sim.Event) contract.Message {
		return func(e sim.Event) contract.Message { return contract.Say("leads term %d", e.State) }
	})
	tell := suite.Tell()
	s := newStory(func(e sim.Event) string { // a user's change to Tell
		if e.Node == "b" {
			return "wins"
		}
		return tell(e)
	}, false)
	s.describeTranslatably = suite.newTranslatableTeller()
	cut := fault.Fault{For: time.Second, Kind: "isolate", Nodes: []string{"a"}}
	s.addEvent(sim.Event{Kind: "began"}.Described(cut.Message()))
	s.addEvent(sim.Event{Kind: "report", Node: "a", State: 2})
	s.addEvent(sim.Event{Kind: "report", Node: "b", State: 3})
	s.addEvent(sim.Event{Kind: "invoke", Node: "client/0", State: "get"})
	s.addEvent(sim.Event{Kind: "return", Node: "client/0", State: strings.Repeat("x", 300)})
	s.addViolation(&sim.Violation{Check: "100% safe", Last: []sim.Event{{Kind: "sent", Node: "a",
		To: "b", Method: "S.M", N: 1, Bytes: 9}}})

	story := contract.Field{Lines: trace.Lines(s.lines, trace.Screenful)}
	require.Equal(t, `   0.000s  FAULT    a is disconnected (for 1s)
   0.000s  a        leads term 2
   0.000s  b        wins
   0.000s  client/0 calls get
   0.000s  client/0 returns from get with `+strings.Repeat("x", 138)+"…"+strings.Repeat("x", 80)+`
   0.000s           last step: a sends M to b
   0.000s  BROKEN   100% safe`, story.Text(nil))
	require.Equal(t, `   0.000s  故障     隔离 a，持续 1s
   0.000s  a        领导任期 2
   0.000s  b        wins
   0.000s  client/0 calls get
   0.000s  client/0 get 得到 `+strings.Repeat("x", 138)+"…"+strings.Repeat("x", 80)+`
   0.000s           那一步：a 向 b 发送 M
   0.000s  BROKEN   安全`, story.Text(contract.Translation{
		"FAULT": "故障", "%s is disconnected": "隔离 %[1]s", "%s (for %s)": "%[1]s，持续 %[2]s",
		"100%% safe": "安全", "leads term %d": "领导任期 %[1]s", "last step: %s": "那一步：%[1]s",
		"returns from %s with %s": "%[1]s 得到 %[2]s",
		"%s sends %s to %s":       "%[1]s 向 %[3]s 发送 %[2]s"}))
}

func TestAFaultAndItsEffectOnOneMachineShareALine(t *testing.T) {
	s := newStory(nil, false)
	for _, e := range []sim.Event{
		{At: 1e9, Kind: "began", Text: "1s for 1s crash a lose"},
		{At: 1e9, Kind: "crash", Node: "a", Text: "lose"},
		{At: 1e9, Kind: "crash", Node: "b", Text: "keep"},
		{At: 2e9, Kind: "ended", Text: "1s for 1s crash a lose"},
		{At: 2e9, Kind: "restart", Node: "a"},
		{At: 3e9, Kind: "began", Text: "3s crashatwrite a"},
		{At: 3e9, Kind: "crash", Node: "a", Text: "keep"},
	} {
		s.addEvent(e)
	}
	story := contract.Field{Lines: trace.Lines(s.lines, trace.Screenful)}
	require.Equal(t, `   1.000s  FAULT    a crashes, losing unsynced writes (for 1s)
   1.000s  b        crashes
   2.000s  a        restarts
   3.000s  FAULT    a will crash during a disk write
   3.000s  a        crashes`, story.Text(nil))
}

// endStory concludes s, and returns it as a report has it.
func endStory(s *story, res *result) contract.Field {
	s.conclude(res)
	return s.screenful(res)
}
