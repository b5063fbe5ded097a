package play

import "6.824/labrpc/labtest/trace"

// maxEventsInPage is how many of the latest events the page is guaranteed to keep. It must agree
// with the page's record.js.
const maxEventsInPage = 40_000

// actionCounts summarizes the action list of a run, so that frames can omit an unchanged list.
type actionCounts struct {
	total, performed int
}

// frameReply returns a reply with the next [Frame] of the open run, and with err, which may be
// nil.
func (e *Engine) frameReply(err *Text) Reply {
	run := e.run
	run.callInWorld(func() { run.scene = run.world.captureScene(run.controls) })
	frame := &Frame{
		Lab:     run.lab.ID,
		Setup:   run.setup.ID,
		Now:     run.now,
		Limit:   run.lab.EndTime(),
		Orders:  run.unreportedOrders,
		Scene:   run.scene,
		Verdict: run.verdict,
		CueSeq:  run.cueSeq,
	}
	run.unreportedOrders = nil

	// If the simulator has given up on a hung world, that world may still write to the recorder.
	if !run.hasExited() {
		recorder := run.recorder
		events := recorder.takeEvents()
		frame.Events = encodeEvents(events)
		frame.Timeline = run.describeEvents(events)
		frame.Seq = recorder.historyLen
		e.firstEventInPage = max(e.firstEventInPage,
			recorder.completeFrom, recorder.numRecorded-maxEventsInPage)
	}

	counts := actionCounts{total: len(run.actions), performed: run.numPerformed}
	if run.reportedActions == nil || *run.reportedActions != counts {
		run.reportedActions = &counts
		frame.Actions = append([]Action{}, run.actions...) // nil would mean "unchanged"
		frame.Done = &counts.performed
	}
	return Reply{Error: err, Frame: frame, Panels: run.scene.Panels}
}

// resetReply is like frameReply, but tells the page to discard all earlier frames.
func (e *Engine) resetReply(err *Text) Reply {
	e.firstEventInPage = 0
	reply := e.frameReply(err)
	reply.Reset = true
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
