package raftplay

import (
	"testing"
	"time"

	"6.824/main/lab/internal/play"
	"6.824/main/lab/internal/play/catalog"
)

// candidateDelays are the message delays to try for a student's Raft, longest first, because slow
// messages are easier to watch. Some students tune their timeouts for the test suite's fast
// network, and their Raft makes no progress on a slower one.
var candidateDelays = []time.Duration{
	0, // selects the default, catalog.StudentRaft.Delay
	5 * time.Millisecond,
	time.Millisecond, // about the delay in the test suite
}

// NewStudentEngine returns an engine for a student's Raft, given the result of [NewStudentLab].
// Before it serves commands, the engine chooses a message delay with which that Raft works.
func NewStudentEngine(t *testing.T, start play.StartFunc) *play.Engine {
	engine := &play.Engine{
		T:             t,
		Labs:          []*catalog.Lab{catalog.StudentRaft},
		Playgrounds:   map[string]play.StartFunc{catalog.StudentRaft.ID: start},
		IsStudentCode: true,
	}
	engine.Prepare = func() { engine.Delay = chooseDelay(engine) }
	return engine
}

// A milestone measures the progress of a trial run. Higher values are better.
type milestone int

const (
	noProgress milestone = iota
	leaderElected
	entryCommitted
)

// chooseDelay tries the candidate delays, and returns the delay whose trial run reaches the
// highest milestone. In a tie, the longer delay wins.
func chooseDelay(engine *play.Engine) time.Duration {
	defer engine.Close()
	bestDelay := candidateDelays[0]
	best := noProgress
	for _, delay := range candidateDelays {
		engine.Delay = delay
		reached, checkFailed := runTrial(engine)
		if reached > best {
			best = reached
			bestDelay = delay
		}
		// After a failed check, a faster network would only hide the bug.
		if checkFailed || best == entryCommitted {
			break
		}
	}
	return bestDelay
}

// runTrial runs the Raft without faults, and submits a command to each new leader. It returns the
// highest milestone reached, and whether a check of the test suite failed.
func runTrial(engine *play.Engine) (reached milestone, checkFailed bool) {
	const timeLimit = 5 * time.Second // the time that the course allows for an election
	frame := engine.Do(play.Command{Cmd: "open", Lab: catalog.StudentRaft.ID}).Frame
	lastLeader := ""
	for frame.Now < timeLimit && frame.Verdict.State == play.VerdictOK {
		for _, node := range frame.Nodes {
			isLeader := node.Tone == play.ToneLeader
			if !isLeader {
				continue
			}
			if node.Details.(State).CommitIndex > 0 {
				return entryCommitted, false
			}
			reached = leaderElected
			if node.ID != lastLeader {
				lastLeader = node.ID
				put := play.Action{Op: "put", Node: node.ID, Args: map[string]any{"value": 1}}
				engine.Do(play.Command{Cmd: "act", Action: put})
			}
		}
		frame = engine.Do(play.Command{Cmd: "run", Duration: pollInterval}).Frame
	}
	return reached, frame.Verdict.State != play.VerdictOK
}
