package play

import (
	"slices"
	"testing"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/play/catalog"
)

// An Engine executes the commands of the playground's page. It has at most one open run, and is
// not safe for concurrent use.
type Engine struct {
	T           *testing.T       // required by testing/synctest
	Labs        []*catalog.Lab   // the labs that can be opened
	Playgrounds map[string]Start // the start function of each lab, keyed by lab ID

	// IsStudentCode is true if the engine runs a student's code instead of a reference solution.
	IsStudentCode bool

	// Mutant identifies the deliberate bug that is enabled in this process, if any. It is the
	// value of the environment variable [catalog.MutantEnvVar].
	Mutant string

	// Prepare is optional. [Engine.Listen] calls it before serving the first command.
	Prepare func()

	// Delay, if not 0, overrides the message delay of [catalog.StudentRaft]. A saved case is
	// always replayed with the delay that it was recorded with.
	Delay time.Duration

	run *run // the open run, or nil

	// firstEventInPage is the index of the recorded event from which on the page has all events.
	firstEventInPage int
}

// Do executes a command.
func (e *Engine) Do(command Command) Reply {
	if command.Cmd == "open" {
		return e.open(command)
	}
	run := e.run
	if run == nil {
		return Reply{Error: errBadCommand("nothing is open")}
	}
	run.cues = command.Until
	run.cueSeq = nil

	switch command.Cmd {
	case "run":
		duration := min(max(command.For, 0), run.lab.EndTime()).Truncate(tick)
		err := run.advance(run.now+duration, untilDeadline)
		return e.frameReply(err)
	case "step":
		// In an idle world, one step must not use up the whole run.
		maxWait := run.lab.EndTime() / 10
		err := run.advance(run.now+maxWait, untilNextEvent)
		return e.frameReply(err)
	case "act":
		return e.performAction(command.Action)
	case "query":
		return e.query(command.Action)
	case "rewind":
		if command.To != nil {
			return e.rewind(*command.To, command.Keep)
		}
	case "export":
		saved := run.save()
		text := saved.encode(run.verdict.Check)
		return Reply{Case: text, Link: EncodeLink(text), Digest: saved.digest}
	case "page":
		return e.renderViewer(command.Lang)
	}
	return Reply{Error: errBadCommand(excerpt(command.Cmd))}
}

// Close ends the open run, if there is one.
func (e *Engine) Close() {
	if e.run != nil {
		e.run.close()
		e.run = nil
	}
}

// replay replaces the open run with a new run of the script, and advances it to the given time. It
// returns an error if one of the script's actions is impossible.
func (e *Engine) replay(s script, until time.Duration, policy retention) *Text {
	e.Close()
	e.run = e.startRun(s, policy)
	return e.run.advance(until, untilDeadline)
}

// open starts the run that an "open" command describes.
func (e *Engine) open(command Command) Reply {
	saved, err := e.loadCase(command)
	if err != nil {
		return Reply{Error: err}
	}

	env := saved.lab.Env(saved.setup)
	if command.Reference {
		delete(env, catalog.MutantEnvVar)
	}
	if env[catalog.MutantEnvVar] != e.Mutant || e.Playgrounds[saved.lab.ID] == nil {
		return Reply{Restart: env}
	}

	hasHistory := saved.digest != ""
	if !hasHistory && saved.delay == 0 {
		saved.delay = e.Delay
	}
	until := saved.endTime
	if command.To != nil {
		until = min(until, *command.To)
	}
	err = e.replay(saved.script, until, keepRecentMessages)
	reply := e.resetReply(err)

	hasDiverged := hasHistory && until == saved.endTime && saved.digest != e.run.digest()
	if hasDiverged {
		reply.Notice = NewText("play.notice.digest")
		if saved.release != contract.Release {
			reply.Notice = NewText("play.notice.release")
		}
	}
	return reply
}

// loadCase returns the case that an "open" command asks for. A new run is a case without actions.
func (e *Engine) loadCase(command Command) (savedCase, *Text) {
	if command.Link != "" {
		text, err := DecodeLink(command.Link)
		if err != nil {
			return savedCase{}, err
		}
		return parseCase(e.Labs, text)
	}
	if command.Lab != "" && command.Case == "" {
		empty, err := newScript(e.Labs, command.Lab, command.Setup, command.Seed)
		return savedCase{script: empty}, err
	}
	return parseCase(e.Labs, command.Case)
}

// performAction performs an action at the current time. It discards any future actions that are
// left from a rewind.
func (e *Engine) performAction(action Action) Reply {
	run := e.run
	action.At = run.now
	err := NewText("play.error.over")
	if run.verdict.State == VerdictOK {
		run.callInWorld(func() { err = run.validate(&action) })
	}
	if err != nil {
		return Reply{Error: err}
	}

	// Accept the action only if the run can still be saved and loaded afterwards.
	saved := run.save()
	saved.actions = append(slices.Clone(saved.actions), action)
	saved.endTime += tick
	if len(saved.actions) > MaxActions {
		return Reply{Error: errTooManyActions()}
	}
	if err := action.normalizeForCase(run.controls, 0, saved.endTime); err != nil {
		return Reply{Error: err}
	}
	const reservedBytes = 1 << 10 // for the name of a failed check, and a later end time
	if len(saved.encode(""))+reservedBytes > MaxCaseBytes {
		return Reply{Error: errTooLarge()}
	}

	run.actions = saved.actions
	run.reportedActions = nil
	err = run.advance(nextTick(run.now), untilDeadline)
	return e.frameReply(err)
}

// query evaluates a read-only control.
func (e *Engine) query(action Action) Reply {
	run := e.run
	control, err := action.normalize(run.controls)
	if err != nil {
		return Reply{Error: err}
	}
	reply := Reply{Error: errUnknownOp(action.Op)}
	if !control.IsQuery {
		return reply
	}

	run.callInWorld(func() {
		reply.Error = run.validate(&action)
		if reply.Error == nil {
			reply.Panels = run.world.lab.Query(action)
		}
	})
	return reply
}

// rewind goes back to an earlier time by replaying the run from the start.
func (e *Engine) rewind(to time.Duration, keepLaterActions bool) Reply {
	script := e.run.script
	to = min(to, e.run.now)
	if !keepLaterActions {
		isLater := func(a Action) bool { return a.At >= to }
		script.actions = slices.DeleteFunc(slices.Clone(script.actions), isLater)
	}
	err := e.replay(script, to, keepRecentMessages)

	// A student's code may be nondeterministic, so the events that the page has may be wrong now.
	if e.IsStudentCode || e.run.hasExited() {
		return e.resetReply(err)
	}
	recorder := e.run.recorder
	recorder.dropOldMessages()
	if recorder.completeFrom < e.firstEventInPage { // the page lacks messages that it must show
		return e.resetReply(err)
	}

	// The page already has the replayed events. Only the timeline's state needs to catch up.
	e.run.describeEvents(recorder.takeEvents())
	recorder.completeFrom = e.firstEventInPage
	reply := e.frameReply(err)
	reply.Rewound = true
	return reply
}
