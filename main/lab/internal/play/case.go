package play

import (
	"cmp"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/shrink"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/play/catalog"
)

// This file saves and loads playground sessions. They are stored as case files, the format in
// which the test kit also stores failed test runs; see [shrink.Case].

// Limits on the size of a case file.
const (
	MaxActions   = 1000
	MaxCaseBytes = 256 << 10
)

const (
	// CasePrefix starts the name of every playground case, which is play/LAB/SETUP.
	CasePrefix = "play/"

	// CasePackage is stored in the "package" field of every playground case. It is a fixed part of
	// the format, and does not name an existing directory.
	CasePackage = "./main/internal/play"

	// delayKey is the key under which a case stores a reduced message delay, in its map of integer
	// settings, [shrink.Case.Sizes]. It is only valid for a student's Raft, which may need a
	// faster network than the default.
	delayKey = "delay_ms"
)

// A script holds all inputs that determine the history of a run.
type script struct {
	lab     *catalog.Lab
	setup   *catalog.Setup
	seed    int64
	delay   time.Duration // the message delay, or 0 for the lab's default
	actions []Action      // sorted by time
}

// newScript returns a script without actions for the given lab and setup. If seed is 0 or the
// setup is a challenge, the script uses the setup's own seed.
func newScript(labs []*catalog.Lab, labID, setupID string, seed int64) (script, *Text) {
	for _, lab := range labs {
		setup := lab.Setup(setupID)
		if lab.ID != labID || setup == nil {
			continue
		}
		if setup.IsChallenge() || seed == 0 {
			seed = cmp.Or(setup.Seed, 1)
		}
		return script{lab: lab, setup: setup, seed: seed}, nil
	}
	return script{}, NewText("play.error.lab", "lab", excerpt(labID+"/"+setupID))
}

// A savedCase is the content of a case file: a script, and how far it was run.
type savedCase struct {
	script
	endTime time.Duration
	digest  string // hash of the history up to endTime, or "" if unknown
	release int    // the release of this library that computed the digest
}

// save returns a case that reproduces the run up to the current time.
func (r *run) save() savedCase {
	saved := savedCase{
		script:  r.script,
		endTime: r.now,
		digest:  r.digest(),
		release: contract.Release,
	}
	saved.actions = r.actions[:r.numPerformed]
	if r.isFinalPause || r.hasExited() {
		// An event at r.now ended the run. A replay stops just before the events at endTime, so
		// endTime must be later than r.now to include that event.
		saved.endTime = nextTick(r.now)
	}
	return saved
}

// encode returns the text of the case file. check is the name of the failed check, or "".
func (s savedCase) encode(check string) string {
	file := &shrink.Case{
		Suite:    CasePrefix + s.lab.ID,
		Scenario: s.setup.ID,
		Seed:     s.seed,
		Package:  CasePackage,
		Test:     "play",
		Check:    cmp.Or(check, "all"),
		Digest:   s.digest,
		Release:  s.release,
		Plan:     sim.Plan{Played: true, Until: s.endTime},
	}
	if s.delay > 0 {
		file.Sizes = map[string]int{delayKey: int(s.delay.Milliseconds())}
	}
	for _, action := range s.actions {
		file.Ops = append(file.Ops, action.toOperation())
	}

	var text strings.Builder
	_, _ = file.WriteTo(&text) // these values can always be encoded, and a Builder cannot fail
	return text.String()
}

// SetupOf validates the text of a case file, and returns the setup that the case runs.
func SetupOf(labs []*catalog.Lab, text string) (*catalog.Setup, *Text) {
	saved, err := parseCase(labs, text)
	return saved.setup, err
}

// parseCase parses a case file, and checks everything that can be checked without running it.
func parseCase(labs []*catalog.Lab, text string) (savedCase, *Text) {
	if len(text) > MaxCaseBytes {
		return savedCase{}, errTooLarge()
	}
	file, loadErr := shrink.Load(strings.NewReader(text))
	if loadErr != nil {
		reason := truncate(loadErr.Error(), maxErrorExcerpt)
		return savedCase{}, NewText("play.error.case", "why", reason)
	}
	labID, hasPrefix := strings.CutPrefix(file.Suite, CasePrefix)
	// A session consists only of operations (file.Played). Fault schedules and cluster sizes occur
	// only in the cases of test runs.
	usesTestFeatures := !file.Played || len(file.Faults) > 0 || file.Nodes != 0
	if !hasPrefix || usesTestFeatures {
		return savedCase{}, errNotPlaygroundCase()
	}

	script, err := newScript(labs, labID, file.Scenario, file.Seed)
	if err != nil {
		return savedCase{}, err
	}
	saved := savedCase{
		script:  script,
		endTime: file.Until,
		digest:  file.Digest,
		release: file.Release,
	}
	for key, millis := range file.Sizes {
		isReducedDelay := key == delayKey && millis < int(saved.lab.Delay.Milliseconds())
		if saved.lab != catalog.StudentRaft || !isReducedDelay {
			return saved, errNotPlaygroundCase()
		}
		saved.delay = time.Duration(millis) * time.Millisecond
	}
	if saved.endTime > saved.lab.EndTime()+tick {
		return saved, NewText("play.error.long", "most", saved.lab.EndTime())
	}

	err = saved.addActions(file.Ops)
	return saved, err
}

// addActions checks the operations of a case file, and adds them to the script in order of time.
func (s *savedCase) addActions(ops []sim.Operation) *Text {
	if len(ops) > MaxActions {
		return errTooManyActions()
	}
	controls := s.lab.ControlsFor(s.setup)
	startTime := max(s.setup.StartTime, tick)
	for _, op := range sim.InOrder(ops) {
		action, err := actionFromOperation(op)
		if err != nil {
			return wrapActionError(action, err)
		}
		if err := action.normalizeForCase(controls, startTime, s.endTime); err != nil {
			return wrapActionError(action, err)
		}
		s.actions = append(s.actions, action)
	}
	return nil
}

// normalizeForCase calls [Action.normalize], and also checks that the action may be stored in a
// case: it must not be a read-only query, and its time must be in the range [start, end).
func (a *Action) normalizeForCase(controls []catalog.Control, start, end time.Duration) *Text {
	control, err := a.normalize(controls)
	if err != nil {
		return err
	}
	if control.IsQuery {
		return errUnknownOp(a.Op)
	}
	if a.At < start || a.At >= end {
		return NewText("play.error.time", "begin", start, "until", end)
	}
	return nil
}

// wrapActionError adds the name and time of an action to err.
func wrapActionError(a Action, err *Text) *Text {
	return NewText("play.error.action", "op", excerpt(a.Op), "at", trace.Stamp(a.At), "why", err)
}

func errTooLarge() *Text { return NewText("play.error.large", "kb", MaxCaseBytes>>10) }

func errTooManyActions() *Text { return NewText("play.error.many", "most", MaxActions) }

func errNotPlaygroundCase() *Text { return NewText("play.error.foreign") }
