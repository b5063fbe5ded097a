package labtest

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
)

// The stop comes before a delivery and before a timer of its instant, and changes no history.
func TestBreakStopsJustBeforeAnInstant(t *testing.T) {
	var handled, woken atomic.Int64
	var deliveries []time.Duration
	sc := Scenario{Name: "TestBreak", Limit: time.Hour, Run: func(w *sim.World) {
		handled.Store(0)
		woken.Store(0)
		w.AddMachine("toy/0", func(p *sim.Process) func() {
			p.Serve(labrpc.MakeService(&Toy{func(int) { handled.Add(1) }}))
			time.AfterFunc(time.Second, func() { woken.Add(1) })
			return func() {}
		}).Start()
		for v := range 3 {
			w.Dial("client", "toy/0").Call("Toy.Put", &ToyArgs{v}, &ToyReply{})
		}
		w.Sleep(2 * time.Second)
	}}
	r := &runner{t: t, suite: &Suite{Name: "toy"}, scenario: sc, seed: 1}
	plain := r.runOnce("", func(e sim.Event) {
		if e.Kind == "delivered" {
			deliveries = append(deliveries, e.At)
		}
	})

	defer func(before func()) { breakpoint, *flags.breakAt = before, 0 }(breakpoint)
	for at, want := range map[time.Duration][]int64{deliveries[1]: {1, 0},
		deliveries[1] + 2: {2, 0}, time.Second: {3, 0}, time.Second + 2: {3, 1}, time.Hour: nil} {
		var seen []int64
		*flags.breakAt = at
		breakpoint = func() { seen = append(seen, handled.Load(), woken.Load()) }
		res := r.runOnce("", nil)
		require.Equal(t, want, seen, at)
		require.Nil(t, res.violation)
		require.Equal(t, plain.Digest, res.Digest)
	}
}
