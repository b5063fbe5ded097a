package quote_test

import (
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/stall"
)

// A Link takes any update, and then notes an acknowledgement.
type Link struct{ code }

func (l *Link) at(line int, kind stalls.Kind, fn, what string) *stall.Note {
	n := l.note(line, kind, what)
	n.Package, n.Func = "chain", fn
	return n
}

func (l *Link) Forward(int, *int) {
	stall.Pass(l.at(1, "", "Forward", "Forward"))
	condition := l.at(2, stalls.Condition, "Forward", "Seq")
	condition.Until = 3
	stall.If(condition, true)
	stall.Pass(l.at(3, stalls.Enter, "Forward", "store"))
	stall.Pass(l.at(4, stalls.Write, "store", "state"))
	stall.Pass(l.at(5, stalls.Write, "store", "acked"))
}

func (l *Link) Get(int, *int) {
	stall.Pass(l.at(6, "", "Get", "Get"))
	fill := l.at(7, stalls.Fill, "Get", "Value")
	fill.Reads, fill.Code = "Value", "r.Value = l.state.Value"
	stall.Pass(fill)
}

func TestWrongAnswerOfAnyProtocolQuotesTheWriteThatItShows(t *testing.T) {
	require.Equal(t, "tail answered Get of client/0: 6 tail had written to its data: 2 4",
		quoted(t, func(w *sim.World, c code, _ func(int)) {
			w.AddMachine("tail", func(p *sim.Process) func() {
				p.Serve(&Link{c})
				return nil
			}).Start()
			w.Dial("middle", "tail").Call("Link.Forward", 1, new(int))
			done := sim.NewHistory(w, porcupine.Model{Init: func() any { return 0 },
				Step: func(state, _, _ any) (bool, any) { return false, state }}).Invoke(0, 0)
			w.Dial("client/0", "tail").Call("Link.Get", 0, new(int))
			done(1)
		}))
}
