package browser

import (
	"fmt"

	"github.com/stretchr/testify/assert"
)

// Parts of Raft's picture. Each has a cell per server, from Ann to Eva.
const (
	nextIndexes  = ".notebooks .next-index"
	matchIndexes = ".notebooks .match-index"
	lastTerms    = ".notebooks .last-term"
	lastLines    = ".notebooks .last-line"
	ballots      = ".notebooks .vote"
	anyColumn    = ".notebooks .index"
)

// claims has what the sentences of some steps say about the picture, where no cue can state it: by
// a selector, the texts of the parts that can be seen. No column of Raft's picture may be seen
// before the step that explains it.
var claims = map[string]map[string]string{
	"raft/story/vote":      {anyColumn: ""},
	"raft/story/write":     {anyColumn: ""},
	"raft/story/committed": {anyColumn: ""},
	"raft/story/match":     {matchIndexes: "1|1||0|0", nextIndexes: ""},
	"raft/story/next":      {nextIndexes: "2|2||1|1"},
	"raft/story/behind":    {".notebooks .committed": "7|9|5|7|9|5|7|9|5|7|9|5|7|9"},
	"raft/story/rule":      {ballots: "||||✓"},
	"raft/story/refused":   {lastTerms: "2|2|2|2|2", lastLines: "3|3|3|3|2", ballots: "✗|✗|✗|✗|✓"},
	"raft/story/end":       {".notebooks .committed": "7|9|5|7|9|5|7|9|5|7|9|5|7|9|5"},

	"raft/longer/nine":      {anyColumn: "", ".notebooks .entry": "1|2"},
	"raft/longer/impatient": {".notebooks .entry": "9|9|1|2|9|9", ".node.lead": ""},
	"raft/longer/refused":   {lastTerms: "2|2|1|2|2", lastLines: "1|1|2|1|1", ballots: "|✗|✓|✗|✗"},
	"raft/longer/granted":   {lastTerms: "2|2|1|2|2", lastLines: "1|1|2|1|1", ballots: "|✓|✓|✓|✓"},
	"raft/longer/end":       {".notebooks .entry": "9|9|9|9|9"},

	"ledger/hashes/publish": {".rebuke, [data-refuses]": ""},
	"ledger/hashes/refused": {"[data-refuses] .badge": "16|16|16|16"},
	"ledger/names/meet":     {".shares b": "20.0 %|20.0 %|–"},
	"ledger/names/hands":    {".shares b": "99.6 %|20.0 %|–"},
	"ledger/names/blocks":   {".shares > :last-child": "18.0 % (9 / 50)"},
}

// eventClaims has how often the run has had an event when a step begins, by a condition on e.
var eventClaims = map[string]map[string]int{
	"raft/story/next":    {lineForDev: 1},
	"raft/story/isolate": {lineForDev: 2},
	"raft/story/end": {
		"e.node === 'raft/4' && e.says?.VoteGranted === false": 8, // in two elections
		"e.node === 'raft/4' && e.says?.VoteGranted === true":  0,
	},
	"ledger/hashes/refused": { // they fetch the headers, and then no blocks
		"e.kind === 'sent' && e.to === 'pow/you' && e.method === 'Node.GetBlocks'": 0,
	},
}

const lineForDev = "e.kind === 'sent' && e.to === 'raft/3' && e.says?.Entries?.length"

// checkClaims compares the picture and the events with the claims of a step.
func (p *player) checkClaims(step string) {
	p.t.Helper()
	for selector, want := range claims[step] {
		assert.Equal(p.t, want, eval[string](p.t, p.tab, fmt.Sprintf(
			`[...byId('picture').querySelectorAll(%q)]
				.filter(e => e.checkVisibility({ visibilityProperty: true }))
				.map(e => e.textContent).join('|')`, selector)), "%s: %s", step, selector)
	}
	for condition, want := range eventClaims[step] {
		assert.Equal(p.t, want, eval[int](p.t, p.tab,
			"session.events.filter(e => "+condition+").length"), "%s: %s", step, condition)
	}
}
