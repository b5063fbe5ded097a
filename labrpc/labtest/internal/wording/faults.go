package wording

import (
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/trace"
)

// A FaultText describes one fault.
type FaultText struct {
	Label contract.Message // a few words without names, such as "partition"
	Start contract.Message // a sentence for the moment at which the fault begins
	End   contract.Message // a sentence for the moment at which the fault ends
}

// Fault describes f. The sentence for its start includes its duration, if it has one.
func Fault(f fault.Fault) FaultText {
	describe, isKnown := faultKinds[f.Kind]
	if !isKnown {
		return RecordedFault(f.String())
	}
	text := describe(&f)
	if f.Method != "" {
		text.Start = contract.Say("only for %s: %s", f.Method, text.Start)
		text.End = contract.Say("only for %s: %s", f.Method, text.End)
	}
	return text.lasting(f.For)
}

// RecordedFault describes a fault that an event has recorded in the notation of
// [fault.Fault.String]. If a scenario has recorded a fault in words of its own, they are kept.
func RecordedFault(notation string) FaultText {
	f, ok := ParseFault(notation)
	if ok {
		return Fault(f)
	}
	_, duration, effect := splitTimes(notation)
	ownWords := contract.Verbatim(effect)
	return FaultText{Label: ownWords, Start: ownWords, End: ownWords}.lasting(duration)
}

// ActiveFault describes f with the time at which it began, for a list of the faults in effect.
func ActiveFault(f fault.Fault) contract.Message {
	return contract.Say("at %s: %s", trace.ShortStamp(f.At), Fault(f).Start)
}

// lasting adds a duration to the sentence for the start, unless the duration is zero.
func (t FaultText) lasting(duration time.Duration) FaultText {
	if duration > 0 {
		t.Start = contract.Say("%s (for %s)", t.Start, Rounded(duration))
	}
	return t
}
