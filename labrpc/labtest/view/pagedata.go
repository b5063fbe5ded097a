package view

import (
	"encoding/json"
	"strings"

	"6.824/labrpc/labtest/internal/wording"
	"6.824/labrpc/labtest/trace"
)

// pageData is the JSON form of a [Diagram] that the web page's script reads. To keep it small,
// events are stored in columns, and strings and JSON values are interned in two tables.
type pageData struct {
	Header   trace.Header  `json:"header"`
	Footer   *trace.Footer `json:"footer"`
	Orders   []trace.Order `json:"orders"` // results of the linearizability checker
	Timeline []trace.Told  `json:"told"`   // summary of the run for human readers
	Bands    []pageBand    `json:"bands"`  // periods during which faults were active
	Lanes    []string      `json:"lanes"`  // names of the nodes and clients
	Names    []string      `json:"names"`  // the same names as reports show them

	Concerned []int          `json:"concerned"` // lanes that the violation is about
	LeadUp    []trace.Told   `json:"leadUp"`    // the story just before the violation, in detail
	Calls     map[int]string `json:"calls"`     // see [Diagram.calls]

	FirstRow     int `json:"first"`  // first event to draw
	ViolationRow int `json:"break"`  // event at which the violation is drawn, or Nowhere
	SelectedRow  int `json:"select"` // initially selected event; Nowhere lets the page choose

	Strings []string          `json:"strings"` // interned strings; index 0 is ""
	Values  []json.RawMessage `json:"values"`  // interned JSON values; index 0 is null

	// The columns, with one row per event. Most columns hold the field of [trace.Event] with the
	// same name.
	SeqDelta  []int    `json:"seq"`    // sequence number minus that of the previous row
	TimeDelta []int64  `json:"at"`     // nanoseconds since the previous row
	Kind      []int    `json:"kind"`   // index into Strings
	Lane      []int    `json:"lane"`   // index into Lanes, or Nowhere
	Peer      []int    `json:"peer"`   // lane at the message's other end, or Nowhere
	Method    []int    `json:"method"` // index into Strings
	Number    []uint64 `json:"n"`      // number of the call or operation
	CopyIndex []int    `json:"copy"`   // index of a duplicated message; 0 for the original
	Bytes     []int    `json:"bytes"`  // size of the message or disk write
	Text      []int    `json:"text"`   // index into Strings
	Cause     []int    `json:"cause"`  // row of the event that sent the message, or Nowhere
	IsReply   []int    `json:"reply"`  // 1 if the message is a reply, otherwise 0
	State     []int    `json:"state"`  // index into Values
	Payload   []int    `json:"says"`   // the message's contents, as an index into Values
}

// maxValueBytes is the total size of states and payloads beyond which a page omits payloads.
const maxValueBytes = 6 << 20

// A pageBuilder fills a pageData from a diagram.
type pageBuilder struct {
	*pageData
	diagram     *Diagram
	rowOfEvent  []int          // maps an index into diagram.Events to a row
	stringIndex map[string]int // inverse of Strings
	valueIndex  map[string]int // inverse of Values
	valueBytes  int            // bytes counted against maxValueBytes
}

// buildPageData converts d, and also returns the number of message payloads that did not fit.
func (d *Diagram) buildPageData() (data *pageData, omittedPayloads int) {
	data = &pageData{
		Header:      d.Header,
		Footer:      d.Footer,
		Orders:      d.Orders,
		Timeline:    d.Told,
		Lanes:       d.Lanes,
		Concerned:   d.concernedLanes(),
		LeadUp:      d.leadUp(),
		Calls:       d.calls(),
		SelectedRow: Nowhere,
		Strings:     []string{""},
		Values:      []json.RawMessage{json.RawMessage("null")},
	}
	for _, name := range d.Lanes {
		data.Names = append(data.Names, wording.Name(name))
	}
	b := pageBuilder{
		pageData:    data,
		diagram:     d,
		rowOfEvent:  make([]int, len(d.Events)),
		stringIndex: map[string]int{"": 0},
		valueIndex:  map[string]int{"null": 0, "": 0},
	}

	// The first rows hold earlier events that are not drawn, but determine the nodes' states.
	eventOfRow := d.contextEvents()
	data.FirstRow = len(eventOfRow)
	for i := d.First; i < len(d.Events); i++ {
		eventOfRow = append(eventOfRow, i)
	}
	previous := &trace.Event{}
	for row, i := range eventOfRow {
		b.rowOfEvent[i] = row
		b.addRow(i, previous)
		previous = &d.Events[i]
	}

	data.Bands = d.pageBands(eventOfRow)
	data.ViolationRow = b.visibleRow(d.openingEvent())
	// Select the last event at or before the requested time, if a time was requested.
	if d.Select > 0 {
		for i := d.First; i < len(d.Events) && d.Events[i].At <= d.Select; i++ {
			data.SelectedRow = b.rowOfEvent[i]
		}
	}
	omittedPayloads = b.addPayloads()
	return data, omittedPayloads
}

