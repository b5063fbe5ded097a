package view

import (
	"bufio"
	"fmt"
	"io"
	"strings"
)

// writeText writes a line per event with message contents below it, and the violation at its
// place.
func writeText(w io.Writer, d *Diagram) error {
	out := bufio.NewWriter(w)
	fmt.Fprintf(out, "%s/%s seed %d\n", d.Header.Suite, d.Header.Scenario, d.Header.Seed)
	if d.First > 0 || len(d.Events) < d.total {
		fmt.Fprintf(out, "(%s)\n", d.leftOut())
	}
	for i := d.First; i < len(d.Events); i++ {
		e := &d.Events[i]
		number := fmt.Sprint(e.Seq)
		if i > 0 && d.Events[i-1].Seq == e.Seq {
			number = "" // not part of the history
		}
		fmt.Fprintf(out, "%7s %12s  %s\n", number, e.Stamp(), e.What())
		if content, ok := d.Contents[e.Seq]; ok && number != "" {
			fmt.Fprintf(out, "%22s %s\n", "", content)
		}
		if i == d.Break {
			fmt.Fprintf(out, "%s\n", d.verdict())
		}
	}
	if d.Footer == nil {
		fmt.Fprintln(out, d.End())
	} else if d.Footer.OK || d.Break == Nowhere {
		fmt.Fprintln(out, d.verdict())
	}
	return out.Flush()
}

// leftOut describes which events are shown.
func (d *Diagram) leftOut() string {
	if len(d.Events) < d.total {
		return fmt.Sprintf("%d of %d events around the first broken rule, from %s on",
			len(d.Events)-d.First, d.total, d.Events[d.First].Stamp())
	}
	return fmt.Sprintf("the last %d of %d events, from %s on", len(d.Events)-d.First,
		len(d.Events), d.Events[d.First].Stamp())
}

// verdict describes the result of the run.
func (d *Diagram) verdict() string {
	f := d.Footer
	switch {
	case f == nil:
		return d.End()
	case f.OK:
		return "ok, digest " + f.Digest
	}
	var b strings.Builder
	fmt.Fprintf(&b, "BROKEN  %s\n        %s\n", f.Check,
		strings.ReplaceAll(strings.TrimSpace(f.Text), "\n", "\n        "))
	if f.Paper != "" {
		fmt.Fprintf(&b, "        %s\n", f.Paper)
	}
	if d.Header.Again != "" {
		fmt.Fprintf(&b, "        again: %s\n", d.Header.Again)
	}
	return strings.TrimRight(b.String(), "\n")
}
