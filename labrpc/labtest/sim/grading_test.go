package sim

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
)

func TestNothingRestartsWithoutPersistence(t *testing.T) {
	boots := 0
	o := Run(t, Config{Seed: 1, Limit: time.Minute, Patience: time.Minute,
		Unwritten: []contract.Part{contract.Persistence}}, func(w *World) {
		w.AtLeast("restart", 2)
		m := w.AddMachine("server", func(*Process) func() { boots++; return nil })
		m.Start()
		w.Inject(fault.Schedule{{At: 1, For: time.Second, Kind: "crash",
			Nodes: []string{"server"}}})
		w.Sleep(2 * time.Second)
		m.Crash(disk.Lose)
		m.Start()
		w.Sleep(time.Second)
		w.Violate("the run has ended", "", "It has not.")
	})
	require.Nil(t, o.Violation)
	require.Equal(t, 1, boots)
	require.Equal(t, "isolate", o.Injected[0].Kind)
	require.EqualValues(t, 2, o.Counters[contract.Persistence.Missed()])
}
