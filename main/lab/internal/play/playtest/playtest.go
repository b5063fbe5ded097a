// Package playtest lets tests drive a playground with the same commands that the web page sends.
package playtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/play"
	"6.824/main/lab/internal/play/catalog"
)

// A Session is an open playground. It always runs the unmodified reference implementation, even if
// the setup asks for a mutant (a variant with a deliberate bug).
type Session struct {
	play.Reply // the most recent reply that described the simulation's state

	t      *testing.T
	engine *play.Engine
}

// Open starts the given setup of a lab. The session is closed when the test ends.
func Open(t *testing.T, playgrounds map[string]play.StartFunc, lab, setup string) *Session {
	t.Helper()
	engine := &play.Engine{
		T:           t,
		Labs:        catalog.Labs,
		Playgrounds: playgrounds,
		// The engine refuses to open a setup unless this field names the setup's mutant. Setting
		// the field does not enable the mutant.
		Mutant: catalog.Find(lab).Setup(setup).MutantNumber(),
	}
	t.Cleanup(engine.Close)

	session := &Session{t: t, engine: engine}
	session.Must(play.Command{Cmd: "open", Lab: lab, Setup: setup})
	return session
}

// Do executes a command and returns the reply, which may contain an error.
func (s *Session) Do(command play.Command) play.Reply {
	reply := s.engine.Do(command)
	if reply.Frame != nil {
		s.Reply = reply
	}
	return reply
}

// Must is like Do, but fails the test if the engine rejects the command.
func (s *Session) Must(command play.Command) play.Reply {
	s.t.Helper()
	reply := s.Do(command)
	require.Nil(s.t, reply.Error, "%+v: %v", command, reply.Error)
	require.Nil(s.t, reply.RestartEnv, "%+v", command)
	return reply
}

// Run advances virtual time by d.
func (s *Session) Run(d time.Duration) {
	s.t.Helper()
	s.Must(play.Command{Cmd: "run", Duration: d})
}

// Act invokes the control op on a node, or on the whole simulation if node is "".
func (s *Session) Act(op, node string, arg map[string]any) {
	s.t.Helper()
	s.Must(play.Command{Cmd: "act", Action: play.Action{Op: op, Node: node, Args: arg}})
}

// Export saves the session so far. The reply has the session as a file and as a link, and a hash
// of its events.
func (s *Session) Export() play.Reply {
	s.t.Helper()
	return s.Must(play.Command{Cmd: "export"})
}
