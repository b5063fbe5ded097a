package labtest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// A storyteller describes events in a suite's own terms, such as "leads term 2". The descriptions
// become lines of a [story], the timeline in a failure report.
type storyteller struct {
	// describeInEnglish returns the English text for an event. It may be nil.
	describeInEnglish func(sim.Event) string
	// describeTranslatably returns the same text as a translatable message. It may be nil.
	describeTranslatably func(sim.Event) contract.Message
	// panicErr is set if the suite's code has panicked. Neither function is called after that.
	panicErr error
}

// narrate returns the suite's description of e, which may be empty. Once the suite's code has
// panicked, it is not called again.
func (s *storyteller) narrate(e sim.Event) contract.Message {
	var description contract.Message
	if s.panicErr == nil {
		s.panicErr = catchPanic(func() { description = s.describe(e) })
	}
	return description
}

// describe returns the suite's description of e, in translatable form if possible. A user may have
// replaced [Suite.Tell], which changes only the English description. The translatable description
// is therefore used only if its text equals the English one.
func (s *storyteller) describe(e sim.Event) contract.Message {
	if s.describeInEnglish == nil {
		return contract.Message{}
	}
	english := s.describeInEnglish(e)
	if s.describeTranslatably != nil {
		message := s.describeTranslatably(e)
		if message.String() == english {
			return message
		}
	}
	return translatable(e, english)
}

// Narrate sets [Suite.Tell], the source of event descriptions, so that the descriptions can be
// translated. newDescriber is called for each run, and returns a function that describes one
// event. If Tell is replaced afterwards, any description that differs from the original is shown
// untranslated.
func (s *Suite) Narrate(newDescriber func() func(sim.Event) contract.Message) {
	s.newTranslatableTeller = newDescriber
	s.Tell = func() func(sim.Event) string { return InEnglish(newDescriber()) }
}

// InEnglish wraps a function that describes events as translatable messages. The returned function
// yields the English text of each message.
func InEnglish(say func(sim.Event) contract.Message) func(sim.Event) string {
	return func(e sim.Event) string { return say(e).String() }
}

// Narrator builds a timeline incrementally, for a run whose requests come from outside the
// scenario, such as from a user of the interactive playground. The returned function takes the
// run's events in order, and returns the lines that each event adds. tell returns the suite's
// description of an event, and may be nil.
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
