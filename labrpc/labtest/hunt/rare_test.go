package hunt_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/hunt"
	"6.824/labrpc/labtest/sim"
)

type Echo struct{}

type Ping struct{ Rare bool }

func (*Echo) Ping(args, reply *Ping) { *reply = *args }

const span = 20 * time.Second

// pings has a client send a message every 10 ms. One in twenty is rare. It returns the run, and
// for each strike whether the message was a rare one.
func pings(t *testing.T, seed int64, faults fault.Schedule) (o *sim.Outcome, rare []bool) {
	c := sim.Config{Label: t.Name(), Scenario: t.Name(), Seed: seed, Faults: faults,
		Limit: time.Hour, Patience: time.Minute}
	o = sim.Run(t, c, func(w *sim.World) {
		for _, name := range []string{"echo/0", "echo/1"} {
			w.AddMachine(name, func(p *sim.Process) func() {
				p.Serve(&Echo{})
				return nil
			}).Start()
		}
		w.Go("client", func(a *sim.Actor) {
			end := a.Dial("echo/0")
			for i := 1; a.Now() < span; i++ {
				end.Go("Echo.Ping", &Ping{i%20 == 0}, &Ping{}, func(error) {})
				a.Sleep(10 * time.Millisecond)
			}
		})
		wasRare := false
		w.OnMessage(func(e *labrpc.Event) { // called before the hunter, with its next message
			if int(w.Counter("struck at a rare message")) > len(rare) {
				rare = append(rare, wasRare)
			}
			wasRare = e.N%20 == 0
		})
		hunt.Rare{}.Hunt(w.Self(), span)
	})
	require.Nil(t, o.Violation)
	return o, rare
}

func TestRareKindsAreStruckAsOftenAsCommonOnes(t *testing.T) {
	strikes := map[bool]int{}
	for seed := range int64(10) {
		o, rare := pings(t, seed, nil)
		for _, r := range rare {
			strikes[r]++
		}
		for _, f := range o.Injected {
			require.Positive(t, f.For)
			require.LessOrEqual(t, f.At+f.For, span+time.Millisecond)
		}
	}
	require.Greater(t, strikes[true], 10)
	require.Greater(t, strikes[true], strikes[false]/4, "one message in twenty is rare")
}

func TestStrikesAreReplayedFromTheirSchedule(t *testing.T) {
	for seed := range int64(3) {
		first, _ := pings(t, seed, nil)
		require.NotEmpty(t, first.Injected)
		again, _ := pings(t, seed, first.Injected)
		require.Equal(t, first.Digest, again.Digest)
	}
}
