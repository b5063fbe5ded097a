package sim

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// A failure names the calls that could never succeed, each mistake once.
func TestFailureNamesMistakes(t *testing.T) {
	res, _ := runOnce(t, func(w *World) {
		addEchoes(w, 2)
		for _, server := range []string{"echo/0", "echo/1", "echo/0"} {
			end := w.Dial("client", server)
			require.False(w, end.Call("Echo.Shout", &EchoArgs{}, &EchoReply{}))
			require.False(w, end.Call("Echo.Say", &EchoArgs{}, EchoReply{}))
		}
		w.Violate("somebody shouts", "", "nobody does")
	})
	require.Len(t, res.Violation.Failure.Errors, 2)
	require.Contains(t, res.Violation.Failure.Errors[0], "Echo.Shout: no such method")
	require.Contains(t, res.Violation.Failure.Errors[1], "Echo.Say: wrong type: the reply must be")
}

// A call that fails is a lost message, and can't be why an answer is wrong.
func TestFailureOmitsHarmlessMistakes(t *testing.T) {
	res, _ := runOnce(t, func(w *World) {
		addEchoes(w, 1)
		require.False(w, w.Dial("client", "echo/0").Call("Echo.Shout", &EchoArgs{}, &EchoReply{}))
		w.Violate("linearizability", "", "no order fits")
	})
	require.Empty(t, res.Violation.Failure.Errors)
}

type Mirror struct {
	Err   string
	Inner struct{ Rows []int }
}

func (*Mirror) Show(args Mirror, reply *Mirror) { *reply = args }

func TestAReusedReplyIsAMistakeOnlyIfAnOldValueSurvives(t *testing.T) {
	rows := struct{ Rows []int }{[]int{1}}
	for kept, sent := range map[string]Mirror{"": {"OK", rows}, "Err": {Inner: rows},
		"Inner.Rows": {Err: "OK"}} {
		res, _ := runOnce(t, func(w *World) {
			w.AddMachine("s", func(p *Process) func() { p.Serve(new(Mirror)); return nil }).Start()
			require.True(w, w.Dial("client", "s").Call("Mirror.Show", sent, &Mirror{"old", rows}))
			w.Violate("linearizability", "", "no order fits")
		})
		if kept == "" {
			require.Empty(t, res.Violation.Failure.Errors)
		} else {
			require.Len(t, res.Violation.Failure.Errors, 1)
			require.Contains(t, res.Violation.Failure.Errors[0], kept+" has kept an old value")
		}
	}
}
