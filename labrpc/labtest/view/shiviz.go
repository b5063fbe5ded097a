package view

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"maps"
)

// shivizPattern is the regular expression with which ShiViz parses the log.
const shivizPattern = `(?<host>\S*) (?<clock>{.*})\n(?<event>.*)`

// A vectorClock holds a count of events for each lane, by name. A lane is one node or client,
// which ShiViz calls a host.
type vectorClock map[string]int

// merge raises each entry of c to at least its value in other.
func (c vectorClock) merge(other vectorClock) {
	for name, count := range other {
		c[name] = max(c[name], count)
	}
}

// writeShiViz writes d as a log for the visualizer ShiViz. The log begins with shivizPattern and a
// blank line. The blank line tells ShiViz that the log holds a single execution. Each event then
// takes two lines:
//
//	raft/1 {"raft/0":3,"raft/1":2}
//	0.150000s delivered raft/0→raft/1 Raft.RequestVote #1 42B
//
// Lost and held messages appear in the sender's lane. Events without a lane, such as faults, are
// omitted.
func writeShiViz(w io.Writer, d *Diagram) error {
	out := bufio.NewWriter(w)
	fmt.Fprintf(out, "%s\n\n", shivizPattern)

	laneClocks := make([]vectorClock, len(d.Lanes))
	for i := range laneClocks {
		laneClocks[i] = vectorClock{}
	}
	messageClocks := map[int]vectorClock{} // keyed by the index of the sending event

	for i := d.First; i < len(d.Events); i++ {
		lane := d.Lane[i]
		sendIndex := d.Cause[i]
		if lane != Nowhere {
			// If the event receives no message, the lookup yields nil and nothing is merged.
			laneClocks[lane].merge(messageClocks[sendIndex])
		} else if sendIndex >= d.First {
			// The message was lost or held in the network. Show that at its sender.
			lane = d.Lane[sendIndex]
		}
		if lane == Nowhere {
			continue
		}

		host := d.Lanes[lane]
		clock := laneClocks[lane]
		clock[host]++
		if d.sendsMessage(i) {
			messageClocks[i] = maps.Clone(clock)
		}

		clockJSON, err := json.Marshal(clock)
		if err != nil {
			return err
		}
		e := &d.Events[i]
		fmt.Fprintf(out, "%s %s\n%s %s\n", host, clockJSON, e.Stamp(), e.What())
	}
	return out.Flush()
}
