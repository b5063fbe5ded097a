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
	s.addEvent(sim.Event{Kind: "return", Node: "client/0", State: strings.Repeat("x", 300)})
	s.addViolation(&sim.Violation{Check: "100% safe", Last: []sim.Event{{Kind: "sent", Node: "a",
		To: "b", Method: "S.M", N: 1, Bytes: 9}}})

	story := contract.Field{Lines: trace.Lines(s.lines, trace.Screenful)}
	require.Equal(t, `   0.000000s  FAULT    isolate a, for 1s
   0.000000s  a        leads term 2
   0.000000s  b        wins
   0.000000s  client/0 is answered `+strings.Repeat("x", 148)+"…"+strings.Repeat("x", 80)+`
   0.000000s           the step in which it broke: sent a→b S.M #1 9B
   0.000000s  BROKEN   100% safe`, story.Text(nil))
	require.Equal(t, `   0.000000s  故障     隔离 a，持续 1s
   0.000000s  a        领导任期 2
   0.000000s  b        wins
   0.000000s  client/0 得到 `+strings.Repeat("x", 148)+"…"+strings.Repeat("x", 80)+`
   0.000000s           那一步：发送 a→b S.M #1 9B
   0.000000s  BROKEN   安全`, story.Text(contract.Translation{
		"FAULT": "故障", "isolate": "隔离", "%s, for %s": "%[1]s，持续 %[2]s", "100%% safe": "安全",
		"leads term %d": "领导任期 %[1]s", "is answered %+v": "得到 %[1]s", "sent": "发送",
		"the step in which it broke: %s": "那一步：%[1]s"}))
}

// endStory concludes s, and returns it as a report has it.
func endStory(s *story, res *result) contract.Field {
	s.conclude(res)
	return s.screenful(res)
}
