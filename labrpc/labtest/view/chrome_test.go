package view_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestChromeSlicesDoNotOverlap(t *testing.T) {
	for _, apart := range []time.Duration{0, 1, 300, time.Millisecond} {
		run := sample()
		for i := range run.Events {
			run.Events[i].At = time.Hour + time.Duration(i)*apart
		}
		var doc struct {
			TraceEvents []struct {
				Name, Ph     string
				TS, Dur      float64
				PID, TID, ID int
			}
		}
		require.NoError(t, json.Unmarshal([]byte(write(t, "chrome", run, 0)), &doc))
		starts, ends := map[[2]int]float64{}, map[[2]int]float64{}
		open := map[int]string{}
		for _, e := range doc.TraceEvents {
			switch track := [2]int{e.PID, e.TID}; e.Ph {
			case "X":
				require.Positive(t, e.Dur, e.Name)
				require.Greater(t, e.TS, ends[track], "%s overlaps the slice before it", e.Name)
				starts[track], ends[track] = e.TS, e.TS+e.Dur
			case "s", "f":
				require.Equal(t, starts[track], e.TS, "an arrow misses its slice")
			case "b":
				require.NotContains(t, open, e.ID)
				open[e.ID] = e.Name
			case "e":
				require.Equal(t, open[e.ID], e.Name)
				delete(open, e.ID)
			}
		}
		require.Len(t, ends, 5, "four lanes and a fault")
		require.Empty(t, open)
	}
}
