package view

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/wording"
	"6.824/labrpc/labtest/trace"
)

// This file selects what the web page of a failed run shows first.

// maxLeadUpLines limits the lines that [Diagram.leadUp] returns.
const maxLeadUpLines = 15

// concernedLanes returns the lanes of the nodes and clients that the violation blames or mentions
// in its first line. Further lines often list the whole cluster.
func (d *Diagram) concernedLanes() []int {
	if d.Footer == nil || d.Footer.OK {
		return nil
	}
	summary, _ := d.violationText()
	// A name without a number, such as "a", may be an ordinary word of the sentence.
	isAmbiguous := func(lane int) bool {
		return !strings.ContainsAny(d.Lanes[lane], "/0123456789")
	}
	lanes := slices.DeleteFunc(d.lanesMentionedIn(summary), isAmbiguous)
	if d.Footer.Failure != nil {
		lanes = append(lanes, d.lanesMentionedIn(strings.Join(d.Footer.Failure.Nodes, " "))...)
	}
	slices.Sort(lanes)
	return slices.Compact(lanes)
}

// openingEvent returns the index of the event at which the page draws the violation, or Nowhere.
// That is usually d.Break. But a client may find an answer wrong before the answer is recorded,
// and then it is that answer.
func (d *Diagram) openingEvent() int {
	if d.Break == Nowhere || d.Events[d.Break].Seq != d.Footer.Seq {
		return d.Break
	}
	concerned := d.concernedLanes()
	for i := d.Break; i < len(d.Events) && d.Events[i].At <= d.Footer.At; i++ {
		isSuspect := d.Unexplained(d.Events[i]) || slices.Contains(concerned, d.Lane[i])
		if d.Events[i].Kind == trace.KindReturn && isSuspect {
			return i
		}
	}
	return d.Break
}

// violationText returns the first line of the violation's description, and all the rest.
func (d *Diagram) violationText() (summary, details string) {
	if d.Footer == nil {
		return "", ""
	}
	summary, rest, _ := strings.Cut(d.Footer.Text, "\n")
	parts := []string{rest, d.Footer.Locks, d.Footer.Stalls}
	parts = slices.DeleteFunc(parts, func(part string) bool { return part == "" })
	return summary, strings.Join(parts, "\n")
}

// leadUp returns the last lines of the run's story before the violation that are about a node or
// a client. They have details, such as votes, that would crowd the story of the whole run. If
// the violation is only about servers, the lines about clients are left out.
func (d *Diagram) leadUp() []trace.Told {
	last := d.openingEvent()
	if last == Nowhere {
		return nil
	}
	concerned := d.concernedLanes()
	isClient := func(lane int) bool { return fault.IsClient(d.Lanes[lane]) }
	clientsMatter := len(concerned) == 0 || slices.ContainsFunc(concerned, isClient)
	matters := map[string]bool{}
	for lane, name := range d.Lanes {
		if clientsMatter || !isClient(lane) {
			matters[name] = true
			matters[wording.Name(name)] = true
		}
	}

	var lines []trace.Told
	for _, line := range d.Story {
		isInRange := d.Events[d.First].Seq <= line.Seq && line.Seq <= d.Events[last].Seq
		if isInRange && matters[line.Who] && !line.Printed {
			lines = append(lines, line)
		}
	}
	return lines[max(0, len(lines)-maxLeadUpLines):]
}
