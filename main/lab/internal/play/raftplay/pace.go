package raftplay

import (
	"testing"
	"time"

	"6.824/main/lab/internal/play"
	"6.824/main/lab/internal/play/catalog"
)

// delays are the times that a message may take, the one that is easiest to watch first: 0 is the
// lab's. The last is about that of the suites, for which some Rafts have tuned their timeouts.
var delays = []time.Duration{0, 5 * time.Millisecond, time.Millisecond}

// OwnEngine returns the engine for a playground from [Own]. It tries the Raft out, and makes the
// network as fast as that needs it to be.
func OwnEngine(t *testing.T, start play.Start) *play.Engine {
	e := &play.Engine{T: t, Labs: []*catalog.Lab{catalog.OwnRaft}, Learners: true,
		Playgrounds: map[string]play.Start{catalog.OwnRaft.ID: start}}
	e.Prepare = func() { e.Delay = pace(e) }
	return e
}

// pace returns the longest of the delays with which the Raft gets furthest.
func pace(e *play.Engine) time.Duration {
	defer e.Close()
	best, chosen := nothing, delays[0]
	for _, e.Delay = range delays {
		got, broken := try(e)
		if got > best {
			best, chosen = got, e.Delay
		}
		if broken || best == commit { // a faster network would only hide a bug
			break
		}
	}
	return chosen
}

// An achievement is how far a Raft has got.
type achievement int

const (
	nothing achievement = iota
	election
	commit
)

// try runs a Raft without faults, and reports how far it gets and whether a check has failed.
func try(e *play.Engine) (got achievement, broken bool) {
	const bound = 5 * time.Second // what the course allows for an election
	f := e.Do(play.Command{Cmd: "open", Lab: catalog.OwnRaft.ID}).Frame
	asked := ""
	for f.Now < bound && f.Verdict.State == "ok" {
		for _, n := range f.Nodes {
			if n.Tone != "lead" {
				continue
			}
			got = election
			if n.Facts.(State).Commit > 0 {
				return commit, false
			}
			if asked != n.ID {
				asked = n.ID
				e.Do(play.Command{Cmd: "act", Action: play.Action{Op: "put", Node: n.ID,
					Arg: map[string]any{"value": 1}}})
			}
		}
		f = e.Do(play.Command{Cmd: "run", For: lookEvery}).Frame
	}
	return got, f.Verdict.State != "ok"
}
