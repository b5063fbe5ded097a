package play

import (
	"encoding/json"
	"strings"

	"6.824/labrpc/labtest/trace"
	viewer "6.824/labrpc/labtest/view"
	"6.824/labrpc/labtest/words"
)

// renderViewer returns the trace viewer's HTML page for the open run. The recorder does not keep
// events that it has sent to the page, so the run is replayed first.
func (e *Engine) renderViewer(lang words.Language) Reply {
	endTime := e.run.save().endTime
	err := e.replay(e.run.script, endTime, keepAllMessages)
	if err != nil || e.run.hasExited() {
		return Reply{Error: NewText("play.error.over")}
	}
	recording := e.run.takeTrace()
	e.run.recorder.retention = keepRecentMessages

	var page strings.Builder
	htmlFormat := viewer.Formats[0]
	if err := htmlFormat.In(lang).Write(&page, recording, 0); err != nil {
		return Reply{Error: errBadCommand(err.Error())}
	}
	return Reply{Page: page.String()}
}

// takeTrace removes all events from the recorder, and returns them as a trace.
func (r *run) takeTrace() *trace.Trace {
	events := r.recorder.takeEvents()
	recording := &trace.Trace{
		Header:   r.traceHeader(),
		Contents: map[int]json.RawMessage{},
		Story:    r.describeEvents(events),
		Orders:   r.unreportedOrders,
		Footer: &trace.Footer{
			Digest: r.digest(),
			OK:     r.verdict.Check == "",
			Check:  r.verdict.Check,
			Paper:  r.verdict.Paper,
			Text:   r.verdict.Text,
			At:     r.verdict.At,
			Seq:    r.verdict.Seq,
		},
	}

	firstVisible := len(events) - viewer.MostEvents // the viewer shows only the latest events
	for i := range events {
		event := &events[i]
		recording.Events = append(recording.Events, event.traceEvent())
		if i < firstVisible {
			continue
		}
		if body := messageBody(event.message); body != nil {
			recording.Contents[event.Seq] = body
		}
	}
	return recording
}

// traceHeader identifies the run for the trace viewer.
func (r *run) traceHeader() trace.Header {
	return trace.Header{Version: trace.Version, Suite: r.lab.ID, Scenario: r.setup.ID, Seed: r.seed}
}
