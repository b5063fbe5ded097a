// Package catalog describes the playgrounds as plain data: which controls they offer, and which
// setups and challenges they have. It imports no lab's implementation, so the lab command can use
// it without linking any solution.
package catalog

import (
	"cmp"
	"embed"
	"slices"
	"time"

	"6.824/labrpc/labtest/words"
)

// Labs lists all playgrounds, in the order in which the website presents them.
var Labs = []*Lab{
	MapReduce, Raft, Store, Shards, Generals, Ledger, Paxos, PBFT,
}

//go:embed *.words
var files embed.FS

// Texts returns the localized texts of all playgrounds.
func Texts() words.Catalog { return words.MustLoad(files, "*.words") }

// defaultTimeLimit is the virtual time at which a run ends, unless its lab has another limit.
const defaultTimeLimit = 10 * time.Minute

// A Lab describes the playground of one protocol or service.
type Lab struct {
	ID        string
	Speed     float64       // initial playback speed, in virtual seconds per real second
	Delay     time.Duration // mean message delay, varied by ±25%; 0 for the simulator's default
	TimeLimit time.Duration // maximum virtual time of a run; 0 for defaultTimeLimit
	Controls  []Control     // the lab's own controls, in addition to [BuiltInControls]
	Setups    []Setup       // the first is the default, and is usually free play without a goal
}

// A Setup is an initial configuration of a playground. A setup that the user can win is called a
// challenge.
type Setup struct {
	ID          string
	Seed        int64         // seed of the simulation; 0 means 1
	StartTime   time.Duration // virtual time at which the user takes over
	DisabledOps []string      // names of the controls that are not available

	// Mutant is an optional patch to the reference implementation, which usually adds a bug. The
	// path is relative to the module's root. The patch may change only the bodies of functions.
	Mutant string

	// TargetChecks lists the checks to attack. The user wins by making any of them fail.
	TargetChecks []string

	// HasGoal is true if the lab itself decides when the user has won; see play.Lab.GoalReached.
	HasGoal bool

	// IgnoredChecks lists the checks that are expected to fail before the user wins. Their failure
	// is noted in the history, but does not end the run.
	IgnoredChecks []string

	// NumHints is the number of hints. Their text keys are play.LAB.SETUP.hint1 and so on.
	NumHints int
}

// Find returns the lab with the given ID, or nil if there is none.
func Find(id string) *Lab {
	if i := slices.IndexFunc(Labs, func(l *Lab) bool { return l.ID == id }); i >= 0 {
		return Labs[i]
	}
	return nil
}

// IDs returns the IDs of all labs.
func IDs() []string {
	var ids []string
	for _, lab := range Labs {
		ids = append(ids, lab.ID)
	}
	return ids
}

// Setup returns the setup with the given ID, or nil if there is none. An empty ID selects the
// lab's first setup.
func (l *Lab) Setup(id string) *Setup {
	i := slices.IndexFunc(l.Setups, func(s Setup) bool { return s.ID == id || id == "" })
	if i < 0 {
		return nil
	}
	return &l.Setups[i]
}

// ControlsFor returns the built-in and lab-specific controls that are available in a setup.
func (l *Lab) ControlsFor(s *Setup) []Control {
	return slices.DeleteFunc(slices.Concat(BuiltInControls, l.Controls),
		func(c Control) bool { return slices.Contains(s.DisabledOps, c.Op) })
}

// EndTime returns the virtual time at which a run of the lab ends.
func (l *Lab) EndTime() time.Duration { return cmp.Or(l.TimeLimit, defaultTimeLimit) }

// SolutionFile returns the path of the saved session that wins a challenge. The path is relative
// to package playgrounds in the source tree, and to the playground's page on the website.
func (l *Lab) SolutionFile(s *Setup) string { return "solutions/" + l.ID + "/" + s.ID + ".case" }

// IsChallenge reports whether the setup can be won.
func (s *Setup) IsChallenge() bool { return s.HasGoal || len(s.TargetChecks) > 0 }
