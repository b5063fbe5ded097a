package labrpc

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

type layered struct{}

func (*layered) Vote(int, *int)   {}
func (*layered) Append(int, *int) {}

func everywhere(string, string, string) bool { return true }

// tripsUnder sends calls from a to b, a second apart. It returns how long each request that
// arrived has taken, by the number of its call, and how many events of each kind there were.
func tripsUnder(t *testing.T, own Conditions, layers ...*Layer) (
	took map[uint64]time.Duration, events map[EventKind]int,
) {
	took, events = map[uint64]time.Duration{}, map[EventKind]int{}
	synctest.Test(t, func(*testing.T) {
		net := NewNetwork(Options{Seed: 1, Settle: synctest.Wait})
		defer net.Cleanup()
		server := MakeServer()
		server.AddService(MakeService(&layered{}))
		net.AddServer("b", server)
		net.SetDefault(own)
		net.SetLayers(layers...)
		net.Observe(func(e Event) {
			events[e.Kind]++
			if e.Kind == Sent && !e.Due.IsZero() {
				took[e.N] = time.Until(e.Due)
			}
		})
		end := net.Dial("a", "b")
		for range 200 {
			time.Sleep(time.Second)
			end.Call("layered.Vote", 0, new(int))
		}
	})
	return took, events
}

func randomConditions(r *rand.Rand) (c Conditions) {
	for _, p := range []*float64{&c.DropRequest, &c.DropReply, &c.Duplicate} {
		*p = float64(r.IntN(3)) / 10
	}
	if r.IntN(2) == 0 {
		c.Delay = Uniform(0, time.Duration(1+r.IntN(50))*time.Millisecond)
	}
	return c
}

func TestLayerNeverImprovesALink(t *testing.T) {
	for seed := range uint64(30) {
		r := rand.New(rand.NewPCG(seed, 0))
		own := randomConditions(r)
		first := &Layer{Conditions: randomConditions(r), Selects: everywhere}
		second := &Layer{Conditions: randomConditions(r), Selects: everywhere}
		before, _ := tripsUnder(t, own, first)
		after, _ := tripsUnder(t, own, first, second)
		for call, took := range after {
			require.Contains(t, before, call, "a message that was lost arrives")
			require.GreaterOrEqual(t, took, before[call])
		}
	}
}

func TestDelaysOfLayersAddUpExceptTheOneThatIsReplaced(t *testing.T) {
	own := Conditions{Delay: Constant(1)}
	for replaced, want := range map[Dist]time.Duration{{}: 111, Constant(2): 111, own.Delay: 110} {
		delaying := func(d time.Duration) *Layer {
			return &Layer{Conditions: Conditions{Delay: Constant(d)}, Selects: everywhere,
				Replaces: replaced}
		}
		took, _ := tripsUnder(t, own, delaying(10), delaying(100))
		require.Equal(t, []time.Duration{want}, slices.Compact(slices.Collect(maps.Values(took))))
	}
}

func TestLayerCountsOnlyTheMessagesThatItHasTaken(t *testing.T) {
	own := Conditions{DropRequest: 0.3}
	for _, c := range []Conditions{{DropRequest: 0.2}, {DropRequest: 1e-9}, {Cut: true}} {
		hits := 0
		_, alone := tripsUnder(t, own)
		_, both := tripsUnder(t, own,
			&Layer{Conditions: c, Selects: everywhere, Hit: func(string) { hits++ }})
		if c.Cut { // the cut comes first
			alone[Dropped] = 0
		}
		require.Equal(t, both[Dropped]-alone[Dropped], hits)
	}
	hits := map[string]int{}
	_, events := tripsUnder(t, Conditions{}, &Layer{
		Conditions: Conditions{DropReply: 0.2, Duplicate: 0.2}, Selects: everywhere,
		Hit: func(effect string) { hits[effect]++ }})
	require.Equal(t, map[string]int{"drop": events[ReplyDropped], "duplicate": events[Duplicated]},
		hits)
}

func TestLayerHoldsOnlyTheMethodThatItSelects(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net := NewNetwork(Options{Settle: synctest.Wait})
		defer net.Cleanup()
		server := MakeServer()
		server.AddService(MakeService(&layered{}))
		net.AddServer("b", server)
		net.SetLayers(&Layer{Conditions: Conditions{Hold: true},
			Selects: func(_, _, method string) bool { return method == "layered.Vote" }})
		end, began := net.Dial("a", "b"), time.Now()
		time.AfterFunc(time.Second, func() { net.SetDefault(Conditions{}) })
		time.AfterFunc(time.Minute, func() { net.SetLayers() })
		require.True(t, end.Call("layered.Append", 0, new(int)))
		require.Zero(t, time.Since(began))
		require.True(t, end.Call("layered.Vote", 0, new(int)))
		require.Equal(t, time.Minute, time.Since(began))
	})
}
