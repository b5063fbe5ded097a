package labtest

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"6.824/labrpc"
	"6.824/labrpc/labtest/internal/race"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// traceFile records a run in the format of package trace. If the caller chose a single seed, it
// writes each step as it happens: should the run crash the process, the file is readable up to the
// last step. With many seeds that would double the cost of recording, so writes are buffered.
type traceFile struct {
	file   *os.File
	buf    []byte
	buffer int // write when there are more bytes than this
	err    error
	said   []said
	state  []byte
	story  *story
}

const bufferSize = 1 << 16

// said is a message that was sent. It is decoded after the run, if somebody will look.
type said struct {
	seq     int
	message *labrpc.Event
}

// Bounds of what a trace contains.
const (
	mostMessages  = 1 << 17 // whose contents it has: the last ones of the run
	mostInState   = 1 << 12 // items of a list or bytes of a text in a state
	mostInMessage = 1 << 8  // the same in a message
)

// Record is [sim.Run] for a run that belongs to no suite. It writes the run's trace to a file.
// Tell is a storyteller: see [Suite].
func Record(t *testing.T, path string, h trace.Header, tell func(sim.Event) string, c sim.Config,
	scenario func(*sim.World)) (*sim.Outcome, error) {
	tr, err := newTrace(path, h, newStory(tell, false))
	if err != nil {
		return nil, err
	}
	c.Recording = tr
	o := sim.Run(t, c, scenario)
	if o.Frozen != "" { // the frozen world may still write
		return o, nil
	}
	if o.Violation != nil {
		tr.story.breaks(o.Violation)
	}
	tr.explain(o.Orders())
	return o, tr.close(footer(o.Digest, o.Violation))
}

// inspectable reports whether traces have the fields of the servers. Our own implementations
// report their state themselves. Runs side by side may share data, which is then never at rest.
// And the race detector does not know that a goroutine which wakes from a sleep comes after the
// reading.
func (s *Suite) inspectable() bool {
	alone := runtime.GOMAXPROCS(0) == 1 && claims == "" // spreading must change no verdict
	return s.Foreign && (s.learners || alone) && !race.Enabled
}

// finishTrace ends the trace of a run, and gives the result its story.
func (r *runner) finishTrace(tr *traceFile, res *result) error {
	tr.story.conclude(res)
	last := footer(res.Digest, res.violation)
	if res.violation != nil || oneSeed() || *flags.page != "" {
		tr.explain(res.run.Orders())
	}
	if (res.violation != nil && r.suite.TellsFaults) || res.wrongAnswer() != nil {
		res.story = tr.story.screenful(res)
	} else if res.violation != nil && isPlain() {
		res.story = tr.story.latest(res)
	}
	return tr.close(last)
}

// footer returns the last line of a trace.
func footer(digest string, v *sim.Violation) trace.Footer {
	f := trace.Footer{Digest: digest, OK: v == nil}
	if v != nil {
		f.Check = v.Check
		f.Paper = v.Paper
		f.Text = v.Text
		f.At = v.At
		f.Seq = v.Seq
		f.Stalls, f.Locks, f.Failure = v.Stalls, v.Locks, &firstBroken(v).Failure
	}
	return f
}

// tracePath returns the file below dir for the trace of a run.
func tracePath(dir string, suite, test, scenario string, seed int64) string {
	return filepath.Join(dir, fmt.Sprintf("%s-seed%d.jsonl", runName(suite, test, scenario), seed))
}

// runName names the runs of a scenario in files. Several tests of a package may run the same suite.
func runName(suite, test, scenario string) string {
	if parent, below := strings.CutSuffix(test, "/"+scenario); below {
		scenario = parent + "-" + scenario
	}
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(`/\:*?"<>|`, r) { // which Windows refuses in names
			return '_'
		}
		return r
	}, suite+"-"+inYear(scenario))
}

func (r *runner) tracePath(dir string) string {
	return tracePath(dir, r.suite.Name, r.t.Name(), r.sc.Name, r.seed)
}

// newTrace creates the file and writes its header. It adds the run's events to the story.
func newTrace(path string, h trace.Header, s *story) (*traceFile, error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, err
	}
	f, err := os.Create(path)
	if err != nil {
		return nil, err
	}
	t := &traceFile{file: f, story: s}
	if !oneSeed() {
		t.buffer = bufferSize
	}
	h.Version = trace.Version
	t.line(h)
	return t, nil
}

// Event records an event and the message that it is about, or nil.
func (t *traceFile) Event(e *sim.Event, message *labrpc.Event) {
	t.story.see(*e)
	line := trace.Event{
		Seq: e.Seq, At: e.At, Kind: e.Kind, Node: e.Node, To: e.To, Method: e.Method,
		N: e.N, Copy: e.Copy, Bytes: e.Bytes, Sum: e.Sum, Text: e.Text, Finding: e.Finding,
	}
	if raw, ok := e.State.(json.RawMessage); ok && line.Inside() {
		line.State = raw
	} else if e.State != nil {
		t.state = trace.AppendValue(t.state[:0], e.State, mostInState)
		line.State = t.state
	}
	if e.Kind == trace.Shown && e.Text == trace.Stalled || e.Finding != "" { // a report may cite it
		line.Words = e.Words
	}
	t.buf = trace.AppendEvent(t.buf, &line)
	if message == nil {
		return
	}
	if len(t.said) == 2*mostMessages {
		t.said = slices.Clone(t.said[mostMessages:])
	}
	t.said = append(t.said, said{e.Seq, message})
}

func (t *traceFile) line(v any) {
	var err error
	if t.buf, err = trace.AppendLine(t.buf, v); err != nil {
		t.err = errors.Join(t.err, err)
	}
}

// Step ends a step.
func (t *traceFile) Step() {
	if len(t.buf) > t.buffer {
		t.flush()
	}
}

// flush writes the buffer.
func (t *traceFile) flush() {
	if _, err := t.file.Write(t.buf); err != nil && t.err == nil {
		t.err = err
	}
	t.buf = t.buf[:0]
}

// explain adds what the viewer shows besides: the story, the contents of messages, and
// linearizations of the clients' operations.
func (t *traceFile) explain(orders []trace.Order) {
	for _, line := range t.story.lines {
		t.line(line)
	}
	for _, m := range t.said[max(0, len(t.said)-mostMessages):] {
		if body := m.message.Body(); body != nil {
			t.line(trace.Content{Of: m.seq, Content: trace.AppendValue(nil, body, mostInMessage)})
			t.Step()
		}
	}
	for _, order := range orders {
		t.line(order)
	}
}

// close ends the file. It returns the first error of all writes.
func (t *traceFile) close(f trace.Footer) error {
	t.line(f)
	t.flush()
	if err := t.file.Close(); t.err == nil {
		t.err = err
	}
	return t.err
}
