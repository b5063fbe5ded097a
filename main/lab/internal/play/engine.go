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
	T           *testing.T           // required by testing/synctest
	Labs        []*catalog.Lab       // the labs that can be opened
	Playgrounds map[string]StartFunc // the start function of each lab, keyed by lab ID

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

	// firstEventInPage is the index of a recorded event. The page holds that event and all later
	// events, but may lack earlier ones.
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
		duration := min(max(command.Duration, 0), run.lab.EndTime()).Truncate(tick)
		err := run.advance(run.now+duration, untilDeadline)
		return e.frameReply(err)
	case "step":
		// If no event occurs, stop after a tenth of the run's time limit instead of using it all.
		maxWait := run.lab.EndTime() / 10
		err := run.advance(run.now+maxWait, untilNextEvent)
		return e.frameReply(err)
	case "act":
		return e.performAction(command.Action)
	case "query":
		return e.query(command.Action)
	case "rewind":
		if command.TargetTime != nil {
			return e.rewind(*command.TargetTime, command.KeepLaterActions)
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

// replay replaces the open run with a new run of the script, and advances it to the given time.
// policy selects the events that are kept. It returns an error if one of the script's actions is
// impossible.
func (e *Engine) replay(s script, until time.Duration, policy retention) *Text {
	e.Close()
	e.run = e.startRun(s, policy)
	return e.run.advance(until, untilDeadline)
}

// open starts the run that an "open" command describes. If this process has the wrong mutant
// enabled or lacks the lab, the reply asks the page to start another process. If a saved session
// replays differently than it was recorded, the reply has a warning.
func (e *Engine) open(command Command) Reply {
	saved, err := e.loadCase(command)
	if err != nil {
		return Reply{Error: err}
	}

	env := saved.lab.Env(saved.setup)
	if command.DisableMutant {
		delete(env, catalog.MutantEnvVar)
	}
	if env[catalog.MutantEnvVar] != e.Mutant || e.Playgrounds[saved.lab.ID] == nil {
		return Reply{RestartEnv: env}
	}

	hasDigest := saved.digest != ""
	if !hasDigest && saved.delay == 0 {
		saved.delay = e.Delay
	}
	until := saved.endTime
	if command.TargetTime != nil {
		until = min(until, *command.TargetTime)
	}
	err = e.replay(saved.script, until, keepRecentMessages)
	reply := e.resetReply(err)

	hasDiverged := hasDigest && until == saved.endTime && saved.digest != e.run.digest()
	if hasDiverged {
		reply.Notice = NewText("play.notice.digest")
		if saved.release != contract.Release {
			reply.Notice = NewText("play.notice.release")
		}
	}
	return reply
}

// loadCase returns the case (saved session) that an "open" command specifies by link, by lab or as
// text. Opening a lab yields a case without actions.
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
	run.reportedActions = nil // makes the next frame resend the actions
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

// rewind goes back to an earlier time by replaying the run from the start. If keepLaterActions is
// set, the actions after that time are performed again as the run advances.
func (e *Engine) rewind(to time.Duration, keepLaterActions bool) Reply {
	script := e.run.script
	to = min(to, e.run.now)
	if !keepLaterActions {
		isLater := func(a Action) bool { return a.At >= to }
		script.actions = slices.DeleteFunc(slices.Clone(script.actions), isLater)
	}
	err := e.replay(script, to, keepRecentMessages)

	// A student's code may be nondeterministic, so the replay may differ from the events already
	// sent to the page. Resend everything in that case, and also if the replay hung.
	if e.IsStudentCode || e.run.hasExited() {
		return e.resetReply(err)
	}
	recorder := e.run.recorder
	recorder.dropOldMessages()
	if recorder.completeFrom < e.firstEventInPage { // the page lacks messages that it must show
		return e.resetReply(err)
	}

	// The page already has the replayed events, so discard them. They must still pass through
	// describeEvents, because later descriptions depend on them.
	e.run.describeEvents(recorder.takeEvents())
	recorder.completeFrom = e.firstEventInPage
	reply := e.frameReply(err)
	reply.IsRewind = true
	return reply
}