// calls describes each drawn operation, as in Get("x"), by the sequence number of its call.
// The event has such words only for the labs' own types. For a user's type, the story has them.
func (d *Diagram) calls() map[int]string {
	calls := map[int]string{}
	for _, line := range d.Story {
		call, isCall := strings.CutPrefix(line.Text, "calls ")
		if isCall && eventIndex(d.Trace, line.Seq) >= d.First {
			calls[line.Seq] = call
		}
	}
	for _, e := range d.Events[d.First:] {
		if e.Kind == trace.KindInvoke && e.Words != nil {
			calls[e.Seq] = e.Words.String()
		}
	}
	return calls
}

// visibleRow returns the row of the event at index i, or Nowhere if the event is not drawn.
func (b *pageBuilder) visibleRow(i int) int {
	if i < b.diagram.First {
		return Nowhere
	}
	return b.rowOfEvent[i]
}

// addRow appends the event at index i to every column except Payload. previous is the event of the
// preceding row, from which the deltas are computed.
func (b *pageBuilder) addRow(i int, previous *trace.Event) {
	d := b.diagram
	e := &d.Events[i]
	b.SeqDelta = append(b.SeqDelta, e.Seq-previous.Seq)
	b.TimeDelta = append(b.TimeDelta, int64(e.At-previous.At))
	b.Kind = append(b.Kind, b.internString(e.Kind))
	b.Lane = append(b.Lane, d.Lane[i])
	b.Peer = append(b.Peer, d.peerLane(i))
	b.Method = append(b.Method, b.internString(e.Method))
	b.Number = append(b.Number, e.N)
	b.CopyIndex = append(b.CopyIndex, e.Copy)
	b.Bytes = append(b.Bytes, e.Bytes)
	b.Text = append(b.Text, b.internString(e.Text))
	b.Cause = append(b.Cause, b.visibleRow(d.Cause[i]))

	reply := 0
	if d.Reply[i] {
		reply = 1
	}
	b.IsReply = append(b.IsReply, reply)

	state, addedBytes := b.internValue(e.State)
	b.State = append(b.State, state)
	// Inside is true for a server's struct fields and printed lines. They do not count against the
	// limit, because their size was already limited during recording.
	if !e.Inside() {
		b.valueBytes += addedBytes
	}
}

// addPayloads fills the column Payload, from the latest message backwards, until maxValueBytes is
// exceeded. It returns the number of payloads that it omits.
func (b *pageBuilder) addPayloads() int {
	d := b.diagram
	b.Payload = make([]int, len(b.Kind))
	omitted := 0
	for i := len(d.Events) - 1; i >= d.First; i-- {
		content, ok := d.Contents[d.Events[i].Seq]
		if !ok || !d.sendsMessage(i) {
			continue
		}
		if b.valueBytes > maxValueBytes {
			omitted++
			continue
		}
		index, addedBytes := b.internValue(content)
		b.Payload[b.rowOfEvent[i]] = index
		b.valueBytes += addedBytes
	}
	return omitted
}

// internString returns the index of s in b.Strings, adding s if necessary.
func (b *pageBuilder) internString(s string) int {
	index, ok := b.stringIndex[s]
	if !ok {
		index = len(b.Strings)
		b.stringIndex[s] = index
		b.Strings = append(b.Strings, s)
	}
	return index
}

// internValue returns the index of value in b.Values, adding value if necessary. addedBytes is the
// size of value if it was added, and otherwise 0.
func (b *pageBuilder) internValue(value json.RawMessage) (index, addedBytes int) {
	if index, ok := b.valueIndex[string(value)]; ok {
		return index, 0
	}
	index = len(b.Values)
	b.valueIndex[string(value)] = index
	b.Values = append(b.Values, value)
	return index, len(value)
}
