package labtest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// A storyteller describes events in a suite's own terms, such as "leads term 2". The descriptions
// become lines of a [story], the timeline in a failure report.
type storyteller struct {
	tell        func(sim.Event) string           // describes an event in English; may be nil
	tellMessage func(sim.Event) contract.Message // the translatable form of tell; may be nil
	tellErr     error                            // the panic that has disabled the storyteller
}

// narrate returns the suite's description of e, which may be empty. Once the suite's code has
// panicked, it is not called again.
func (s *storyteller) narrate(e sim.Event) contract.Message {
	var description contract.Message
	if s.tellErr == nil {
		s.tellErr = catchPanic(func() { description = s.describe(e) })
	}
	return description
}

// describe calls the suite's code. It prefers the translatable description, but only if that
// agrees with the English one, because a user may have replaced [Suite.Tell].
func (s *storyteller) describe(e sim.Event) contract.Message {
	if s.tell == nil {
		return contract.Message{}
	}
	english := s.tell(e)
	if s.tellMessage != nil {
		message := s.tellMessage(e)
		if message.String() == english {
			return message
		}
	}
	return translatable(e, english)
}

// Narrate sets [Suite.Tell] to a storyteller whose descriptions can be translated. If Tell is
// replaced afterwards, the descriptions that the replacement changes are shown untranslated.
func (s *Suite) Narrate(storyteller func() func(sim.Event) contract.Message) {
	s.tellMessages = storyteller
	s.Tell = func() func(sim.Event) string { return InEnglish(storyteller()) }
}

// InEnglish converts a storyteller that returns translatable messages to one that returns English.
func InEnglish(say func(sim.Event) contract.Message) func(sim.Event) string {
	return func(e sim.Event) string { return say(e).String() }
}

// Narrator builds a story incrementally, for a run whose requests come from outside the scenario,
// as in the playground. The returned function takes the run's events in order, and returns the
// lines that each event adds. tell is a storyteller (see [Suite.Tell]), or nil.
func Narrator(tell func(sim.Event) string) func(sim.Event) []trace.Told {
	s := newStory(tell, true)
	return func(e sim.Event) []trace.Told {
		// Forget earlier lines, since the run may never end.
		s.lines = nil
		clear(s.clients.operationLines)

		s.addEvent(e)
		return s.lines
	}
}
