package versiontest

import (
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// refusal is the Text of the events of [showRefusal].
const refusal = "refusal"

// showRefusal tells readers that a server answers a client's put with ErrWrongLeader, if it has
// waited first: that put may be in the log. A follower refuses at once.
func showRefusal(w *sim.World, m *labrpc.Message, waited time.Duration) {
	if waited > 0 && strings.HasSuffix(m.Method, ".Put") {
		words := contract.Say("has a Put refused by %s with ErrWrongLeader, after %v", m.To,
			waited.Round(time.Microsecond))
		w.Record(sim.Event{Kind: trace.Shown, Node: m.From, Text: refusal, State: words.String(),
			Words: &words})
	}
}

// TellUnanswered is a storyteller for a suite. It tells which writes of clients had no answer,
// or a late ErrWrongLeader: what a clerk can know depends on that.
func TellUnanswered() func(sim.Event) string { return labtest.InEnglish(SayUnanswered()) }

// SayUnanswered is [TellUnanswered] for [labtest.Suite.Narrate].
func SayUnanswered() func(sim.Event) contract.Message {
	return func(e sim.Event) contract.Message {
		if e.Text == refusal && e.Words != nil {
			return *e.Words
		}
		_, method, _ := strings.Cut(e.Method, ".")
		if e.Kind != trace.KindFailed || method == "Get" {
			return contract.Message{}
		}
		switch e.Lost {
		case labrpc.Dropped:
			return contract.Say("has no answer to a %s at %s: request lost", method, e.To)
		case labrpc.ReplyDropped:
			return contract.Say("has no answer to a %s at %s: reply lost", method, e.To)
		}
		return contract.Say("has no answer to a %s at %s: %s", method, e.To, contract.Term(e.Text))
	}
}

// Together is a storyteller that tells what any of several has to tell.
func Together(tellers ...func() func(sim.Event) string) func() func(sim.Event) string {
	return func() func(sim.Event) string {
		var all []func(sim.Event) string
		for _, t := range tellers {
			all = append(all, t())
		}
		return func(e sim.Event) string {
			for _, tell := range all {
				if text := tell(e); text != "" {
					return text
				}
			}
			return ""
		}
	}
}
