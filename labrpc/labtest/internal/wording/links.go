package wording

import (
	"cmp"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
)

// A linkEffect is one thing that a bad link does to messages.
type linkEffect struct {
	label   contract.Message // such as "message loss"
	share   string           // such as "30%"; empty if all messages are affected
	traffic contract.Message // "requests" or "replies"; empty if both are affected
	outcome contract.Message // such as "dropped"
}

// linkFault describes a fault of [fault.KindLink]. One effect gets a sentence, as in "30% of
// requests to raft/0 are dropped". Several effects get a list, which is shorter.
func linkFault(f *fault.Fault) FaultText {
	effects := linkEffects(cmp.Or(f.Link, &labrpc.Conditions{}))
	if len(effects) == 1 {
		return effects[0].describe(route(f))
	}

	var items []contract.Message
	for _, effect := range effects {
		items = append(items, contract.Join(" ", effect.affected(effect.traffic), effect.outcome))
	}
	return FaultText{
		Label: contract.Say("bad links"),
		Start: contract.Join(": ", contract.Say("messages%s", route(f)),
			contract.Join(", ", items...)),
		End: contract.Say("the bad links%s recover", route(f)),
	}
}

// describe describes a fault that has only this effect, on the links that where names.
func (e linkEffect) describe(where contract.Message) FaultText {
	traffic := e.traffic
	if traffic.IsZero() {
		traffic = contract.Say("messages")
	}
	return FaultText{
		Label: contract.Join(" ", contract.Verbatim(e.share), e.label),
		Start: contract.Say("%s%s are %s", e.affected(traffic), where, e.outcome),
		End:   contract.Say("%s%s are no longer %s", traffic, where, e.outcome),
	}
}

// affected combines the effect's share with traffic, as in "30% of requests". Either may be empty.
func (e linkEffect) affected(traffic contract.Message) contract.Message {
	if e.share == "" || traffic.IsZero() {
		return contract.Join("", contract.Verbatim(e.share), traffic)
	}
	return contract.Say("%v of %s", e.share, traffic)
}

// linkEffects lists the effects of the conditions that are set.
func linkEffects(c *labrpc.Conditions) []linkEffect {
	effects := losses(c)
	if c.Duplicate > 0 {
		effects = append(effects, linkEffect{label: contract.Say("duplicates"),
			share: percent(c.Duplicate), outcome: contract.Say("delivered twice")})
	}
	if c.Reorder > 0 {
		effects = append(effects, linkEffect{label: contract.Say("reordering"),
			share:   percent(c.Reorder),
			outcome: contract.Say("late by %s", distribution(c.ReorderBy))})
	}
	if !c.Delay.IsZero() {
		effects = append(effects, linkEffect{label: contract.Say("delays"),
			outcome: contract.Say("delayed by %s", distribution(c.Delay))})
	}
	if c.Hold {
		effects = append(effects, linkEffect{label: contract.Say("messages held"),
			outcome: contract.Say("held back")})
	}
	if c.Bandwidth > 0 {
		limit := contract.Say("limited to %s", bytesPerSecond(c.Bandwidth))
		if c.Queue > 0 {
			limit = contract.Say("%s with a queue of %d", limit, c.Queue)
		}
		effects = append(effects, linkEffect{label: contract.Say("low bandwidth"), outcome: limit})
	}
	return effects
}

// losses lists the effects of the conditions that lose messages.
func losses(c *labrpc.Conditions) []linkEffect {
	var effects []linkEffect
	add := func(probability float64, traffic contract.Message) {
		if probability > 0 {
			effects = append(effects, linkEffect{label: contract.Say("message loss"),
				share: percent(probability), traffic: traffic, outcome: contract.Say("dropped")})
		}
	}
	switch {
	case c.Cut:
		add(1, contract.Message{})
	case c.DropRequest == c.DropReply:
		add(c.DropRequest, contract.Message{})
	default:
		add(c.DropRequest, contract.Say("requests"))
		add(c.DropReply, contract.Say("replies"))
	}
	return effects
}

// route names the links that f selects, as in " to or from raft/0". The phrase begins with a
// space, and is empty if f selects all links.
func route(f *fault.Fault) contract.Message {
	switch {
	case len(f.Nodes) == 0:
		return direction(f.From, f.To)
	case isEveryone(f.Nodes):
		return contract.Message{}
	}
	return contract.Say(" to or from %s", names(f.Nodes))
}

// direction is like [route], for the links in one direction.
func direction(from, to []string) contract.Message {
	switch {
	case isEveryone(from) && isEveryone(to):
		return contract.Message{}
	case isEveryone(from):
		return contract.Say(" to %s", names(to))
	case isEveryone(to):
		return contract.Say(" from %s", names(from))
	}
	return contract.Say(" from %s to %s", names(from), names(to))
}
