package labtest

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/wording"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// A traceFile records a run in the format of package trace. It implements [sim.Recording].
type traceFile struct {
	file *os.File
	buf  []byte // lines that have not been written yet
	err  error  // any error of encoding or writing, which close returns

	// flushThreshold is a size in bytes. After each simulation step, buf is written to the file if
	// it is larger than this size. The threshold is 0 if the user chose a single seed, so that the
	// file is complete even if the run crashes the process. With many seeds, writing after each
	// step would double the cost of recording.
	flushThreshold int

	messages []sentMessage
	stateBuf []byte // reused to encode the states of events
	story    *story // the timeline for the report, built from the same events
}

// A sentMessage is a network message that is kept in memory until the run ends. Decoding its body
// is left to writeDetails, which is called only for traces that a user is likely to view.
type sentMessage struct {
	seq   int // number of the event in the run
	event *labrpc.Event
}

const (
	traceBufferSize = 1 << 16 // the flushThreshold when many seeds run
	maxMessages     = 1 << 17 // number of most recent messages whose bodies a trace includes
	maxStateItems   = 1 << 12 // items per list, or bytes per string, in a recorded state
	maxMessageItems = 1 << 8  // items per list, or bytes per string, in a recorded message
)

// Record runs a scenario outside of any suite, as [sim.Run] does, and writes its trace to path.
// tell returns the text for an event in the trace's timeline, such as "leads term 2", or "" to
// omit the event. tell may be nil.
func Record(t *testing.T, path string, h trace.Header, tell func(sim.Event) string, c sim.Config,
	scenario func(*sim.World)) (*sim.Outcome, error) {
	recording, err := newTrace(path, h, newStory(tell, false))
	if err != nil {
		return nil, err
	}
	c.Recording = recording
	outcome := sim.Run(t, c, scenario)
	if outcome.Frozen != "" {
		// The simulator abandoned the run. Its goroutines may still write to the file, so leave
		// the file open.
		return outcome, nil
	}

	if outcome.Violation != nil {
		recording.story.addViolation(outcome.Violation)
	}
	recording.writeDetails(outcome.Orders())
	return outcome, recording.close(newFooter(outcome.Digest, outcome.Violation))
}

// newTrace creates a trace file with the given header. Recorded events are also added to the
// timeline s.
func newTrace(path string, header trace.Header, s *story) (*traceFile, error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, err
	}
	file, err := os.Create(path)
	if err != nil {
		return nil, err
	}

	t := &traceFile{file: file, story: s}
	if !userChoseOneSeed() {
		t.flushThreshold = traceBufferSize
	}
	header.Version = trace.Version
	t.writeLine(header)
	t.flush() // Other processes read the header, to see whose file this is.
	return t, nil
}

// Event records e. For a network event, message is the request or reply concerned. For other
// events, message is nil.
func (t *traceFile) Event(e *sim.Event, message *labrpc.Event) {
	t.story.addEvent(*e)

	line := trace.Event{
		Seq: e.Seq, At: e.At, Kind: e.Kind, Node: e.Node, To: e.To, Method: e.Method,
		N: e.N, Copy: e.Copy, Bytes: e.Bytes, Sum: e.Sum, Text: e.Text, Finding: e.Finding,
	}
	isFromTestedCode := line.Inside()
	if raw, ok := e.State.(json.RawMessage); ok && isFromTestedCode {
		line.State = raw // A dump of a server's fields is encoded already.
	} else if e.State != nil {
		t.stateBuf = trace.AppendValue(t.stateBuf[:0], e.State, maxStateItems)
		line.State = t.stateBuf
	}
	// Failure reports may quote two types of event: a stall (an injected goroutine delay) and a
	// finding (detected misbehavior). For these, also store Words, the translatable form of the
	// text.
	isStall := e.Kind == trace.Shown && e.Text == trace.Stalled
	if isStall || e.Finding != "" {
		line.Words = e.Words
	}
	if e.Kind == trace.KindInvoke {
		line.Words = recordedCall(e)
	}
	t.buf = trace.AppendEvent(t.buf, &line)

	if message == nil {
		return
	}
	if len(t.messages) == 2*maxMessages { // Drop old messages in bulk, to copy rarely.
		t.messages = slices.Clone(t.messages[maxMessages:])
	}
	t.messages = append(t.messages, sentMessage{seq: e.Seq, event: message})
}

// recordedCall returns the description of the operation that e begins, so that a page can show the
// same text as the report. It returns nil if the suite does not describe its operations.
func recordedCall(e *sim.Event) *contract.Message {
	if describer, ok := e.State.(wording.CallDescriber); ok {
		return &contract.Message{Text: wording.Shorten(describer.DescribeCall())}
	}
	return e.Words
}

// Step flushes the buffer if it is full. The simulator calls it at the end of each step.
func (t *traceFile) Step() {
	if len(t.buf) > t.flushThreshold {
		t.flush()
	}
}

// writeLine appends v to the buffer as a line of JSON.
func (t *traceFile) writeLine(v any) {
	var err error
	t.buf, err = trace.AppendLine(t.buf, v)
	if err != nil {
		t.err = errors.Join(t.err, err)
	}
}

// flush writes the buffer to the file.
func (t *traceFile) flush() {
	_, err := t.file.Write(t.buf)
	if t.err == nil {
		t.err = err
	}
	t.buf = t.buf[:0]
}

// writeDetails appends what the viewer shows besides the events: the timeline, the bodies of
// messages, and the linearizations of the clients' operations.
func (t *traceFile) writeDetails(linearizations []trace.Order) {
	for _, line := range t.story.lines {
		t.writeLine(line)
	}
	recent := t.messages[max(0, len(t.messages)-maxMessages):]
	for _, message := range recent {
		if body := message.event.Body(); body != nil {
			content := trace.AppendValue(nil, body, maxMessageItems)
			t.writeLine(trace.Content{Of: message.seq, Content: content})
			t.Step()
		}
	}
	for _, order := range linearizations {
		t.writeLine(order)
	}
}

// close writes the footer and closes the file. It returns any error since the file was created.
func (t *traceFile) close(footer trace.Footer) error {
	t.writeLine(footer)
	t.flush()
	closeErr := t.file.Close()
	if t.err != nil {
		return t.err
	}
	return closeErr
}

// newFooter returns the last line of a trace. v is nil if the run has passed.
func newFooter(digest string, v *sim.Violation) trace.Footer {
	if v == nil {
		return trace.Footer{Digest: digest, OK: true}
	}
	return trace.Footer{
		Digest:  digest,
		Check:   v.Check,
		Paper:   v.Paper,
		Text:    v.Failure.What.String(),
		At:      v.At,
		Seq:     v.Seq,
		Stalls:  v.Failure.Stalls.String(),
		Locks:   v.Failure.Locks.String(),
		Failure: &firstViolation(v).Failure,
	}
}
