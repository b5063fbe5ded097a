package view

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"6.824/labrpc/labtest/trace"
)

// chromeEvent is one of Chrome's trace events; times are in microseconds.
type chromeEvent struct {
	Name  string         `json:"name"`
	Cat   string         `json:"cat,omitempty"`
	Phase string         `json:"ph"`
	At    float64        `json:"ts"`
	Dur   float64        `json:"dur,omitempty"`
	PID   int            `json:"pid"`
	TID   int            `json:"tid"`
	ID    int            `json:"id,omitempty"`
	Bind  string         `json:"bp,omitempty"`
	Scope string         `json:"s,omitempty"`
	Args  map[string]any `json:"args,omitempty"`
}

// instant is the duration given to events without one: something to click on, and for arrows to
// start and end at.
const instant = time.Microsecond

// Slices on a track must not overlap (perfetto.dev/docs/faq), and an arrow attaches to the slice
// that encloses its time. So each event starts at least minStep after the one before it, and ends
// minGap before the next one in its lane, which leaves room for rounding.
const (
	minStep = 4 * time.Nanosecond
	minGap  = 2 * time.Nanosecond
)

// chromeSlice is where an event is drawn.
type chromeSlice struct{ start, length time.Duration }

// chromeSlices returns the slices of the events, by index.
func (d *Diagram) chromeSlices() []chromeSlice {
	all := make([]chromeSlice, len(d.Events))
	last := map[int]*chromeSlice{} // by lane
	var earliest time.Duration
	for i := d.First; i < len(all); i++ {
		start := max(d.Events[i].At, earliest)
		all[i] = chromeSlice{start, instant}
		earliest = start + minStep
		if before := last[d.Lane[i]]; before != nil {
			before.length = min(instant, start-before.start-minGap)
		}
		last[d.Lane[i]] = &all[i]
	}
	return all
}

// writeChrome writes a thread per lane, its events as short slices, messages as flows, and
// operations and bands as slices with their duration.
func writeChrome(w io.Writer, d *Diagram) error {
	out := &chromeWriter{w: bufio.NewWriter(w), open: map[[2]int64]chromeEvent{}}
	out.raw(`{"displayTimeUnit":"ms","otherData":`)
	out.json(map[string]any{"suite": d.Header.Suite, "scenario": d.Header.Scenario,
		"seed": d.Header.Seed, "verdict": d.verdict()})
	out.raw(`,"traceEvents":[` + "\n")
	const faults, lanes = 1, 2 // "processes"
	out.event(chromeEvent{Name: "process_name", Phase: "M", PID: lanes,
		Args: map[string]any{"name": d.Header.Scenario}})
	out.event(chromeEvent{Name: "process_name", Phase: "M", PID: faults,
		Args: map[string]any{"name": "faults"}})
	for i, name := range d.Lanes {
		out.event(chromeEvent{Name: "thread_name", Phase: "M", PID: lanes, TID: i + 1,
			Args: map[string]any{"name": name}})
		out.event(chromeEvent{Name: "thread_sort_index", Phase: "M", PID: lanes, TID: i + 1,
			Args: map[string]any{"sort_index": i}})
	}
	for i, b := range d.Bands {
		if len(b.Lanes) == 1 && b.Down {
			out.event(chromeEvent{Name: b.Text, Cat: "fault", Phase: "b", At: micros(b.From),
				PID: lanes, TID: b.Lanes[0] + 1, ID: i + 1})
			out.event(chromeEvent{Name: b.Text, Cat: "fault", Phase: "e", At: micros(b.To),
				PID: lanes, TID: b.Lanes[0] + 1, ID: i + 1})
			continue
		}
		out.event(chromeEvent{Name: b.Text, Cat: "fault", Phase: "X", At: micros(b.From),
			Dur: micros(max(b.To-b.From, instant)), PID: faults, TID: i + 1})
	}
	slices := d.chromeSlices()
	for i := d.First; i < len(d.Events); i++ {
		d.chromeEvents(out, i, lanes, slices[i])
	}
	if d.Break != Nowhere {
		out.event(chromeEvent{Name: "BROKEN: " + d.Footer.Check, Phase: "i",
			At: micros(d.Events[d.Break].At), PID: lanes, Scope: "g"})
	}
	out.raw("\n]}\n")
	if out.err != nil {
		return out.err
	}
	return out.w.Flush()
}

// chromeEvents writes the trace events for one event.
func (d *Diagram) chromeEvents(out *chromeWriter, i, pid int, slice chromeSlice) {
	e, lane := &d.Events[i], d.Lane[i]
	if lane == Nowhere {
		return
	}
	args := map[string]any{"seq": e.Seq, "at": e.At.String(), "text": e.What()}
	if content, ok := d.Contents[e.Seq]; ok && e.Kind != "shown" {
		args["content"] = content
	}
	if len(e.State) > 0 {
		args["state"] = e.State
	}
	name := e.Kind
	if e.Method != "" {
		name += " " + e.Method
	} else if e.Text != "" {
		name += " " + e.Text
	}
	at := micros(slice.start)
	tid := lane + 1
	out.event(chromeEvent{Name: name, Cat: e.Kind, Phase: "X", At: at, Dur: micros(slice.length),
		PID: pid, TID: tid, Args: args})
	if d.leaves(i) {
		out.event(chromeEvent{Name: e.Method, Cat: "message", Phase: "s", At: at, PID: pid,
			TID: tid, ID: i + 1})
	}
	if cause := d.Cause[i]; cause >= d.First {
		out.event(chromeEvent{Name: d.Events[cause].Method, Cat: "message", Phase: "f", Bind: "e",
			At: at, PID: pid, TID: tid, ID: cause + 1})
	}
	// Both ends of an operation have the same name, and an id that no band or other operation has.
	key := [2]int64{int64(lane), int64(e.N)}
	switch op, open := out.open[key]; {
	case e.Kind == trace.KindInvoke:
		out.open[key] = chromeEvent{Name: string(e.State), Cat: "operation", Phase: "b", At: at,
			PID: pid, TID: tid, ID: len(d.Bands) + i + 1}
		out.event(out.open[key])
	case e.Kind == trace.KindReturn && open:
		op.Phase = "e"
		op.At = at
		op.Args = map[string]any{"answer": e.State}
		out.event(op)
		delete(out.open, key)
	}
}

func micros(d time.Duration) float64 { return float64(d) / 1e3 }

// chromeWriter writes a list of events and keeps the first error.
type chromeWriter struct {
	w     *bufio.Writer
	open  map[[2]int64]chromeEvent // operations that have not returned, by lane and number
	begun bool
	err   error
}

func (c *chromeWriter) event(e chromeEvent) {
	if c.begun {
		c.raw(",\n")
	}
	c.begun = true
	c.json(e)
}

func (c *chromeWriter) json(v any) {
	b, err := json.Marshal(v)
	if err != nil && c.err == nil {
		c.err = fmt.Errorf("event: %w", err)
	}
	c.raw(string(b))
}

func (c *chromeWriter) raw(s string) {
	if _, err := c.w.WriteString(s); err != nil && c.err == nil {
		c.err = err
	}
}
