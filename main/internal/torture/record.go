package torture

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/trace"
	"6.824/main/internal/atomicfile"
)

// A Record is what has happened in a run, in real time. It is safe for concurrent use.
type Record struct {
	began time.Time

	mu      sync.Mutex
	lines   []byte // of the trace's events
	events  int
	closed  bool
	calls   map[int]uint64 // by client
	history []*linear.Operation

	answered, unanswered int
	progress             time.Duration // the time of the last call of Progress
	outage, outageAt     time.Duration // the longest time without progress, and its start
}

func newRecord() *Record { return &Record{began: time.Now(), calls: map[int]uint64{}} }

// Now returns the time since the run began.
func (r *Record) Now() time.Duration { return time.Since(r.began) }

// add records an event, with a state unless that is nil, and returns when it has happened.
func (r *Record) add(e trace.Event, state any) linear.Moment {
	if state != nil {
		e.State = trace.AppendValue(nil, state, 200)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	e.Seq, e.At = r.events, r.Now()
	if !r.closed {
		r.lines = trace.AppendEvent(r.lines, &e)
		r.events++
	}
	return linear.Moment{At: e.At, Seq: e.Seq}
}

// close makes the record ignore later events.
func (r *Record) close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.closed = true
}

// Event records something that has happened at a server; see sim.Event for the kinds.
func (r *Record) Event(kind, server, text string) {
	r.add(trace.Event{Kind: kind, Node: server, Text: text}, nil)
}

// fault records the beginning of a fault. The returned function records the fault's end.
func (r *Record) fault(what string) (end func()) {
	text := trace.Stamp(r.Now()) + " " + what
	r.Event(trace.KindBegan, "", text)
	return func() { r.Event(trace.KindEnded, "", text) }
}

// Invoke records that a client calls an operation. Call done with the answer, or with nil if there
// is none: then the operation may take effect at any later time, or never.
func (r *Record) Invoke(client int, input any) (done func(output any)) {
	op := &linear.Operation{Client: client, Input: input}
	r.mu.Lock()
	op.N = r.calls[client]
	r.calls[client]++
	r.history = append(r.history, op)
	r.mu.Unlock()
	e := trace.Event{Kind: trace.KindInvoke, Node: linear.ClientName(client), N: op.N}
	op.Call = r.add(e, input)
	return func(output any) {
		e.Kind, op.Output, op.Answered = trace.KindReturn, output, output != nil
		if output == nil {
			output = linear.Unknown{}
		}
		op.Return = r.add(e, output)
		r.mu.Lock()
		defer r.mu.Unlock()
		if op.Answered {
			r.answered++
		} else {
			r.unanswered++
		}
	}
}

// History returns all operations. None may be under way.
func (r *Record) History() []*linear.Operation { return r.history }

// Progress notes that the system has done its job for a client, which ends an outage.
func (r *Record) Progress() {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.Now()
	if r.progress > 0 && now-r.progress > r.outage {
		r.outage, r.outageAt = now-r.progress, r.progress
	}
	r.progress = now
}

// progressSince returns an error unless there was progress after that time.
func (r *Record) progressSince(t time.Duration) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.progress <= t {
		return fmt.Errorf("there has been none since %s", trace.Stamp(r.progress))
	}
	return nil
}

// save writes the trace of a run that has ended with err.
func (r *Record) save(o Options, v Verdict, err error) error {
	rest := make([]any, 0, len(v.Orders)+1)
	for _, order := range v.Orders {
		rest = append(rest, order)
	}
	if broken, ok := errors.AsType[*violation](err); ok {
		rest = append(rest, trace.Footer{Digest: noDigest, Check: broken.check, Text: broken.text,
			At: r.Now(), Seq: r.events - 1})
	} else if err == nil {
		rest = append(rest, trace.Footer{Digest: noDigest, OK: true})
	}
	return atomicfile.Replace(o.Trace, func(file io.Writer) error {
		w := bufio.NewWriter(file) // keeps the first error
		header, err := trace.AppendLine(nil, trace.Header{
			Version: trace.Version, Suite: "torture", Scenario: o.Name, Seed: o.Seed,
			Doc: "Real processes, in real time. Their messages are not recorded.",
		})
		w.Write(header)
		w.Write(r.lines)
		for _, item := range rest {
			line, failed := trace.AppendLine(nil, item)
			err = errors.Join(err, failed)
			w.Write(line)
		}
		return errors.Join(err, w.Flush())
	})
}

// noDigest stands for the digest of a run that can't be repeated.
const noDigest = "none"
