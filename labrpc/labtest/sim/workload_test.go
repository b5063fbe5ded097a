package sim

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestWorkloadStartsAndStopsClients(t *testing.T) {
	o, _ := runOnce(t, func(w *World) {
		l := NewWorkload(w)
		newClient := func(number int) Client {
			return Client{
				Name:     fmt.Sprint("client/", number),
				Requests: []int{2, 0, 0}[number],
				Pause:    func() time.Duration { return time.Second },
				Request:  func(a *Actor) { w.Count(a.Name()) },
			}
		}
		l.Start(2, newClient)
		w.Sleep(3500 * time.Millisecond)
		l.Start(1, newClient)
		require.Equal(w, []string{"client/1", "client/2"}, l.Running())
		w.Sleep(1200 * time.Millisecond)
		l.Stop()
		require.False(w, l.Ended(), "Stop does not wait")
		require.True(w, w.Eventually(time.Second, l.Ended))
	})
	requireOK(t, o)
	for name, requests := range map[string]int64{"client/0": 2, "client/1": 4, "client/2": 1} {
		require.Equal(t, requests, o.Counters[name], name)
	}
}

func TestPlayClientsRefusesInvalidOperations(t *testing.T) {
	play := func(node, op, arg string) *Outcome {
		o, _ := runOnce(t, func(w *World) {
			do := PlayClients(w, "add, with a number", func(number int) int { return number },
				func(_ *Actor, number int, op string, n int64) bool {
					w.Add(fmt.Sprint("sum of ", number), n)
					return op == "add"
				})
			do(w.Self(), Operation{Node: node, Op: op, Arg: json.RawMessage(arg)})
		})
		return o
	}
	valid := play("client/3", "add", "7")
	requireOK(t, valid)
	require.EqualValues(t, 7, valid.Counters["sum of 3"])
	for _, o := range []*Outcome{
		play("admin", "add", "7"), play("client/3", "sub", "7"), play("client/3", "add", `"x"`),
	} {
		require.NotNil(t, o.Violation)
		require.Contains(t, o.Violation.Failure.What.String(), "add, with a number")
	}
}
