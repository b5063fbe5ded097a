// Package playtest drives a playground in a test, as the page does.
package playtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/play"
	"6.824/main/lab/internal/play/catalog"
)

// Session is an open playground. It runs the reference, also in a setup that names a mutant.
type Session struct {
	play.Reply // the latest that has a frame

	t      *testing.T
	engine *play.Engine
}

// Open opens a playground until the end of the test.
func Open(t *testing.T, playgrounds map[string]play.Start, lab, setup string) *Session {
	t.Helper()
	s := &Session{t: t, engine: &play.Engine{T: t, Labs: catalog.Labs, Playgrounds: playgrounds,
		Mutant: catalog.Find(lab).Setup(setup).Place()}}
	t.Cleanup(s.engine.Close)
	s.Must(play.Command{Cmd: "open", Lab: lab, Setup: setup})
	return s
}

// Do performs a command.
func (s *Session) Do(c play.Command) play.Reply {
	r := s.engine.Do(c)
	if r.Frame != nil {
		s.Reply = r
	}
	return r
}

// Must performs a command that must not be refused.
func (s *Session) Must(c play.Command) play.Reply {
	s.t.Helper()
	r := s.Do(c)
	require.Nil(s.t, r.Error, "%+v: %v", c, r.Error)
	require.Nil(s.t, r.Restart, "%+v", c)
	return r
}

// Run lets time pass.
func (s *Session) Run(d time.Duration) {
	s.t.Helper()
	s.Must(play.Command{Cmd: "run", For: d})
}

// Act uses a control on a node, or on the world if node is "".
func (s *Session) Act(op, node string, arg map[string]any) {
	s.t.Helper()
	s.Must(play.Command{Cmd: "act", Action: play.Action{Op: op, Node: node, Arg: arg}})
}

// Export returns the case so far.
func (s *Session) Export() play.Reply {
	s.t.Helper()
	return s.Must(play.Command{Cmd: "export"})
}
