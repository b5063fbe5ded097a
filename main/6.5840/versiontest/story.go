package versiontest

import (
	"strings"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// TellUnanswered is a storyteller for a suite. It tells which writes of clients had no answer:
// what a clerk can know depends on that.
func TellUnanswered() func(sim.Event) string { return labtest.InEnglish(SayUnanswered()) }

// SayUnanswered is [TellUnanswered] for [labtest.Suite.Narrate].
func SayUnanswered() func(sim.Event) contract.Message {
	return func(e sim.Event) contract.Message {
		_, method, _ := strings.Cut(e.Method, ".")
		if e.Kind != "failed" || method == "Get" {
			return contract.Message{}
		}
		why, _, _ := strings.Cut(strings.TrimPrefix(e.Text, "no reply: "), ":")
		return contract.Say("has no answer to a %s at %s: %s", method, e.To, contract.Term(why))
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
