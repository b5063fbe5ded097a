package site

import (
	"cmp"
	"encoding/json"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/lab/internal/learn/playpage"
	"6.824/main/lab/internal/play"
	"6.824/main/lab/internal/play/catalog"
)

// TestScenes plays every guided scene against the engine, as the page does. With -v it prints the
// story of each step.
func TestScenes(t *testing.T) {
	tier.Long(t, "it builds all labs with their mutants")
	program, err := builder(t).BuildNative(t.Context())
	require.NoError(t, err)
	scripts, err := playpage.Scripts()
	require.NoError(t, err)
	require.NotEmpty(t, scripts["raft"].Scenes)
	for _, lab := range catalog.Labs {
		for _, scene := range scripts[lab.ID].Scenes {
			t.Run(lab.ID+"/"+scene.ID, func(t *testing.T) {
				r := startRehearsal(t, program, lab, scene.Setup)
				for _, step := range scene.Steps {
					r.play(step)
				}
			})
		}
	}
}

// A rehearsal is a run of the native program, one command at a time.
type rehearsal struct {
	t       *testing.T
	lab     *catalog.Lab
	in      *json.Encoder
	out     *json.Decoder
	frame   *play.Frame
	message string // at which the latest cue has stopped
}

func startRehearsal(t *testing.T, program string, lab *catalog.Lab, setup string) *rehearsal {
	cmd := exec.CommandContext(t.Context(), program)
	cmd.Env = append(os.Environ(), catalog.MutantEnvVar+"="+lab.Setup(setup).MutantNumber())
	in, err := cmd.StdinPipe()
	require.NoError(t, err)
	out, err := cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test kills it
	r := &rehearsal{t: t, lab: lab, in: json.NewEncoder(in), out: json.NewDecoder(out)}
	r.do(play.Command{Cmd: "open", Lab: lab.ID, Setup: setup})
	return r
}

// do performs a command, and reports whether an event has met its cue.
func (r *rehearsal) do(c play.Command) (met bool) {
	r.t.Helper()
	var reply play.Reply
	require.NoError(r.t, r.in.Encode(c))
	require.NoError(r.t, r.out.Decode(&reply))
	require.Nil(r.t, reply.Error, "%v", reply.Error)
	r.frame = reply.Frame
	for _, line := range reply.Timeline {
		r.t.Logf("    %v %s %s", line.At, line.Who, line.Text)
	}
	for _, m := range reply.Messages {
		if reply.CueSeq != nil && m.SendSeq == *reply.CueSeq {
			r.message = m.ID
		}
	}
	return reply.CueSeq != nil
}

func (r *rehearsal) play(s playpage.Step) {
	r.t.Helper()
	r.t.Logf("%v %s", r.frame.Now, s.ID)
	const patience = 30 * time.Second // of somebody who watches
	deadline := r.frame.Now + time.Duration(cmp.Or(s.Speed, r.lab.Speed)*float64(patience))
	before, message := r.frame.Verdict.State, r.message
	r.message = ""
	left, cues := 0, []play.Cue(nil)
	if s.Until != nil {
		left, cues = cmp.Or(s.NumMatches, 1), []play.Cue{s.Until}
	}
	if s.SelectedNode != "" {
		require.True(r.t, slices.ContainsFunc(r.frame.Nodes,
			func(n play.Node) bool { return n.ID == s.SelectedNode }), "%s selects nobody", s.ID)
	}
	if s.Action != nil {
		a := play.Action{Op: s.Action.Op, Node: s.Action.Node, Args: s.Action.Args}
		if slices.ContainsFunc(r.lab.ControlsFor(r.lab.Setup(r.frame.Setup)),
			func(c catalog.Control) bool { return c.Op == a.Op && c.Target == catalog.Message }) {
			a.Message = message
		}
		if r.do(play.Command{Cmd: "act", Action: a, Until: cues}) {
			left--
		}
	}
	for ; left > 0; left-- {
		require.True(r.t,
			r.do(play.Command{Cmd: "run", Duration: deadline - r.frame.Now, Until: cues}),
			"%s waits in vain for %v; the verdict is %+v", s.ID, s.Until, r.frame.Verdict)
	}
	rest := time.Duration(s.ExtraMillis) * time.Millisecond
	if s.UntilVerdict != "" {
		rest = deadline - r.frame.Now
	}
	r.do(play.Command{Cmd: "run", Duration: rest})
	require.Equal(r.t, cmp.Or(s.UntilVerdict, before), r.frame.Verdict.State, "%s: %+v", s.ID,
		r.frame.Verdict)
	require.LessOrEqual(r.t, r.frame.Now, deadline, "%s takes too long to watch", s.ID)
}
