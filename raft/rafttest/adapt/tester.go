package adapt

import "6.824/labrpc/labtest"

// What the Raft testers of some years do. lab run -code passes those of the code's year to
// rafttest.RunCourse, with [labtest.Can].
const (
	// ReadsDuringMake means that applyCh is read before Make has returned.
	ReadsDuringMake labtest.Ability = "tester reads applyCh during Make"
	// NoCondInstall means that a method CondInstallSnapshot is not called.
	NoCondInstall labtest.Ability = "tester does not call CondInstallSnapshot"
	// AcceptsRepeats means that a server may deliver a snapshot that is older than what it has
	// applied, and in tests without snapshots a command that it has applied before.
	AcceptsRepeats labtest.Ability = "tester accepts repeated commands"
	// AcceptsResuming means that in tests without snapshots, a restarted server may leave out the
	// commands that it had applied before the crash.
	AcceptsResuming labtest.Ability = "tester remembers commands across restarts"
	// AcceptsTermZero means that the first leader may have term 0.
	AcceptsTermZero labtest.Ability = "tester accepts term 0"
	// LaxSnapshots extends AcceptsRepeats and AcceptsResuming to the tests with snapshots. Such a
	// tester never reads the saved snapshot either, so Raft may save it in a format of its own.
	LaxSnapshots labtest.Ability = "tester does not count applied commands"
	// ShortLogs means that a store's tester allows a Raft state of 2 × maxraftstate, not 8 ×.
	ShortLogs labtest.Ability = "tester allows twice maxraftstate"
)
