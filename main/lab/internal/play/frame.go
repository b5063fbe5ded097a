package play

import "6.824/labrpc/labtest/trace"

// maxEventsInPage is how many of the latest events the page is guaranteed to keep. It must agree
// with the page's record.js.
const maxEventsInPage = 40_000

// actionCounts summarizes the action list of a run, so that frames can omit an unchanged list.
type actionCounts struct {
	total, performed int
}

// frameReply returns a reply with a new [Frame]: the current state of the open run, and the events
// since the previous frame. err becomes the reply's error, and may be nil.
func (e *Engine) frameReply(err *Text) Reply {
	run := e.run
	run.callInWorld(func() { run.scene = run.world.captureScene(run.controls) })
	frame := &Frame{
		Lab:            run.lab.ID,
		Setup:          run.setup.ID,
		Now:            run.now,
		EndTime:        run.lab.EndTime(),
		Linearizations: run.newLinearizations,
		Scene:          run.scene,
		Verdict:        run.verdict,
		CueSeq:         run.cueSeq,
	}
	run.newLinearizations = nil

	// The simulator exits early only if the simulated code hangs. That code may still be writing
	// to the recorder, so reading the recorder would be a data race.
	if !run.hasExited() {
		recorder := run.recorder
		events := recorder.takeEvents()
		frame.Events = encodeEvents(events)
		frame.Timeline = run.describeEvents(events)
		frame.Seq = recorder.historyLen
		// Track the oldest event from which the page's record has no gaps. Both the recorder and
		// the page drop old events.
		e.firstEventInPage = max(e.firstEventInPage,
			recorder.completeFrom, recorder.numRecorded-maxEventsInPage)
	}

	counts := actionCounts{total: len(run.actions), performed: run.numPerformed}
	if run.reportedActions == nil || *run.reportedActions != counts {
		run.reportedActions = &counts
		frame.Actions = append([]Action{}, run.actions...) // nil would mean "unchanged"
		frame.NumPerformed = &counts.performed
	}
	return Reply{Error: err, Frame: frame, Panels: run.scene.Panels}
}

// resetReply is like frameReply, but tells the page to discard all earlier frames.
func (e *Engine) resetReply(err *Text) Reply {
	e.firstEventInPage = 0
	reply := e.frameReply(err)
	reply.IsReset = true
	reply.Header = new(e.run.traceHeader())
	return reply
}

// describeEvents returns the timeline entries for events. The descriptions depend on earlier
// events, so successive calls must pass the run's events in order.
func (r *run) describeEvents(events []recordedEvent) []trace.Told {
	timeline := []trace.Told{} // encoded as [] rather than null
	for i := range events {
		timeline = append(timeline, r.describeEvent(events[i].Event)...)
	}
	return timeline
}
