package view

import (
	"bufio"
	"fmt"
	"io"
	"strconv"
	"strings"

	"6.824/labrpc/labtest/trace"
)

// writeText writes d as plain text, with one line per event. A message's contents follow the event
// that sent it. The verdict follows the event at which the run failed, or else comes last.
func writeText(w io.Writer, d *Diagram) error {
	out := bufio.NewWriter(w)
	fmt.Fprintf(out, "%s/%s seed %d\n", d.Header.Suite, d.Header.Scenario, d.Header.Seed)
	if d.First > 0 || len(d.Events) < d.totalEvents {
		fmt.Fprintf(out, "(%s)\n", d.describeRange())
	}

	for i := d.First; i < len(d.Events); i++ {
		e := &d.Events[i]
		// An annotation is an event that is recorded only for display. It has the same sequence
		// number as the preceding event.
		isAnnotation := i > 0 && d.Events[i-1].Seq == e.Seq
		seq, what := strconv.Itoa(e.Seq), e.What()
		kind, _ := normalizeFault(e)
		if isOwnFault := kind != e.Kind; isOwnFault { // It is listed like an injected fault.
			what = kind + ": " + trace.Printable(fallbackText(*e))
		} else if isAnnotation {
			seq = ""
		}
		fmt.Fprintf(out, "%7s %12s  %s\n", seq, e.Stamp(), what)
		if content, ok := d.Contents[e.Seq]; ok && !isAnnotation {
			fmt.Fprintf(out, "%22s %s\n", "", content)
		}
		if i == d.Break { // The run failed at this event.
			fmt.Fprintln(out, d.verdict())
		}
	}

	if d.Break == Nowhere {
		fmt.Fprintln(out, d.verdict())
	}
	return out.Flush()
}

// writeTimeline writes only the run's timeline (d.Story): a plain-text summary that fits on one
// screen.
func writeTimeline(w io.Writer, d *Diagram) error {
	trace.Tell(w, d.Story, trace.Screenful)
	return nil
}

// describeRange says which events are shown, for a diagram that omits part of the run.
func (d *Diagram) describeRange() string {
	if len(d.Events) < d.totalEvents {
		return fmt.Sprintf("%d of %d events around the first broken rule, from %s on",
			len(d.Events)-d.First, d.totalEvents, d.Events[d.First].Stamp())
	}
	return fmt.Sprintf("the last %d of %d events, from %s on", len(d.Events)-d.First,
		len(d.Events), d.Events[d.First].Stamp())
}

// verdict describes the result of the run. For a failure, it gives the violated check, the
// details, the relevant section of the paper, and the command that reproduces the run.
func (d *Diagram) verdict() string {
	const indent = "        "
	footer := d.Footer
	if footer == nil || footer.OK {
		return d.End() // a one-line summary of a passed or incomplete run
	}

	lines := []string{"BROKEN  " + footer.Check}
	lines = append(lines, strings.Split(strings.TrimSpace(footer.Text), "\n")...)
	if footer.Paper != "" {
		lines = append(lines, footer.Paper)
	}
	if rerunCommand := d.Header.Again; rerunCommand != "" {
		lines = append(lines, "again: "+rerunCommand)
	}
	return strings.TrimRight(strings.Join(lines, "\n"+indent), "\n")
}
