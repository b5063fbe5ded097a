package fault

import (
	"fmt"
	"strings"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
)

// String returns f as one line, such as "1.500000s for 800ms partition a | b c".
func (f Fault) String() string { return f.Message().String() }

// Message returns the text of [Fault.String] in translatable form. The message's arguments are the
// start time, the duration (only if f has one), and the effect.
func (f Fault) Message() contract.Message {
	if f.For > 0 {
		return contract.Say("%s for %v %s", trace.Stamp(f.At), f.For, f.describeEffect())
	}
	return contract.Say("%s %s", trace.Stamp(f.At), f.describeEffect())
}

// describeEffect returns the kind of f followed by its non-zero fields, as in "skew a pace=1.5".
// Settings keep their JSON names in every language.
func (f *Fault) describeEffect() contract.Message {
	d := description{head: contract.Term(f.Kind)}
	d.addTargets(f)
	if f.Method != "" {
		d.addSetting("method", f.Method)
	}
	if f.Link != nil {
		d.addConditions(f.Link)
	}
	if f.Mode != "" {
		d.addMessage(contract.Term(string(f.Mode)))
	}
	if f.Pace != 0 {
		d.addSetting("pace", f.Pace)
	}
	if f.N != 0 {
		d.addSetting("n", f.N)
	}
	if !f.Latency.IsZero() {
		d.addSetting("latency", f.Latency)
	}
	if f.Rate != 0 {
		d.addSetting("rate", fmt.Sprintf("%dB/s", f.Rate))
	}
	if f.Site != "" {
		d.addSetting("site", f.Site)
	}
	if f.Longest != 0 {
		d.addSetting("longest", f.Longest)
	}
	return contract.Join("", d.head, contract.Verbatim(d.tail))
}

// A description joins translatable and verbatim parts with spaces.
type description struct {
	head contract.Message // all parts up to and including the last translatable one
	tail string           // the verbatim parts after head, each preceded by a space
}

// addText adds text that is never translated.
func (d *description) addText(text string) { d.tail += " " + text }

// addSetting adds "name=value", which is never translated.
func (d *description) addSetting(name string, value any) {
	d.addText(fmt.Sprintf("%s=%v", name, value))
}

// addMessage adds a translatable part, and moves the text before it from tail to head.
func (d *description) addMessage(m contract.Message) {
	d.head = contract.Say("%s%s %s", d.head, d.tail, m)
	d.tail = ""
}

// addTargets adds the nodes, groups or links that f affects, as in "a b", "a | b c" or "a → b,c".
func (d *description) addTargets(f *Fault) {
	nodes := strings.Join(f.Nodes, " ")
	if len(f.Nodes) > 0 && f.Kind != KindMisroute { // A misroute lists its nodes last, below.
		d.addText(nodes)
	}
	for i, group := range f.Groups {
		if i > 0 {
			d.addText("|")
		}
		d.addText(strings.Join(group, " "))
	}

	from := strings.Join(f.From, ",")
	to := strings.Join(f.To, ",")
	switch {
	case f.Kind == KindWrongDisk:
		d.addMessage(contract.Say("from %v", from))
	case f.Kind == KindWrongPeers:
		d.addSetting("peers", to)
	case f.Kind == KindMisroute:
		d.addMessage(contract.Say("%s → %s reaches %s", from, to, nodes))
	case len(f.From) > 0 || len(f.To) > 0:
		d.addText(from + " → " + to)
	}
}

// addConditions adds the non-zero conditions of a link, as in "dropRequest=0.1 queue=200".
func (d *description) addConditions(c *labrpc.Conditions) {
	if c.DropRequest != 0 {
		d.addSetting("dropRequest", c.DropRequest)
	}
	if c.DropReply != 0 {
		d.addSetting("dropReply", c.DropReply)
	}
	if c.Duplicate != 0 {
		d.addSetting("duplicate", c.Duplicate)
	}
	if c.Reorder != 0 {
		d.addSetting("reorder", c.Reorder)
	}
	if !c.ReorderBy.IsZero() {
		d.addSetting("reorderBy", c.ReorderBy)
	}
	if !c.Delay.IsZero() {
		d.addSetting("delay", c.Delay)
	}
	if c.Cut {
		d.addText("cut")
	}
	if c.Hold {
		d.addText("hold")
	}
	if c.Bandwidth != 0 {
		d.addSetting("bandwidth", fmt.Sprintf("%dB/s", c.Bandwidth))
	}
	if c.Queue != 0 {
		d.addSetting("queue", c.Queue)
	}
}
