package view

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"6.824/labrpc/labtest/trace"
)

// A chromeEvent is a record in Chrome's Trace Event Format. Times are in microseconds.
type chromeEvent struct {
	Name         string         `json:"name"`
	Category     string         `json:"cat,omitempty"`
	Phase        string         `json:"ph"`
	Time         float64        `json:"ts"`
	Duration     float64        `json:"dur,omitempty"`
	PID          int            `json:"pid"`
	TID          int            `json:"tid"`
	ID           int            `json:"id,omitempty"` // links the ends of a flow or async slice
	BindingPoint string         `json:"bp,omitempty"`
	Scope        string         `json:"s,omitempty"`
	Args         map[string]any `json:"args,omitempty"`
}

// Field values that the Trace Event Format defines. A slice is a bar on the timeline, and a flow
// is an arrow between two slices.
const (
	phaseMetadata   = "M"
	phaseSlice      = "X"
	phaseInstant    = "i"
	phaseAsyncBegin = "b"
	phaseAsyncEnd   = "e"
	phaseFlowStart  = "s"
	phaseFlowEnd    = "f"

	bindToEnclosingSlice = "e"
	scopeGlobal          = "g"
)

// The output has two pseudo-processes: one with a thread per fault, and one with a thread per
// lane. A lane holds the events of one node or client.
const (
	faultsPID = 1
	lanesPID  = 2
)

// chromeID converts an index to a thread or event ID. IDs start at 1, because 0 means none.
func chromeID(index int) int { return index + 1 }

func microseconds(d time.Duration) float64 { return float64(d) / float64(time.Microsecond) }

// An operationID identifies a client's operation.
type operationID struct {
	lane   int
	number uint64
}

// A chromeWriter writes a diagram in the Trace Event Format.
type chromeWriter struct {
	diagram    *Diagram
	out        *bufio.Writer               // write errors are reported by Flush
	pendingOps map[operationID]chromeEvent // the opening record of each operation in progress
	needsComma bool                        // whether a record has been written
	encodeErr  error                       // first error from encoding JSON
}

// writeChrome writes d for Chrome's trace viewer and Perfetto. Each lane becomes a thread, each
// event a short slice, and each message a flow. Operations and faults become long slices.
func writeChrome(w io.Writer, d *Diagram) error {
	c := &chromeWriter{
		diagram:    d,
		out:        bufio.NewWriter(w),
		pendingOps: map[operationID]chromeEvent{},
	}
	c.out.WriteString(`{"displayTimeUnit":"ms","otherData":`)
	c.writeJSON(map[string]any{
		"suite":    d.Header.Suite,
		"scenario": d.Header.Scenario,
		"seed":     d.Header.Seed,
		"verdict":  d.verdict(),
	})
	c.out.WriteString(`,"traceEvents":[` + "\n")

	c.writeMetadata()
	c.writeBands()
	layout := d.layOutChromeSlices()
	for i := d.First; i < len(d.Events); i++ {
		if d.Lane[i] == Nowhere {
			continue
		}
		c.writeSlice(i, layout[i])
		c.writeFlows(i, layout[i].start)
		c.writeOperation(i, layout[i].start)
	}
	if d.Break != Nowhere { // Mark the event at which the run violated a check.
		c.writeRecord(chromeEvent{
			Name:  "BROKEN: " + d.Footer.Check,
			Phase: phaseInstant,
			Time:  microseconds(d.Events[d.Break].At),
			PID:   lanesPID,
			Scope: scopeGlobal,
		})
	}

	c.out.WriteString("\n]}\n")
	if c.encodeErr != nil {
		return c.encodeErr
	}
	return c.out.Flush()
}

// writeMetadata names the processes, and names and orders the threads of the lanes.
func (c *chromeWriter) writeMetadata() {
	write := func(name string, pid, tid int, args map[string]any) {
		c.writeRecord(chromeEvent{Name: name, Phase: phaseMetadata, PID: pid, TID: tid,
			Args: args})
	}
	write("process_name", lanesPID, 0, map[string]any{"name": c.diagram.Header.Scenario})
	write("process_name", faultsPID, 0, map[string]any{"name": "faults"})
	for i, name := range c.diagram.Lanes {
		write("thread_name", lanesPID, chromeID(i), map[string]any{"name": name})
		write("thread_sort_index", lanesPID, chromeID(i), map[string]any{"sort_index": i})
	}
}

