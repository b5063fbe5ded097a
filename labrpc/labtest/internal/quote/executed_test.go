package quote_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/stall"
)

// A Waiter's handler waits a second for a result on a channel.
type Waiter struct {
	code
	result chan int
}

func (s *Waiter) Do(_ int, _ *int) {
	s.pass(1, "", "Do")
	s.pass(2, stalls.Wait, "select")
	select {
	case <-stall.From(nil, s.result):
	case <-time.After(time.Second):
	}
}

// An applier executes three commands in one instant, each of which decides on a line of its own.
func TestALineOfAnotherCommandIsNotAttributedToACall(t *testing.T) {
	for waitsFor, want := range map[int]string{
		20: "b answered Do of client/0: 1 20",
		21: "b answered Do of client/0: 1 21",
		22: "b answered Do of client/0: 1 22",
		0:  "b answered Do of client/0: 1 b ran this meanwhile, perhaps for another call: 22",
	} {
		require.Equal(t, want, quoted(t, func(w *sim.World, c code, _ func(int)) {
			results := map[int]chan int{}
			for _, line := range []int{0, 20, 21, 22} {
				results[line] = make(chan int, 1)
			}
			c.note(30, stalls.Condition, "waiters").Until = 32
			handlers := code{} // the goroutine below writes to c
			b := w.AddMachine("b", func(p *sim.Process) func() {
				p.Serve(&Waiter{handlers, results[waitsFor]})
				return nil
			})
			b.Start()
			go func() {
				b.Process().Enter()
				time.Sleep(time.Second / 2)
				for line := 20; line <= 22; line++ {
					c.pass(10, stalls.Resume, "a receive")
					c.decide(line, "", line == 20)
					stall.If(c[30], true)
					c.pass(31, stalls.Wait, "a send")
					stall.To(0, results[line]) <- line
				}
			}()
			w.Dial("client/0", "b").Call("Waiter.Do", 0, new(int))
			w.Violate("values", "", "wrong")
		}))
	}
}
