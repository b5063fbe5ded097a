package view

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"maps"

	"6.824/labrpc/labtest/trace"
)

// shivizParser is the regular expression with which ShiViz parses the log.
const shivizParser = `(?<host>\S*) (?<clock>{.*})\n(?<event>.*)`

// writeShiViz writes a log for ShiViz: the parser, a blank line for "one execution", and two lines
// per event, with host and vector clock, and the text. Lost messages appear in the sender's lane.
// Faults are omitted.
func writeShiViz(w io.Writer, d *Diagram) error {
	out := bufio.NewWriter(w)
	fmt.Fprintf(out, "%s\n\n", shivizParser)
	clocks := make([]map[string]int, len(d.Lanes))
	for i := range clocks {
		clocks[i] = map[string]int{}
	}
	sent := map[int]map[string]int{} // clocks of messages, by the sending event
	for i := d.First; i < len(d.Events); i++ {
		e := &d.Events[i]
		lane := d.Lane[i]
		if lane == Nowhere {
			if cause := d.Cause[i]; cause >= d.First {
				lane = d.Lane[cause]
			}
		}
		if lane == Nowhere {
			continue
		}
		clock := clocks[lane]
		if d.Lane[i] != Nowhere {
			for name, n := range sent[d.Cause[i]] {
				clock[name] = max(clock[name], n)
			}
		}
		clock[d.Lanes[lane]]++
		if d.leaves(i) {
			sent[i] = maps.Clone(clock)
		}
		stamp, err := json.Marshal(clock)
		if err != nil {
			return err
		}
		fmt.Fprintf(out, "%s %s\n%s %s\n", d.Lanes[lane], stamp, e.Stamp(), e.What())
	}
	return out.Flush()
}

// leaves reports whether an event sends a message.
func (d *Diagram) leaves(i int) bool {
	switch d.Events[i].Kind {
	case trace.KindSent, trace.KindReplied, trace.KindDuplicated, trace.KindTampered:
		return true
	}
	return false
}