// writeBands writes the periods of faults. A crash or pause is shown in the node's lane. Any other
// fault gets a thread of its own.
func (c *chromeWriter) writeBands() {
	for i, band := range c.diagram.Bands {
		isNodeOutage := band.Down && len(band.Lanes) == 1
		if !isNodeOutage {
			c.writeRecord(chromeEvent{
				Name:     band.Text,
				Category: "fault",
				Phase:    phaseSlice,
				Time:     microseconds(band.From),
				Duration: microseconds(max(band.To-band.From, nominalSliceLength)),
				PID:      faultsPID,
				TID:      chromeID(i),
			})
			continue
		}
		begin := laneRecord(phaseAsyncBegin, band.Lanes[0], band.From)
		begin.Name = band.Text
		begin.Category = "fault"
		begin.ID = chromeID(i)
		c.writeRecord(begin)
		c.writeRecord(asyncEnd(begin, band.To))
	}
}

// writeSlice writes the slice for the event at index i, with the event's details as arguments.
func (c *chromeWriter) writeSlice(i int, slice chromeSlice) {
	d := c.diagram
	e := &d.Events[i]
	record := laneRecord(phaseSlice, d.Lane[i], slice.start)
	record.Duration = microseconds(slice.length)
	record.Category = e.Kind
	record.Name = e.Kind
	if e.Method != "" {
		record.Name += " " + e.Method
	} else if e.Text != "" {
		record.Name += " " + e.Text
	}

	record.Args = map[string]any{"seq": e.Seq, "at": e.At.String(), "text": e.What()}
	// An annotation (trace.Shown) shares the preceding event's Seq, but not its payload.
	if content, ok := d.Contents[e.Seq]; ok && e.Kind != trace.Shown {
		record.Args["content"] = content
	}
	if len(e.State) > 0 {
		record.Args["state"] = e.State
	}
	c.writeRecord(record)
}

// writeFlows writes the start or the end of an arrow, if event i sends or receives a message.
func (c *chromeWriter) writeFlows(i int, at time.Duration) {
	d := c.diagram
	flow := func(phase string, sendIndex int) chromeEvent {
		record := laneRecord(phase, d.Lane[i], at)
		record.Name = d.Events[sendIndex].Method
		record.Category = "message"
		record.ID = chromeID(sendIndex)
		return record
	}
	if d.sendsMessage(i) {
		c.writeRecord(flow(phaseFlowStart, i))
	}
	// End an arrow only if the event that sent the message is part of the output.
	if sendIndex := d.Cause[i]; sendIndex >= d.First {
		end := flow(phaseFlowEnd, sendIndex)
		end.BindingPoint = bindToEnclosingSlice
		c.writeRecord(end)
	}
}

// writeOperation begins or ends an async slice, if event i begins or ends a client's operation.
func (c *chromeWriter) writeOperation(i int, at time.Duration) {
	d := c.diagram
	e := &d.Events[i]
	op := operationID{lane: d.Lane[i], number: e.N}
	switch e.Kind {
	case trace.KindInvoke:
		begin := laneRecord(phaseAsyncBegin, op.lane, at)
		begin.Name = string(e.State)
		begin.Category = "operation"
		begin.ID = chromeID(len(d.Bands) + i) // The lower IDs belong to the bands.
		c.writeRecord(begin)
		c.pendingOps[op] = begin
	case trace.KindReturn:
		if begin, ok := c.pendingOps[op]; ok {
			end := asyncEnd(begin, at)
			end.Args = map[string]any{"answer": e.State}
			c.writeRecord(end)
			delete(c.pendingOps, op)
		}
	}
}

// laneRecord returns a record that is positioned in the thread of a lane.
func laneRecord(phase string, lane int, at time.Duration) chromeEvent {
	return chromeEvent{Phase: phase, Time: microseconds(at), PID: lanesPID, TID: chromeID(lane)}
}

// asyncEnd returns the record that ends an async slice. The format requires that record to have
// the same name and ID as the opening record, begin.
func asyncEnd(begin chromeEvent, at time.Duration) chromeEvent {
	end := begin
	end.Phase = phaseAsyncEnd
	end.Time = microseconds(at)
	return end
}

// writeRecord writes the next element of the JSON array of records.
func (c *chromeWriter) writeRecord(record chromeEvent) {
	if c.needsComma {
		c.out.WriteString(",\n")
	}
	c.needsComma = true
	c.writeJSON(record)
}

// writeJSON writes v as JSON. It saves the first encoding error in c.encodeErr.
func (c *chromeWriter) writeJSON(v any) {
	data, err := json.Marshal(v)
	if err != nil && c.encodeErr == nil {
		c.encodeErr = fmt.Errorf("event: %w", err)
	}
	c.out.Write(data)
}
