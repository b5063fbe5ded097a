package play

import (
	"encoding/json"
	"strings"

	"6.824/labrpc/labtest/trace"
	viewer "6.824/labrpc/labtest/view"
	"6.824/labrpc/labtest/words"
)

// renderViewer returns the trace viewer's HTML page for the open run. The recorder discards events
// once they are sent to the browser, so renderViewer replays the run to record them all again.
func (e *Engine) renderViewer(lang words.Language) Reply {
	endTime := e.run.save().endTime
	err := e.replay(e.run.script, endTime, keepAllMessages)
	if err != nil || e.run.hasExited() {
		return Reply{Error: NewText("play.error.over")}
	}
	recording := e.run.takeTrace()
	e.run.recorder.retention = keepRecentMessages

	var page strings.Builder
	htmlFormat, _ := viewer.FormatNamed("html") // this format always exists
	const defaultEventLimit = 0
	if err := htmlFormat.In(lang).Write(&page, recording, defaultEventLimit); err != nil {
		return Reply{Error: errBadCommand(err.Error())}
	}
	return Reply{Page: page.String()}
}

// takeTrace removes all events from the recorder, and returns them as a trace.
func (r *run) takeTrace() *trace.Trace {
	events := r.recorder.takeEvents()
	recording := &trace.Trace{
		Header:   r.traceHeader(),
		Contents: map[int]json.RawMessage{}, // message bodies by sequence number
		Story:    r.describeEvents(events),
		Orders:   r.newLinearizations,
		Footer: &trace.Footer{
			Digest: r.digest(),
			OK:     r.verdict.Check == "",
			Check:  r.verdict.Check,
			Paper:  r.verdict.Citation,
			Text:   r.verdict.Text,
			At:     r.verdict.At,
			Seq:    r.verdict.Seq,
		},
	}

	// The viewer shows only the latest events, so older message bodies need not be encoded.
	firstVisible := len(events) - viewer.MostEvents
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
	return trace.Header{
		Version:  trace.Version,
		Suite:    r.lab.ID,
		Scenario: r.setup.ID,
		Seed:     r.seed,
	}
}
